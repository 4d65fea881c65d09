"""Defines sagas, which the sidecar coordinates."""

from ._arguments import Ending
from ._builder import Group, Saga
from ._functions import StepMessages
from ._instances import AsyncSagas, Instance, Sagas, Status, Waiting
from ._options import Retry, Undo
from ._paths import Condition, Path, part, reply, state

__all__ = [
    "AsyncSagas",
    "Condition",
    "Ending",
    "Group",
    "Instance",
    "Path",
    "Retry",
    "Saga",
    "Sagas",
    "Status",
    "StepMessages",
    "Undo",
    "Waiting",
    "part",
    "reply",
    "state",
]
