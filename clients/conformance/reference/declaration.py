"""The declaration that a library derives from the conformance application."""

import json


def schema(**fields: str) -> dict[str, object]:
    properties = {name: {"type": kind} for name, kind in fields.items()}
    return {"type": "object", "properties": properties, "required": list(fields)}


JOB = schema(id="string", key="string", number="integer", steps="array")
RESULT = schema(id="string", key="string", number="integer")
EVENTS: dict[str, dict[str, object]] = {
    "job.event.v1": {"topic": "jobs"},
    "job.effect.v1": {"topic": "jobs"},
    "job.batch.v1": {"topic": "batches", "batch": 10},
}
JOB_EMITS = ["job.done.v1", "job.due.v1"]
OTHER_EVENTS: dict[str, dict[str, object]] = {
    "job.bytes.v1": {"topic": "batches", "schema": {}, "batch": 10, "bytes": True},
    "job.empty.v1": {"topic": "jobs", "schema": schema()},
}
COMMANDS = ["job.command.v1", "job.undo.v1", "job.call.v1"]
REPLIES = {"done": "job.accepted.v1", "refused": "job.refused.v1", "reply_topic": "replies"}
EMITTED: dict[str, dict[str, object]] = {
    "job.done.v1": {"topic": "results", "terminal": True},
    "job.due.v1": {"topic": "results", "must_lead_to": {"types": ["job.done.v1"], "within": "30s"}},
    "job.accepted.v1": {"topic": "replies"},
    "job.refused.v1": {"topic": "replies"},
}
SAGA = {
    "saga": "job",
    "version": 1,
    "key": "key",
    "state": {"id": "string", "key": "string", "number": "integer"},
    "messages": {"job.done.v1": {"topic": "results"}},
    "steps": [{"wait": "job.signal.v1", "within": "1h", "done": ["number"]}],
    "on_end": {"completed": {"publish": "job.done.v1", "fields": ["id", "key", "number"]}},
}
DECLARATION = json.dumps(
    {
        "service": "conformance",
        "consumes": [
            *({"type": name, "schema": JOB, "emits": JOB_EMITS, **options} for name, options in EVENTS.items()),
            *({"type": name, **options} for name, options in OTHER_EVENTS.items()),
        ],
        "emits": [
            *({"type": name, "schema": RESULT, **options} for name, options in EMITTED.items()),
            {"type": "job.blob.v1", "topic": "results", "schema": {}, "terminal": True},
            {"type": "job.batch.v1", "topic": "batches", "schema": JOB},
        ],
        "answers": [{"type": name, "schema": JOB, "topic": "commands", **REPLIES} for name in COMMANDS],
        "sagas": [SAGA],
    }
).encode()
