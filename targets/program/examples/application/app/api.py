"""Lists products and takes orders. The worker ships them later."""
import json
import logging
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from database import query


def route(method, path, body):
    match method, path.split("/")[1:]:
        case "GET", ["" | "products"]:
            return 200, {"products": query("SELECT name FROM products")}
        case "POST", ["orders"]:
            [order] = query("INSERT INTO orders (item) VALUES (%d) RETURNING id", json.loads(body)["item"])
            return 202, {"id": int(order)}
        case "GET", ["orders", order]:
            if rows := query("SELECT status FROM orders WHERE id = %d", int(order)):
                return 200, {"status": rows[0]}
    return 404, {"error": "not found"}


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    wbufsize = -1  # sends the headers and the body together

    def respond(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        try:
            status, result = route(self.command, self.path, body)
        except (KeyError, TypeError, ValueError):
            status, result = 400, {"error": "invalid request"}
        except OSError as error:
            logging.warning("%s %s: %s", self.command, self.path, error)
            status, result = 503, {"error": "the database is unavailable"}

        content = json.dumps(result).encode()
        self.send_response_only(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", len(content))
        self.end_headers()
        self.wfile.write(content)

    do_GET = do_POST = respond


class Server(ThreadingHTTPServer):
    request_queue_size = 512

    def handle_error(self, request, address):
        if not isinstance(sys.exception(), ConnectionError):  # a client may give up at any time
            super().handle_error(request, address)


Server(("", 8080), Handler).serve_forever()
