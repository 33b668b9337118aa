#!/usr/bin/env python3
"""A key-value store on Raft, as in Figure 2 of the paper by Ongaro and Ousterhout.

    consbench run --exec examples/python/raft.py --fault 'crash leader at 2s for 1s'

It has no snapshots, membership changes or pre-vote. docs/your-system/node-protocol.md defines its
input and output. The support for simulated time is in run_simulated and Node.__init__.
"""

from __future__ import annotations

import json
import os
import random
import select
import sys
import time
from typing import Any, BinaryIO, Literal

Json = dict[str, Any]
Entry = list[Any]  # [term, client, request], as JSON has no tuples
Role = Literal["follower", "candidate", "leader"]

EXTENSIONS = ["data_dir", "status", "timers", "simulation", "reuse"]
# Older releases reject these extensions, so each is listed only if init has its field.
IF_OFFERED = {"sized_values": "value_size", "progress": "progress_interval"}
BATCH_BYTES = 1 << 20  # This keeps a message with large values within the limit of a line.
MS = 1_000_000  # All times are in nanoseconds.
encode = json.JSONEncoder(separators=(",", ":"), check_circular=False).encode


class Storage:
    """The term, the vote and the log. Each change is one line of an append-only file."""

    def __init__(self, directory: str | None, fsync: bool) -> None:
        self.term = 0
        self.vote: str | None = None
        self.log: list[Entry] = [[0, None, None]]  # The first index is 1.
        self.unsynced: list[Json] = []
        self.file: BinaryIO | None = None
        self.fsync = fsync
        if directory is None:
            return
        self.file = open(os.path.join(directory, "raft.log"), "a+b")
        self.file.seek(0)
        *lines, torn = self.file.read().split(b"\n")
        if torn:  # A crash interrupted this write, so it was never acknowledged.
            self.file.truncate(self.file.tell() - len(torn))
        for line in lines:
            self.replay(json.loads(line))
        if fsync:  # The recovered lines and the name of a new file must be durable too.
            os.fsync(self.file)
            descriptor = os.open(directory, os.O_RDONLY)
            os.fsync(descriptor)
            os.close(descriptor)

    def replay(self, record: Json) -> None:
        if "entries" in record:
            self.log[record["index"]:] = record["entries"]
        else:
            self.term, self.vote = record["term"], record["vote"]

    def set_term(self, term: int, vote: str | None) -> None:
        self.term, self.vote = term, vote
        self.unsynced.append({"term": term, "vote": vote})

    def set_entries(self, index: int, entries: list[Entry]) -> None:
        """Replace the log from index onwards."""
        self.log[index:] = entries
        self.unsynced.append({"index": index, "entries": entries})

    def sync(self) -> None:
        if self.file:
            self.file.write("".join(encode(record) + "\n" for record in self.unsynced).encode())
            self.file.flush()
            if self.fsync:
                os.fsync(self.file)
        self.unsynced.clear()

    def close(self) -> None:
        if self.file:
            self.file.close()


