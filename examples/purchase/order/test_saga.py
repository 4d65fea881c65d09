"""Scenarios on virtual time. They need the malote command, but no server."""

import json
from pathlib import Path

import pytest

import messages as m
from malote.testing import Scenario, check_saga
from saga import LARGE_AMOUNT, Purchase, purchase

RESERVED, RELEASED = m.Reserve.done(), m.Release.done()
APPROVED, REJECTED = m.Approved(order="o1"), m.Rejected(order="o1")


def start(amount: int) -> Scenario[Purchase]:
    lines = [m.Line(sku="book", quantity=1)]
    return Scenario(purchase, Purchase(order="o1", lines=lines, amount=amount, card="tok_ok", address="Porto"))


def fulfil(scenario: Scenario[Purchase]) -> Scenario[Purchase]:
    scenario = scenario.reply(m.Authorise.done(m.Authorisation(authorisation="a1")))
    return scenario.reply(m.Keep.done()).reply(m.Capture.done()).done("confirm").reply(m.Ship.done())


def test_the_committed_document_is_current_and_valid(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(Path(__file__).parent.parent)  # its malote.toml names the participants
    assert purchase.document() == json.loads(Path("purchase.saga.json").read_text())
    check_saga(purchase)


def test_a_small_order_needs_no_approval() -> None:
    run = fulfil(start(LARGE_AMOUNT - 1).reply(RESERVED)).run()
    assert run.status == "completed"
    assert m.Capture(order="o1", amount=LARGE_AMOUNT - 1, authorisation="a1") in run.sent


def test_a_large_order_waits_for_approval() -> None:
    assert start(LARGE_AMOUNT).reply(RESERVED).advance("47h").run().waiting == ["order.approved.v1"]
    assert fulfil(start(LARGE_AMOUNT).reply(RESERVED).advance("47h").signal(APPROVED)).run().status == "completed"


def test_the_first_decision_wins_even_if_it_is_early() -> None:
    run = start(LARGE_AMOUNT).signal(REJECTED).reply(RESERVED).signal(APPROVED).reply(RELEASED).run()
    assert run.published == [m.PurchaseCompensated(order="o1", reason="NOT_APPROVED")]


def test_a_late_approval_charges_nothing() -> None:
    run = start(LARGE_AMOUNT).reply(RESERVED).advance("2d").signal(APPROVED).reply(RELEASED).run()
    assert (run.status, [type(command) for command in run.sent]) == ("compensated", [m.Reserve, m.Release])


def test_a_refund_may_take_hours() -> None:
    scenario = fulfil(start(1500).reply(RESERVED)).compensate()
    scenario = scenario.reply(m.CancelShipment.done()).done("confirm.undo").advance("5h")
    run = scenario.reply(m.Refund.done()).reply(m.Void.done()).reply(RELEASED).run()
    assert (run.status, run.sent.count(m.Refund(order="o1"))) == ("compensated", 1)
