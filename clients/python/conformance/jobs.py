"""The part of the conformance application that all adapters share."""

import asyncio
import json
import math
import os
import socket
from collections.abc import Callable, Coroutine, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, suppress
from dataclasses import dataclass
from datetime import timedelta
from inspect import isawaitable
from typing import Any
from urllib.error import HTTPError
from urllib.request import ProxyHandler, Request, build_opener
from uuid import uuid4

import uvicorn
from opentelemetry import propagate, trace

from malote import AsyncService, Bytes, Defer, Message, Pending, Reject, Saga, Service, delivery, saga

DATABASE_URL = os.environ["DATABASE_URL"]
PSYCOPG_OPTIONS = {"prepare_threshold": None} if os.environ.get("CONFORMANCE_POOLER") == "1" else {}
INSERT = "INSERT INTO entry (id, key, number, trace) VALUES (%(id)s, %(key)s, %(number)s, %(trace)s)"
COUNT = "UPDATE tally SET number = number + 1 WHERE id = %s RETURNING number - 1"
CONTROL = build_opener(ProxyHandler({}))


class Result(Message, key="key", topic="results"):
    id: str
    key: str
    number: int


class Job(Result, topic="jobs"):
    steps: list[str]


class Empty(Message, type="job.empty.v1", topic="jobs", key="note"):
    note: str = ""


# fmt: off
class Event(Job, type="job.event.v1"): ...
class Batch(Job, type="job.batch.v1", topic="batches"): ...
class Effect(Job, type="job.effect.v1"): ...
class Command(Job, type="job.command.v1", topic="commands"): ...
class Undo(Job, type="job.undo.v1", topic="commands"): ...
class Call(Job, type="job.call.v1", topic="commands"): ...
class Accepted(Result, type="job.accepted.v1", topic="replies"): ...
class Refused(Result, type="job.refused.v1", topic="replies"): ...
class Done(Result, type="job.done.v1"): ...
class Due(Result, type="job.due.v1"): ...
class Undeclared(Result, type="job.undeclared.v1"): ...
class Signal(Result, type="job.signal.v1"): ...
class Opaque(Bytes, type="job.bytes.v1", topic="batches"): ...
class Blob(Bytes, type="job.blob.v1", topic="results"): ...
class Boom(Exception): ...
class Handled(Exception): ...
# fmt: on


