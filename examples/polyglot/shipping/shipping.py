"""The shipping service of examples/orders: a participant of the order saga."""

import json
import os
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg
from psycopg.types.json import Json


def request(db, command, status):
    order = command["order"]
    shipment = str(uuid.uuid5(uuid.UUID(order), "shipment"))
    if command["address"].startswith("Nowhere") or status in ("CANCELLED", "RETURNING"):
        return "shipment.refused.v1", {"why": "it cannot be delivered"}
    if status is None:
        db.execute("INSERT INTO shipments (order_id, id, address) VALUES (%s, %s, %s)", [order, shipment, command["address"]])
        for line in command["lines"]:
            db.execute("INSERT INTO shipment_lines VALUES (%s, %s, %s)", [order, line["sku"], line["quantity"]])
    return "shipment.requested.v1", {"shipment": shipment}


def cancel(db, command, status):
    """A compensation: if it has overtaken its command, there is nothing to undo."""
    if status in ("DISPATCHED", "RETURNING"):
        return "shipment.already-dispatched.v1", {"why": "the carrier has taken it"}
    db.execute("UPDATE shipments SET status = 'CANCELLED' WHERE order_id = %s", [command["order"]])
    return "shipment.cancelled.v1", {}


def take_back(db, command, status):
    if status not in ("DISPATCHED", "RETURNING"):
        return "shipment.return-refused.v1", {"why": "it was not dispatched"}
    db.execute("UPDATE shipments SET status = 'RETURNING' WHERE order_id = %s", [command["order"]])
    return "shipment.return-requested.v1", {}


COMMANDS = {"shipment.request.v1": request, "shipment.cancel.v1": cancel, "shipment.return.v1": take_back}


def execute(db, event):
    order = event["data"]["order"]
    row = db.execute("SELECT status FROM shipments WHERE order_id = %s FOR UPDATE", [order]).fetchone()
    kind, data = COMMANDS[event["type"]](db, event["data"], row and row[0])
    db.execute("SELECT malote.reply(%s, %s)", [kind, Json({"order": order, **data})])


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self):
        event = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        try:
            # commits at the end of the block; a busy service would take the connection from a pool
            with psycopg.connect(os.environ["DATABASE_URL"], connect_timeout=5) as db:
                if db.execute("SELECT malote.admit(%s)", [self.headers["Malote-Attempt"]]).fetchone()[0]:
                    execute(db, event)
            self.respond(200)
        except psycopg.Error as error:
            self.log_error("%s", error)
            self.respond(500)

    def respond(self, status=200):
        self.send_response_only(status)
        self.send_header("Content-Length", "0")
        self.end_headers()

    do_GET = do_HEAD = respond


ThreadingHTTPServer.request_queue_size = 128
ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
