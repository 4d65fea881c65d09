"""The steps of docs/takeover.md that a mistake could make lose or repeat records."""

from uuid import uuid4

import psycopg
import pytest
from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient

from processes import TIMEOUT_SECONDS
from servers import KAFKA, PARTITIONS, Topic, create_database, unique
from services import PLACED, Event, Malote


def produce(topic: Topic, event: Event) -> None:
    producer = Producer({"bootstrap.servers": KAFKA})
    producer.produce(topic.name, event.payload, event.key, partition=PARTITIONS - 1)
    assert producer.flush(TIMEOUT_SECONDS) == 0


@pytest.mark.parametrize("id_setting", ["", 'id_field = "step"'])
def test_a_service_is_not_drained_if_its_successor_would_repeat_a_record(malote: Malote, id_setting: str) -> None:
    topic = Topic(unique("orders"))
    produce(topic, Event("o1", 1))
    with malote.handler(topic, f'type = "{PLACED}"\n{id_setting}') as handler:
        handler.effects(records=1)
    produce(topic, Event("o1", 2))
    assert malote.is_drained(handler), "an unhandled backlog is the successor's"

    topic.rewind(handler.name)
    assert not malote.is_drained(handler)
    assert malote.is_drained(handler, "--successor-deduplicates") == bool(id_setting)


def test_the_old_outboxs_rows_go_to_the_declared_topic(malote: Malote) -> None:
    topic, store = Topic(unique("orders")), create_database(malote.postgres, unique("orders"))
    columns = "id uuid PRIMARY KEY, event_type text, aggregate_id text, payload jsonb, published_at timestamptz"
    # the record of a published row confirms how the old relay has sent its type
    sent = Event("o1", 1)
    produce(topic, sent)
    with psycopg.connect(store) as tx:
        tx.execute(f"CREATE TABLE outbox ({columns}, created_at timestamptz DEFAULT now())")
        tx.execute("INSERT INTO outbox VALUES (%s, %s, 'o1', %s, now())", [uuid4(), PLACED, sent.payload])
        tx.execute("INSERT INTO outbox VALUES (%s, %s, 'o2', '{}')", [uuid4(), PLACED])
    with malote.table_relay(store, topic, 'id_header = "id"'):
        assert {record.key() for record in topic.records(2)} == {b"o1", b"o2"}


def test_a_partition_without_the_old_consumers_offset_is_reported(malote: Malote) -> None:
    topic, group = Topic(unique("orders")), unique("mail")
    produce(topic, Event("o1", 1))
    topic.rewind(group, partitions=1)
    with malote.handler(topic, f'type = "{PLACED}"', group) as handler:
        handler.effects(records=1)
    with psycopg.connect(handler.store) as tx:
        assert tx.execute("SELECT kind FROM malote.incident").fetchall() == [("history-read",)]


@pytest.mark.parametrize(
    ("group_suffix", "suffix"), [("-retry", "-retry"), ("-dlt", "-dlt"), (".second-retry", "-retry")]
)
def test_a_service_is_not_drained_if_a_retry_topic_has_lost_its_offset(
    malote: Malote, group_suffix: str, suffix: str
) -> None:
    topic, group = Topic(unique("orders")), unique("mail")
    retries = Topic(topic.name + suffix)
    topic.rewind(f"{group}.second")
    produce(topic, Event("o1", 1))
    produce(retries, Event("o1", 0))
    topic.rewind(group)
    retries.commit(group + group_suffix, {PARTITIONS - 1: 1})
    with malote.handler(topic, f'type = "{PLACED}"', group) as handler:
        handler.effects(records=1)
    assert malote.is_drained(handler)

    # a further listener's group may be another service's, and is only named
    is_own_group = group_suffix == suffix
    retries.rewind(group + group_suffix)
    assert malote.is_drained(handler) != is_own_group
    admin = AdminClient({"bootstrap.servers": KAFKA})
    admin.delete_consumer_groups([group + group_suffix])[group + group_suffix].result(TIMEOUT_SECONDS)
    assert malote.is_drained(handler) != is_own_group
    retries.commit(group + group_suffix, {PARTITIONS - 1: 1})
    assert malote.is_drained(handler)
