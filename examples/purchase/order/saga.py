"""The purchase saga. The order service's sidecar coordinates it."""

import os

from pydantic import BaseModel

import messages as m
from malote import Saga, Undo
from malote.saga import state
from steps import confirm, withdraw

LARGE_AMOUNT = 1_000_000  # cents
REPLY = os.environ.get("REPLY_WITHIN", "1m")
APPROVAL = os.environ.get("APPROVAL_WITHIN", "2d")


class Purchase(BaseModel):
    order: str
    lines: list[m.Line]
    amount: int
    card: str
    address: str
    authorisation: str | None = None  # copied from the result of Authorise
    reason: str = "NOT_FINISHED"


is_large = state.amount >= LARGE_AMOUNT
# after the pivot, compensations run only at an operator's request
refund = Undo(m.Refund, on_request=True, within="6h")
withdrawal = Undo(withdraw, on_request=True, within=REPLY)
recall = Undo(m.CancelShipment, on_request=True, within=REPLY)

purchase = (
    Saga("purchase", 1, Purchase)
    .step(m.Reserve, undo=Undo(m.Release, within=REPLY), within=REPLY, refused={"reason": "OUT_OF_STOCK"})
    .wait_for(m.Approved, refused_by=m.Rejected, when=is_large, within=APPROVAL, refused={"reason": "NOT_APPROVED"})
    .step(m.Authorise, undo=Undo(m.Void, within=REPLY), within=REPLY, refused={"reason": "DECLINED"})
    .step(m.Keep, nothing_to_undo=True, within=REPLY, refused={"reason": "OUT_OF_STOCK"})
    .step(m.Capture, pivot=True, undo=refund, within=REPLY, refused={"reason": "NOT_CAPTURED"})
    .step(confirm, undo=withdrawal, within=REPLY)
    .step(m.Ship, undo=recall, within=REPLY)
    .on_end("compensated", m.PurchaseCompensated)
)
