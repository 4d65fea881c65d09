"""A function step is a command to the saga's own service. This derives its messages."""

import json
import re
import warnings
from collections.abc import Callable, Mapping, Sequence
from copy import copy, deepcopy
from dataclasses import replace
from typing import Any, Self

from pydantic import BaseModel, ValidationError
from pydantic_core import to_json

from .._command import Refusal, is_nothing, message_class, recast, refusal, reply_class, values_of
from .._errors import UsageError
from .._handler import Pending
from .._message import Message, decode, routing, validate
from .._validated import Validated
from ._arguments import Argument, Element, with_fields
from ._fields import fields_of, member
from ._options import CommandOptions
from ._signatures import Signature, is_absent

Model = type[BaseModel]
Changes = Mapping[str, object] | BaseModel | None
_Unchanged = Callable[[Mapping[str, object]], Validated | None]
EFFECT_KEY = "maloteeffectkey"


def do_nothing(_: Message, *others: object) -> None:
    """The empty compensation. It keeps a function that is fixed later from running for a cancelled saga.

    Its command has the step's fields, for a later version's real compensation. It reads none, so it cannot fail.
    """


def is_step_name(name: str) -> bool:
    return bool(re.fullmatch(r"[A-Za-z0-9._ -]{1,60}", name)) and name != "replies"


def derived_type(saga: str, name: str) -> str:
    return f"{saga}.{name}".replace(" ", "-")


