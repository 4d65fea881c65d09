"""The sagas with several versions, in $CONFORMANCE_VERSIONS."""

import asyncio
import json
import os
from collections.abc import Callable
from functools import wraps
from pathlib import Path
from typing import Any

from generated import call
from pydantic import BaseModel

from malote import Saga
from malote.saga import Ending

Function = Callable[..., Any]


class Trip(BaseModel):
    id: str


class Reporter:
    """The functions that report their calls under one name."""

    def __init__(self, version: int, name: str) -> None:
        self._name = f"{version} {name}"

    def step(self, trip: Trip, tx: Any) -> None:
        call("/call", trip, function=self._name)

    def effect(self, trip: Trip, key: str) -> None:
        call("/call", trip, function=self._name, key=key)

    def undo_effect(self, trip: Trip, key: str, effect_key: str) -> None:
        call("/call", trip, function=self._name, key=key, effect_key=effect_key)

    def holds(self, trip: Trip) -> bool:
        return bool(call("/call", trip, function=self._name)["holds"])

    def end(self, trip: Trip, ending: Ending, tx: Any) -> None:
        call("/call", trip, function=self._name, status=ending.status, reason=ending.reason or "")


def in_thread(function: Function) -> Function:
    @wraps(function)
    async def run(*arguments: object) -> None:
        await asyncio.to_thread(function, *arguments)

    return run


def versions(adapt: Callable[[Function], Function] = lambda function: function) -> list[tuple[Saga[Trip], bool]]:
    """Returns each with its option `own_functions`, in the order of registration."""
    built = []
    for shape in json.loads(Path(os.environ["CONFORMANCE_VERSIONS"]).read_text()):
        version = shape["version"]
        saga = Saga(shape["saga"], version, Trip, key="id")
        for step in shape["steps"]:
            name = step["name"]
            options = {"name": name, "renamed_from": step["renamed_from"]}
            if step["when"]:
                options["when"] = Reporter(version, f"{name}.when").holds
            if step["undo"]:
                undo = Reporter(version, f"{name}.undo")
                options["undo"] = adapt(undo.undo_effect if step["effect"] else undo.step)
            if step["effect"]:
                saga.effect(adapt(Reporter(version, name).effect), **options)
            else:
                saga.step(adapt(Reporter(version, name).step), **options)
        if shape["on_end"]:
            saga.on_end(adapt(Reporter(version, "on-end").end))
        built.append((saga, shape["own_functions"]))
    return built
