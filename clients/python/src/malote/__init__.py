"""Event handlers, an outbox, sagas and idempotent requests for a service beside a malote sidecar."""

from ._command import Command
from ._errors import Defer, NotFound, Refuse, Reject, UnknownSignal, UsageError
from ._handler import Delivery, Pending, delivery
from ._message import Bytes, Message
from ._service import AsyncService, Service
from .saga import Saga, Undo

__all__ = [
    "AsyncService",
    "Bytes",
    "Command",
    "Defer",
    "Delivery",
    "Message",
    "NotFound",
    "Pending",
    "Refuse",
    "Reject",
    "Saga",
    "Service",
    "Undo",
    "UnknownSignal",
    "UsageError",
    "delivery",
]
