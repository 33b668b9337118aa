"""A trivial store for tests of links. n1 holds all values, and calls n2 over TCP before its first answer.

The argument is the extension that it declares: transport or proxy. With "http NAME CLIENT PEER PEERS", it is a
described server instead.
"""

import json
import socket
import sys
import threading
import time

values = {}
connection = None


def split(address):
    host, port = address.split(":")
    return host, int(port)


def echo(listener):
    while True:
        peer, _ = listener.accept()
        while peer.recv(1):
            peer.send(b".")


def listen(address):
    threading.Thread(target=echo, args=[socket.create_server(split(address))], daemon=True).start()


def call(address):
    global connection
    while connection is None:
        try:
            connection = socket.create_connection(split(address))
            connection.send(b".")
            if connection.recv(1):
                return
        except OSError:
            time.sleep(0.01)
        connection = None


def serve_pipes(extension):
    for line in sys.stdin:
        message = json.loads(line)
        me, body = message["dest"], message["body"]
        answer = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
        if body["type"] == "init":
            options = body["consbench"]
            n2 = options["advertised" if extension == "proxy" else "addresses"]["n2"]
            listen(options["listen"])
            answer["extensions"] = [extension, "status"]
        elif me != "n1" or body["type"] == "cas":
            answer.update(type="error", code=11 if me != "n1" else 10)
        else:
            call(n2)
            if body["type"] == "write":
                values[body["key"]] = body["value"]
            elif body["key"] in values:
                answer["value"] = values[body["key"]]
            else:
                answer.update(type="error", code=20)
        print(json.dumps({"src": me, "dest": message["src"], "body": answer}), flush=True)
        if body["type"] == "init" and me == "n1":
            status = {"type": "status", "role": "leader", "term": 1}
            print(json.dumps({"src": me, "dest": "consbench", "body": status}), flush=True)


def serve_http(name, client, peer, peers):
    import http.server  # Only servers should spend the time to load it.

    lock = threading.Lock()

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            status = 503
            if name == "n1":
                with lock:
                    call(peers.split(",")[1])
                    if self.command == "PUT":
                        values[self.path] = body
                    status, body = (200, values[self.path]) if self.path in values else (404, b"")
            self.send_response(status)
            self.end_headers()
            self.wfile.write(body)

        do_PUT = do_GET

    listen(peer)
    http.server.ThreadingHTTPServer(split(client), Handler).serve_forever()


if sys.argv[1] == "http":
    serve_http(*sys.argv[2:])
else:
    serve_pipes(sys.argv[1])
