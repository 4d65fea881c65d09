from pathlib import Path

import pytest


@pytest.fixture
def release(pytestconfig: pytest.Config) -> Path:
    """The folder that `scripts/compatibility/clients` has prepared, with `released` and `upgraded` in it."""
    folder = pytestconfig.getoption("release")
    if not folder:
        pytest.exit("run scripts/compatibility/clients", pytest.ExitCode.USAGE_ERROR)
    return Path(folder)
