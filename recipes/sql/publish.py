"""Publishes with Psycopg, asyncpg and SQLAlchemy. check.py describes the arguments."""

import asyncio
import json
import os
import sys
from contextlib import closing
from datetime import UTC, datetime

import asyncpg
import psycopg
import psycopg2
from sqlalchemy import Connection, create_engine, make_url, text
from sqlalchemy.ext.asyncio import create_async_engine

url = os.environ["DATABASE_URL"]
payload, binary, binary_headers = sys.argv[1], bytes.fromhex(sys.argv[2]), sys.argv[3]
key = "o1"
headers = {"source": "shop"}
due_at = datetime(2030, 1, 1, tzinfo=UTC)


def with_psycopg(cursor: psycopg.Cursor | psycopg2.extensions.cursor, event_id: str) -> None:
    cursor.execute(
        "SELECT malote.publish('order.placed.v1', %s, %s, id => %s, headers => %s::json, due_at => %s)",
        [payload, key, event_id, json.dumps(headers), due_at],
    )
    cursor.execute("SELECT malote.publish('scan.v1', %s::bytea, headers => %s::json)", [binary, binary_headers])
    print(event_id)


async def with_asyncpg(connection: asyncpg.Connection, event_id: str) -> None:
    await connection.execute(
        "SELECT malote.publish('order.placed.v1', $1, $2, id => $3, headers => $4::text::json, due_at => $5)",
        payload,
        key,
        event_id,
        json.dumps(headers),
        due_at,
    )
    await connection.execute(
        "SELECT malote.publish('scan.v1', $1::bytea, headers => $2::text::json)", binary, binary_headers
    )
    print(event_id)


def with_sqlalchemy(connection: Connection, event_id: str) -> None:
    connection.execute(
        text("""SELECT malote.publish('order.placed.v1', :payload, :key,
                id => :id, headers => CAST(:headers AS json), due_at => :due_at)"""),
        {"payload": payload, "key": key, "id": event_id, "headers": json.dumps(headers), "due_at": due_at},
    )
    connection.execute(
        text("SELECT malote.publish('scan.v1', CAST(:payload AS bytea), headers => CAST(:headers AS json))"),
        {"payload": binary, "headers": binary_headers},
    )
    print(event_id)


def run_blocking_drivers() -> None:
    with psycopg.connect(url) as db:
        with_psycopg(db.cursor(), "psycopg")
        with_psycopg(psycopg.ClientCursor(db), "psycopg client-side")
    with closing(psycopg2.connect(url)) as db2, db2:
        with_psycopg(db2.cursor(), "psycopg2")
    for driver in ["psycopg", "psycopg2"]:
        with create_engine(make_url(url).set(drivername=f"postgresql+{driver}")).begin() as connection:
            with_sqlalchemy(connection, f"SQLAlchemy {driver}")


async def run_async_drivers() -> None:
    db = await asyncpg.connect(url)
    await with_asyncpg(db, "asyncpg")
    await db.set_type_codec("json", encoder=json.dumps, decoder=json.loads, schema="pg_catalog")
    await with_asyncpg(db, "asyncpg JSON codec")
    await db.close()
    engine = create_async_engine(make_url(url).set(drivername="postgresql+asyncpg"))
    async with engine.begin() as connection:
        await connection.run_sync(with_sqlalchemy, "SQLAlchemy asyncpg")
    await engine.dispose()


run_blocking_drivers()
asyncio.run(run_async_drivers())
