"""Run with: malote dev -- pytest"""

from collections.abc import Iterator

import pytest
from malote.testing import Scenario, deliver

from app import Approved, Trip, booking, service
from database import create_tables, pool


@pytest.fixture(scope="session", autouse=True)
def database() -> Iterator[None]:
    with pool:
        create_tables()
        yield


# A scenario runs on virtual time, and answers each step in place of its function.
def test_an_expensive_trip_needs_approval_within_two_days() -> None:
    priced = Scenario(booking, Trip(id="t1", nights=6)).done("flight").done("hotel").done("price", {"cents": 120_000})

    assert priced.run().waiting == ["approval"]
    assert priced.signal(Approved(id="t1")).done("charge").run().status == "completed"
    assert priced.advance("2d").done("hotel.undo").done("flight.undo").run().status == "compensated"


# `deliver` runs a function in a real transaction.
def test_the_hotel_refuses_a_long_stay() -> None:
    hotel = booking.messages("hotel")

    outcome = deliver(service, hotel.command(Trip(id="t1", nights=31)))

    assert outcome.reply == hotel.refused("no room for more than 30 nights")
