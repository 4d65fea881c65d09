"""Jobs, and the control server that answers their step `ask` and their effects' calls."""

import json
import threading
import uuid
from typing import Any

from harness.process import wait_for
from harness.web import Request, Response

MARK = "sql:LOCK marker IN ROW SHARE MODE"
SQL_ERROR = "sql:INSERT INTO marker VALUES (1 / 0)"

# After `write` and `publish`, each of these must leave no change behind.
FAILURES = {
    "exception": ["raise"],
    "panic": ["panic"],
    "sql_error": [SQL_ERROR],
    "swallowed_sql_error": [f"try:{SQL_ERROR}"],
    "failed_commit": ["sql:INSERT INTO marker VALUES (1), (1)"],
    "commit": ["commit", "raise"],
    "commit_statement": ["sql:COMMIT", "raise"],
    "swallowed_commit_statement": ["try:sql:COMMIT"],
    "rollback": ["rollback"],
    "rollback_statement": ["sql:ROLLBACK"],
    "publish_after_rollback": ["rollback", "publish"],
    "publish_after_rollback_statement": ["sql:ROLLBACK", "publish"],
    "write_after_rollback_statement": ["sql:ROLLBACK", "write"],
    "write_after_commit_statement": ["try:sql:COMMIT", "write"],
}


class Job:
    def __init__(self, *steps: str, key: str | None = None, number: int = 7) -> None:
        self.id = str(uuid.uuid4())  # also the ID of its event
        self.key = key or f"key-{self.id}"
        self.result: dict[str, Any] = {"id": self.id, "key": self.key, "number": number}
        self.payload = {**self.result, "steps": list(steps)}
        self.trace = uuid.uuid4().hex
        self.traceparent = f"00-{self.trace}-00000000000000a1-01"

    def json(self) -> bytes:
        return json.dumps(self.payload, ensure_ascii=False).encode()


class Script:
    """The responses to one job's calls, in order; the last one repeats. `None` is a failure."""

    def __init__(self, responses: tuple[list[str] | None, ...], unblocked: int) -> None:
        self.responses, self.unblocked = responses, unblocked
        self.calls: list[Request] = []
        self.released = threading.Event()

    def wait_for_calls(self, count: int) -> None:
        wait_for("the application's call to the control server", lambda: len(self.calls) >= count)

    def release(self) -> None:
        self.released.set()


class Control:
    def __init__(self) -> None:
        self._scripts: dict[str, Script] = {}

    def answer(self, job: Job, *responses: list[str] | None) -> Script:
        script = self.block(job, *responses)
        script.release()
        return script

    def block(self, job: Job, *responses: list[str] | None, after: int = 0) -> Script:
        """The job's calls, except the first `after`, wait until the script is released."""
        script = self._scripts[job.id] = Script(responses or ([],), after)
        return script

    def release_all(self) -> None:
        for script in self._scripts.values():
            script.release()

    def respond(self, request: Request) -> Response:
        script = self._scripts[request.target.lstrip("/")]
        steps = script.responses[min(len(script.calls), len(script.responses) - 1)]
        script.calls.append(request)
        if len(script.calls) > script.unblocked:
            script.released.wait()
        if steps is None:
            return Response(500)
        return Response(200, {"content-type": "application/json"}, json.dumps(steps).encode())