@dataclass
class Jobs:
    """Runs the steps. With an AsyncService, the driver's functions may return awaitables."""

    service: Service[Any] | AsyncService[Any]
    pool: Any
    insert: Callable[[Any, dict[str, Any]], object]
    execute: Callable[[Any, str], object]
    count: Callable[[Any, str], object]
    publish_elsewhere: Callable[[Message], object]
    has_transaction_objects: bool = True
    kept: Any = None

    def __post_init__(self) -> None:
        service = self.service
        service.emits(Done, Blob, terminal=True)
        service.emits(Due, must_lead_to=[Done], within=timedelta(seconds=30))
        service.emits(Batch)
        service.on(Event, emits=[Done, Due])(self.run)
        service.on(Batch, emits=[Done, Due], batch=10)(self.run)
        service.on(Opaque, batch=10)(self.write_bytes)
        service.on(Empty)(lambda event, tx: None)
        service.answer(Command, done=Accepted, refused=Refused)(self.run)
        service.answer(Undo, done=Accepted, refused=Refused)(self.run)
        service.effect(Effect, self.ask, emits=[Done, Due])(self.record)
        service.effect(Call, self.ask, done=Accepted, refused=Refused)(self.record)
        waiting = Saga("job", 1, Result).wait_for(Signal, within="1h", done={"number": saga.reply.number})
        self.sagas = service.saga(waiting.on_end("completed", Done))

    def ask(self, job: Job, key: str) -> Any:
        return fetch_steps(job, key) if isinstance(self.service, Service) else asyncio.to_thread(fetch_steps, job, key)

    def run(self, job: Job, tx: Any) -> Any:
        return self.record(job, job.steps, tx)

    def write_bytes(self, event: Opaque, tx: Any) -> Any:
        return self.run(
            Job(id=event.key, key=f"{event.data.hex()} {event.content_type}", number=0, steps=["write"]), tx
        )

    def record(self, job: Job, steps: list[str], tx: Any) -> Any:
        work = self.steps(job, steps, tx)
        return run_blocking(work) if isinstance(self.service, Service) else work

    async def steps(self, job: Job, steps: list[str], tx: Any) -> Result | Pending | None:
        for step in steps:
            await resolve(await self.step(job, step, tx))
        if not isinstance(job, Command | Undo | Call):
            return None
        reply = Refused if job.number < 0 else Accepted
        return reply(**job.model_dump()) if job.number else Pending(job.key)

    async def step(self, job: Job, step: str, tx: Any) -> object:
        fields = job.model_dump(exclude={"steps"})
        row = {**fields, "trace": f"{trace.get_current_span().get_span_context().trace_id:032x}"}

        async def write(result: object) -> None:
            await resolve(self.insert(tx, {**row, "key": str(await resolve(result)).lower()}))

        match step.split(":", 1):
            case ["write"]:
                return self.insert(tx, row)
            case ["count", id]:
                return write(self.count(tx, id))
            case ["publish"]:
                return self.service.publish(tx, Done(**fields))
            case ["publish_bytes", data]:
                blob = Blob(key=job.key, data=bytes.fromhex(data), content_type="application/x-job")
                return self.service.publish(tx, blob)
            case ["forward", headers]:
                forwarded = Batch(**fields, steps=["write_record_headers"])
                return self.service.publish(tx, forwarded, record_headers=json.loads(headers))
            case ["write_record_headers"]:
                if "maloterecordheaders" in delivery().attributes:
                    raise Boom("private detail")
                return self.insert(tx, {**row, "key": json.dumps(delivery().record_headers)})
            case ["schedule", seconds]:
                id = await resolve(self.service.schedule(tx, Due(**fields), timedelta(seconds=int(seconds))))
                return self.insert(tx, {**row, "key": str(id)})
            case ["cancel", id]:
                return self.insert(tx, {**row, "key": json.dumps(await resolve(self.service.cancel(tx, id)))})
            case ["send_reply", *reference]:
                return write(self.service.send_reply(tx, reference[0] if reference else job.key, Accepted(**fields)))
            case ["start_saga"]:
                return write(self.sagas.start(tx, Result(**fields)))
            case ["signal_saga"]:
                return write(self.sagas.signal(tx, job.key, Signal(**fields)))
            case ["cancel_saga"]:
                return write(self.sagas.cancel(tx, job.key))
            case ["read_saga"]:
                found = await resolve(self.sagas.read(tx, job.key))
                return write(f"{found.status} {found.state.number}" if found else "none")
            case ["ask"]:
                return self.steps(job, await resolve(self.ask(job, "")), tx)
            case ["raise" | "panic"]:
                raise Boom("private detail")
            case ["reject"]:
                raise Reject("não: ✗\nend")
            case ["defer"]:
                raise Defer(1)
            case ["sql", statement]:
                return self.execute(tx, statement)
            case ["commit" | "rollback"]:
                return getattr(tx, step)()
            case ["publish_on_pool"]:
                return self.service.publish(self.pool, Done(**fields))
            case ["publish_elsewhere"]:
                return self.publish_elsewhere(Done(**fields))
            case ["publish_undeclared"]:
                return self.service.publish(tx, Undeclared(**fields))
            case ["publish_unreadable"]:
                return self.service.publish(tx, Done(**fields).model_copy(update={"number": math.inf}))
            case ["keep"]:
                self.kept = tx
                return None
            case ["kept", inner]:
                if not self.has_transaction_objects:
                    raise Boom("private detail")
                return self.steps(job, [inner], self.kept)
            case ["try", inner]:
                with suppress(Exception):
                    await self.steps(job, [inner], tx)
                return None
        raise ValueError(f"unknown step {step}")


async def resolve(value: object) -> Any:
    return await value if isawaitable(value) else value


def run_blocking(work: Coroutine[Any, Any, object]) -> object:
    try:
        return work.send(None)
    except StopIteration as stop:
        return stop.value


def fetch_steps(job: Job, key: str) -> Any:
    request = Request(f"{os.environ['CONFORMANCE_CONTROL']}/{job.id}", headers={"Idempotency-Key": key})
    try:
        with CONTROL.open(request) as response:
            return json.load(response)
    except HTTPError as error:
        raise Boom("private detail") from error


def continue_trace(headers: Any) -> AbstractContextManager[object]:
    return trace.use_span(trace.get_current_span(propagate.extract(headers)))


def receipt(job: Job, ending: str | None) -> tuple[str | Iterator[str], int, dict[str, str]]:
    body = json.dumps({"id": job.id, "nonce": str(uuid4())})

    def chunks() -> Iterator[str]:
        yield body[:5]
        if ending == "broken_stream":
            raise Boom("private detail")
        yield body[5:]

    if ending == "handled":
        raise Handled
    headers = {"Location": f"/jobs/{job.id}", "Content-Type": "application/json"}
    return chunks() if ending in ("stream", "broken_stream") else body, job.number, headers


def listen() -> socket.socket:
    listener = socket.create_server(("127.0.0.1", 0))
    print("listening on", listener.getsockname()[1], flush=True)
    return listener


async def serve(app: Any) -> None:
    asyncio.get_running_loop().set_default_executor(ThreadPoolExecutor(24))
    await uvicorn.Server(uvicorn.Config(app, log_level="warning")).serve([listen()])
