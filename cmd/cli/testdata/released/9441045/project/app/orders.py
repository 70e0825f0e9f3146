"""A shop whose API retries an order after a timeout, so a paused database stores that order twice."""
import collections
import os
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.request import urlopen

ROLE = sys.argv[1]
LOG = "/data/orders"


def api(method, path, body):
    if (method, path) == ("GET", "/"):
        return 200
    if (method, path) != ("POST", "/orders"):
        return 404
    for _ in range(2):
        try:
            return urlopen("http://db:8080/orders", body, timeout=1).status
        except OSError:
            pass
    return 503


def db(method, path, body):
    if (method, path) != ("POST", "/orders"):
        return 404
    with open(LOG, "ab", buffering=0) as log:
        log.write(body + b"\n")
        os.fsync(log.fileno())
    return 201


class Handler(BaseHTTPRequestHandler):
    def respond(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.send_response_only({"api": api, "db": db}[ROLE](self.command, self.path, body))
        self.send_header("Content-Length", 0)
        self.end_headers()

    do_GET = do_POST = respond


class Server(ThreadingHTTPServer):
    request_queue_size = 128

    def handle_error(self, request, address):
        if not isinstance(sys.exception(), ConnectionError):
            super().handle_error(request, address)


if ROLE == "duplicates":
    with open(LOG) as log:
        twice = [order for order, count in collections.Counter(log.read().splitlines()).items() if count > 1]
    sys.exit(f"{len(twice)} orders are stored twice" if twice else 0)
Server(("", 8080), Handler).serve_forever()
