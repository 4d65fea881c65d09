"""Delivers the order on standard input, and prints what the handler has received."""

import os
import sys

from malote import Message, Service
from malote.psycopg import Database
from malote.testing import deliver
from psycopg import Connection
from psycopg_pool import ConnectionPool
from shop.order_placed_v1 import OrderPlacedV1


class OrderPlaced(OrderPlacedV1, Message, type="order.placed.v1", topic="orders", key="id"): ...


with ConnectionPool(os.environ["DATABASE_URL"], min_size=1) as pool:
    service = Service("python", Database(pool), verify_signatures=False)

    @service.on(OrderPlaced)
    def show(order: OrderPlaced, tx: Connection) -> None:
        print(order.model_dump_json())

    deliver(service, OrderPlaced.model_validate_json(sys.stdin.read()))
