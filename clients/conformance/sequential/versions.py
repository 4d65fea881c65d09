"""Sagas with several versions, whose functions report their calls and do what the answer says."""

import json
from collections import defaultdict
from dataclasses import dataclass, field
from typing import Any

from harness.web import Request, Response


@dataclass(frozen=True)
class Step:
    name: str
    renamed_from: str | None = None
    effect: bool = False
    undo: bool = False
    when: bool = False
    """Whether it has a function as its condition."""
    each: bool = False
    """Whether it runs for each element of the state's `stops`."""
    edits: bool = False
    """Whether it returns the whole state, with the answer's `id` and `note`."""
    waits: bool = False
    """Whether it is no function, but waits an hour for `trip.confirmed`. `trip.withdrawn` refuses it."""


@dataclass(frozen=True)
class Version:
    saga: str
    version: int
    steps: list[Step]
    own_functions: bool = False
    on_end: bool = False
    lacks_seats: bool = False
    """Whether its state lacks `seats`. Its steps then have only `name` and `when`, and its functions do nothing."""
    may_be_refused: bool = False
    """Whether the application continues without it if the library refuses it."""


@dataclass
class Calls:
    """Records the calls of each instance, and decides their results."""

    by_id: dict[str, list[dict[str, Any]]] = field(default_factory=lambda: defaultdict(list))
    declining: dict[str, str] = field(default_factory=dict)
    """By instance, the function that refuses, or the condition that does not hold."""
    answers: dict[str, dict[str, object]] = field(default_factory=dict)
    """By instance, what differs from the usual answer."""

    def respond(self, request: Request) -> Response:
        call = json.loads(request.body)
        self.by_id[call["id"]].append(call)
        declines = self.declining.get(call["id"]) == call["function"]
        if declines and not call["function"].endswith(".when"):
            return Response(402)
        usual = {"holds": not declines, "spoils": False, "id": call["id"], "note": "first"}
        return Response(200, body=json.dumps(usual | self.answers.get(call["id"], {})).encode())
