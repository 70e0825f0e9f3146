"""A service with one page, which needs Redis."""
import os
import socket
from socketserver import StreamRequestHandler, ThreadingTCPServer


def ping():
    with socket.create_connection((os.environ["REDIS_HOST"], 6380), timeout=0.5) as connection:
        connection.sendall(b"PING\r\n")
        connection.recv(16)


class Handler(StreamRequestHandler):
    def handle(self):
        status = 404
        is_page = self.rfile.readline().startswith(b"GET /internal/ok ")
        while self.rfile.readline().strip():
            pass
        if is_page:
            try:
                ping()
                status = 200
            except OSError:
                status = 503
        self.wfile.write(b"HTTP/1.0 %d \r\nContent-Length: 0\r\n\r\n" % status)


try:
    ping()
except OSError:
    raise SystemExit("Redis is not up")
ThreadingTCPServer.allow_reuse_address = True
ThreadingTCPServer.request_queue_size = 128
ThreadingTCPServer(("", 3000), Handler).serve_forever()
