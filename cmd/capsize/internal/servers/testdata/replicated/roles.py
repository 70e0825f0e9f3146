"""Registers in one file on n1, and nodes that a restart can leave different from before, as BUG says."""
import os
import sys

from node import Log, call, serve

me, bug = sys.argv[1], os.environ.get("BUG")
has_restarted = os.path.exists("wal.jsonl")
log = Log()
data = dict(log.records)


async def handle(method, path, query, body, target):
    if path == ["leader"] and bug != "check":
        shards = "n1 n2" if bug == "shards" and has_restarted else "n1"
        return 200, me if bug == "rival" and has_restarted else shards
    if path == ["ready"]:
        return (503, "catching up") if bug == "unready" and has_restarted else (200, "ok")
    if path == ["backup"]:
        return (500, "the lock is held") if bug == "backup" and has_restarted else (200, "ok")
    if path[0] != "registers" or "old" in query:
        return 501, None
    if me != "n1":
        return await call("n1", method, target, body)
    if method == "GET":
        return (200, data[path[1]]) if path[1] in data else (404, None)
    log.append([path[1], body])
    data[path[1]] = body
    return 200, None


serve(handle)
