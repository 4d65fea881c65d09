"""HTTP messages as values, with a client and a server. Header names are in lower case."""

import threading
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass, field
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from harness.process import TIMEOUT_SECONDS

FRAMING = {"connection", "content-length", "host", "keep-alive", "transfer-encoding"}


@dataclass
class Response:
    status: int
    headers: dict[str, str] = field(default_factory=dict)
    body: bytes = b""


@dataclass
class Request:
    method: str
    target: str
    headers: dict[str, str] = field(default_factory=dict)
    body: bytes = b""

    def send(self, port: int) -> Response:
        with closing(HTTPConnection("127.0.0.1", port, timeout=TIMEOUT_SECONDS)) as connection:
            connection.request(self.method, self.target, self.body or None, self.headers)
            response = connection.getresponse()
            return Response(response.status, end_to_end(response.getheaders()), response.read())


def end_to_end(headers: list[tuple[str, str]]) -> dict[str, str]:
    return {name.lower(): value for name, value in headers if name.lower() not in FRAMING}


class Server(ThreadingHTTPServer):
    request_queue_size = 128


@contextmanager
def serving(respond: Callable[[Request], Response]) -> Iterator[int]:
    """Yields the server's port."""

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers.get("content-length", 0)))
            response = respond(Request(self.command, self.path, end_to_end(self.headers.items()), body))
            self.send_response_only(response.status)
            for name, value in {**response.headers, "content-length": str(len(response.body))}.items():
                self.send_header(name, value)
            # scenarios kill the client
            with suppress(ConnectionError):
                self.end_headers()
                self.wfile.write(response.body)

        do_GET = do_HEAD = do_POST

    with Server(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
        try:
            yield server.server_port
        finally:
            server.shutdown()
