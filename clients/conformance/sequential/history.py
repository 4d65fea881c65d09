"""Plays one saga's signals and its fault, and observes its outcome."""

from collections.abc import Iterator
from contextlib import suppress

from harness.process import wait_for
from sequential import interpreter
from sequential.interpreter import Outcome
from sequential.program import Mishap, Program, Step
from sequential.world import Instance, World, command_type

ENDS = ("completed", "compensated")


class History:
    def __init__(self, world: World, program: Program) -> None:
        self.program, self.account = program, world.provider.accounts[program.id]
        self.permitted = interpreter.outcomes(program)
        self.stuck: Outcome | None = None
        self._world, self._moves = world, self._play_fault()
        self._unsent = [step for step in program.steps if step.signal not in (None, "never")]
        self._is_fault_over = False

    @property
    def instance(self) -> Instance:
        return self._world.instances[self.program.id]

    def start(self) -> None:
        self._world.start(self.program)
        self._send([step for step in self._unsent if step.signal == "early"])

    def advance(self) -> bool:
        """Makes the moves that are due. Returns whether the saga has come to rest."""
        self._is_fault_over = next(self._moves, True) is True
        self._send([step for step in self._unsent if self._is_due(step)])
        # A saga is also stuck until a late result arrives, so only a permitted place counts as its end.
        if self.instance.status == "stuck" and self._is_fault_over and (outcome := self.observe()) in self.permitted:
            self.stuck = outcome
        return self.instance.status in ENDS or self.stuck is not None

    def observe(self) -> Outcome:
        instance, rows = self.instance, self._world.rows(self.program)
        with self._world.provider.lock:
            remaining = [row.booking for row in rows if not row.releases] + list(self.account.bookings.values())
            calls = list(self.account.calls)
        if instance.status == "completed":
            return interpreter.completed(remaining, instance.total)
        if instance.status == "compensated":
            made = {row.booking.leg for row in rows} | {call.leg for call in calls if call.key in self.account.ids}
            released = made - {booking.leg for booking in remaining}
            legs = dict.fromkeys(call.leg for call in calls if call.is_undo and call.leg in released)
            return interpreter.compensated(remaining, [self.program.step_of(leg).stage for leg in legs])
        stages = [step.stage for step in self.program.steps if step.name in instance.waiting]
        if instance.status == "stuck" and stages:
            return interpreter.stuck(remaining, stages[0])
        return Outcome(instance.status, tuple(sorted(remaining)))

    def _send(self, waits: list[Step]) -> None:
        for step in waits:
            self._world.signal(self.program, step)
            self._unsent.remove(step)

    def _is_due(self, wait: Step) -> bool:
        is_held_back = self.program.suffers(*Mishap, at=wait) and not self._is_fault_over
        return wait.name in self.instance.waiting and not is_held_back

    def _play_fault(self) -> Iterator[None]:
        """Yields while it waits."""
        world, program, fault = self._world, self.program, self.program.fault
        if not fault:
            return
        while not (fault.leg in self.instance.waiting if fault.step.kind == "wait" else self.account.has_met_fault):
            yield
        if fault.mishap is Mishap.LATE_RESULT:
            world.wire.cut(f'"{command_type(program)}"', program.id)
        while fault.mishap is Mishap.TIMEOUT and not world.has_failed_attempt(program):
            yield
        if fault.mishap in (Mishap.DEAD_LETTER, Mishap.DEADLINE, Mishap.LATE_RESULT):
            while self.instance.status != "stuck" or fault.step.name not in self.instance.waiting:
                yield
        if fault.mishap in (Mishap.CANCELLATION, Mishap.DEAD_LETTER) and world.cancel(program):
            while self.instance.status not in ("compensating", *ENDS):
                yield
        if fault.mishap not in (Mishap.SIDECAR_RESTART, Mishap.APPLICATION_CRASH):
            self.account.proceed.set()


def play(world: World, histories: list[History], until_faults: bool = False) -> None:
    """Advances them side by side. One that never comes to rest fails its own test."""
    active = list(histories)

    def finish_any() -> list[History]:
        world.read_instances()
        return [each for each in active if each.advance() or (until_faults and each.account.has_met_fault)]

    with suppress(TimeoutError):
        while active:
            for finished in wait_for("a saga", finish_any, interval=0.025):
                active.remove(finished)
