"""Starts and reads the instances of the sagas in `$CONFORMANCE_VERSIONS`, through the application."""

import json
from dataclasses import dataclass
from typing import Any
from uuid import uuid4

from harness.process import wait_for
from harness.web import Request
from sequential.versions import Calls
from sequential.world import World


@dataclass
class Sagas:
    world: World
    calls: Calls

    def start(self, saga: str, version: int, declining: str = "", **answer: object) -> str:
        """Returns the new instance's key."""
        key = str(uuid4())
        self.calls.declining[key] = declining
        self.calls.answers[key] = answer
        self._request("POST", saga, version, key)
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
        return list(json.loads(self._request("GET", saga, version, id)))

    def _request(self, method: str, saga: str, version: int, id: str) -> bytes:
        response = Request(method, f"/versions/{saga}/{version}/{id}").send(self.world.application.port())
        assert response.status in (200, 204), self.world.application.log()
        return response.body
