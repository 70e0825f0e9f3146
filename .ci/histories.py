#!/usr/bin/env python3
"""Prints a history of 20 concurrent clients in JSON Lines: histories.py register|counter|list-append valid|stale OPERATIONS"""
import json
import random
import sys

CLIENTS = 20
LIST_LENGTH = 16


class Register:
    """One register."""

    def __init__(self):
        self.value = None

    def call(self, number, reads):
        return {"f": "read"} if reads else {"f": "write", "v": number}

    def apply(self, call):
        if call["f"] == "write":
            self.value = call["v"]
        return self.value


class Counter:
    """One counter."""

    def __init__(self):
        self.value = 0

    def call(self, number, reads):
        return {"f": "read"} if reads else {"f": "add", "v": 1}

    def apply(self, call):
        if call["f"] == "add":
            self.value += 1
            return 1
        return self.value


class Lists:
    """Short lists, each of which is used for a while."""

    def __init__(self):
        self.lists = {}

    def call(self, number, reads):
        key = number // (2 * LIST_LENGTH)
        return {"f": "txn", "v": [["r", key, None] if reads else ["append", key, number]]}

    def apply(self, call):
        function, key, element = call["v"][0]
        elements = self.lists.setdefault(key, [])
        if function == "r":
            return [["r", key, list(elements)]]
        elements.append(element)
        return call["v"]


def main():
    datatype, validity, operations = sys.argv[1], sys.argv[2], int(sys.argv[3])
    store = {"register": Register, "counter": Counter, "list-append": Lists}[datatype]()
    rng = random.Random(1)
    pending = {}  # by client: its call, which has taken effect, and the result
    earlier = None  # the latest read in the first quarter of the history
    stale_at = operations // 2 if validity == "stale" else None

    index = 0

    def emit(client, kind, operation):
        nonlocal index
        print(json.dumps({"i": index, "t": index * 1000, "p": client, "type": kind, **operation}, separators=(",", ":")))
        index += 1

    for number in range(1, operations + 1):
        client = rng.randrange(CLIENTS)
        if client in pending:
            emit(client, "ok", pending.pop(client))
        reads = rng.random() < 0.5
        call = store.call(number, reads)
        result = store.apply(call) if number != stale_at else None
        if reads and number < operations // 4:
            earlier = (call, result)
        if number == stale_at:
            call, result = earlier
            if datatype == "list-append":
                result = [["r", call["v"][0][1], []]]
        emit(client, "invoke", call)
        pending[client] = {"f": call["f"], "v": result}
    for client, completion in pending.items():
        emit(client, "ok", completion)


main()
