"""A small HTTP server and a Redis client, so that the applications need no packages. No bug is in this file."""
import json
import socket
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Connection:
    """One connection to Redis. Every failure is an OSError."""

    def __init__(self, host="db", timeout=2):
        self.socket = socket.create_connection((host, 6379), timeout)
        self.reader = self.socket.makefile("rb")

    def call(self, *words):
        parts = [str(word).encode() for word in words]
        self.socket.sendall(b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%s\r\n" % (len(p), p) for p in parts))
        return self.read()

    def read(self):
        line = self.reader.readline()
        kind, rest = line[:1], line[1:-2].decode()
        if kind in (b"", b"-"):
            raise ConnectionError(rest or "the connection was closed")
        if kind in b"$*" and rest == "-1":
            return None
        if kind == b"$":
            return self.reader.read(int(rest) + 2)[:-2].decode()
        if kind == b"*":
            return [self.read() for _ in range(int(rest))]
        return int(rest) if kind == b":" else rest


idle = {}


def redis(*words, host="db"):
    """Runs a command on a pooled connection. A failure discards the pool."""
    pool = idle.setdefault(host, [])
    try:
        connection = pool.pop()
    except IndexError:
        connection = Connection(host)
    try:
        result = connection.call(*words)
    except OSError:
        pool.clear()
        raise
    pool.append(connection)
    return result


def serve(route):
    """route(request) returns a status, a JSON value or a string, and optionally headers. An OSError becomes status 503."""

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        wbufsize = -1

        def respond(self):
            self.body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            try:
                status, result, *headers = route(self)
            except OSError as error:
                status, result, headers = 503, {"error": str(error)}, []
            is_page = isinstance(result, str)
            content = (result if is_page else json.dumps(result)).encode()
            self.send_response_only(status)
            self.send_header("Content-Type", "text/html" if is_page else "application/json")
            self.send_header("Content-Length", len(content))
            for name, value in headers:
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(content)

        do_GET = do_POST = do_PUT = respond

    class Server(ThreadingHTTPServer):
        request_queue_size = 512

        def handle_error(self, request, address):
            if not isinstance(sys.exception(), ConnectionError):
                super().handle_error(request, address)

    Server(("", 8080), Handler).serve_forever()
