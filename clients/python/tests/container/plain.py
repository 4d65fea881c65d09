"""An application without the library. It has a subprocess, and reports what happens to both."""

import os
import signal
import subprocess
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer


class Handler(BaseHTTPRequestHandler):
    def do_HEAD(self) -> None:
        self.send_response(204)
        self.end_headers()

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        print("got an event", flush=True)
        self.do_HEAD()


def stop(*_: object) -> None:
    # a signal to the group has reached the subprocess by now
    echo = worker.communicate(b"its subprocess is running")[0]
    print("got SIGTERM;", echo.decode(), flush=True)
    sys.exit()


worker = subprocess.Popen(["cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
signal.signal(signal.SIGTERM, stop)
HTTPServer((os.environ.get("HOST", "127.0.0.1"), int(os.environ["PORT"])), Handler).serve_forever()
