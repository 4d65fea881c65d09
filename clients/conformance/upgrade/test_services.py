"""A release's examples and templates run with today's libraries, sidecar and schema."""

import json
import os
import re
import shutil
import subprocess
import uuid
import zipfile
import zlib
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import psycopg
import pytest

from harness.process import START_SECONDS, TIMEOUT_SECONDS, environment, require_running, running, wait_for
from harness.system import database
from harness.web import Request

# For each language, what runs a template that `scripts/compatibility/clients` has built, and its own tests.
SPRING = ["java", "kotlin"]
SERVE = {
    "python": "python -m uvicorn app:app --port $PORT",
    "typescript": "node server.mjs",
    "go": "./service",
    **dict.fromkeys(SPRING, "java -XX:TieredStopAtLevel=1 -jar target/*.jar --server.address=127.0.0.1"),
}
TEST = {
    "python": "python -m pytest --quiet -p no:cacheprovider",
    "typescript": "node --test service.test.mjs",
    "go": "./service.test",
}
BOOKINGS = ["python", "typescript", *SPRING]
TEMPLATES = [*(("greeter", language) for language in SERVE), *(("booking", language) for language in BOOKINGS)]


def tier(language: str) -> list[pytest.MarkDecorator]:
    return [pytest.mark.rest] if language in SPRING else []


@dataclass
class Project:
    folder: Path
    process: subprocess.Popen[bytes]
    stores: dict[str, str]

    def rows(self, service: str, query: str, *parameters: object) -> list[tuple[Any, ...]]:
        require_running("malote dev", self.process)
        with psycopg.connect(self.stores[service]) as db:
            return db.execute(query, parameters).fetchall()

    def wait_for_rows(self, service: str, query: str, expected: Sequence[tuple[Any, ...]]) -> None:
        with psycopg.connect(self.stores[service], autocommit=True) as db:
            wait_for(f"{expected} from {query}", lambda: sorted(db.execute(query)) == sorted(expected))

    def call(self, service: str, target: str, body: object = None) -> Any:
        """Sends a GET, or a POST if there is a body. Returns the response's JSON."""
        require_running("malote dev", self.process)
        [port] = re.findall(r"\bPORT=\D?(\d+)", (self.folder / f".malote/{service}.env").read_text())
        request = Request("GET", target)
        if body is not None:
            headers = {"content-type": "application/json", "idempotency-key": str(uuid.uuid4())}
            request = Request("POST", target, headers, json.dumps(body).encode())
        response = request.send(int(port))
        assert response.status in (200, 202), response
        return json.loads(response.body or "{}")

    def wait_for_order(self, id: str, **expected: object) -> None:
        wait_for(f"an order with {expected}", lambda: expected.items() <= self.call("order", f"/orders/{id}").items())

    def place_order(self, quantity: int, card: str) -> str:
        order = {"items": [{"sku": "book", "quantity": quantity}], "card": card, "address": "Porto"}
        return str(self.call("order", "/orders", order)["id"])


def variables(release: Path) -> dict[str, str]:
    root = release / "upgraded"
    return {
        "PATH": f"{root}/target/polyglot/venv/bin:{os.environ['PATH']}",
        "PYTHONPATH": f"{root}/clients/python/src",
        "MALOTE": os.environ["MALOTE"],
        "MALOTE_SIDECAR_COMMAND": os.environ["MALOTE"],
    }


def declared(name: str, command: str) -> str:
    return f'run = "{command}"\ndeclaration = "{name}.malote.json"'


def from_example(folder: Path, example: Path, *names: str) -> dict[str, str]:
    """The settings of services that run with the example's script `start` and their declaration files."""
    for name in names:
        shutil.copy(example / name / f"{name}.malote.json", folder)
    return {name: declared(name, f"'{example}/start' {name}") for name in names}


def has_starter(release: Path) -> bool:
    return (release / "released/clients/java").exists()