class Node:
    """One server. Call receive for each message that has arrived, and then tick."""

    role: Role
    leader: str | None
    deadline: int

    def __init__(self, init: Json, now: int) -> None:
        body = init["body"]
        self.options = options = body.get("consbench", {})  # Maelstrom sends no options.
        self.id: str = body["node_id"]
        self.peers: list[str] = [peer for peer in body["node_ids"] if peer != self.id]
        self.majority = len(body["node_ids"]) // 2 + 1
        self.timeouts = options.get("election_min", 150 * MS), options.get("election_max", 300 * MS)
        self.heartbeat: int = options.get("heartbeat", 50 * MS)
        self.batch: int = options.get("batch", 64)
        if "value_size" in options:
            self.batch = max(1, min(self.batch, BATCH_BYTES // options["value_size"]))
        self.now, self.random = now, random.Random(options.get("seed"))
        self.storage = Storage(options.get("data_dir"), options.get("fsync", False))
        self.log = self.storage.log
        self.commit = 0
        self.values: dict[int, int | str] = {}
        self.votes: set[str] = set()
        self.next: dict[str, int] = {}
        self.match: dict[str, int] = {}
        self.catching_up: set[str] = set()
        self.output: list[str] = []
        # These messages must wait until the storage is durable.
        self.after_sync: list[tuple[str, Json, str]] = []
        self.reported_commit = 0
        self.next_report = now

        answer: Json = {"type": "init_ok"}
        if options:
            offered = [name for name, field in IF_OFFERED.items() if field in options]
            answer["extensions"] = EXTENSIONS + offered
        self.reply(init["src"], body, answer)
        self.flush()
        self.become("follower", None)
        self.reset_election_timer()

    # Input and output

    def receive(self, message: Json, now: int) -> None:
        self.now = now
        src, body = message["src"], message["body"]
        if src not in self.peers:
            self.on_request(src, body)
            return
        if body["term"] > self.storage.term:
            if self.role == "leader":
                self.reset_election_timer()
            self.storage.set_term(body["term"], None)
            self.become("follower", None)
        getattr(self, "on_" + body["type"])(src, body)

    def tick(self, now: int) -> None:
        """Run the timer if it is due, send new entries, and sync all changes together."""
        self.now = now
        if self.role != "leader" and now >= self.deadline:
            self.campaign()
        if self.role == "leader":
            self.replicate()
        if self.storage.unsynced:
            if self.storage.fsync:
                self.flush()  # The followers sync while the leader does.
            self.storage.sync()
            self.report({"type": "sync"})
            if self.role == "leader":
                self.match[self.id] = len(self.log) - 1
                self.advance_commit()
        for dest, body, kind in self.after_sync:
            self.send(dest, body, kind)
        self.after_sync.clear()
        if self.owes_progress() and now >= self.next_report:
            self.reported_commit = self.commit
            self.next_report = now + self.options["progress_interval"]
            self.report({"type": "progress", "applied": self.commit})

    def owes_progress(self) -> bool:
        return "progress_interval" in self.options and self.commit != self.reported_commit

    def wake(self) -> int:
        """Return the time of the next tick, unless a message arrives before."""
        return min(self.deadline, self.next_report) if self.owes_progress() else self.deadline

    def send(self, dest: str, body: Json, kind: str | None = None) -> None:
        message = {"src": self.id, "dest": dest, "body": body}
        if kind and self.options:
            message["kind"] = kind
        self.output.append(encode(message) + "\n")

    def reply(self, client: str, request: Json, answer: Json) -> None:
        self.send(client, {**answer, "in_reply_to": request["msg_id"]})

    def report(self, body: Json) -> None:
        if self.options:
            self.send("consbench", body)

    def flush(self) -> None:
        sys.stdout.write("".join(self.output))
        sys.stdout.flush()
        self.output.clear()

    # Elections

    def become(self, role: Role, leader: str | None) -> None:
        self.role, self.leader = role, leader
        self.report({"type": "status", "role": role, "term": self.storage.term, "leader": leader})

    def reset_election_timer(self) -> None:
        self.deadline = self.now + self.random.randint(*self.timeouts)

    def last_entry(self) -> list[int]:
        """Return the term and the index. A log with a greater pair is more up to date."""
        return [self.log[-1][0], len(self.log) - 1]

    def campaign(self) -> None:
        self.storage.set_term(self.storage.term + 1, self.id)
        self.become("candidate", None)
        self.reset_election_timer()
        request = {"type": "vote", "term": self.storage.term, "last": self.last_entry()}
        self.after_sync += [(peer, request, "election") for peer in self.peers]
        self.votes = set()
        self.count_vote(self.id)

    def on_vote(self, src: str, body: Json) -> None:
        term, vote = self.storage.term, self.storage.vote
        ok = body["term"] == term and vote in (None, src) and body["last"] >= self.last_entry()
        if ok:
            if vote is None:
                self.storage.set_term(term, src)
            self.reset_election_timer()
        self.after_sync.append((src, {"type": "vote_reply", "term": term, "ok": ok}, "election"))

    def on_vote_reply(self, src: str, body: Json) -> None:
        if self.role == "candidate" and body["term"] == self.storage.term and body["ok"]:
            self.count_vote(src)

    def count_vote(self, voter: str) -> None:
        self.votes.add(voter)
        if len(self.votes) >= self.majority:
            self.become("leader", self.id)
            self.next = dict.fromkeys(self.peers, len(self.log))
            self.match = dict.fromkeys(self.peers, 0)
            self.match[self.id] = len(self.log) - 1
            self.catching_up = set()
            self.deadline = self.now  # A leader's deadline is its next heartbeat.

    # Replication

    def replicate(self) -> None:
        """Send new entries without waiting for earlier replies, and heartbeats if they are due."""
        for peer in self.peers:
            while peer not in self.catching_up and self.next[peer] < len(self.log):
                self.next[peer] += self.send_append(peer, "replication")
        if self.now >= self.deadline:
            self.deadline = self.now + self.heartbeat
            for peer in self.peers:
                self.send_append(peer, "catch-up" if peer in self.catching_up else "heartbeat")

    def send_append(self, peer: str, kind: str) -> int:
        """Send the peer's next batch, which may be empty, and return its length."""
        index = self.next[peer]
        entries = self.log[index:index + self.batch]
        body = {"type": "append", "kind": kind, "term": self.storage.term, "commit": self.commit,
                "prev": index - 1, "prev_term": self.log[index - 1][0], "entries": entries}
        self.send(peer, body, kind)
        return len(entries)

    def on_append(self, src: str, body: Json) -> None:
        term, prev = self.storage.term, body["prev"]
        ok, index = False, prev - 1
        if body["term"] == term:
            if self.leader is None:
                self.become("follower", src)
            self.reset_election_timer()
            ok, index = self.accept(prev, body["prev_term"], body["entries"])
        if ok:
            self.apply_through(min(body["commit"], index))
        reply = {"type": "append_reply", "term": term, "prev": prev, "ok": ok, "index": index}
        self.after_sync.append((src, reply, body["kind"]))

    def accept(self, prev: int, prev_term: int, entries: list[Entry]) -> tuple[bool, int]:
        """Return True and the last index that matches, or False and a lower prev to try."""
        if prev >= len(self.log):
            return False, len(self.log) - 1
        if self.log[prev][0] != prev_term:
            conflicting_term = self.log[prev][0]
            while prev > self.commit and self.log[prev][0] == conflicting_term:
                prev -= 1
            return False, prev
        # Only a conflict truncates the log, because this message may be an old one.
        for offset, entry in enumerate(entries):
            index = prev + 1 + offset
            if index == len(self.log) or self.log[index][0] != entry[0]:
                self.storage.set_entries(index, entries[offset:])
                break
        return True, prev + len(entries)

    def on_append_reply(self, src: str, body: Json) -> None:
        """Send at most one message, and none for a duplicate or outdated reply."""
        if self.role != "leader" or body["term"] != self.storage.term:
            return
        if not body["ok"]:
            outdated = src in self.catching_up and body["prev"] != self.next[src] - 1
            if self.match[src] < body["prev"] < self.next[src] and not outdated:
                self.catching_up.add(src)
                self.next[src] = max(body["index"], self.match[src]) + 1
                self.send_append(src, "catch-up")
        elif body["index"] > self.match[src]:
            self.match[src] = body["index"]
            self.advance_commit()
            if src in self.catching_up:
                self.next[src] = body["index"] + 1
                if len(self.log) - self.next[src] > self.batch:
                    self.send_append(src, "catch-up")
                else:
                    self.catching_up.remove(src)

    def advance_commit(self) -> None:
        index = sorted(self.match.values())[-self.majority]
        # An older term's entry can be overwritten even if a majority has it (Figure 8).
        if self.log[index][0] == self.storage.term:
            self.apply_through(index)

    # The key-value store

    def on_request(self, client: str, request: Json) -> None:
        if request["type"] not in ("read", "write", "cas"):
            self.reply(client, request, {"type": "error", "code": 10, "text": "unknown request"})
        elif self.role != "leader":
            self.reply(client, request, {"type": "error", "code": 11, "text": "not the leader"})
        else:  # Reads go through the log too, because this node may have been deposed.
            self.storage.set_entries(len(self.log), [[self.storage.term, client, request]])

    def apply_through(self, index: int) -> None:
        while self.commit < index:
            self.commit += 1
            _, client, request = self.log[self.commit]
            answer = self.execute(request)
            if self.role == "leader":
                self.reply(client, request, answer)

    def execute(self, request: Json) -> Json:
        key = request["key"]
        if request["type"] == "write":
            self.values[key] = request["value"]
            return {"type": "write_ok"}
        if key not in self.values:
            return {"type": "error", "code": 20, "text": "no such key"}
        if request["type"] == "read":
            return {"type": "read_ok", "value": self.values[key]}
        if self.values[key] != request["from"]:
            return {"type": "error", "code": 22, "text": "the key has another value"}
        self.values[key] = request["to"]
        return {"type": "cas_ok"}


def run_real_time(init: Json) -> None:
    """Wait for input or for the timer, and tick after each read."""
    node = Node(init, time.monotonic_ns())
    partial = b""
    while True:
        timeout = max(0, node.wake() - time.monotonic_ns()) / 1e9
        if select.select([sys.stdin], [], [], timeout)[0]:
            data = os.read(sys.stdin.fileno(), 1 << 16)
            if not data:
                return
            *lines, partial = (partial + data).split(b"\n")
            for line in lines:
                node.receive(json.loads(line), time.monotonic_ns())
        node.tick(time.monotonic_ns())
        node.flush()


def run_simulated(init: Json) -> None:
    """Take the time from the input, and tick when consbench says so."""
    node = Node(init, init["now"])
    for line in sys.stdin:
        message = json.loads(line)
        if message["body"]["type"] == "tick":
            node.tick(message["now"])
            node.report({"type": "idle", "wake": node.wake()})
            node.flush()
        elif message["body"]["type"] == "init":  # This is the reuse extension.
            node.storage.close()
            node = Node(message, message["now"])
        else:
            node.receive(message, message["now"])


def main() -> None:
    # A buffer would hide later lines from select.
    with open(sys.stdin.fileno(), "rb", buffering=0, closefd=False) as unbuffered:
        line = unbuffered.readline()
    if not line:
        return
    init = json.loads(line)
    if init["body"].get("consbench", {}).get("simulated"):
        run_simulated(init)
    else:
        run_real_time(init)


if __name__ == "__main__":
    main()
