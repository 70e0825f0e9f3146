"""Broken: the end of a connection is taken for the end of the document that it was delivering."""
import json
import sys

from kit import FIXED, ROLE, Connection, redis, serve

DOCUMENT = "x" * 400


def download():
    connection = Connection()
    with connection.socket, connection.reader:
        connection.socket.sendall(f"ECHO {DOCUMENT}\r\n".encode())
        if FIXED:
            return connection.read()
        if not connection.reader.readline().startswith(b"$"):
            raise ConnectionError("there is no document")
        return connection.reader.readline().decode().strip()


def api(request):
    if request.command != "POST":
        return 404, {"error": "not found"}
    redis("HSET", "sizes", json.loads(request.body)["id"], len(download()))
    return 201, {"status": "copied"}


if ROLE == "check":
    short = [size for size in redis("HVALS", "sizes") if int(size) != len(DOCUMENT)]
    sys.exit(f"{len(short)} copies are incomplete" if short else 0)
serve(api)
