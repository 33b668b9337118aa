"""Writes through a real driver until it is killed, and prints a line after each success.

Usage: successes.py postgres|sentinel SOCKET_TIMEOUT PORT...

Unlike application.py, it can show a driver that never recovers. psycopg2 has no socket timeout, so it ignores
that value.
"""

import sys
import time

import application
import psycopg2  # type: ignore
import redis  # type: ignore


def main() -> None:
    application.TIMEOUT = float(sys.argv[2])
    ports = [int(port) for port in sys.argv[3:]]
    store: application.Store
    if sys.argv[1] == "postgres":
        store = application.Postgres(ports)
    else:
        store = application.Sentinel(ports)
    while True:
        time.sleep(application.INTERVAL)
        try:
            store.write(0)
        except (OSError, redis.RedisError, psycopg2.Error):
            continue
        print(flush=True)


if __name__ == "__main__":
    main()
