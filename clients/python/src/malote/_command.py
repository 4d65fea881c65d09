"""Commands whose replies are derived from their type and topic."""

import re
from dataclasses import replace
from types import new_class
from typing import Any, NoReturn

from pydantic import BaseModel, RootModel

from ._errors import UsageError
from ._message import Message, routing


class Refusal(Message):
    """The base of derived refusals."""

    reason: str


class Command(Message):
    """A command without reply classes: `class Reserve(Command, type="stock.reserve.v1", key="order", result=Bin)`.

    Its handler returns an instance of `result`, or nothing if there is none. To refuse, it raises `Refuse`.
    """

    def __init_subclass__(cls, *, result: type[BaseModel] | None = None, **kwargs: Any) -> None:
        super().__init_subclass__(**kwargs)
        route = cls.__malote__
        if route.done or route.refused:
            raise UsageError(f"{cls.__name__} names its replies, so it must be a Message instead of a Command")
        if result is not None and not (route.type and is_model(result)):
            raise UsageError(f"{cls.__name__}: result needs a Pydantic model with fields, and a class with type=...")
        if route.type:
            topic = derive(route.topic or route.type, "replies")
            done = reply_class(derive(route.type, "done"), result or Message, topic, route.keyed_by)
            refused = reply_class(derive(route.type, "refused"), Refusal, topic, route.keyed_by)
            cls.__malote__ = replace(route, done=done, refused=refused, result=result)

    @classmethod
    def __pydantic_init_subclass__(cls, **kwargs: Any) -> None:
        super().__pydantic_init_subclass__(**kwargs)
        if hidden := cls.model_fields.keys() & {"done", "refused"}:
            raise UsageError(f"{cls.__name__}.{min(hidden)} hides a method of Command; rename it, and use alias=...")

    @classmethod
    def done(cls, result: BaseModel | None = None) -> Message:
        """Returns the reply for a success, as `send_reply` and scenarios take it."""
        route = routing(cls)
        assert route.done
        if route.result is None:
            if not is_nothing(result):
                raise UsageError(f"{cls.__name__} has no result; return nothing, or give its class result=...")
            return route.done()
        if not isinstance(result, route.result):
            raise UsageError(f"{cls.__name__} needs the result {route.result.__name__}, not {type(result).__name__}")
        if further := type(result).model_fields.keys() - route.result.model_fields.keys():
            raise UsageError(f"the result of {cls.__name__} would lose {min(further)}; add it to the result's class")
        return recast(result, route.done)

    @classmethod
    def refused(cls, reason: str) -> Message:
        """Returns the reply for a refusal. A handler that returns it commits its writes, unlike with `Refuse`."""
        return refusal(cls, reason)


def derive(name: str, word: str) -> str:
    """Inserts the word before a trailing version, or else appends it."""
    return re.sub(r"(\.v[0-9]+)?$", rf".{word}\g<0>", name, count=1)


def is_model(annotation: object) -> bool:
    return isinstance(annotation, type(BaseModel)) and annotation is not BaseModel and RootModel not in annotation.mro()


def is_nothing(returned: object) -> bool:
    """`lambda order, tx: tx.execute(...)` returns a cursor. Any other value may be meant as a result."""
    return returned is None or hasattr(type(returned), "rowcount")


def message_class(name: str, payload: type[BaseModel], **route: object) -> type[Message]:
    """A subclass keeps the payload's aliases, validators and serializers."""
    bases = (payload,) if issubclass(payload, Message) else (Message, payload)
    return new_class(name, bases, {"type": name, **route}, lambda body: body.update(__module__=payload.__module__))


def reply_class(name: str, payload: type[BaseModel], topic: str, keyed_by: str | None = None) -> type[Message]:
    return message_class(name, payload, topic=topic, key=_no_key, keyed_by=keyed_by)


def _no_key(reply: Message) -> NoReturn:
    raise UsageError(f"{type(reply).__name__} is a reply; return it from its command's handler, or use send_reply")


def refusal(command: type[Message], reason: str) -> Message:
    refused = routing(command).refused
    assert refused
    return refused.model_validate({"reason": reason})


def values_of(instance: BaseModel) -> dict[str, Any]:
    return {name: getattr(instance, name) for name in type(instance).model_fields} | (instance.model_extra or {})


def recast(instance: BaseModel, model: type[Message]) -> Message:
    """Does not run the validators again."""
    return model.model_construct(**values_of(instance))
