"""The workflows of ../dbos/saga.py as sagas of malote: saga.py postgresql://... SAGAS CALLERS MODE...

Runs the application in this process and $MALOTE_BINARY as its sidecar, with the log in the same database.
For each mode, prints the seconds from the first start to the last end. The mode `statements` runs as `waiting`,
and prints the statements for each saga instead; the server must preload pg_stat_statements.
"""

import os
import secrets
import socket
import subprocess
import sys
import tempfile
import threading
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import uvicorn
from fastapi import FastAPI
from psycopg import Connection
from psycopg_pool import ConnectionPool
from pydantic import BaseModel

from malote import Message, Saga, Service
from malote.fastapi import mount
from malote.psycopg import Database

SETTINGS = """
relay = { transport = "${DATABASE_URL}", http = "none" }
services.shop = { store = "${DATABASE_URL}", declaration = "shop.json" }
"""
TIMEOUT_SECONDS = 120


class Order(BaseModel):
    id: str
    cents: int


class Answered(Message, type="answered.v1", key="id"):
    id: str
    cents: int


class Ask(Message, type="ask.v1", key="id", done=Answered):
    id: str
    cents: int


class Completed(Message, type="completed.v1", key="id"):
    id: str


database, count, callers = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
listener = socket.create_server(("127.0.0.1", 0))
os.environ.update(
    DATABASE_URL=database,
    MALOTE_TO=f"http://127.0.0.1:{listener.getsockname()[1]}/events",
    MALOTE_WEBHOOK_SECRETS=f"whsec_{secrets.token_hex(16)}",
)
connections = ConnectionPool(database, min_size=callers, open=True)
service = Service("shop", Database(connections))
five = Saga("five", 1, Order)
for step in range(5):
    five = five.step(Ask, name=f"step {step}", nothing_to_undo=True)
sagas = service.saga(five.on_end("completed", Completed))
ends: dict[str, threading.Event] = {}


@service.answer(Ask)
def answer(command: Ask, tx: Connection) -> Answered:
    return Answered(id=command.id, cents=command.cents)


@service.on(Completed, cannot_fail=True)
def complete(event: Completed, tx: Connection) -> None:
    ends[event.id].set()


def start(cents: int) -> threading.Event:
    order = Order(id=str(uuid.uuid4()), cents=cents)
    ends[order.id] = threading.Event()
    with connections.connection() as tx:
        sagas.start(tx, order)
    return ends[order.id]


def count_statements() -> int:
    with connections.connection() as tx:
        tx.execute("CREATE EXTENSION IF NOT EXISTS pg_stat_statements")
        [(calls,)] = tx.execute(
            """SELECT sum(calls) FROM pg_stat_statements JOIN pg_database d ON d.oid = dbid
                WHERE toplevel AND datname = current_database()"""
        )
    return int(calls)


def run(mode: str, count: int) -> float:
    if mode == "statements":
        before = count_statements()
        run("waiting", count)
        return (count_statements() - before) / count
    with ThreadPoolExecutor(callers) as pool:
        began = time.monotonic()
        if mode == "waiting":
            assert all(pool.map(lambda n: start(n).wait(TIMEOUT_SECONDS), range(count)))
        else:
            assert all(end.wait(TIMEOUT_SECONDS) for end in pool.map(start, range(count)))
        return time.monotonic() - began


app = FastAPI()
mount(app, service)
server = uvicorn.Server(uvicorn.Config(app, log_level="error"))
threading.Thread(target=server.run, args=[[listener]], daemon=True).start()
with connections, tempfile.TemporaryDirectory() as folder:
    Path(folder, "malote.toml").write_text(SETTINGS)
    malote = os.environ["MALOTE_BINARY"]
    for arguments in (["declaration"], ["migrate", "--actor", "bench"]):
        subprocess.run([malote, *arguments], cwd=folder, stdout=sys.stderr, check=True)
    command = [malote, "sidecar", "--service", "shop", "--concurrency", str(callers)]
    with subprocess.Popen(command, cwd=folder, stdout=sys.stderr) as sidecar:
        try:
            run("waiting", callers)
            print(*(run(mode, count) for mode in sys.argv[4:]))
        finally:
            sidecar.terminate()
