"""A key-value server for --server whose failover takes a given time.

Usage: slow_server.py ID PORT SHARED SECONDS [forgets | delays]

The nodes share the directory SHARED, which has a file for each key and one that names the leader. A follower takes over
when the leader has not touched that file for SECONDS. With "forgets", each node has its own values. With
"delays", each write takes 150 ms.
"""

import http.server
import os
import pathlib
import sys
import tempfile
import threading
import time

me, port, shared, seconds = sys.argv[1:5]
lease = pathlib.Path(shared, "leader")
values = pathlib.Path(shared, me if "forgets" in sys.argv else "values")
values.mkdir(parents=True, exist_ok=True)


def replace(path: pathlib.Path, data: bytes) -> None:
    handle, name = tempfile.mkstemp(dir=shared)
    os.write(handle, data)
    os.close(handle)
    os.rename(name, path)


def leads() -> bool:
    return lease.exists() and lease.read_text() == me


def keep_lease() -> None:
    while True:
        if leads():
            lease.touch()
        elif time.time() - lease.stat().st_mtime > float(seconds) + int(me) / 10:
            replace(lease, me.encode())
        time.sleep(0.05)


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def reply(self, status: int, body: bytes = b"") -> None:
        self.wfile.write(b"HTTP/1.1 %d -\r\nContent-Length: %d\r\n\r\n%s" % (status, len(body), body))

    def do_GET(self) -> None:
        path = values / self.path[1:]
        if self.path == "/status":
            self.reply(200, b"leader" if leads() else b"follower")
        elif not leads():
            self.reply(503)
        elif path.exists():
            self.reply(200, path.read_bytes())
        else:
            self.reply(404)

    def do_PUT(self) -> None:
        value = self.rfile.read(int(self.headers["Content-Length"]))
        if "delays" in sys.argv:
            time.sleep(0.15)
        if leads():
            replace(values / self.path[1:], value)
            self.reply(200)
        else:
            self.reply(503)


class Server(http.server.ThreadingHTTPServer):
    request_queue_size = 128


if not lease.exists():
    replace(lease, b"2")
threading.Thread(target=keep_lease, daemon=True).start()
Server(("127.0.0.1", int(port)), Handler).serve_forever()
