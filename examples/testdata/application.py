"""An application that writes through a real driver, as a reference for the figures of a failover drill.

Usage: application.py redis|etcd PORT, application.py sentinel PORT..., or application.py postgres|reader PORT...

It writes 50 times a second, and prints "ready" after its first success. When its standard input ends, it lists the
writes that remain over a new connection, and prints its longest outage and its loss window as JSON. The reader
only reads from any PostgreSQL that answers, and prints its longest outage.
"""

import base64
import http.client
import json
import select
import sys
import time
from typing import Any, Protocol

import psycopg2  # type: ignore
import redis  # type: ignore
import redis.sentinel  # type: ignore

HOST = "127.0.0.1"
INTERVAL = 0.02
TIMEOUT = 0.5


class Store(Protocol):
    """A driver that keeps its connection until a request fails."""

    def write(self, number: int) -> None:
        """Stores a number, or raises an error."""

    def remaining(self) -> set[int]:
        """Returns the numbers that are stored."""


class Redis:
    def __init__(self, ports: list[int]) -> None:
        self.client = redis.Redis(HOST, ports[0], socket_timeout=TIMEOUT)

    def write(self, number: int) -> None:
        self.client.sadd("application", number)

    def remaining(self) -> set[int]:
        return {int(number) for number in self.client.smembers("application")}


class Sentinel(Redis):
    def __init__(self, ports: list[int]) -> None:
        sentinels = redis.sentinel.Sentinel([(HOST, port) for port in ports], socket_timeout=TIMEOUT)
        self.client = sentinels.master_for("main", socket_timeout=TIMEOUT)


class Postgres:
    target = "read-write"

    def __init__(self, ports: list[int]) -> None:
        self.ports = ports
        self.connection: Any = None
        self.execute("CREATE TABLE IF NOT EXISTS application (number int)")

    def execute(self, statement: str) -> Any:
        if self.connection is None or self.connection.closed:
            self.connection = psycopg2.connect(
                host=",".join(HOST for _ in self.ports), port=",".join(map(str, self.ports)),
                user="postgres", dbname="postgres", target_session_attrs=self.target, connect_timeout=2)
            self.connection.autocommit = True
        cursor = self.connection.cursor()
        try:
            cursor.execute(statement)
        except psycopg2.Error:
            self.connection.close()
            raise
        return cursor

    def write(self, number: int) -> None:
        self.execute(f"INSERT INTO application VALUES ({number})")

    def remaining(self) -> set[int]:
        return {row[0] for row in self.execute("SELECT number FROM application")}


class Reader(Postgres):
    target = "any"

    def write(self, number: int) -> None:
        self.execute("SELECT max(number) FROM application")


class Etcd:
    def __init__(self, ports: list[int]) -> None:
        self.connection = http.client.HTTPConnection(HOST, ports[0], timeout=TIMEOUT)

    def post(self, path: str, **fields: str) -> Any:
        body = {name: base64.b64encode(text.encode()).decode() for name, text in fields.items()}
        try:
            self.connection.request("POST", path, json.dumps(body))
            reply = json.load(self.connection.getresponse())
        except (OSError, http.client.HTTPException):
            self.connection.close()
            raise
        if "header" not in reply:
            raise OSError(reply)
        return reply

    def write(self, number: int) -> None:
        self.post("/v3/kv/put", key=f"application/{number}", value=str(number))

    def remaining(self) -> set[int]:
        reply = self.post("/v3/kv/range", key="application/", range_end="application0")
        return {int(base64.b64decode(pair["value"])) for pair in reply["kvs"]}


def write_until_input_ends(store: Store) -> dict[int, float]:
    """Returns the time of each acknowledged write."""
    acknowledged: dict[int, float] = {}
    number = 0
    while not select.select([sys.stdin], [], [], INTERVAL)[0]:
        number += 1
        try:
            store.write(number)
        except (OSError, http.client.HTTPException, redis.RedisError, psycopg2.Error):
            continue
        if not acknowledged:
            print("ready", flush=True)
        acknowledged[number] = time.monotonic()
    return acknowledged


def connect() -> Store:
    ports = [int(port) for port in sys.argv[2:]]
    stores: dict[str, Any] = {
        "redis": Redis, "sentinel": Sentinel, "postgres": Postgres, "reader": Reader, "etcd": Etcd,
    }
    store: Store = stores[sys.argv[1]](ports)
    return store


def main() -> None:
    acknowledged = write_until_input_ends(connect())
    times = list(acknowledged.values())
    remaining = set(acknowledged) if sys.argv[1] == "reader" else connect().remaining()
    lost = [at for number, at in acknowledged.items() if number not in remaining]
    outage = max(later - earlier for earlier, later in zip(times, times[1:]))
    print(json.dumps({"outage": outage, "window": max(lost) - min(lost) if lost else 0}))


if __name__ == "__main__":
    main()
