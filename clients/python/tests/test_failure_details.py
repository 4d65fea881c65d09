import json

import pytest

from malote._failure_details import encode


class Unprintable(Exception):
    def __str__(self) -> str:
        raise RuntimeError


@pytest.mark.parametrize(
    ("error", "message"),
    [
        (ValueError("não\0\udcff"), "não\0?"),
        (ValueError("\0" * 20_000), "\0" * 999 + "…" + "\0" * 1000),
        (Unprintable(), "(the exception cannot be printed)"),
    ],
    ids=["surrogate", "long", "unprintable"],
)
def test_any_exception_has_bounded_details_in_valid_utf8(error: Exception, message: str) -> None:
    body = encode(error)
    assert len(body) < 64 << 10
    assert json.loads(body.decode())["message"] == message
