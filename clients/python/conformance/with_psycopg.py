"""Psycopg in autocommit mode, with FastAPI's blocking routes."""

import asyncio
from typing import Annotated

from fastapi import Depends, FastAPI, Request
from fastapi.responses import JSONResponse
from jobs import DATABASE_URL, INSERT, PSYCOPG_OPTIONS, Job, Jobs, continue_trace, receipt, serve
from psycopg import Connection
from psycopg_pool import ConnectionPool

from malote import Message, Service
from malote.fastapi import idempotent, mount
from malote.psycopg import Database

pool = ConnectionPool(DATABASE_URL, max_size=10, kwargs={**PSYCOPG_OPTIONS, "autocommit": True}, open=True)
service = Service("conformance", Database(pool))
app = FastAPI()
mount(app, service)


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
def create(job: Job, tx: Annotated[Connection, Depends(idempotent(service, caller=caller))]) -> JSONResponse:
    jobs.run(job, tx)
    return JSONResponse(*receipt(job))


jobs = Jobs(service, pool, lambda tx, row: tx.execute(INSERT, row), Connection.execute, publish_elsewhere)
asyncio.run(serve(app))
