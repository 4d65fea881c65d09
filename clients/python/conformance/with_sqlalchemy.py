"""SQLAlchemy on Psycopg, with Flask."""

import entry
import waitress
from flask import Flask, redirect, request
from flask.typing import ResponseReturnValue
from jobs import DATABASE_URL, PSYCOPG_OPTIONS, Handled, Job, Jobs, continue_trace, listen, receipt
from sqlalchemy import create_engine, make_url
from sqlalchemy.orm import Session, sessionmaker

from malote import Message, Service
from malote.flask import idempotent, mount
from malote.sqlalchemy import Database

url = make_url(DATABASE_URL).set(drivername="postgresql+psycopg")
engine = create_engine(url, pool_size=10, max_overflow=0, connect_args=PSYCOPG_OPTIONS)
sessions = sessionmaker(engine, autoflush=False)
service = Service("conformance", Database(sessions))
app = Flask(__name__)
mount(app, service)
app.register_error_handler(Handled, lambda _: redirect("/", 303))


def publish_elsewhere(message: Message) -> None:
    with sessions.begin() as tx:
        service.publish(tx, message)


@app.post("/plain")
def plain() -> ResponseReturnValue:
    with continue_trace(request.headers), sessions.begin() as tx:
        jobs.run(Job.model_validate(request.json), tx)
    return "", 204


@app.post("/jobs")
@idempotent(service, caller=lambda: request.headers.get("X-Caller"))
def create(tx: Session) -> ResponseReturnValue:
    job = Job.model_validate_json(request.files["job"].read() if request.files else request.data)
    jobs.run(job, tx)
    return receipt(job, request.headers.get("X-Ending"))


jobs = Jobs(service, engine, entry.insert, entry.execute, entry.count, publish_elsewhere)
waitress.serve(app, sockets=[listen()], threads=24, connection_limit=256)
