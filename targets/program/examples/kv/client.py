"""An example capsize client for the kv server. Its last argument is the address of its node."""
import http.client
import json
import sys


def answer(call):
    server = http.client.HTTPConnection(sys.argv[-1], timeout=1)
    try:
        server.connect()
    except OSError as error:
        return {"fail": str(error)}  # nothing was sent
    path, value = "/registers/" + call["key"], call.get("value")
    try:
        if call["f"] == "read":
            server.request("GET", path)
        elif call["f"] == "write":
            server.request("PUT", path, str(value))
        else:
            server.request("PUT", f"{path}?old={value[0]}", str(value[1]))
        response = server.getresponse()
        status, text = response.status, response.read().decode()
    except (OSError, http.client.HTTPException) as error:
        return {"info": str(error)}  # it may have arrived
    if status == 409:
        return {"not": text}
    if call["f"] == "read" and status in (200, 404):
        return {"value": int(text) if status == 200 else None}
    return {} if status == 200 else {"info": text}


for line in sys.stdin:
    print(json.dumps(answer(json.loads(line))), flush=True)
