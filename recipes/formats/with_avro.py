"""Handles and publishes Avro with a schema registry's header."""

from io import BytesIO
from struct import Struct
from typing import Any

from fastavro import parse_schema, schemaless_reader, schemaless_writer
from fastavro.types import Schema
from malote import Bytes
from pricing import exchange, service
from psycopg import Connection


def record(name: str, **fields: str) -> Schema:
    members = [{"name": field, "type": kind} for field, kind in fields.items()]
    return parse_schema({"type": "record", "name": name, "fields": members})


PARCEL = record("Parcel", id="string", grams="int")
NEWER_PARCEL_ID, PRICE_ID = 200, 201
REGISTRY = {
    NEWER_PARCEL_ID: record("Parcel", depot="string", id="string", grams="int"),
    PRICE_ID: record("Price", parcel="string", cents="long"),
}


def schema_by_id(schema_id: int) -> Schema:
    return REGISTRY[schema_id]


class Scanned(Bytes, type="parcel.scanned.v1", topic="parcels"): ...


class Priced(Bytes, type="parcel.priced.v1", topic="prices"): ...


HEADER = Struct(">bI")


def decode(data: bytes) -> Any:
    _, schema_id = HEADER.unpack_from(data)
    return schemaless_reader(BytesIO(data[HEADER.size :]), schema_by_id(schema_id), PARCEL)


def encode(schema_id: int, record: dict[str, Any]) -> bytes:
    out = BytesIO()
    schemaless_writer(out, schema_by_id(schema_id), record)
    return HEADER.pack(0, schema_id) + out.getvalue()


@service.on(Scanned, emits=[Priced], cannot_fail=True)
def price(event: Scanned, tx: Connection) -> None:
    parcel = decode(event.data)
    data = encode(PRICE_ID, {"parcel": parcel["id"], "cents": parcel["grams"] * 2})
    service.publish(tx, Priced(key=parcel["id"], data=data, content_type="application/avro"))


# A registry's serializer sets no content type.
answer = exchange(encode(NEWER_PARCEL_ID, {"depot": "Porto", "id": "p1", "grams": 1200}), {})
assert answer == (b"\0\0\0\0\xc9\x04p1\xc0\x25", "application/avro"), answer
