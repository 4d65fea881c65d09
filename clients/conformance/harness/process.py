"""Child processes, and waiting for a condition."""

import os
import re
import shutil
import signal
import socket
import subprocess
import threading
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from tempfile import NamedTemporaryFile
from typing import IO
from urllib.parse import unquote, urlsplit

TIMEOUT_SECONDS = 60
# A start needs seconds of processor time, and shares the processors with other suites and with compilers.
START_SECONDS = 300


def wait_for[T](what: str, probe: Callable[[], T | None], interval: float = 0.005, seconds: int = TIMEOUT_SECONDS) -> T:
    """Returns the first result that is not empty or false."""
    deadline = time.monotonic() + seconds
    while not (result := probe()):
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited {seconds} s for {what}")
        time.sleep(interval)
    return result


def environment(variables: Mapping[str, str]) -> dict[str, str]:
    """The developer's own settings could name another database or a trace collector."""
    inherited = {name: value for name, value in os.environ.items() if not name.startswith(("MALOTE_", "OTEL_"))}
    return {**inherited, **variables}


@contextmanager
def running(
    command: Sequence[str],
    variables: Mapping[str, str],
    cwd: Path | None = None,
    stdout: IO[bytes] | None = None,
    stderr: IO[bytes] | None = None,
) -> Iterator[subprocess.Popen[bytes]]:
    with subprocess.Popen(
        command,
        env=environment(variables),
        cwd=cwd,
        stdin=subprocess.DEVNULL,
        stdout=stdout,
        stderr=stderr,
        start_new_session=True,
    ) as process:
        try:
            yield process
        finally:
            # the group includes a server's workers
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)


def require_running(name: str, process: subprocess.Popen[bytes]) -> None:
    if process.poll() is not None:
        raise RuntimeError(f"{name} exited with status {process.returncode}")


class Application:
    """The application under test."""

    _process: subprocess.Popen[bytes]
    _port: int

    def __init__(self, command: Sequence[str], variables: Mapping[str, str], output: Path) -> None:
        self._command, self._variables, self._output = command, variables, output
        self._stack = ExitStack()
        self._log = output.with_suffix(".log")
        self._starting = threading.Lock()

    def restart(self, **variables: str) -> None:
        with self._starting, self._output.open("wb") as output, self._log.open("ab") as log:
            self.kill()
            started = running(self._command, {**self._variables, **variables}, stdout=output, stderr=log)
            self._process = self._stack.enter_context(started)
            try:
                self._port = int(wait_for("the line `listening on PORT`", self._find_port, 0.02, START_SECONDS)[1])
            except TimeoutError:
                # the next scenario starts another, instead of failing on the former port
                self.kill()
                raise

    @contextmanager
    def restarted(self, **variables: str) -> Iterator[None]:
        """Another process gets the requests meanwhile. The present one stays, which saves starting it again."""
        former = self._stack, self._process, self._port
        self._stack = ExitStack()
        try:
            self.restart(**variables)
            yield
        finally:
            with self._starting:
                self.kill()
                self._stack, self._process, self._port = former

    def log(self) -> str:
        """The standard error of all its processes so far."""
        return self._log.read_text(errors="replace")

    def kill(self) -> None:
        self._stack.close()

    def has_exited(self) -> bool:
        return self._process.poll() is not None

    def port(self) -> int:
        """Blocks during a restart, so that a retry reaches the new process."""
        with self._starting:
            if self.has_exited():
                raise ConnectionRefusedError("the application has exited")
            return self._port

    def _find_port(self) -> re.Match[bytes] | None:
        if self.has_exited():
            raise RuntimeError(f"the application exited with status {self._process.returncode}:\n{self.log()[-4000:]}")
        return re.search(rb"listening on (\d+)\s", self._output.read_bytes())


@contextmanager
def pgbouncer(url: str) -> Iterator[str]:
    """Yields the database's URL through PgBouncer, which rotates its server connections between transactions."""
    server = urlsplit(url)
    password = f"password='{unquote(server.password)}'" if server.password else ""
    # PgBouncer cannot report an assigned port, so it shares one that stays reserved here
    with socket.socket() as reserved, NamedTemporaryFile() as file:
        reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, 1)
        reserved.bind(("127.0.0.1", 0))
        port = reserved.getsockname()[1]
        settings = Path(file.name)
        settings.write_text(
            f"[databases]\n* = host={server.hostname} port={server.port or 5432} user={server.username} {password}\n"
            f"[pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = {port}\nso_reuseport = 1\nunix_socket_dir =\n"
            "auth_type = any\npool_mode = transaction\nserver_round_robin = 1\n"
            "ignore_startup_parameters = extra_float_digits\n"
        )
        command = [shutil.which("pgbouncer") or "/usr/sbin/pgbouncer", file.name]
        if os.geteuid() == 0:
            # it refuses to run as root
            shutil.chown(settings, "nobody")
            command.insert(1, "--user=nobody")

        def is_listening() -> bool:
            require_running("PgBouncer", process)
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", port)) == 0

        with running(command, {}) as process:
            wait_for("PgBouncer", is_listening)
            yield server._replace(netloc=f"{server.username}@127.0.0.1:{port}").geturl()