def template(release: Path, name: str, language: str) -> Path:
    if language in SPRING and not has_starter(release):
        pytest.skip("the starter came with 0.6.0")
    if (release.name, name) == ("0.4.0", "booking"):
        pytest.skip("the booking came with 0.5.0")
    return release / "upgraded/templates" / name / language


def from_template(release: Path, name: str, language: str) -> dict[str, str]:
    return {name: declared(name, f"cd '{template(release, name, language)}' && exec {SERVE[language]}")}


@contextmanager
def malote_dev(release: Path, folder: Path, services: Mapping[str, str], is_strict: bool = True) -> Iterator[Project]:
    """`services` has the settings of each service, except for its store."""
    server, output = os.environ["MALOTE_TEST_POSTGRES"], folder / "output"
    with ExitStack() as stack:
        settings = (
            f'strict_mode = {json.dumps(is_strict)}\nrelay.transport = "{stack.enter_context(database(server))}"\n'
        )
        stores = {name: stack.enter_context(database(server)) for name in services}
        for name, own in services.items():
            settings += f'[services.{name}]\nstore = "{stores[name]}"\n{own}\n'
        (folder / "malote.toml").write_text(settings)
        stack.callback(lambda: print(output.read_text()))
        command = [os.environ["MALOTE"], "dev", "--allow-remote"]
        quick = variables(release) | {"MALOTE_TEST_TIMING": "quick"}
        process = stack.enter_context(running(command, quick, folder, stack.enter_context(output.open("wb"))))
        # it stops the applications, which have process groups of their own
        stack.callback(process.wait, TIMEOUT_SECONDS)
        stack.callback(process.terminate)

        def is_ready() -> bool:
            require_running("malote dev", process)
            return "| ready;" in output.read_text()

        wait_for("malote dev to be ready", is_ready, 0.02, START_SECONDS)
        yield Project(folder, process, stores)


def test_purchases_complete_and_are_compensated(release: Path, tmp_path: Path) -> None:
    example = release / "upgraded/examples/purchase"
    services = from_example(tmp_path, example, "order", "inventory", "billing", "shipping")
    with malote_dev(release, tmp_path, services) as shop:
        small, declined = shop.place_order(1, "tok_ok"), shop.place_order(1, "tok_declined")
        large = shop.place_order(700, "tok_ok")
        wait_for("the wait for approval", lambda: "order.approved.v1" in str(shop.call("order", f"/orders/{large}")))
        shop.call("order", f"/orders/{large}/approve", {})
        shop.wait_for_order(small, saga="completed", status="CONFIRMED")
        shop.wait_for_order(large, saga="completed", status="CONFIRMED")
        shop.wait_for_order(declined, saga="compensated", status="REJECTED", reason="DECLINED")

        # The refund is a deferred reply. Status 4 means that the action is recorded, and not yet executed.
        compensate = [os.environ["MALOTE"], "saga", "compensate", small, "--reason", "returned", "--yes"]
        assert subprocess.call(compensate, cwd=tmp_path, env=environment({})) in (0, 4)
        shop.wait_for_order(small, saga="compensated", status="WITHDRAWN")

    # a deployed version of a saga cannot change
    before, after = (json.loads((folder / "order.malote.json").read_text()) for folder in (example / "order", tmp_path))
    assert after["sagas"] == before["sagas"]


@pytest.mark.rest
def test_a_purchase_completes_with_shipping_in_python(release: Path, tmp_path: Path) -> None:
    if release.name != "0.4.0":
        pytest.skip("since 0.5.0, the purchase expects derived replies, which this service does not send")
    examples = release / "upgraded/examples"
    services = from_example(tmp_path, examples / "purchase", "order", "inventory", "billing")
    services |= from_example(tmp_path, examples / "polyglot", "shipping")
    # it also answers a command that this saga never sends, which strict mode refuses
    with malote_dev(release, tmp_path, services, is_strict=False) as shop:
        shop.wait_for_order(shop.place_order(1, "tok_ok"), saga="completed", status="CONFIRMED")


