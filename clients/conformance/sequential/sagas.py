"""Starts and reads the instances of the sagas in `$CONFORMANCE_VERSIONS`, through the application."""

import json
from dataclasses import dataclass
from typing import Any
from uuid import uuid4

from harness.process import wait_for
from harness.web import Request
from sequential.versions import Calls
from sequential.world import World


class Refused(Exception):
    """The library has refused a call, with this message."""


@dataclass
class Handle:
    """What the library returns for a registered definition."""

    world: World
    saga: str
    version: int

    def start(self, key: str) -> None:
        response = Request("POST", f"/versions/{self.saga}/{self.version}/{key}").send(self.world.application.port())
        assert response.status in (200, 204), self.world.application.log()

    def wait(self, key: str, within_ms: int = 3_600_000, step: str | None = None) -> dict[str, Any] | None:
        """The default limit outlasts the request, which therefore fails unless the wait ends for another reason."""
        instance: dict[str, Any] | None = self._call("wait", key=key, within_ms=within_ms, step=step)["instance"]
        return instance

    def read_many(self, *keys: str) -> dict[str, dict[str, Any]]:
        return dict(self._call("read-many", keys=keys))

    def signal(self, key: str, id: str | None) -> bool:
        """Sends `trip.confirmed` with that `id`, or else `trip.withdrawn`, which has no such field."""
        return self._call("signal", key=key, id=id) is True

    def _call(self, name: str, **arguments: object) -> Any:
        target = f"/handles/{self.saga}/{self.version}/{name}"
        request = Request("POST", target, {"content-type": "application/json"}, json.dumps(arguments).encode())
        response = request.send(self.world.application.port())
        if response.status == 422:
            raise Refused(response.body.decode())
        assert response.status == 200, self.world.application.log()
        return json.loads(response.body)


@dataclass
class Sagas:
    world: World
    calls: Calls

    def handle(self, saga: str, version: int) -> Handle:
        return Handle(self.world, saga, version)

    def start(self, saga: str, version: int, declining: str = "", **answer: object) -> str:
        """Returns the new instance's key."""
        key = str(uuid4())
        self.calls.declining[key] = declining
        self.calls.answers[key] = answer
        self.handle(saga, version).start(key)
        return key

    def run(self, saga: str, version: int, declining: str = "", **answer: object) -> str:
        """Like `start`, but waits for the end."""
        id = self.start(saga, version, declining, **answer)

        def has_ended() -> bool:
            instance = self.world.read(saga, id)
            assert instance["status"] != "stuck", instance
            return instance["status"] in ("completed", "compensated")

        wait_for("the saga to end", has_ended)
        return id

    def called(self, id: str) -> list[str]:
        return [call["function"] for call in self.calls.by_id[id] if "status" not in call]

    def ending(self, id: str) -> dict[str, Any]:
        return wait_for("the end function", lambda: [call for call in self.calls.by_id[id] if "status" in call])[0]

    def passed(self, saga: str, version: int, id: str) -> list[str]:
        """As the definition with that version reads it."""
        return list(self._get(f"/versions/{saga}/{version}/{id}"))

    def refusals(self) -> dict[str, str]:
        """By saga, the message with which the library has refused a definition."""
        return dict(self._get("/refusals"))

    def _get(self, target: str) -> Any:
        response = Request("GET", target).send(self.world.application.port())
        assert response.status == 200, self.world.application.log()
        return json.loads(response.body)
