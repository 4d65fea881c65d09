"""Handles and publishes Protobuf."""

from google.protobuf.message import DecodeError
from malote import Bytes, Reject
from parcels_pb2 import Parcel, Price
from pricing import exchange, service
from psycopg import Connection


class Scanned(Bytes, type="parcel.scanned.v1", topic="parcels"): ...


class Priced(Bytes, type="parcel.priced.v1", topic="prices"): ...


@service.on(Scanned, emits=[Priced], cannot_fail=True)
def price(event: Scanned, tx: Connection) -> None:
    try:
        parcel = Parcel.FromString(event.data)
    except DecodeError:
        raise Reject("the payload is not a Parcel") from None
    data = Price(parcel=parcel.id, cents=parcel.grams * 2).SerializeToString()
    service.publish(tx, Priced(key=parcel.id, data=data, content_type="application/x-protobuf"))


sent = Parcel(id="pç1", grams=1200).SerializeToString()
answer, content_type = exchange(sent, {"datacontenttype": "application/x-protobuf"})
assert (Price.FromString(answer), content_type) == (Price(parcel="pç1", cents=2400), "application/x-protobuf")
