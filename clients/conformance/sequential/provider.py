"""Answers every function's call. It keeps the bookings of effects, and blocks or fails where a program's fault says."""

import json
import threading
from dataclasses import dataclass, field

from harness.web import Request, Response
from sequential.interpreter import Booking
from sequential.program import Mishap, Program

FAILING = (Mishap.FAILURE, Mishap.DEAD_LETTER)


@dataclass(frozen=True)
class Call:
    is_undo: bool
    id: str
    leg: str
    total: int = 0
    booking: str | None = None
    """A step's new row, or the result that an undo has received."""
    key: str | None = None
    effect_key: str | None = None


@dataclass
class Account:
    """What one saga has done at the provider."""

    program: Program
    calls: list[Call] = field(default_factory=list)
    bookings: dict[str, Booking] = field(default_factory=dict)
    """By ID."""
    ids: dict[str | None, str] = field(default_factory=dict)
    """By idempotency key; also of released bookings."""
    has_met_fault: bool = False
    proceed: threading.Event = field(default_factory=threading.Event)

    def act(self, call: Call) -> Response:
        self.calls.append(call)
        step = self.program.step_of(call.leg)
        if call.is_undo:
            if step.kind == "effect":
                self.bookings.pop(call.booking or self.ids.get(call.effect_key, ""), None)
            return Response(200, body=b"{}")
        if step.is_refused(call.leg):
            return Response(402)
        if step.kind == "effect" and call.key not in self.ids:
            self.ids[call.key] = id = f"{call.id}-{len(self.ids)}"
            self.bookings[id] = Booking(step.stage, call.leg, call.total)
        result = {"booking": call.booking or self.ids[call.key], "total": call.total + (step.price or 0)}
        return Response(200, body=json.dumps(result).encode())

    def meets_fault(self, call: Call) -> bool:
        fault = self.program.fault
        is_met = bool(fault and not self.has_met_fault and (fault.leg, fault.is_in_undo) == (call.leg, call.is_undo))
        self.has_met_fault |= is_met
        return is_met


class Provider:
    def __init__(self, programs: list[Program]) -> None:
        self.accounts = {program.id: Account(program) for program in programs}
        self.lock = threading.Lock()

    def respond(self, request: Request) -> Response:
        call = Call(request.target == "/undo", **json.loads(request.body))
        account = self.accounts[call.id]
        with self.lock:
            response, meets_fault = account.act(call), account.meets_fault(call)
        if meets_fault and account.program.suffers(*FAILING):
            return Response(500)
        if meets_fault:
            account.proceed.wait()
        return response

    def release_all(self) -> None:
        for account in self.accounts.values():
            account.proceed.set()
