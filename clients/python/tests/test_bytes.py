from datetime import timedelta

import pytest
from shop import Confirmed, Placed, Tx

from malote import Bytes, Saga, Service, UsageError
from malote.testing import deliver

ALL = bytes(range(256))


class Scanned(Bytes, type="parcel.scanned.v1", topic="parcels"): ...


class Archived(Bytes, type="parcel.archived.v1"): ...


@pytest.mark.parametrize("data", [ALL, b"", b" 1"], ids=["all", "empty", "json"])
def test_a_test_delivers_bytes_and_gets_those_published(service: Service[Tx], data: bytes) -> None:
    @service.on(Scanned, emits=[Archived])
    def archive(event: Scanned, tx: Tx) -> None:
        service.publish(tx, Archived(key=event.key, data=event.data, content_type="application/x-archive"))

    outcome = deliver(service, Scanned(key="p1", data=data, content_type="application/json"))
    assert outcome.published == [Archived(key="p1", data=data, content_type="application/x-archive")]


def test_an_effect_gets_bytes_and_may_schedule_them_beside_json(service: Service[Tx]) -> None:
    event = Scanned(key="p1", data=ALL, content_type="application/avro")

    @service.effect(Scanned, lambda event, key: len(event.data), emits=[Scanned])
    def record(event: Scanned, size: int, tx: Tx) -> None:
        service.publish(tx, Confirmed(order=str(size)))
        service.schedule(tx, event, timedelta(hours=1))

    outcome = deliver(service, event)
    assert outcome.published == [Confirmed(order="256")]
    assert [scheduled.message for scheduled in outcome.scheduled] == [event]


def test_bytes_need_a_key_and_a_content_type_and_are_not_printed(service: Service[Tx], db: Tx) -> None:
    service.emits(Scanned)
    for key, content_type, problem in [(" ", "a/b", "nonblank"), ("p1", "", "content_type")]:
        event = Scanned(key=key, data=b"private", content_type=content_type)
        assert "private" not in repr(event)
        with db.transaction(), pytest.raises(UsageError, match=problem):
            service.publish(db, event)


def test_bytes_have_no_further_fields() -> None:
    with pytest.raises(UsageError, match="only key, data and content_type"):

        class Weighed(Bytes, type="parcel.weighed.v1"):
            grams: int


def test_bytes_are_only_for_events(service: Service[Tx], db: Tx) -> None:
    with pytest.raises(UsageError, match="must be JSON"):
        service.answer(Scanned, done=Confirmed)(lambda command, tx: Confirmed())
    with pytest.raises(UsageError, match="must be JSON"):
        service.send_reply(db, "r1", Scanned(key="p1", data=ALL, content_type="a/b"))
    with pytest.raises(UsageError, match="must be JSON"):
        Saga("wait", 1, Placed).wait_for(Scanned, within="1h")
