"""A key-value server that needs a neighbouring module and an installed one. It refuses to start if it can see a private file."""
import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from installed import PORT
from store import values

assert not os.path.exists(os.path.dirname(__file__) + "/../private")


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        value = values.get(self.path)
        self.send_response(404 if value is None else 200)
        self.end_headers()
        self.wfile.write(value or b"")

    def do_PUT(self):
        values[self.path] = self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(200)
        self.end_headers()


ThreadingHTTPServer(("", PORT), Handler).serve_forever()