@pytest.mark.rest
def test_shipping_in_python_accepts_and_refuses_commands(release: Path, tmp_path: Path) -> None:
    services = from_example(tmp_path, release / "upgraded/examples/polyglot", "shipping")
    # `publish` refuses a type that the service does not emit
    send = """INSERT INTO malote.outbox (type, topic, key, headers, payload)
              VALUES ('shipment.request.v1', 'shipping.commands.v1', %s, %s, %s) RETURNING id"""
    # no service sends its commands, which strict mode refuses
    with malote_dev(release, tmp_path, services, is_strict=False) as shop:
        for address in "Porto", "Nowhere":
            id = str(uuid.uuid4())
            saga = {"malotesaga": "order", "malotesagaversion": "1", "malotesagaid": id}
            headers = {"source": "order", "malotesagaoperation": f"{id}:do:1:ship", **saga}
            payload = {"order": id, "lines": [{"sku": "book", "quantity": 1}], "address": address}
            shop.rows("shipping", send, id, json.dumps(headers), json.dumps(payload).encode())
        replies = "SELECT type FROM malote.outbox WHERE topic = 'order.replies.v1'"
        shop.wait_for_rows("shipping", replies, [("shipment.requested.v1",), ("shipment.refused.v1",)])
        assert shop.rows("shipping", "SELECT address FROM shipments") == [("Porto",)]


def pay_until_both_outcomes(bank: Project) -> list[tuple[str, str]]:
    """Returns each payment's ID and the type of its last event."""

    def pay() -> tuple[str, str]:
        id = bank.call("payment", "/payment", {"amount": 15, "from": "alice", "to": "bob"})["id"]
        # the rule of the fraud service
        status = "SETTLED" if zlib.crc32(id.encode()) % 100 < 70 else "REJECTED"
        wait_for(f"the status {status}", lambda: bank.call("payment", f"/payment/{id}")["status"] == status)
        return id, f"payment.{status.lower()}.v1"

    payments: list[tuple[str, str]] = []
    while len({outcome for _, outcome in payments}) < 2:
        payments.append(pay())
    return payments


def test_payments_are_settled_or_rejected(release: Path, tmp_path: Path) -> None:
    services = from_example(tmp_path, release / "upgraded/examples/polyglot", "payment", "fraud", "ledger")
    with malote_dev(release, tmp_path, services) as bank:
        pay_until_both_outcomes(bank)


@pytest.mark.rest
def test_each_payment_gets_a_notification(release: Path, tmp_path: Path) -> None:
    example = release / "upgraded/examples/polyglot"
    services = from_example(tmp_path, example, "payment", "fraud", "ledger")
    if has_starter(release):
        services |= from_example(tmp_path, example, "notification")
    else:
        # it uses plain SQL, so it has no declaration file
        [consumes] = re.findall(r"^consumes = .*", (example / "malote.toml").read_text(), re.MULTILINE)
        services["notification"] = f"""run = "'{example}/start' notification"\n{consumes}"""
        shutil.copytree(example / "notification", tmp_path / "notification")
    with malote_dev(release, tmp_path, services) as bank:
        payments = pay_until_both_outcomes(bank)
        bank.wait_for_rows("notification", "SELECT payment_id, outcome FROM notifications", payments)


@pytest.mark.rest
@pytest.mark.parametrize("language", SERVE)
def test_a_greeting_is_handled(release: Path, tmp_path: Path, language: str) -> None:
    with malote_dev(release, tmp_path, from_template(release, "greeter", language)) as project:
        project.call("greeter", "/greetings", {"name": "Ada"})
        if language in SPRING:
            # these have no table
            sent = "SELECT key FROM malote.outbox WHERE type = 'greeting.sent.v1'"
            project.wait_for_rows("greeter", sent, [("Ada",)])
        else:
            project.wait_for_rows("greeter", "SELECT name FROM greetings", [("Ada",)])


