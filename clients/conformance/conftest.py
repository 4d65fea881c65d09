import os
import shlex
from collections.abc import Iterator
from contextlib import ExitStack

import pytest

from harness.system import System


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--start", metavar="COMMAND", help="the command that starts the conformance application")


@pytest.fixture(scope="session")
def shared_system(pytestconfig: pytest.Config, tmp_path_factory: pytest.TempPathFactory) -> Iterator[System]:
    start, server = pytestconfig.getoption("start"), os.environ.get("MALOTE_TEST_POSTGRES")
    if not start or not server:
        pytest.exit("pass --start=COMMAND, and set MALOTE_TEST_POSTGRES to a server's URL", pytest.ExitCode.USAGE_ERROR)
    with ExitStack() as stack:
        yield System(stack, shlex.split(start), server, tmp_path_factory.mktemp("conformance"))


@pytest.fixture
def system(shared_system: System) -> Iterator[System]:
    """The processes inherit standard error, so pytest shows their logs with a failed scenario."""
    if shared_system.application.has_exited():
        shared_system.application.restart()
    yield shared_system
    shared_system.control.release_all()
