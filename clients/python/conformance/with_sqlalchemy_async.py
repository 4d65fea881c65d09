"""SQLAlchemy on asyncpg, with Starlette and the plain ASGI middleware."""

import asyncio

import entry
from asgi_jobs import EXCEPTION_HANDLERS, read_job, respond
from jobs import DATABASE_URL, PSYCOPG_OPTIONS, Job, Jobs, continue_trace, serve
from sqlalchemy import make_url
from sqlalchemy.ext.asyncio import async_sessionmaker, create_async_engine
from starlette.applications import Starlette
from starlette.middleware import Middleware
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from malote import AsyncService, Message
from malote.asgi import Events, Idempotency, idempotent
from malote.sqlalchemy import AsyncDatabase

url = make_url(DATABASE_URL).set(drivername="postgresql+asyncpg", query={})
unprepared = {"statement_cache_size": 0, "prepared_statement_cache_size": 0, "prepared_statement_name_func": str}
engine = create_async_engine(url, pool_size=10, max_overflow=0, connect_args=unprepared if PSYCOPG_OPTIONS else {})
sessions = async_sessionmaker(engine)
service = AsyncService("conformance", AsyncDatabase(sessions))


async def publish_elsewhere(message: Message) -> None:
    async with sessions.begin() as tx:
        await service.publish(tx, message)


async def plain(request: Request) -> Response:
    with continue_trace(request.headers):
        async with sessions.begin() as tx:
            await jobs.run(Job.model_validate_json(await request.body()), tx)
    return Response(status_code=204)


async def create(request: Request) -> Response:
    tx = await idempotent(service, request.scope, request.headers.get("X-Caller"))
    job = await read_job(request)
    await jobs.run(job, tx)
    return respond(job, request)


jobs = Jobs(
    service, engine, entry.insert, entry.execute, lambda tx, id: tx.run_sync(entry.count, id), publish_elsewhere
)
routes = [Route("/plain", plain, methods=["POST"]), Route("/jobs", create, methods=["POST"])]
middleware = [Middleware(Events, service), Middleware(Idempotency)]
asyncio.run(serve(Starlette(routes=routes, middleware=middleware, exception_handlers=EXCEPTION_HANDLERS)))
