import os
import subprocess
from collections.abc import Iterator
from pathlib import Path
from uuid import uuid4

import psycopg
import pytest
from psycopg_pool import ConnectionPool
from shop import SECRET, Confirmed, Tx

from malote import Service
from malote.psycopg import Database


@pytest.fixture(scope="session")
def url() -> Iterator[str]:
    server, name = os.environ["MALOTE_TEST_POSTGRES"], f"malote_python_{uuid4().hex}"
    with psycopg.connect(f"{server}/postgres", autocommit=True) as admin:
        admin.execute(f"CREATE DATABASE {name}")
        try:
            subprocess.run([os.environ["MALOTE"], "migrate", "--store", f"{server}/{name}"], check=True)
            with psycopg.connect(f"{server}/{name}") as db:
                db.execute("CREATE TABLE orders (id text PRIMARY KEY)")
            yield f"{server}/{name}"
        finally:
            admin.execute(f"DROP DATABASE {name} WITH (FORCE)")


@pytest.fixture
def db(url: str) -> Iterator[Tx]:
    with psycopg.connect(url, autocommit=True) as db:
        db.execute("DELETE FROM orders")
        yield db


@pytest.fixture
def service(url: str, db: Tx) -> Iterator[Service[Tx]]:
    with ConnectionPool(url, min_size=1) as pool:
        service = Service("shop", Database(pool), secrets=SECRET)
        service.emits(Confirmed)
        yield service


@pytest.fixture
def outside_the_repository(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    """The command would read its malote.toml."""
    monkeypatch.chdir(tmp_path)


@pytest.fixture
def anyio_backend() -> str:
    return "asyncio"
