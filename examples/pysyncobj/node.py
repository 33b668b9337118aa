#!/usr/bin/python3
"""A key-value store on PySyncObj, with the library's own TCP transport and journal.

    consbench check --exec examples/pysyncobj/node.py

It needs Debian's python3-pysyncobj. docs/your-system/node-protocol.md defines its input and output.
"""

from __future__ import annotations

import json
import os
import select
import sys
from functools import partial
from typing import Any

from pysyncobj import SyncObj, SyncObjConf, replicated  # type: ignore

Json = dict[str, Any]

ROLES = ["follower", "candidate", "leader"]  # The library numbers its states in this order.
SECOND = 1e9


class Store(SyncObj):  # type: ignore[misc]
    """The state machine. Reads go through the log too, because this node may have been deposed."""

    def __init__(self, name: str, options: Json) -> None:
        config = SyncObjConf(
            autoTick=False,
            bindAddress=options["listen"],
            journalFile=os.path.join(options["data_dir"], "journal"),
            fullDumpFile=os.path.join(options["data_dir"], "snapshot"),
            appendEntriesPeriod=options["heartbeat"] / SECOND,
            raftMinTimeout=options["election_min"] / SECOND,
            raftMaxTimeout=options["election_max"] / SECOND,
            connectionTimeout=4 * options["election_max"] / SECOND,
            connectionRetryTime=options["election_min"] / SECOND,
        )
        addresses = options["advertised"]
        super().__init__(addresses[name], [addresses[peer] for peer in addresses if peer != name], config)
        self.values: dict[int, int] = {}

    @replicated  # type: ignore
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


class Node:
    """Connects a store to stdin and stdout."""

    def __init__(self, init: Json) -> None:
        options = init["body"]["consbench"]
        self.name: str = init["body"]["node_id"]
        self.names = {address: name for name, address in options["advertised"].items()}
        self.store = Store(self.name, options)
        self.status: Json = {}
        self.reply(init, {"type": "init_ok", "extensions": ["data_dir", "status", "timers", "proxy"]})

    def send(self, dest: str, body: Json) -> None:
        print(json.dumps({"src": self.name, "dest": dest, "body": body}), flush=True)

    def reply(self, request: Json, answer: Json, failure: int = 0) -> None:
        if failure:  # The entry may be in a log, and the next leader may commit it.
            answer = {"type": "error", "code": 13, "text": f"FAIL_REASON {failure}"}
        self.send(request["src"], {**answer, "in_reply_to": request["body"]["msg_id"]})

    def receive(self, request: Json) -> None:
        if self.status.get("role") == "leader":
            self.store.execute(request["body"], callback=partial(self.reply, request))
        else:
            self.reply(request, {"type": "error", "code": 11, "text": "not the leader"})

    def tick(self) -> None:
        """Run the library for up to half a heartbeat interval, and report a change of status."""
        self.store.doTick(self.store.conf.appendEntriesPeriod / 2)
        state = self.store.getStatus()
        leader = self.names.get(str(state["leader"]))
        status = {"type": "status", "role": ROLES[state["state"]], "term": state["raft_term"], "leader": leader}
        if status != self.status:
            self.status = status
            self.send("consbench", status)


def main() -> None:
    stdin = open(sys.stdin.fileno(), "rb", buffering=0)  # A buffer would hide later lines from select.
    node = Node(json.loads(stdin.readline()))
    incomplete = b""
    while True:
        node.tick()
        if select.select([stdin], [], [], 0)[0]:
            data = stdin.read(1 << 16)
            if not data:
                return
            *lines, incomplete = (incomplete + data).split(b"\n")
            for line in lines:
                node.receive(json.loads(line))


if __name__ == "__main__":
    main()
