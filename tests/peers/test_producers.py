"""Kafka's clients as producers, each at its defaults."""

from collections.abc import Callable
from uuid import uuid4

import pytest
from confluent_kafka import Producer

from processes import BUILT, TIMEOUT_SECONDS, java, run
from servers import KAFKA, Topic, unique
from services import PLACED, Event, Malote

FORMAT = 'type_header = "event-type"\nid_header = "event-id"'
KEYS = [f"order-{number}" for number in range(48)] + ["encomenda-ação", "注文"]

Produce = Callable[[str, list[str]], None]
"""Sends lines of the form `KEY ID VALUE` to a topic."""


def confluent_kafka(topic: str, lines: list[str]) -> None:
    producer = Producer({"bootstrap.servers": KAFKA})
    for line in lines:
        key, id, value = line.split(" ", 2)
        producer.produce(topic, value, key, headers={"event-id": id, "event-type": PLACED, "tenant-id": "t1"})
    assert producer.flush(TIMEOUT_SECONDS) == 0


def sarama(topic: str, lines: list[str]) -> None:
    run([BUILT / "sarama", KAFKA, topic], lines)


def java_client(topic: str, lines: list[str]) -> None:
    run(java("spring", "com.shop.Producer", KAFKA, topic), lines)


each_producer = pytest.mark.parametrize("produce", [confluent_kafka, sarama, java_client])


def as_lines(events: list[Event]) -> list[str]:
    return [f"{event.key} {uuid4()} {event.payload}" for event in events]


@each_producer
def test_a_record_that_is_sent_twice_takes_effect_once(malote: Malote, produce: Produce) -> None:
    topic = Topic(unique("orders"))
    events = [Event(key, step) for step in (1, 2) for key in KEYS]
    produce(topic.name, as_lines(events) * 2)

    with malote.handler(topic, FORMAT) as handler:
        assert handler.effects(records=2 * len(events)) == sorted(events)


@each_producer
def test_each_key_stays_in_its_partition_when_malote_takes_over(malote: Malote, produce: Produce) -> None:
    topic = Topic(unique("orders"))
    before, after = ([Event(key, step) for key in KEYS] for step in (1, 2))
    produce(topic.name, as_lines(before))
    places = {(record.key(), record.partition()) for record in topic.records(len(KEYS))}

    with malote.publisher(topic, FORMAT) as publisher:
        publisher.publish(after)
        assert {(record.key(), record.partition()) for record in topic.records(2 * len(KEYS))} == places

    with malote.handler(topic, FORMAT) as handler:
        assert handler.effects(records=2 * len(KEYS)) == sorted(before + after)
