"""Decides which functions run for the registered versions of one saga. Each list of them is in ascending order."""

import inspect
import logging
from collections.abc import Collection, Sequence
from contextlib import suppress
from functools import partial
from itertools import permutations
from types import CodeType, FunctionType
from typing import Any

from .._errors import UsageError
from ._builder import Saga
from ._functions import Function, do_nothing


class Versions:
    def __init__(self, sagas: Sequence[Saga[Any]] = (), own: Collection[int] = ()) -> None:
        self.sagas, self.own = sorted(sagas, key=lambda saga: saga.version), sorted(own)
        self.running: dict[str, Function] = {}
        """By type, the function for every version that does not have its own."""
        self._renamed: dict[str, str] = {}
        self._select()
        self._check()

    def _select(self) -> None:
        """The function of the highest version runs, also under each name that its step has had."""
        steps: dict[str, str] = {}
        for saga in self.sagas:
            latest = {}
            for function in saga._messages.functions.values():
                for step in filter(None, (function.step, function.renamed_from)):
                    steps[function.type_under(step)], latest[function.type_under(step)] = step, function
            self.running = {name: latest.get(it.type, it) for name, it in self.running.items()} | latest
        for name, function in self.running.items():
            if function.type != name:
                self.running[name], self._renamed[steps[name]] = function.under(steps[name]), function.step

    def _check(self) -> None:
        for saga in self.sagas:
            for name, function in saga._messages.functions.items():
                is_dropped = self.running[name].run is do_nothing and function.run is not do_nothing
                if is_dropped and saga.version not in self.own:
                    raise UsageError(
                        f"an earlier version needs {name}; keep the step's undo, give the step a new name, "
                        f"or register version {saga.version} with own_functions=True"
                    )
        for one, other in permutations(self.sagas, 2):
            for name, function in one._messages.functions.items():
                for rival in filter(None, (other._messages.functions.get(name), self.running[name])):
                    # a type has one declaration, which says whether it is transactional, and whether it has replies
                    is_event = (len(function.types) == 1) != (len(rival.types) == 1)
                    if is_event or (one.version in self.own and function.is_effect != rival.is_effect):
                        raise UsageError(
                            f"{name} is {function.kind} in version {one.version}, but {rival.kind} in another; "
                            "give the step a new name"
                        )

    def renamed(self, steps: list[str], old: int, new: int) -> list[str]:
        """Returns the names that steps of the version `old` have in `new`."""
        for saga in self.sagas:
            if old < saga.version <= new:
                names = {it.renamed_from: it.step for it in saga._messages.functions.values()}
                steps = [names.get(step, step) for step in steps]
        return steps

    def options(self) -> dict[str, object]:
        """Returns this saga's entry in the declaration's `saga_options`."""
        options = {"own_functions": self.own, "renamed": dict(sorted(self._renamed.items()))}
        return {name: value for name, value in options.items() if value}

    def warn_of_unused_functions(self, warned: set[tuple[str, int]]) -> None:
        for saga in self.sagas:
            unused = [
                function.name
                for name, function in saga._messages.functions.items()
                if function.run is not do_nothing and not _is_same(function.run, self.running[name].run)
            ]
            if unused and saga.version not in self.own and (saga.name, saga.version) not in warned:
                warned.add((saga.name, saga.version))
                logging.getLogger("malote").warning(
                    "version %d of the saga %s runs a later version's functions instead of its own for %s; "
                    "to run its own, register it with own_functions=True",
                    *(saga.version, saga.name, ", ".join(unused)),
                )


def _is_same(one: object, other: object) -> bool:
    # an argument may have no truth value for equality, and a closure may contain itself
    with suppress(ValueError, RecursionError):
        return one == other or _code(one) == _code(other)
    return False


def _code(it: Any) -> object:
    """What a function does, without its name, its place and the values that it has captured."""
    if isinstance(it, partial):
        return _code(it.func), it.args, it.keywords
    if inspect.ismethod(it):
        return _code(it.__func__)
    if isinstance(it, FunctionType):
        # a decorator's wrapper has the same code for every function
        captured = [cell.cell_contents for cell in it.__closure__ or ()]
        inner = [_code(each) for each in captured if isinstance(each, FunctionType) and each is not it]
        return _code(it.__code__), it.__defaults__, it.__kwdefaults__, inner
    if isinstance(it, CodeType):
        return it.co_code, it.co_names, [_code(each) for each in it.co_consts]
    return it
