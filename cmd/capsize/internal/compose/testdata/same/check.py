#!/usr/bin/python3
"""Checks the container of the service "check" from the inside. The test makes this file executable and gives settings.conf its mode."""
import os
import pwd
import socket
import time


def connects(host, port):
    try:
        socket.create_connection((host, port), timeout=5).close()
        return True
    except OSError:
        return False


def resolves(host):
    try:
        return bool(socket.gethostbyname(host))
    except OSError:
        return False


in_container = not os.environ.get("ONE_USER")
assert pwd.getpwuid(os.getuid()).pw_name == "store" and os.getcwd() == "/tmp"
assert os.getuid() == (999 if in_container else 1000)
assert os.stat("/conf/settings.conf").st_mode & 0o777 == 0o604
assert open("/run/secrets/token").read() == "greeting hello\n"
assert open("/shared/note").read() == "prepared\n"
assert open("/output/note.txt").read() == "changed\n"
assert not os.access("/output", os.W_OK) and not os.access("/shared", os.W_OK)

for name in ["web", "web-container", "web-host", "web-alias"]:
    assert socket.gethostbyname(name) == "10.231.77.2", name
assert connects("web", 8000)
began = time.monotonic()
assert not resolves("hidden") and not resolves("example.invalid")
assert time.monotonic() - began < 5, "a lookup has timed out"

if in_container:  # the other runtimes have no link to the host
    destinations = [line.split()[1] for line in open("/proc/net/route")]
    assert "00000000" not in destinations, "there is a default route"
    assert os.statvfs("/output").f_flag & os.ST_RDONLY
assert not connects("10.231.77.1", int(os.environ["HOST_PORT"])), "the host is reachable"
