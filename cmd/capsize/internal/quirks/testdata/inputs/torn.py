"""Broken: a write to a full disk leaves half a record. Later records follow it, and the next recovery stops there."""
import json
import os
import threading
import web

lock, lists = threading.Lock(), {}
fd = os.open("journal", os.O_RDWR | os.O_CREAT | os.O_APPEND)
for line in open("journal", "rb"):
    try:
        key, value, _ = json.loads(line)
    except ValueError:
        break
    lists.setdefault(key, []).append(value)


def add(key, value):
    line = json.dumps([key, value, "x" * 700]).encode() + b"\n"
    with lock:
        try:
            while line:
                line = line[os.write(fd, line):]
            os.fsync(fd)
        except OSError as error:
            raise web.Reply(507, str(error), {})
        lists.setdefault(key, []).append(value)


def read(key):
    with lock:
        return list(lists.get(key, []))


web.Server(add, read).serve_forever()
