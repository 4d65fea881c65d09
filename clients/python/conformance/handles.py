"""The bodies of the routes under /handles, which `Service` and `AsyncService` share."""

from datetime import timedelta
from typing import Any

from fastapi import Request
from fastapi.responses import PlainTextResponse
from pydantic import BaseModel
from versioned import Confirmed, Withdrawn

from malote import Message
from malote.saga import Instance


class Wait(BaseModel):
    key: str
    within_ms: int
    step: str | None

    @property
    def within(self) -> timedelta:
        return timedelta(milliseconds=self.within_ms)


class ReadMany(BaseModel):
    keys: list[str]


class Signal(BaseModel):
    key: str
    id: str | None

    @property
    def message(self) -> Message:
        return Withdrawn(by="suite") if self.id is None else Confirmed(id=self.id)


def describe(instance: Instance[Any]) -> dict[str, Any]:
    return {
        "id": instance.id,
        "version": instance.version,
        "status": instance.status,
        "reason": instance.reason or "",
        "state": instance.state,
        "waiting": [waiting.step for waiting in instance.waiting],
        "passed": instance.passed,
    }


def refuse(request: Request, error: Exception) -> PlainTextResponse:
    return PlainTextResponse(str(error), 422)
