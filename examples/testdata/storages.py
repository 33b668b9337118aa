"""Runs the Python example with another storage, for the tests of power losses: storages.py CLASS."""

from __future__ import annotations

import ctypes
import json
import mmap
import os
import signal
import sqlite3
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.join(os.path.dirname(__file__), "..", "python"))

import raft  # noqa: E402

libc = ctypes.CDLL(None, use_errno=True)


def sync_file_range(descriptor: int, offset: int, length: int) -> None:
    wait_write_wait = 7
    if libc.sync_file_range(descriptor, ctypes.c_int64(offset), ctypes.c_int64(length), wait_write_wait) != 0:
        sys.exit("sync_file_range: " + os.strerror(ctypes.get_errno()))


class Log(raft.Storage):
    """A correct append-only file. Subclasses replace how it is loaded, stored or synced."""

    def __init__(self, directory: str, fsync: bool) -> None:
        super().__init__(None, fsync)
        self.directory = os.open(directory, os.O_RDONLY)
        self.path = os.path.join(directory, "raft.log")
        self.data = self.load()
        self.persist(self.directory)
        for line in self.data.splitlines():
            self.replay(json.loads(line))

    def sync(self) -> None:
        lines = "".join(json.dumps(record) + "\n" for record in self.unsynced).encode()
        self.data += lines
        self.store(lines)
        self.unsynced.clear()

    def read(self) -> bytes:
        self.descriptor = os.open(self.path, os.O_RDWR | os.O_CREAT | os.O_APPEND)
        return os.read(self.descriptor, os.path.getsize(self.path))

    def valid_length(self, data: bytes) -> int:
        return data.rfind(b"\n") + 1

    def load(self) -> bytes:
        data = self.read()
        length = self.valid_length(data)
        os.ftruncate(self.descriptor, length)
        if length > 0:
            self.persist(self.descriptor)
        return data[:length]

    def store(self, lines: bytes) -> None:
        os.write(self.descriptor, lines)
        self.persist(self.descriptor)

    def persist(self, descriptor: int) -> None:
        if self.fsync:
            os.fsync(descriptor)


class Attribute(Log):
    """Correct: an extended attribute holds the length of the log."""

    def valid_length(self, data: bytes) -> int:
        if "user.length" not in os.listxattr(self.descriptor):
            return 0
        return super().valid_length(data[:int(os.getxattr(self.descriptor, "user.length"))])

    def store(self, lines: bytes) -> None:
        os.write(self.descriptor, lines)
        os.setxattr(self.descriptor, "user.length", b"%d" % len(self.data))
        self.persist(self.descriptor)


class Rename(Log):
    """Correct: each change replaces the whole file."""

    syncs_file = True

    def store(self, lines: bytes) -> None:
        with open(self.path + ".new", "wb", buffering=0) as file:
            file.write(self.data)
            if self.syncs_file:
                self.persist(file.fileno())
        os.rename(self.path + ".new", self.path)
        self.persist(self.directory)


class Mapped(Log):
    """Correct: the log is a mapped file that ends with zeros."""

    def load(self) -> bytes:
        descriptor = os.open(self.path, os.O_RDWR | os.O_CREAT)
        os.ftruncate(descriptor, 4 << 20)
        self.memory = mmap.mmap(descriptor, 0)
        end = self.memory.find(b"\0")
        length = self.valid_length(self.memory[:end])
        self.memory[length:end] = bytes(end - length)
        self.persist(descriptor)
        return self.memory[:length]

    def store(self, lines: bytes) -> None:
        self.memory[len(self.data) - len(lines):len(self.data)] = lines
        self.memory.flush()


