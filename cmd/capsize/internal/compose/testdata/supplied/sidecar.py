"""Keeps creating durable files beside the server's, and reports those that disappear."""
import itertools
import os
import socket
import time

listener = socket.create_server(("", 9000))  # so that it is not taken for an unfinished job
directory = os.open("/data/store", os.O_RDONLY)
durable = set()
for number in itertools.count():
    name = f"note-{number}"
    os.close(os.open(name, os.O_CREAT, dir_fd=directory))
    os.fsync(directory)

    present = set(os.listdir("/data/store"))
    print("lost" if durable - present else "kept", len(durable))
    durable |= {name} & present  # a power loss may have come before the sync
    time.sleep(0.2)