@pytest.mark.parametrize("language", [pytest.param(language, marks=tier(language)) for language in BOOKINGS])
def test_bookings_complete_and_are_compensated(release: Path, tmp_path: Path, language: str) -> None:
    started, accepted = (True, True) if language in SPRING else ({"started": True}, {"accepted": True})
    with malote_dev(release, tmp_path, from_template(release, "booking", language)) as project:
        for id, nights in ("approved", 7), ("refused", 31):
            assert project.call("booking", "/trips", {"id": id, "nights": nights}) == started
        assert project.call("booking", "/trips/approved/approve", {}) == accepted
        ends = [("approved", "completed"), ("refused", "compensated")]
        project.wait_for_rows("booking", "SELECT key, status FROM malote.saga", ends)
        holds = project.rows("booking", "SELECT trip, item FROM holds ORDER BY item")
        assert holds == [("approved", "flight"), ("approved", "hotel")]


def run_maven_tests(release: Path, folder: Path, url: str) -> None:
    root, server = release / "upgraded", urlsplit(url)
    login = f"user={server.username}&password={server.password or ''}"
    own = {
        "JDBC_DATABASE_URL": f"jdbc:postgresql://{server.netloc.rpartition('@')[2]}{server.path}?{login}",
        "JAVA_TOOL_OPTIONS": "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
    }
    # today's starter is not installed, so it must be part of the build
    selection = ["--projects", str(folder.relative_to(root)), "--also-make"]
    command = ["mvn", "--batch-mode", "--quiet", "-Dkotlin.compiler.daemon=false", *selection, "test"]
    subprocess.run(command, cwd=root, env=environment(variables(release) | own), check=True)
    # Maven also succeeds if it finds no test
    assert list(folder.glob("target/surefire-reports/TEST-*.xml"))


def run_own_tests(release: Path, folder: Path, language: str) -> None:
    with database(os.environ["MALOTE_TEST_POSTGRES"]) as url:
        migrate = [os.environ["MALOTE"], "migrate", "--store", url]
        subprocess.run(migrate, cwd=release / "upgraded", env=environment({}), check=True)
        if language in SPRING:
            run_maven_tests(release, folder, url)
        else:
            own = environment(variables(release) | {"DATABASE_URL": url})
            subprocess.run(TEST[language].split(), cwd=folder, env=own, check=True)


@pytest.mark.parametrize(("name", "language"), [pytest.param(*pair, marks=tier(pair[1])) for pair in TEMPLATES])
def test_a_template_passes_its_own_tests(release: Path, name: str, language: str) -> None:
    run_own_tests(release, template(release, name, language), language)


def test_the_purchase_passes_its_own_tests(release: Path) -> None:
    run_own_tests(release, release / "upgraded/examples/purchase/order", "python")


@pytest.mark.rest
def test_the_spring_services_contain_the_starter_of_today(release: Path) -> None:
    """The local Maven repository may have the release's starter, with which the other tests would pass too."""
    if not has_starter(release):
        pytest.skip("the starter came with 0.6.0")
    projects = [template(release, name, language) for name, language in TEMPLATES if language in SPRING]
    for project in *projects, release / "upgraded/examples/polyglot/notification":
        [jar] = project.glob("target/*.jar")
        with zipfile.ZipFile(jar) as archive:
            libraries = {name for name in archive.namelist() if name.startswith("BOOT-INF/lib/malote-")}
        assert libraries == {f"BOOT-INF/lib/malote-{name}-today.jar" for name in ("cli", "spring-boot-starter")}, jar


def test_no_template_or_service_is_left_out(release: Path) -> None:
    """What a release adds needs a test in this file."""
    root = release / "upgraded"
    assert {(folder.parent.name, folder.name) for folder in root.glob("templates/*/*")} <= set(TEMPLATES)
    assert {start.parent.name for start in root.glob("examples/*/start")} == {"polyglot", "purchase"}
    services = {schema.parent.name for schema in root.glob("examples/*/*/schema.sql")}
    assert services == {"payment", "fraud", "ledger", "notification", "shipping", "order", "inventory", "billing"}
