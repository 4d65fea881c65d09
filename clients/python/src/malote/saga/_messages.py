"""Maps a saga's state to its messages, and their replies back to the state."""

from typing import Any

from pydantic import BaseModel

from .._command import Refusal
from .._comparison import refuse_loss
from .._errors import UsageError
from .._message import Message, require_json, routing, without_defaults
from .._sets import has_set
from ._arguments import ELEMENT
from ._fields import Field, fields_of, member
from ._functions import Function, do_nothing
from ._kinds import check_copy, kinds_of
from ._options import CommandOptions, Values, compact, limits
from ._paths import Scope, part, reply
from ._special import ConditionFunction, EndFunction


class Messages:
    def __init__(self, saga: str, state: type[BaseModel]) -> None:
        self.saga, self.state = saga, state
        self.functions: dict[str, Function] = {}
        self.state_fields = fields_of(state, "serialization")
        self.origins = {name: [state] for name in ("", *self.state_fields)}
        """The models that may have validated each field of the state, and under "" the whole."""
        self.models: dict[str, type[Message]] = {}
        self.omitted: dict[type[Message], set[str]] = {}
        """The types that the saga sends, with the fields that they may lack."""
        self.unstable: set[str] = set()
        """The fields whose constants have sets, which a stored document may have in any order."""
        self._note_sets(state, _defaults(state))
        self._entries: dict[str, dict[str, Any]] = {}
        self._keys: list[tuple[str, str, object]] = []
        """For each use of a type: its key field, and that field's source unless the key is explicit."""

    @property
    def is_state_read(self) -> bool:
        return any(function.reads is self.state for function in self.functions.values())

    def command(self, model: type[Message], options: CommandOptions, scope: Scope) -> dict[str, Any]:
        route = routing(model)
        if not route.done:
            raise UsageError(f"{model.__name__} is sent as a command, so its class needs done=..., or the base Command")
        is_function = route.type in self.functions
        if "changes" in options and not is_function:
            raise UsageError(f"changes is for functions; assign the reply of {model.__name__} with done=...")
        fields = self.outgoing(model, options.get("fields", {}), options.get("key"), scope)
        self._entries[route.type].update(done=self._add(route.done), refused=route.refused and self._add(route.refused))
        return compact(
            send=route.type,
            when=scope.condition(options.get("when")),
            fields=fields,
            done=self.incoming(route.done, options.get("done", {}), scope, copies_all=is_function),
            refused=self.incoming(route.refused, options.get("refused", {}), scope),
            **limits(options),
        )

    def function(self, function: Function, options: CommandOptions, scope: Scope) -> dict[str, Any]:
        self._add_function(function)
        if "key" in options:
            raise UsageError(f"{function.type} has the saga's key; remove key=...")
        function.add_origins()
        if function.argument:
            options = {**options, "fields": {**options.get("fields", {}), ELEMENT: part}}
        command = self.command(function.model, options, scope)
        if function.run is do_nothing:
            self._tolerate_unset(function.model, command.get("fields", {}))
        function.check_mappings(options, command.get("done", {}), has_parts="part" in scope.roots)
        return command

    def condition(self, function: ConditionFunction, scope: Scope) -> dict[str, Any]:
        self._add_function(function)
        route = routing(function.model)
        assert route.done and route.refused  # noqa: PT018
        fields = self.outgoing(function.model, {}, None, scope)
        self._entries[route.type].update(done=self._add(route.done), refused=self._add(route.refused))
        return {"send": route.type, "fields": fields, "done": {function.field: "reply.holds"}}

    def end(self, function: EndFunction, scope: Scope) -> dict[str, Any]:
        self._add_function(function)
        # the coordinator adds the ending
        added = dict.fromkeys(function.argument.fields if function.argument else ())
        fields = self.outgoing(function.model, added, None, scope)
        return {"publish": function.type, "fields": {name: fields[name] for name in fields if name not in added}}

    def _add_function(self, function: Function) -> None:
        if self.functions.setdefault(function.type, function) is not function:
            raise UsageError(f"two steps have the type {function.type}; give one of them another name=...")
        function.origins, self.omitted[function.model] = self.origins, function.omitted

    def outgoing(self, model: type[Message], given: Values, key: str | None, scope: Scope) -> dict[str, Any]:
        kind, explicit, values = self._add(model), scope.mapping(given, model), {}
        omitted = self.omitted.setdefault(model, set())
        self._note_sets(model, {**_defaults(model), **given})
        for name, field in fields_of(model, "serialization").items():
            if name in explicit:
                values[name] = self._keeping_null(explicit[name], field)
            elif source := self._namesake(model, name, field):
                path = f"state.{name}" + "?" * (source.is_nullable and not field.is_required)
                values[name] = self._keeping_null(path, field)
            elif field.attribute and field.default is not None:
                refuse_loss(model.model_fields[field.attribute].default, field.default, model.__name__)
                values[name] = {"value": field.default}
            elif field.is_required or not field.is_nullable:
                raise UsageError(f"{model.__name__} needs {name}; add it to {self.state.__name__}, or to fields=...")
            if str(values.get(name, "?")).endswith("?"):
                omitted.add(name)
        attribute = key or routing(model).key
        if isinstance(attribute, str) and (key or attribute in model.model_fields):
            name = member(model, attribute, "serialization")[0]
            self._keys.append((kind, name, None if key else values.get(name)))
        return values

    def incoming(
        self, model: type[Message] | None, given: Values, scope: Scope, *, copies_all: bool = False
    ) -> dict[str, Any]:
        if model is None:
            if given:
                raise UsageError("refused=... needs a type of refusal: refused on the command's class, or refused_by")
            return {}
        require_json(model)
        values: dict[str, Any] = {}
        scope = Scope(**scope.roots, reply=model)
        fields, explicit = fields_of(model, "validation"), scope.mapping(given, self.state)
        self._note_sets(self.state, given)
        for name, value in given.items():
            self._check_assignment(model, name, value, scope)
        nullable = [f"reply.{name}" for name, field in fields.items() if field.is_nullable]
        for name, field in self.state_fields.items():
            if field.is_nullable and explicit.get(name) in nullable:
                explicit[name] = {"nullable": explicit[name]}
        if "part" in scope.roots or issubclass(model, Refusal):
            return explicit
        for name, field in fields.items():
            info = self.state.model_fields.get(field.attribute or "")
            expects_copy = info and (copies_all or not info.is_required()) and field.attribute not in given
            target = self._namesake(model, name, field) if expects_copy else self.state_fields.get(name)
            if target and (copies_all or target.takes_replies):
                if field.attribute and target.attribute and name not in explicit:
                    self._check_assignment(model, target.attribute, reply[field.attribute].if_set(), scope)
                path, may_be_unset = f"reply.{name}", field.is_nullable or not field.is_required
                values[name] = {"nullable": path} if may_be_unset and target.is_nullable else path + "?" * may_be_unset
        return values | explicit

    def common_key(self) -> str:
        """Returns the field of the state that is the ordering key of all messages."""
        sources = {str(source).removeprefix("state.") for _, _, source in self._keys}
        if len(sources) != 1 or not sources <= self.state_fields.keys():
            raise UsageError(f"the saga needs key=..., with the field of {self.state.__name__} that identifies it")
        return sources.pop()

    def entries(self, saga_key: str) -> dict[str, Any]:
        keys: dict[str, str] = {}
        for kind, name, source in self._keys:
            if source != f"state.{saga_key}" and keys.setdefault(kind, name) != name:
                raise UsageError(f"{kind} has two keys, {keys[kind]} and {name}")
        entries = {kind: without_defaults(**entry, key=keys.get(kind)) for kind, entry in self._entries.items()}
        return without_defaults(**entries)

    def _tolerate_unset(self, model: type[Message], values: dict[str, Any]) -> None:
        """What a step has read may be cleared before its empty compensation is sent."""
        always_set = [f"state.{name}" for name, field in self.state_fields.items() if not field.is_nullable]
        for name, field in fields_of(model, "serialization").items():
            if isinstance(path := values.get(name), str) and path.startswith("state.") and path not in always_set:
                values[name] = self._keeping_null(path.removesuffix("?") + "?", field)
                self.omitted[model].add(name)

    def _note_sets(self, model: type[BaseModel], values: Values) -> None:
        for target in (target for target, value in values.items() if has_set(value)):
            name = target.removesuffix("[part]")
            self.unstable.add(member(model, name, "serialization")[0] + target.removeprefix(name))

    def _check_assignment(self, model: type[Message], target: str, value: object, scope: Scope) -> None:
        if not (source := scope.source(value)):
            return
        path, kinds = source[0].removesuffix("?"), source[1]
        name, annotation = member(self.state, target.removesuffix("[part]"), "serialization")
        if target.endswith("[part]"):
            name, annotation = f"{name}[part]", member(annotation, "part", "serialization")[1]
        origin = f"{path} of {model.__name__}" if path.startswith("reply") else path
        check_copy(origin, kinds, f"state.{name}", kinds_of(annotation))
        field = self.state_fields.get(name)
        if path.startswith("reply") and "None" in kinds and field and not field.is_nullable:
            raise UsageError(
                f"{origin} may be None, which state.{name} cannot hold; "
                "add .if_set() to keep the state's value, or let the state's field accept None"
            )

    def _namesake(self, model: type[Message], name: str, field: Field) -> Field | None:
        """Returns the state's field with this JSON name. A match only in Python would lose the value."""
        if name not in self.state_fields and field.attribute in self.state.model_fields:
            raise UsageError(
                f"{model.__name__}.{field.attribute} has the JSON name {name}, but {self.state.__name__}."
                f"{field.attribute} is excluded or has another; make them agree, or assign the field explicitly"
            )
        return self.state_fields.get(name)

    def _keeping_null(self, value: object, target: Field) -> object:
        """Sends null for an unset path, if the target needs it."""
        if not (target.needs_null and isinstance(value, str)):
            return value
        source = self.state_fields.get(value.removeprefix("state."))
        may_be_unset = value.endswith("?") or (source and source.is_nullable)
        return {"nullable": value.removesuffix("?")} if may_be_unset else value

    def _add(self, model: type[Message]) -> str:
        route = routing(model)
        require_json(model)
        if (known := self.models.setdefault(route.type, model)) is not model:
            raise UsageError(f"{known.__name__} and {model.__name__} have the same type")
        self._entries.setdefault(route.type, {"topic": route.topic})
        return route.type


def _defaults(model: type[BaseModel]) -> Values:
    return {name: field.default for name, field in model.model_fields.items()}
