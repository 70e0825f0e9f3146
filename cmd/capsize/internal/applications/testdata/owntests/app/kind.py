"""A command of any kind, which asserts the rules of its kind."""
import glob
import os
import sys
import time

from tools import always, insist, new_word


def is_running(*kinds):
    pids = [name.rsplit(".", 1)[1] for other in kinds for name in glob.glob(f"/tmp/running.{other}.*")]
    return any(os.path.exists(f"/proc/{pid}") for pid in pids)


kind = sys.argv[1]
always(os.path.exists("/tmp/prepared") == (kind != "first"), "the first command runs once, before all others")
if kind == "serial_driver":
    always(not is_running("parallel_driver", "serial_driver"), "a serial driver runs alone")
if kind == "parallel_driver":
    always(not is_running("serial_driver"), "no driver joins a serial one")
if kind == "eventually":
    always(not is_running("parallel_driver", "serial_driver", "anytime"), "no command runs beside the eventually command")

marker = f"/tmp/running.{kind}.{os.getpid()}"
open(marker, "w").close()
insist("add " + new_word())
time.sleep(0.5)
open("/tmp/prepared", "w").close()
os.remove(marker)
