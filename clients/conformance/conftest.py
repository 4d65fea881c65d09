import os
import shlex
from collections.abc import Iterator
from contextlib import ExitStack

import pytest

from harness.system import System

FEATURES = {"routes", "batches"}


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--start", metavar="COMMAND", help="the command that starts the conformance application")
    parser.addoption("--without", default="", metavar="FEATURES", help="what the library lacks: routes,batches")
    parser.addoption("--release", metavar="FOLDER", help="a release's files, for the tests in `upgrade`")


def features_of(config: pytest.Config) -> set[str]:
    return FEATURES - set(config.getoption("without").split(","))


def pytest_runtest_setup(item: pytest.Item) -> None:
    for feature in FEATURES - features_of(item.config):
        if item.get_closest_marker(feature):
            pytest.skip(f"the library has no {feature}")


@pytest.fixture(scope="session")
def features(pytestconfig: pytest.Config) -> set[str]:
    """The optional features that the library has."""
    return features_of(pytestconfig)


@pytest.fixture(scope="session")
def start_and_server(pytestconfig: pytest.Config) -> tuple[list[str], str]:
    start, server = pytestconfig.getoption("start"), os.environ.get("MALOTE_TEST_POSTGRES")
    if not start or not server:
        pytest.exit("pass --start=COMMAND, and set MALOTE_TEST_POSTGRES to a server's URL", pytest.ExitCode.USAGE_ERROR)
    return shlex.split(start), server


@pytest.fixture(scope="session")
def shared_system(
    start_and_server: tuple[list[str], str], features: set[str], tmp_path_factory: pytest.TempPathFactory
) -> Iterator[System]:
    with ExitStack() as stack:
        yield System(stack, *start_and_server, tmp_path_factory.mktemp("conformance"), features)


@pytest.fixture
def system(shared_system: System) -> Iterator[System]:
    """pytest shows the processes' logs with a failed scenario."""
    if shared_system.application.has_exited():
        shared_system.application.restart()
    before = len(shared_system.application.log())
    yield shared_system
    print(shared_system.application.log()[before:])
    shared_system.control.release_all()
