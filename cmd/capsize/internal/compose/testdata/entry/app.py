"""The services of projects whose entry point is not obvious. The first argument chooses one."""
import http.server
import os
import socket
import socketserver
import sys
import time

ROLE = sys.argv[1]
SESSION = 'koa:sess={"user":"ann"}'


def redis(command):
    with socket.create_connection(("redis", 6379), timeout=2) as connection:
        connection.sendall(command.encode() + b"\r\n")
        return connection.recv(100)


class Web(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        try:
            status = getattr(self, ROLE)()
        except OSError:
            if ROLE == "fragile":
                print("cannot reach the database, so giving up", flush=True)
                os._exit(1)
            status = 503
        self.send_response(status)
        self.send_header("Content-Type", "text/html")
        if self.path == "/login":
            self.send_header("Set-Cookie", SESSION + "; Path=/")
        self.end_headers()
        if self.path == "/openapi.json" and status == 200:
            self.wfile.write(b'{"paths": {"/about": {"get": {}}, "/orders": {"get": {}}}}')

    do_POST = do_GET

    def api(self):
        if self.path == "/orders":
            redis("INCR orders")
        return 200 if self.path in ("/about", "/orders", "/openapi.json") else 404

    def fragile(self):
        return self.api()

    def dashboard(self):
        """Like a single-page application, it shows one page for every path."""
        return 200

    def picky(self):
        """Like Django, Rails and Vite in development, it serves only the host names on a list."""
        if self.headers["Host"] != os.environ["SITE"]:
            return 400
        redis("INCR visits")
        return 200 if self.path == "/" else 404

    def guarded(self):
        """It needs a migration, and a user who has logged in and has then been approved."""
        if redis("EXISTS schema") != b":1\r\n":
            return 500
        if self.path == "/login":
            redis("SET applicant ann")
            return 200
        if self.headers["Cookie"] != SESSION or redis("EXISTS approved") != b":1\r\n":
            return 403
        time.sleep(float(os.environ["WORK_SECONDS"]))
        return 200

    def log_message(self, *_):
        pass


class Gateway(socketserver.StreamRequestHandler):
    """It speaks SCGI to nginx. Like PHP-FPM and uWSGI, it does not speak HTTP."""

    timeout = 2

    def handle(self):
        length = b""
        while (digit := self.rfile.read(1)).isdigit():
            length += digit
        if not length:
            return
        self.rfile.read(int(length) + 1)
        try:
            self.wfile.write(b"Status: 200 OK\r\n\r\nvisit " + redis("INCR visits"))
        except OSError:
            self.wfile.write(b"Status: 503 Service Unavailable\r\n\r\n")


socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer.request_queue_size = 512
if ROLE == "migrate":
    redis("SET schema 1")
else:
    socketserver.ThreadingTCPServer(("", 8080), Gateway if ROLE == "gateway" else Web).serve_forever()
