"""A TCP proxy. Unlike one for HTTP, it lets each side notice that the other has disconnected."""

import socket
import threading
from collections.abc import Callable
from contextlib import ExitStack, suppress
from socketserver import BaseRequestHandler, ThreadingTCPServer


class Server(ThreadingTCPServer):
    request_queue_size = 128
    daemon_threads = True


class Wire:
    """Gives an application one port across its restarts."""

    def __init__(self, stack: ExitStack, target: Callable[[], int]) -> None:
        self._unanswered: dict[socket.socket, bytes] = {}
        connect = self._connect

        class Handler(BaseRequestHandler):
            def handle(self) -> None:
                with suppress(OSError), socket.create_connection(("127.0.0.1", target())) as server:
                    connect(self.request, server)

        server = stack.enter_context(Server(("127.0.0.1", 0), Handler))
        threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
        stack.callback(server.shutdown)
        self.port = server.server_address[1]

    def cut(self, *texts: str) -> None:
        """Ends the connection of the one unanswered request that contains the texts."""
        requests = self._unanswered.copy()
        [client] = [client for client in requests if all(text.encode() in requests[client] for text in texts)]
        client.shutdown(socket.SHUT_RDWR)

    def _connect(self, client: socket.socket, server: socket.socket) -> None:
        def copy(source: socket.socket, sink: socket.socket) -> None:
            with suppress(OSError):
                sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                while data := source.recv(1 << 16):
                    self._unanswered[client] = self._unanswered.get(client, b"") + data if source is client else b""
                    sink.sendall(data)
            with suppress(OSError):
                sink.shutdown(socket.SHUT_RDWR)

        responses = threading.Thread(target=copy, args=[server, client], daemon=True)
        responses.start()
        copy(client, server)
        responses.join()
        self._unanswered.pop(client, None)
