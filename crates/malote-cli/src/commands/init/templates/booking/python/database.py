import os
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from fastapi import FastAPI
from psycopg_pool import ConnectionPool

pool = ConnectionPool(os.environ["DATABASE_URL"], max_size=10, open=False)


def create_tables() -> None:
    with pool.connection() as tx:
        tx.execute("SELECT pg_advisory_xact_lock(1)")  # workers may start at the same time
        tx.execute("CREATE TABLE IF NOT EXISTS holds (trip text, item text)")


# Each worker opens its own pool: forked processes must not share connections.
@asynccontextmanager
async def lifespan(app: FastAPI) -> AsyncIterator[None]:
    with pool:
        create_tables()
        yield
