"""A database, the provider, a sidecar, and a library's application with the generated sagas."""

import json
import subprocess
from collections.abc import Callable, Sequence
from contextlib import ExitStack
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any
from uuid import UUID, uuid4

import psycopg

from harness.process import TIMEOUT_SECONDS, Application, require_running, running
from harness.statements import OWN_NAME
from harness.system import NEW_SECRET, find_malote, migrated_database, signed
from harness.web import Request, Response, serving
from harness.wire import Wire
from sequential.interpreter import Booking
from sequential.program import Mishap, Program, Step
from sequential.provider import Provider
from sequential.versions import Version

TABLE = """CREATE TABLE booking (
    id text PRIMARY KEY DEFAULT gen_random_uuid(), saga text, leg text, total integer, releases integer DEFAULT 0)"""
# Each step has a topic. Every partition prolongs the start.
SETTINGS = """strict_mode = true
relay.transport = "{url}&partitions=1"

[services.generated]
store = "{url}"
declaration = "generated.malote.json"

[services.generated.sidecar]
to = "http://127.0.0.1:{port}/events"
http = "none"
grace = "1s"
no_circuit_breaker = true
"""
LIMITS = {
    # on a slow machine, the retries may time out too
    Mishap.TIMEOUT: '{ timeout = "500ms", attempts = 1000, max_backoff = "200ms" }',
    Mishap.DEAD_LETTER: "{ attempts = 1 }",
    Mishap.LATE_RESULT: "{ attempts = 1 }",
}


@dataclass(frozen=True)
class Instance:
    status: str
    reason: str | None
    total: int
    waiting: list[str]


@dataclass(frozen=True)
class Row:
    id: str
    booking: Booking
    releases: int


def shape(program: Program, step: Step) -> dict[str, object]:
    """All that the application knows of a step."""
    is_hurried = step.signal == "never" or program.suffers(Mishap.DEADLINE, at=step)
    return {
        "name": step.name,
        "kind": step.kind,
        "within_ms": 200 if is_hurried else 3_600_000,
        "at_least": step.at_least,
        "each": step.has_parts,
        "changes_total": step.price is not None,
        "plain": step.is_plain,
        "batch": program.batch,
        "undo": step.has_undo,
        "nothing_to_undo": step.kind == "effect" and step.stage < program.pivot and not step.has_undo,
        "optional": step.is_optional,
        "pivot": step.stage == program.pivot,
    }


def initial_state(program: Program) -> str:
    parts = {step.name: step.legs for step in program.steps if step.has_parts}
    return json.dumps({"id": program.id, "total": 0, "parts": parts, "bookings": {}})


def command_type(program: Program) -> str:
    """That of the function with the fault."""
    assert program.fault
    return f"{program.saga}.{program.fault.step.name}"


