"""Adds a saga's document, messages and functions to a service."""

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from .._errors import UsageError
from .._message import routing, warn_of_risks
from ._builder import S, Saga
from ._functions import Function, do_nothing

if TYPE_CHECKING:
    from .._service import BaseService


def register(service: "BaseService[Any]", saga: Saga[S]) -> Saga[S]:
    if (saga.name, saga.version) in service._sagas:
        raise UsageError(f"{service.name} already has version {saga.version} of the saga {saga.name}")
    service._sagas[saga.name, saga.version] = saga.document()
    saga._is_registered = True
    # otherwise a function's command, which is a subclass, gets these warnings
    if not saga._messages.is_state_read:
        warn_of_risks(saga.state)
    for name, function in saga._messages.functions.items():
        service._functions.setdefault(name, {})[saga.version] = function
        _add_function(service, service._functions[name])
    for model, omitted in saga._messages.omitted.items():
        if not (step := saga._messages.functions.get(routing(model).type)):
            service.emits(model)
        elif service._model(routing(model).type) is not model:
            continue
        # where Pydantic writes null, the coordinator omits the field
        schemas = [service._emitted[routing(model).type][1]["schema"]]
        if step and step.run is do_nothing:
            schemas.append(service._handlers[step.type].declaration["schema"])
        for schema in schemas:
            schema["required"] = [name for name in schema.get("required", ()) if name not in omitted]
    service._serialized = None
    return saga


def _add_function(service: "BaseService[Any]", versions: Mapping[int, Function]) -> None:
    """The function of the highest version runs for all."""
    step = versions[max(versions)]
    if step.run is do_nothing and any(other.run is not do_nothing for other in versions.values()):
        raise UsageError(f"an earlier version needs {step.type}; keep the step's undo, or give the step a new name")
    if len(versions) > 1:
        if service._handlers[step.type].step is step:
            return
        del service._handlers[step.type]
        for name in step.types:
            del service._emitted[name]
    record, call = ((lambda _, result, tx: result), step.run) if step.is_effect else (step.run, None)
    route = routing(step.model)
    service._register(step.model, record, call, done=route.done, refused=route.refused, step=step)
    service.emits(step.model)
