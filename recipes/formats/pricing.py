"""The recipes' service, and a run of it behind a sidecar."""

import json
import os
import subprocess
import time
from pathlib import Path
from threading import Thread
from uuid import uuid4
from wsgiref.simple_server import WSGIRequestHandler, demo_app, make_server

from malote import Service
from malote.psycopg import Database
from malote.wsgi import Events
from psycopg_pool import ConnectionPool

URL, MALOTE = os.environ["DATABASE_URL"], os.environ["MALOTE"]
SETTINGS = """strict_mode = true
relay.transport = "{url}"

[services.pricing]
store = "{url}"
declaration = "pricing.malote.json"
sidecar = {{ to = "http://127.0.0.1:{port}/events", http = "none" }}

[services.depot]
declaration = "depot.malote.json"
"""
DEPOT = {
    "service": "depot",
    "emits": [{"type": "parcel.scanned.v1", "topic": "parcels", "schema": {}}],
    "consumes": [{"type": "parcel.priced.v1", "topic": "prices", "schema": {}, "bytes": True}],
}

pool = ConnectionPool(URL, min_size=2, open=True)
service = Service("pricing", Database(pool))


class Quiet(WSGIRequestHandler):
    def log_message(self, format: str, *args: object) -> None: ...


def exchange(payload: bytes, headers: dict[str, str]) -> tuple[bytes, str]:
    """Sends `parcel.scanned.v1` as another producer would, and returns the answer with its content type."""
    with pool, make_server("127.0.0.1", 0, Events(demo_app, service), handler_class=Quiet) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        Path("pricing.malote.json").write_text(json.dumps(service.declaration()))
        Path("depot.malote.json").write_text(json.dumps(DEPOT))
        Path("malote.toml").write_text(SETTINGS.format(url=URL, port=server.server_port))
        check = subprocess.run([MALOTE, "check"], capture_output=True, text=True, check=False)
        assert check.returncode == 0, check.stdout + check.stderr
        with subprocess.Popen([MALOTE, "sidecar", "--service", "pricing"]) as sidecar:
            try:
                return answer_to(send(payload, headers), sidecar)
            finally:
                sidecar.terminate()


def send(payload: bytes, headers: dict[str, str]) -> str:
    event = str(uuid4())
    with pool.connection() as tx:
        tx.execute(
            """INSERT INTO malote.outbox (id, type, topic, key, headers, payload)
               VALUES (%s, 'parcel.scanned.v1', 'parcels', 'p1', %s, %s)""",
            [event, json.dumps({"source": "depot", **headers}), payload],
        )
    return event


def answer_to(event: str, sidecar: subprocess.Popen[bytes]) -> tuple[bytes, str]:
    query = "SELECT payload, headers ->> 'datacontenttype' FROM malote.outbox WHERE headers ->> 'causationid' = %s"
    deadline = time.monotonic() + 60
    while sidecar.poll() is None and time.monotonic() < deadline:
        with pool.connection() as tx:
            for payload, content_type in tx.execute(query, [event]):
                return payload, content_type
        time.sleep(0.02)  # the interval of the poll
    raise RuntimeError("the service has published no answer")
