"""Psycopg on asyncio, with FastAPI."""

import asyncio
from typing import Annotated

from asgi_jobs import EXCEPTION_HANDLERS, read_job, respond
from fastapi import Depends, FastAPI, Request
from fastapi.responses import Response
from jobs import COUNT, DATABASE_URL, INSERT, PSYCOPG_OPTIONS, Job, Jobs, continue_trace, serve
from psycopg import AsyncConnection
from psycopg_pool import AsyncConnectionPool

from malote import AsyncService, Message
from malote.fastapi import idempotent, mount
from malote.psycopg import AsyncDatabase

pool = AsyncConnectionPool(DATABASE_URL, max_size=10, kwargs=PSYCOPG_OPTIONS, open=False)
service = AsyncService("conformance", AsyncDatabase(pool))
app = FastAPI(exception_handlers=EXCEPTION_HANDLERS)
mount(app, service)


async def count(tx: AsyncConnection, id: str) -> object:
    [(number,)] = await (await tx.execute(COUNT, [id])).fetchall()
    return number


async def publish_elsewhere(message: Message) -> None:
    async with pool.connection() as tx, tx.transaction():
        await service.publish(tx, message)


async def caller(request: Request) -> str | None:
    return request.headers.get("X-Caller")


@app.post("/plain", status_code=204)
async def plain(job: Job, request: Request) -> None:
    with continue_trace(request.headers):
        async with pool.connection() as tx, tx.transaction():
            await jobs.run(job, tx)


@app.post("/jobs")
async def create(
    request: Request,
    job: Annotated[Job, Depends(read_job)],
    tx: Annotated[AsyncConnection, Depends(idempotent(service, caller=caller))],
) -> Response:
    await jobs.run(job, tx)
    return respond(job, request)


async def main() -> None:
    async with pool:
        await serve(app)


jobs = Jobs(
    service, pool, lambda tx, row: tx.execute(INSERT, row), lambda tx, sql: tx.execute(sql), count, publish_elsewhere
)
asyncio.run(main())
