from pathlib import Path

import pytest


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "rest: needs Java, or repeats what another test checks for each commit")


@pytest.fixture
def release(pytestconfig: pytest.Config) -> Path:
    """The folder that `scripts/compatibility/clients` has prepared, with `released` and `upgraded` in it."""
    folder = pytestconfig.getoption("release")
    if not folder:
        pytest.exit("run scripts/compatibility/clients", pytest.ExitCode.USAGE_ERROR)
    return Path(folder)