class World:
    _sidecar: subprocess.Popen[bytes]

    def __init__(
        self,
        stack: ExitStack,
        programs: list[Program],
        start: Sequence[str],
        server: str,
        folder: Path,
        versions: Sequence[Version] = (),
        respond: Callable[[Request], Response] | None = None,
    ) -> None:
        """`respond` answers the functions' calls instead of the provider."""
        self._stack, self._folder = stack, folder
        url = stack.enter_context(migrated_database(server, folder))
        self._db = stack.enter_context(psycopg.connect(url, autocommit=True, application_name=OWN_NAME))
        self._db.execute(TABLE)
        self._revisions: dict[str, str] = {}
        self.instances: dict[str, Instance] = {}

        self.provider = Provider(programs)
        shapes = {
            each.saga: [[shape(each, step) for step in stage] for stage in each.stages]
            for each in programs
            if each.is_first
        }
        (folder / "sagas.json").write_text(json.dumps(shapes))
        (folder / "versions.json").write_text(json.dumps([asdict(version) for version in versions]))
        variables = {
            "DATABASE_URL": url,
            "MALOTE_WEBHOOK_SECRETS": NEW_SECRET,
            "CONFORMANCE_CONTROL": f"http://127.0.0.1:{stack.enter_context(serving(respond or self.provider.respond))}",
            "CONFORMANCE_SAGAS": str(folder / "sagas.json"),
            "CONFORMANCE_VERSIONS": str(folder / "versions.json"),
        }
        stack.callback(self.provider.release_all)
        self.application = Application(start, variables, folder / "application.out")
        stack.callback(self.application.kill)
        self.application.restart()
        declaration = signed(Request("GET", "/events")).send(self.application.port())
        (folder / "generated.malote.json").write_bytes(declaration.body)
        self.declaration: dict[str, Any] = json.loads(declaration.body)

        self.wire = Wire(stack, self.application.port)
        limits = [
            f'limits."{command_type(each)}" = {LIMITS[each.fault.mishap]}\n'
            for each in programs
            if each.fault and each.fault.mishap in LIMITS
        ]
        (folder / "malote.toml").write_text(SETTINGS.format(url=url, port=self.wire.port) + "".join(limits))
        self._start_sidecar()

    def _start_sidecar(self) -> None:
        command = [find_malote(), "sidecar", "--service", "generated"]
        # on a slow machine, a run would otherwise end by its time limit
        variables = {"MALOTE_WEBHOOK_SECRETS": NEW_SECRET, "MALOTE_TEST_RUN_MS": "3600000"}
        self._sidecar = self._stack.enter_context(running(command, variables, self._folder))

    def restart_sidecar(self) -> None:
        """Its grace period cuts off the running requests. After a kill, the next would wait for its leases."""
        self._sidecar.terminate()
        self._sidecar.wait(TIMEOUT_SECONDS)
        self._start_sidecar()

    def has_stored(self, sagas: int) -> bool:
        require_running("the sidecar", self._sidecar)
        return self._value("SELECT count(*) = %s FROM malote.saga_document", sagas) is True

    def start(self, program: Program) -> None:
        body = initial_state(program).encode()
        request = Request("POST", f"/start/{program.saga}", {"content-type": "application/json"}, body)
        assert request.send(self.application.port()).status == 204, self.application.log()

    def start_together(self, programs: list[Program]) -> None:
        start = "SELECT count(malote.start_saga('generated', %s, state)) FROM unnest(%s::text[]) AS state"
        self._value(start, programs[0].saga, [initial_state(program) for program in programs])

    def start_unchecked(self, saga: str, state: dict[str, object]) -> None:
        """No library validates the state."""
        self._value("SELECT malote.start_saga('generated', %s, %s)", saga, json.dumps(state))

    def send_command(self, type: str, key: str, payload: dict[str, object]) -> Response:
        """Directly to the application. No saga awaits its reply."""
        id = str(uuid4())
        token = self._value("SELECT malote.test_token('generated', %s, %s, %s, true)", id, type, key)
        event = {
            "specversion": "1.0",
            "id": id,
            "source": "suite",
            "type": type,
            "time": "2026-01-01T00:00:00Z",
            "datacontenttype": "application/json",
            "partitionkey": key,
            "data": payload,
        }
        headers = {"content-type": "application/cloudevents+json", "malote-attempt": token, "idempotency-key": id}
        return signed(Request("POST", "/events", headers, json.dumps(event).encode())).send(self.application.port())

    def messages(self, program: Program) -> list[str]:
        """The types of its commands and replies, without the saga's name."""
        types = self._db.execute("SELECT type FROM malote.outbox WHERE key = %s ORDER BY seq", [program.id])
        return [type.removeprefix(f"{program.saga}.") for (type,) in types]

    def ids(self, program: Program) -> tuple[UUID, list[UUID]]:
        """That of its saga, and those of all its messages."""
        saga = self._value("SELECT malote.saga_id(%s, %s)", program.saga, program.id)
        return saga, self._value("SELECT array_agg(id) FROM malote.outbox WHERE key IN (%s, %s)", program.id, str(saga))

    def log(self, program: Program) -> list[str]:
        query = "SELECT concat_ws(' ', what, leg) FROM malote.saga_log WHERE saga = malote.saga_id(%s, %s) ORDER BY n"
        return [entry for (entry,) in self._db.execute(query, [program.saga, program.id])]

    def transactions(self, programs: list[Program]) -> list[set[str]]:
        """The legs whose bookings each transaction has written, and that are not released."""
        query = "SELECT array_agg(leg) FROM booking WHERE saga = ANY (%s) GROUP BY xmin::text"
        return [set(legs) for (legs,) in self._db.execute(query, [[program.id for program in programs]])]

    def signal(self, program: Program, step: Step) -> None:
        type = f"{step.name}.{'refused' if step.refuses else 'done'}"
        payload = json.dumps({"id": program.id})
        self._value("SELECT malote.signal_saga('generated', %s, %s, %s, %s)", program.saga, program.id, type, payload)

    def cancel(self, program: Program) -> bool:
        return self._value("SELECT malote.cancel_saga('generated', %s, %s)", program.saga, program.id) is True

    def read(self, saga: str, key: str) -> dict[str, Any]:
        require_running("the sidecar", self._sidecar)
        return dict(self._value("SELECT malote.read_saga('generated', %s, %s)", saga, key))

    def read_instances(self) -> None:
        require_running("the sidecar", self._sidecar)
        changed = """SELECT key, key || ' ' || revision, malote.read_saga('generated', definition, key)
                       FROM malote.saga WHERE key || ' ' || revision <> ALL (%s)"""
        for name, revision, saga in self._db.execute(changed, [list(self._revisions.values())]):
            waiting = [each["step"].partition("#")[0] for each in saga["waiting"]]
            self.instances[name] = Instance(saga["status"], saga["reason"], json.loads(saga["state"])["total"], waiting)
            self._revisions[name] = revision

    def has_failed_attempt(self, program: Program) -> bool:
        return self.has_failed(command_type(program), program.id)

    def has_failed(self, type: str, key: str) -> bool:
        query = "SELECT EXISTS (SELECT FROM malote.parked WHERE type = %s AND key LIKE %s AND attempts > 0)"
        return self._value(query, type, f"%{key}%") is True

    def rows(self, program: Program) -> list[Row]:
        rows = self._db.execute("SELECT id, leg, total, releases FROM booking WHERE saga = %s", [program.id])
        return [Row(id, Booking(program.step_of(leg).stage, leg, total), releases) for id, leg, total, releases in rows]

    def incidents(self) -> list[str]:
        return [text for (text,) in self._db.execute("SELECT kind || ': ' || detail FROM malote.incident")]

    def _value(self, query: str, *parameters: object) -> Any:
        [(value,)] = self._db.execute(query, parameters)
        return value