class Function:
    kind = "a step"
    is_step = True
    """Only a step or its undo can change the state's fields, and refuse."""
    takes_transaction = True
    takes_effect_key = False

    def __init__(
        self,
        saga: str,
        state: type[BaseModel],
        step: str,
        run: Callable[..., object],
        changes: Sequence[str] | None = None,
        payload: type[BaseModel] | None = None,
        *,
        argument: Argument | None = None,
        is_effect: bool = False,
        is_undo: bool = False,
    ) -> None:
        if not is_step_name(step):
            raise UsageError(f"{step!r} cannot be the name of a step; pass name=..., with ASCII letters and digits")
        self._saga, self._state, self._named, self._key = saga, state, changes or (), ""
        self.step, self.run, self.argument, self.is_effect, self._is_undo = step, run, argument, is_effect, is_undo
        self.kind = "an effect" if is_effect else self.kind
        self.renamed_from: str | None = None
        self.origins: dict[str, list[Model]] = {}
        """Shared by the saga's functions: the models that may have validated each field."""
        self.omitted: set[str] = set()
        """The fields that its payload may lack."""
        self.reads, self._result = self._inspect(changes)
        self.returns_state = self._result is state
        if self.returns_state and self.reads is not state:
            raise UsageError(f"{self.type} returns the whole state without reading it; return only its changes")
        self._warned: set[str] = set()
        self._payload = with_fields(payload or self.reads, argument.fields) if argument else payload or self.reads
        self._derive_messages()
        self._original = self

    @property
    def name(self) -> str:
        return self.step + ".undo" * self._is_undo

    @property
    def type(self) -> str:
        return self.type_under(self.step)

    @property
    def may_share_transaction(self) -> bool:
        """Compensations and effects stay alone, and the end function is an event's handler."""
        return bool(routing(self.model).done) and not (self.is_effect or self._is_undo)

    def type_under(self, step: str) -> str:
        return derived_type(self._saga, step) + ".undo" * self._is_undo

    def under(self, step: str) -> Self:
        """Returns the same function with the messages of another step."""
        other = copy(self)
        other.step = step
        other._derive_messages()
        return other

    def _inspect(self, changes: Sequence[str] | None) -> tuple[Model, Model | None]:
        """Returns the types of its input and its result."""
        element = self.argument if isinstance(self.argument, Element) else None
        signature = Signature(self.type, self.run, self._state, element, self.is_effect, self._is_undo)
        self.takes_effect_key = signature.takes_effect_key
        return signature.reads(), signature.result(changes)

    def _derive_messages(self) -> None:
        topic, replies = (derived_type(self._saga, name) for name in (self.step, "replies"))
        self._done = reply_class(f"{self.type}.done", self._result or Message, replies)
        refused = reply_class(f"{self.type}.refused", Refusal, replies)
        route = {"topic": topic, "key": self._key_in_tests, "done": self._done, "refused": refused}
        self.model = message_class(self.type, self._payload, **route)
        self.types = [routing(model).type for model in (self.model, self._done, refused)]

    def _key_in_tests(self, command: Message) -> object:
        """The coordinator uses the business key, which the function need not read."""
        return getattr(command, self._key, self.name)

    def check_mappings(self, options: CommandOptions, done: Mapping[str, object], *, has_parts: bool) -> None:
        """Refuses an input without a source, and a result without a target."""
        state, given = fields_of(self._state, "serialization"), options.get("fields", {})
        for name, field in fields_of(self.model, "serialization").items():
            if name not in state and field.attribute not in given:
                raise UsageError(f"{self.type} reads {name}; add it to {self._state.__name__}, or to fields=...")
        if has_parts and not (self.argument or self.run is do_nothing) and (self.reads is self._state or not given):
            raise UsageError(
                f"with each and fields, {self.type} needs its own input type, and fields=... to pass it the part; "
                "or remove the step's fields, and take the element as the second parameter"
            )
        if has_parts and self.returns_state:
            raise UsageError(f"{self.type} would overwrite what other parts change; store its result with done=...")
        assigned = json.dumps(list(done.values()), ensure_ascii=False)
        for name, field in fields_of(self._done, "serialization").items():
            is_stored = re.search(rf'"reply(\??"|\.{re.escape(name)}[".?\[])', assigned)
            if not is_stored and not self.returns_state:
                fix = "" if has_parts or not field.attribute else f"add it to {self._state.__name__}, or "
                raise UsageError(f"{self.type} returns {name}, which nothing stores; {fix}assign it with done=...")

    def set_business_key(self, name: str, attribute: str | None) -> None:
        self._key = attribute or name
        if self.is_step and not self.returns_state and name in fields_of(self._done, "validation"):
            raise UsageError(f"{self.type} cannot change {name}, the saga's key; remove it from the result")

    def add_origins(self) -> None:
        for name in fields_of(self._done, "serialization").keys() & self.origins.keys():
            self.origins[name].append(self._done)

    def further_keys(self, attributes: Mapping[str, str]) -> list[str]:
        """Returns an effect's arguments after its own key."""
        if self.takes_effect_key and EFFECT_KEY not in attributes:
            raise UsageError(f"{self.type} takes its effect's key, which the command lacks; upgrade the sidecar")
        return [attributes[EFFECT_KEY]] if self.takes_effect_key else []

    def validated(self, attributes: Mapping[str, str], data: object) -> Validated | None:
        if "malotevalidated" not in attributes or not isinstance(data, dict):
            return None
        fields = frozenset(json.loads(attributes["malotevalidated"]))
        # no rule is a reason to leave a step's work in place
        return Validated(fields, fields.issuperset(data), None if self._is_undo else self.origins)

    def arguments(self, data: object, validated: Validated | None) -> list[Any]:
        """Returns what it gets before its transaction or its keys."""
        if not (self.argument and isinstance(data, dict)):
            return [decode(self.reads, data, validated)]
        state = decode(self.reads, {name: data[name] for name in data if name not in self.argument.fields}, validated)
        return [state] if self.run is do_nothing else [state, self.argument.read(data, validated)]

    def snapshot(self, arguments: list[Any]) -> list[Any]:
        return [arguments[0].model_copy(deep=True), *deepcopy(arguments[1:])]

    def passed_through(
        self, validated: Validated | None, before: BaseModel, result: Mapping[str, object]
    ) -> Validated | None:
        """Narrows the input's validated fields to those that the result leaves unchanged."""
        if validated is None:
            return None
        same = [
            name for name, value in values_of(before).items() if name in result and not _differ(value, result[name])
        ]
        names = {member(self.reads, name, "serialization")[0] for name in same if name in self.reads.model_fields}
        # a change must pass the rules of the whole model, unless the input no longer does
        is_whole = validated.is_whole and (len(same) == len(result) or not _is_valid(before))
        return replace(validated, fields=validated.fields & names, is_whole=is_whole)

    def reply(self, returned: object, before: list[Any], after: list[Any], validated: Validated | None) -> object:
        """`before` is a snapshot of the function's arguments, and `after` has those that it was given."""
        if self.argument and _differ(before[1:], after[1:]) and returned is not after[1]:
            raise UsageError(f"{self.type} changed its element, which is only a copy; store a result with done=...")
        own, original = routing(self.model), routing(self._original.model)
        if isinstance(returned, Pending) or type(returned) in (own.done, own.refused, original.done, original.refused):
            self.check_input(before[0], after[0], {})
            if isinstance(returned, Message) and self._original is not self:
                # it answers for an instance that has the step's old name
                return (
                    refusal(self.model, returned.reason)
                    if isinstance(returned, Refusal)
                    else recast(returned, self._done)
                )
            return returned
        return self._changes(returned, before[0], after[0], validated)

    def _changes(self, returned: object, before: BaseModel, after: BaseModel, validated: Validated | None) -> Message:
        read = values_of(before)
        if isinstance(returned, self.reads) and type(returned) is not self._result:
            returned = {
                name: value
                for name, value in values_of(returned).items()
                if name in self._done.model_fields or name not in read or _differ(read[name], value)
            }
        if self.returns_state and isinstance(returned, Mapping):
            returned = {**read, **returned}
        reply = self.done(returned, lambda values: self.passed_through(validated, before, values))
        if self.returns_state and _differ(getattr(before, self._key), getattr(reply, self._key)):
            raise UsageError(f"{self.type} changed {self._key}, the saga's key; use another field")
        self.check_input(before, after, values_of(reply))
        self._check_exclusions(read, reply)
        return reply

    def _check_exclusions(self, read: Mapping[str, object], reply: Message) -> None:
        """A value that `exclude_if` omits does not reach the state."""
        for name, field in self._done.model_fields.items():
            value = getattr(reply, name)
            if not field.exclude_if or is_absent(value) or not field.exclude_if(value) or name in self._warned:
                continue
            if name in read and not _differ(read[name], value):
                continue
            problem = f"{self.type} returned a value for {name} that exclude_if omits, so the state keeps its own"
            if self.returns_state:
                raise UsageError(f"{problem}; remove exclude_if, or return the changes in a model without it")
            # it is also how a result leaves a field as it is
            self._warned.add(name)
            warnings.warn(f"{problem}; to store it, remove exclude_if", stacklevel=1)

    def check_input(self, before: BaseModel, after: BaseModel, returned: Mapping[str, object]) -> None:
        read = values_of(before)
        for name, value in values_of(after).items():
            if _differ(read.get(name), value) and (name not in returned or _differ(returned[name], value)):
                raise UsageError(
                    f"{self.type} changed {name} in its input, which is only a copy; "
                    "return the new value, and declare it in the result's type or with changes=[...]"
                )

    def done(self, changes: object, validated: _Unchanged | None = None) -> Message:
        values = values_of(changes) if isinstance(changes, BaseModel) else {} if is_nothing(changes) else changes
        if not isinstance(values, Mapping):
            raise UsageError(
                f"{self.type} returned a value of type {type(changes).__name__}, which nothing stores; "
                "return nothing, or its changes as a dict or a model"
            )
        declared = self._done.model_fields
        if unknown := values.keys() - declared.keys():
            # any other key may be data
            name = min(unknown & self._state.model_fields.keys(), default="an unknown field")
            fix = "leave it out" if declared else "return nothing"
            raise UsageError(f"{self.type} returned {name}; declare it in the result's type or changes=[...], or {fix}")
        if missing := [name for name in self._named if values.get(name) is None]:
            raise UsageError(f"{self.type} must return {missing[0]}; to omit it or return None, declare a result type")
        if declared and is_nothing(changes):
            # the result's defaults would overwrite the state
            raise UsageError(f"{self.type} must return its result, with {', '.join(declared)}")
        if self._result and isinstance(changes, self._result):
            return recast(changes, self._done)
        try:
            return self._validate(dict(values), validated)
        except ValidationError as invalid:
            # its text quotes the values
            problems = [f"{(*error['loc'], 'result')[0]} ({error['type']})" for error in invalid.errors()]
        raise UsageError(f"{self.type} returned invalid changes: {', '.join(problems)}")

    def _validate(self, values: dict[str, object], validated: _Unchanged | None) -> Message:
        try:
            return self._done.model_validate(values, by_alias=False, by_name=True)
        except ValidationError as invalid:
            if not (validated and (unchanged := validated(values))):
                raise
            reply: Message = unchanged.retry(
                self._done, invalid, lambda relaxed: relaxed.validate_python(values, by_alias=False, by_name=True)
            )
            return reply


