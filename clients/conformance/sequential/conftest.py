from collections.abc import Iterator
from contextlib import ExitStack

import pytest

from harness.process import wait_for
from sequential.sagas import Sagas
from sequential.versions import Calls
from sequential.world import World


@pytest.fixture(scope="session")
def registered(
    request: pytest.FixtureRequest, start_and_server: tuple[list[str], str], tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Sagas]:
    """An application is slow to start, so one has the `VERSIONS` of every module that uses this fixture."""
    tests = [test for test in request.session.items if isinstance(test, pytest.Function)]
    modules = dict.fromkeys(test.module for test in tests if "registered" in test.fixturenames)
    versions = [version for module in modules for version in module.VERSIONS]
    with ExitStack() as stack:
        calls = Calls()
        world = World(stack, [], *start_and_server, tmp_path_factory.mktemp("versions"), versions, calls.respond)
        yield Sagas(world, calls)


@pytest.fixture(scope="session")
def sagas(registered: Sagas) -> Sagas:
    """The same, once the sagas can start."""
    world = registered.world
    wait_for("the sidecar to store the sagas", lambda: world.has_stored(len(world.declaration["sagas"])))
    return registered