class Overwritten(Log):
    """Correct without a volatile write cache: it overwrites synced zeros, and calls sync_file_range."""

    def load(self) -> bytes:
        self.descriptor = os.open(self.path, os.O_RDWR | os.O_CREAT)
        data = os.read(self.descriptor, os.path.getsize(self.path)).partition(b"\0")[0]
        data = data[:self.valid_length(data)]
        os.pwrite(self.descriptor, bytes((2 << 20) - len(data)), len(data))
        self.persist(self.descriptor)
        return data

    def store(self, lines: bytes) -> None:
        offset = len(self.data) - len(lines)
        os.pwrite(self.descriptor, lines, offset)
        sync_file_range(self.descriptor, offset, len(lines))


class SQLite(Log):
    """Correct: a database with a write-ahead log."""

    journal = "WAL"

    def load(self) -> bytes:
        self.database = sqlite3.connect(self.path, isolation_level=None)
        self.database.execute("PRAGMA synchronous = EXTRA")
        self.database.execute(f"PRAGMA journal_mode = {self.journal}")
        self.database.execute("CREATE TABLE IF NOT EXISTS log (lines BLOB)")
        return b"".join(row[0] for row in self.database.execute("SELECT lines FROM log ORDER BY rowid"))

    def store(self, lines: bytes) -> None:
        self.database.execute("INSERT INTO log VALUES (?)", (lines,))


class SQLiteRollback(SQLite):
    """Correct: a database with a rollback journal."""

    journal = "DELETE"


class Interrupted(Log):
    """Correct on a local disk: it has a signal handler without SA_RESTART, and does not repeat a sync."""

    def persist(self, descriptor: int) -> None:
        signal.signal(signal.SIGALRM, lambda *_: None)
        signal.setitimer(signal.ITIMER_REAL, 20e-6, 50e-6)
        failed = libc.fsync(descriptor) != 0
        signal.setitimer(signal.ITIMER_REAL, 0)
        if failed:
            sys.exit("fsync: " + os.strerror(ctypes.get_errno()))


class PrefersRing(Log):
    """Correct: it asks for an io_uring, and can do without one."""

    needs_ring = False

    def load(self) -> bytes:
        io_uring_setup = 425
        if libc.syscall(io_uring_setup, 1, ctypes.create_string_buffer(120)) < 0 and self.needs_ring:
            sys.exit("cannot start")
        return super().load()


class NeedsRing(PrefersRing):
    """Correct: it does not start without an io_uring."""

    needs_ring = True


class SyncsAnotherFile(Log):
    """Wrong: it never syncs its log."""

    def persist(self, descriptor: int) -> None:
        with open(self.path + ".other", "ab") as other:
            super().persist(other.fileno())


class UnsyncedRename(Rename):
    """Wrong: it syncs only the directory."""

    syncs_file = False


class SyncsFirst(Log):
    """Wrong: it syncs before it writes."""

    def store(self, lines: bytes) -> None:
        self.persist(self.descriptor)
        os.write(self.descriptor, lines)


class AppendsRanges(Log):
    """Wrong: sync_file_range does not make the new size durable."""

    def store(self, lines: bytes) -> None:
        os.write(self.descriptor, lines)
        sync_file_range(self.descriptor, 0, 0)


class SyncsMappedIndex(Log):
    """Wrong: after it has written to its log, it only calls msync on another file."""

    def load(self) -> bytes:
        descriptor = os.open(self.path + ".index", os.O_RDWR | os.O_CREAT)
        os.ftruncate(descriptor, 8)
        self.index = mmap.mmap(descriptor, 0)
        return super().load()

    def store(self, lines: bytes) -> None:
        os.write(self.descriptor, lines)
        self.index[:] = len(self.data).to_bytes(8, "little")
        self.index.flush()


class Outside(SyncsAnotherFile):
    """Wrong, but its files are beside the data directory, where a power loss has no effect."""

    def load(self) -> bytes:
        self.path = os.path.dirname(self.path) + ".outside"
        return super().load()


if __name__ == "__main__":
    setattr(raft, "Storage", globals()[sys.argv[1]])
    raft.main()
