"""Broken: the server of the results crashes when the database restarts. Its wrapper then waits for a file to change, as nodemon does."""
import os
import subprocess
import sys
import threading
import time

from kit import FIXED, ROLE, redis, serve


def follow():
    while True:
        try:
            redis("GET", "visits")
        except ConnectionRefusedError:
            print("ERROR cannot reach the database", flush=True)
            os._exit(1)
        except OSError:
            pass
        time.sleep(0.5)


while ROLE == "results":
    subprocess.run([sys.executable, __file__, "server"])
    print("the server has crashed; waiting for a file to change", flush=True)
    time.sleep(1 if FIXED else 86400)
if ROLE == "server":
    threading.Thread(target=follow, daemon=True).start()
serve(lambda request: (200, {"visits": redis("INCR", "visits")}))
