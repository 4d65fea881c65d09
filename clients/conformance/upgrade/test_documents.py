"""An unchanged program produces the release's saga documents. Each library's own tests compare with today's files."""

import json
from pathlib import Path

import pytest


@pytest.mark.parametrize("name", ["features.saga.json", "functions.saga.json"])
def test_a_document_is_that_of_the_newest_release(release: Path, name: str) -> None:
    versions = [folder.name for folder in release.parent.iterdir()]
    if release.name != max(versions, key=lambda version: [int(number) for number in version.split(".")]):
        pytest.skip("an earlier release had fewer features")
    released, current = release / "released/clients/conformance" / name, Path(__file__).parents[1] / name
    assert json.loads(current.read_text()) == json.loads(released.read_text())
