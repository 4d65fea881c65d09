from datetime import timedelta

from shop import Confirmed, Placed, Tx

from malote import Service, delivery
from malote.testing import Outcome, deliver

HEADERS = {"tenant-id": "ação", "__TypeId__": "com.example.Order"}


def test_a_test_delivers_record_headers_and_gets_those_published(service: Service[Tx]) -> None:
    @service.on(Placed)
    def confirm(event: Placed, tx: Tx) -> None:
        service.publish(tx, Confirmed())
        service.publish(tx, Confirmed(), record_headers=delivery().record_headers)
        service.schedule(tx, Confirmed(), timedelta(hours=1), record_headers={"Due": "later"})

    outcome = deliver(service, Placed(), record_headers=HEADERS)
    assert outcome.record_headers == [{}, HEADERS]
    assert outcome.scheduled[0].record_headers == {"Due": "later"}
    assert outcome == Outcome([Confirmed(), Confirmed()], outcome.scheduled)
    assert deliver(service, Placed()).record_headers == [{}, {}]
