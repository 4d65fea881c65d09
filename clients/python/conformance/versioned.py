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
from malote.saga import Ending, state

Function = Callable[..., Any]


class Trip(BaseModel):
    id: str
    stops: list[str]
    note: str | None = None


def new_trip(id: str) -> Trip:
    return Trip(id=id, stops=["x", "y", "x"], note="first")


class Reporter:
    """The functions that report their calls under one name."""

    def __init__(self, version: int, name: str) -> None:
        self._name = f"{version} {name}"

    def step(self, trip: Trip, tx: Any) -> None:
        if call("/call", trip, function=self._name)["spoils"]:
            trip.stops[0] = "spoiled"

    def each(self, trip: Trip, stop: str, tx: Any) -> None:
        call("/call", trip, function=self._name, element=stop)

    def edit(self, trip: Trip, tx: Any) -> Trip:
        answer = call("/call", trip, function=self._name)
        return Trip(id=answer["id"], stops=trip.stops, note=answer["note"])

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
    async def run(*arguments: object) -> object:
        return await asyncio.to_thread(function, *arguments)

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
            own, undo = Reporter(version, name), Reporter(version, f"{name}.undo")
            functions: tuple[Function, Function] = own.step, undo.step
            if step["effect"]:
                functions = own.effect, undo.undo_effect
            elif step["edits"]:
                functions = own.edit, undo.step
            elif step["each"]:
                functions = own.each, undo.each
                options["each"] = state.stops
            if step["undo"]:
                options["undo"] = adapt(functions[1])
            (saga.effect if step["effect"] else saga.step)(adapt(functions[0]), **options)
        if shape["on_end"]:
            saga.on_end(adapt(Reporter(version, "on-end").end))
        built.append((saga, shape["own_functions"]))
    return built
