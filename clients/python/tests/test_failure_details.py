import json

import pytest
from shop import Placed, Tx

from malote import Service
from malote._failure_details import encode
from malote.testing import deliver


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


def test_a_stack_begins_in_the_handler_if_it_has_one(service: Service[Tx]) -> None:
    def stack() -> str:
        with pytest.raises(Exception, match=r"no room|order\.placed") as raised:
            deliver(service, Placed())
        # the endpoint catches it, so a real stack lacks this frame
        return str(json.loads(encode(raised.value.with_traceback(raised.tb.tb_next)))["stack"])

    assert ", in deliver\n" in stack()

    @service.on(Placed)
    def book(event: Placed, tx: Tx) -> None:
        raise ValueError("no room")

    assert [line.split()[-1] for line in stack().splitlines() if line.startswith("  File")] == ["book"]
