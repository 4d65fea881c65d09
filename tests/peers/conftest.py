from collections.abc import Iterator
from pathlib import Path

import pytest

from servers import logical_postgres
from services import Malote


@pytest.fixture(scope="session")
def postgres() -> Iterator[str]:
    with logical_postgres() as url:
        yield url


@pytest.fixture
def malote(postgres: str, tmp_path: Path) -> Malote:
    return Malote(postgres, tmp_path)
