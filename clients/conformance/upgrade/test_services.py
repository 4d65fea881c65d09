"""A release's examples and templates run with today's libraries, sidecar and schema."""

import json
import os
import re
import shutil
import subprocess
import uuid
import zlib
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest

from harness.process import TIMEOUT_SECONDS, environment, require_running, running, wait_for
from harness.system import database
from harness.web import Request


@dataclass
class Project:
    folder: Path
    process: subprocess.Popen[bytes]

    def call(self, service: str, target: str, body: object = None) -> dict[str, Any]:
        """Sends a GET, or a POST if there is a body."""
        require_running("malote dev", self.process)
        [port] = re.findall(r"\bPORT=\D?(\d+)", (self.folder / f".malote/{service}.env").read_text())
        request = Request("GET", target)
        if body is not None:
            headers = {"content-type": "application/json", "idempotency-key": str(uuid.uuid4())}
            request = Request("POST", target, headers, json.dumps(body).encode())
        response = request.send(int(port))
        assert response.status in (200, 202), response
        return dict(json.loads(response.body))

    def wait_for_order(self, id: str, **expected: object) -> None:
        wait_for(f"an order with {expected}", lambda: expected.items() <= self.call("order", f"/orders/{id}").items())

    def place_order(self, quantity: int, card: str) -> str:
        order = {"items": [{"sku": "book", "quantity": quantity}], "card": card, "address": "Porto"}
        return str(self.call("order", "/orders", order)["id"])


@contextmanager
def malote_dev(folder: Path, examples: Mapping[str, Path], is_strict: bool = True) -> Iterator[Project]:
    """Runs each service with the script `start` and the declaration file of its example."""
    server, output = os.environ["MALOTE_TEST_POSTGRES"], folder / "output"
    with ExitStack() as stack:
        settings = (
            f'strict_mode = {json.dumps(is_strict)}\nrelay.transport = "{stack.enter_context(database(server))}"\n'
        )
        for name, example in examples.items():
            shutil.copy(example / name / f"{name}.malote.json", folder)
            settings += f"""[services.{name}]
                store = "{stack.enter_context(database(server))}"
                run = "'{example}/start' {name}"
                declaration = "{name}.malote.json"\n"""
        (folder / "malote.toml").write_text(settings)
        stack.callback(lambda: print(output.read_text()))
        command = [os.environ["MALOTE"], "dev", "--allow-remote"]
        process = stack.enter_context(running(command, {}, folder, stack.enter_context(output.open("wb"))))
        # it stops the applications, which have process groups of their own
        stack.callback(process.wait, TIMEOUT_SECONDS)
        stack.callback(process.terminate)

        def is_ready() -> bool:
            require_running("malote dev", process)
            return "| ready;" in output.read_text()

        wait_for("malote dev to be ready", is_ready)
        yield Project(folder, process)


def test_purchases_complete_and_are_compensated(release: Path, tmp_path: Path) -> None:
    example = release / "upgraded/examples/purchase"
    with malote_dev(tmp_path, dict.fromkeys(["order", "inventory", "billing", "shipping"], example)) as shop:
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


def test_a_purchase_completes_with_shipping_in_python(release: Path, tmp_path: Path) -> None:
    examples = release / "upgraded/examples"
    services = dict.fromkeys(["order", "inventory", "billing"], examples / "purchase")
    # it also answers a command that this saga never sends, which strict mode refuses
    with malote_dev(tmp_path, services | {"shipping": examples / "polyglot"}, is_strict=False) as shop:
        shop.wait_for_order(shop.place_order(1, "tok_ok"), saga="completed", status="CONFIRMED")


def test_payments_are_settled_or_rejected(release: Path, tmp_path: Path) -> None:
    example = release / "upgraded/examples/polyglot"
    with malote_dev(tmp_path, dict.fromkeys(["payment", "fraud", "ledger"], example)) as bank:

        def pay() -> str:
            id = bank.call("payment", "/payment", {"amount": 15, "from": "alice", "to": "bob"})["id"]
            # the rule of the fraud service
            status = "SETTLED" if zlib.crc32(id.encode()) % 100 < 70 else "REJECTED"
            wait_for(f"the status {status}", lambda: bank.call("payment", f"/payment/{id}")["status"] == status)
            return status

        outcomes: set[str] = set()
        while len(outcomes) < 2:
            outcomes.add(pay())


@pytest.mark.parametrize(
    ("folder", "command"),
    [
        ("templates/python", "python -m pytest --quiet -p no:cacheprovider"),
        ("templates/typescript", "node --test service.test.mjs"),
        ("templates/go", "./greeter.test"),
        ("examples/purchase/order", "python -m pytest --quiet -p no:cacheprovider"),
    ],
    ids=["python", "typescript", "go", "purchase"],
)
def test_a_service_passes_its_own_tests(release: Path, folder: str, command: str) -> None:
    root = release / "upgraded"
    with database(os.environ["MALOTE_TEST_POSTGRES"]) as url:
        subprocess.run([os.environ["MALOTE"], "migrate", "--store", url], cwd=root, env=environment({}), check=True)
        variables = {
            "DATABASE_URL": url,
            "PATH": f"{root}/target/polyglot/venv/bin:{os.environ['PATH']}",
            "PYTHONPATH": f"{root}/clients/python/src",
        }
        subprocess.run(command.split(), cwd=root / folder, env=environment(variables), check=True)
