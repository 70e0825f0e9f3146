"""The workload is the container's own program. Now and then it pauses the faults, and checks that the store serves."""
import http.client
import itertools
import json
import os
import subprocess
import time


def emit(message):
    with open(os.environ["ANTITHESIS_OUTPUT_DIR"] + "/sdk.jsonl", "a") as file:
        file.write(json.dumps(message) + "\n")


def always(condition, message):
    emit({"antithesis_assert": {"assert_type": "always", "message": message, "condition": condition}})


def put(key):
    try:
        connection = http.client.HTTPConnection("store", 8000, timeout=1)
        connection.request("PUT", f"/{key}", b"1")
        return connection.getresponse().read() == b"1"
    except (OSError, http.client.HTTPException):
        return False


def control_faults(flag):
    if not os.environ.get("IGNORE_CONTROL"):
        subprocess.run([os.environ["ANTITHESIS_FAULT_CONTROL"], flag], check=True)


def await_store():
    while not put("probe"):
        time.sleep(0.2)


await_store()
emit({"antithesis_setup": {"status": "complete"}})
while not os.path.exists("/tmp/go"):
    time.sleep(0.1)
open("/tmp/going", "w").close()

for turn in itertools.count(1):
    put(turn)
    time.sleep(0.5)
    if turn % 16:
        continue
    control_faults("--pause")
    await_store()
    for key in range(10):
        always(put(f"quiet-{key}"), "the store serves while faults are paused")
        time.sleep(0.3)
    control_faults("--unpause")
    if os.environ.get("END_EARLY"):
        break
