"""Psycopg in autocommit mode, with FastAPI's blocking routes."""

import asyncio
from typing import Annotated

from asgi_jobs import EXCEPTION_HANDLERS, read_job, respond
from fastapi import Depends, FastAPI, Request
from fastapi.responses import Response
from jobs import COUNT, DATABASE_URL, INSERT, PSYCOPG_OPTIONS, Job, Jobs, continue_trace, serve
from psycopg import Connection
from psycopg_pool import ConnectionPool

from malote import Message, Service
from malote.fastapi import idempotent, mount
from malote.psycopg import Database

pool = ConnectionPool(DATABASE_URL, max_size=10, kwargs={**PSYCOPG_OPTIONS, "autocommit": True}, open=True)
service = Service("conformance", Database(pool))
app = FastAPI(exception_handlers=EXCEPTION_HANDLERS)
mount(app, service)


def count(tx: Connection, id: str) -> object:
    [(number,)] = tx.execute(COUNT, [id])
    return number


def publish_elsewhere(message: Message) -> None:
    with pool.connection() as tx, tx.transaction():
        service.publish(tx, message)


def caller(request: Request) -> str | None:
    return request.headers.get("X-Caller")


@app.post("/plain", status_code=204)
def plain(job: Job, request: Request) -> None:
    with continue_trace(request.headers), pool.connection() as tx, tx.transaction():
        jobs.run(job, tx)


@app.post("/jobs")
def create(
    request: Request,
    job: Annotated[Job, Depends(read_job)],
    tx: Annotated[Connection, Depends(idempotent(service, caller=caller))],
) -> Response:
    jobs.run(job, tx)
    return respond(job, request)


jobs = Jobs(
    service, pool, lambda tx, row: tx.execute(INSERT, row), lambda tx, sql: tx.execute(sql), count, publish_elsewhere
)
asyncio.run(serve(app))
