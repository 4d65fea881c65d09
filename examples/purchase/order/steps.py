"""The saga's functions. Each runs in a transaction of the order service."""

from uuid import uuid4

from psycopg import Connection

from malote import Reject
from messages import OrderMessage


def confirm(purchase: OrderMessage, tx: Connection) -> None:
    # A refusal would be stored, and repeated even if the order is placed later.
    if not tx.execute("SELECT FROM orders WHERE id = %s", [purchase.order]).rowcount:
        raise Reject("no such order")
    change_status(tx, purchase.order, "PENDING", "CONFIRMED")


def withdraw(purchase: OrderMessage, tx: Connection) -> None:
    change_status(tx, purchase.order, "CONFIRMED", "WITHDRAWN")


def change_status(tx: Connection, order: str, old: str, new: str, reason: str | None = None) -> None:
    """If the order has the status `old`, changes it and stores a notice for the customer."""
    update = """UPDATE orders SET status = %s, reason = %s, version = version + 1, changed_at = now()
                 WHERE id = %s AND status = %s"""
    if tx.execute(update, [new, reason, order, old]).rowcount:
        notice = [uuid4(), order, "CORRECTION" if new == "WITHDRAWN" else new, f"Your order was {new.lower()}."]
        tx.execute("INSERT INTO notices (key, order_id, about, body) VALUES (%s, %s, %s, %s)", notice)
