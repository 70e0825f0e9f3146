import collections, http.server, json, os, random, re, sys, threading, time, uuid

sets = collections.defaultdict(set)
lock = threading.Lock()
log = open("log", "a+b", buffering=0)
os.fsync(os.open(".", os.O_RDONLY))
os.fsync(log.fileno())
log.seek(0)
for key, value in re.findall(rb"(?m)^(\w+) (\d+);$", log.read()):
    sets[key.decode()].add(value.decode())


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    wbufsize = -1

    def do_GET(self):
        value = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode().strip()
        key = self.path.split("/")[-1]
        if sys.argv[1] != "n1":
            return self.respond(307, "")
        with lock:
            if value:
                log.write(f"\n{key} {value};\n".encode())
                os.fsync(log.fileno())
                sets[key].add(value)
            text = json.dumps([int(element) for element in sets[key]])  # in an order that depends on the hash seed
        self.respond(200, text)

    do_POST = do_GET

    def respond(self, status, text):
        self.send_response(status)
        self.send_header("Location", "http://n1:8080" + self.path)
        self.send_header("Content-Length", len(text))
        self.end_headers()
        self.wfile.write(text.encode())

    def log_message(self, *_):
        print(time.time(), uuid.uuid4(), random.random(), id(object()), threading.get_native_id(), flush=True)


http.server.ThreadingHTTPServer(("", 8080), Handler).serve_forever()
