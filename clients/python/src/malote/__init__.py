"""Event handlers, an outbox and idempotent requests for a service beside a malote sidecar."""

from ._errors import Defer, Reject, UsageError
from ._handler import Delivery, delivery
from ._message import Message
from ._service import AsyncService, Service

__all__ = ["AsyncService", "Defer", "Delivery", "Message", "Reject", "Service", "UsageError", "delivery"]
