"""The fraud service: approves or rejects each payment."""

import json
import os
import zlib
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg
from psycopg.types.json import Json


def decide(db, payment):
    # a stand-in for a risk score; the same payment always gets the same decision
    approved = zlib.crc32(payment["id"].encode()) % 100 < 70
    db.execute("INSERT INTO decisions VALUES (%s, %s)", [payment["id"], approved])
    kind, data = ("payment.approved.v1", payment) if approved else ("payment.rejected.v1", {**payment, "reason": "RISK"})
    db.execute("SELECT malote.publish(%s, %s, %s)", [kind, Json(data), payment["id"]])


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self):
        event = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        try:
            # commits at the end of the block; a busy service would take the connection from a pool
            with psycopg.connect(os.environ["DATABASE_URL"], connect_timeout=5) as db:
                if db.execute("SELECT malote.admit(%s)", [self.headers["Malote-Attempt"]]).fetchone()[0]:
                    decide(db, event["data"])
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
