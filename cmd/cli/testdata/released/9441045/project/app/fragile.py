"""An API that gives up on its backend after one error, and a backend that can refuse to restart."""
import http.server, os, sys, urllib.request

gave_up = False


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        global gave_up
        if sys.argv[1] == "api" and not gave_up:
            try:
                urllib.request.urlopen("http://db:8080/", timeout=1).close()
            except OSError:
                gave_up = served > 20
        self.send_response(503 if gave_up else 200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_):
        global served
        served += 1


served = 0
if sys.argv[1] == "once":
    if os.path.exists("/tmp/started"):
        sys.exit("FATAL the lock file exists\nINFO closing")
    open("/tmp/started", "w").close()
http.server.ThreadingHTTPServer(("", 8080), Handler).serve_forever()