def _is_valid(instance: BaseModel) -> bool:
    try:
        validate(type(instance), instance.model_dump_json(by_alias=True, warnings=False))
    except Exception:
        # an input type need not read what it writes
        return False
    return True


def _differ(one: object, other: object) -> bool:
    """NaN, and an instance of a class without `__eq__`, are not equal to their copies."""
    return one != other and len({to_json(it, fallback=lambda _: None, bytes_mode="hex") for it in (one, other)}) > 1


class StepMessages:
    """The messages of a function, for `deliver`, `send_reply` and comparisons in tests."""

    def __init__(self, function: Function) -> None:
        self._function = function

    def command(self, state: BaseModel, argument: object = None) -> Message:
        """Takes the state, or an instance of the function's input type; and the element or ending, if it gets one."""
        function = self._function
        if (argument is None) != (function.argument is None):
            raise UsageError(f"{function.type} takes {'an' if function.argument else 'no'} argument after the state")
        further: Mapping[str, Any] = function.argument.write(argument) if function.argument else {}
        values = {name: getattr(state, name) for name in function.model.model_fields if name not in further}
        return function.model.model_construct(**values, **further)

    def done(self, changes: Changes = None) -> Message:
        return self._answering().done(changes)

    def refused(self, reason: str) -> Message:
        return refusal(self._answering().model, reason)

    def _answering(self) -> Function:
        if not routing(self._function.model).done:
            raise UsageError(f"{self._function.type} is an event, and has no reply")
        return self._function


def without_empty_compensations(document: dict[str, Any], functions: Mapping[str, Function]) -> dict[str, Any]:
    """A scenario would otherwise have to answer them."""
    for stage in document.get("steps", ()):
        for step in stage.get("parallel", [stage]):
            undo = functions.get(f"{step.get('send')}.undo")
            if undo and undo.run is do_nothing:
                del step["undo"]
                step["nothing_to_undo"] = True
                for name in undo.types:
                    del document["messages"][name]
    return document
