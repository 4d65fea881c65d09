"""Debezium's outbox router in Kafka Connect, and then malote's relay on the same table."""

from contextlib import AbstractContextManager
from pathlib import Path
from urllib.parse import urlsplit

import psycopg
import pytest

from processes import java, running
from servers import KAFKA, Topic, create_database, unique
from services import PAID, PLACED, Event, Malote

# as in the router's manual
OUTBOX = """CREATE TABLE outbox (
    id uuid PRIMARY KEY,
    aggregatetype varchar(255) NOT NULL,
    aggregateid varchar(255) NOT NULL,
    type varchar(255) NOT NULL,
    payload jsonb
)"""
# The converters are those of Kafka's sample configuration. By default, it would listen on every interface.
WORKER = f"""bootstrap.servers={KAFKA}
key.converter=org.apache.kafka.connect.json.JsonConverter
value.converter=org.apache.kafka.connect.json.JsonConverter
offset.storage.file.filename=offsets
listeners=http://127.0.0.1:0
plugin.discovery=service_load
"""
QUIET = "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn"
CONNECTOR = """name={database}
connector.class=io.debezium.connector.postgresql.PostgresConnector
database.hostname={url.hostname}
database.port={url.port}
database.user={url.username}
database.dbname={database}
topic.prefix={database}
slot.name={database}
plugin.name=pgoutput
table.include.list=public.outbox
transforms=outbox
transforms.outbox.type=io.debezium.transforms.outbox.EventRouter
{settings}
"""


def debezium(store: str, settings: str, folder: Path) -> AbstractContextManager[None]:
    url = urlsplit(store)
    (folder / "worker.properties").write_text(WORKER)
    (folder / "outbox.properties").write_text(CONNECTOR.format(url=url, database=url.path[1:], settings=settings))
    command = java("debezium", QUIET, "org.apache.kafka.connect.cli.ConnectStandalone")
    return running([*command, "worker.properties", "outbox.properties"], folder / "connect.log")


def insert(store: str, aggregate: str, events: list[Event]) -> None:
    with psycopg.connect(store) as tx:
        for event in events:
            row = [aggregate, event.key, event.type, event.payload]
            tx.execute("INSERT INTO outbox VALUES (gen_random_uuid(), %s, %s, %s, %s)", row)


@pytest.mark.parametrize(
    ("router", "type_setting", "second_type"),
    [
        pytest.param("", f'type = "{PLACED}"', PLACED, id="defaults"),
        pytest.param(
            "transforms.outbox.table.fields.additional.placement=type:header:eventType",
            'type_header = "eventType"',
            PAID,
            id="type_in_header",
        ),
    ],
)
def test_a_row_takes_effect_once_although_both_relays_send_it(
    malote: Malote, postgres: str, tmp_path: Path, router: str, type_setting: str, second_type: str
) -> None:
    aggregate, format = unique("order"), f'format = "debezium"\n{type_setting}'
    topic, store = Topic(f"outbox.event.{aggregate}"), create_database(postgres, unique("shop"))
    with psycopg.connect(store) as tx:
        tx.execute(OUTBOX)
    in_snapshot, streamed, unsent = (
        [Event(f"o{number}", step, type, tenant=None) for number in range(10)]
        for step, type in enumerate([PLACED, second_type, second_type])
    )

    with malote.handler(topic, format) as handler:
        insert(store, aggregate, in_snapshot)
        with debezium(store, router, tmp_path):
            assert handler.effects(records=10) == in_snapshot
            insert(store, aggregate, streamed)
            assert handler.effects(records=20) == sorted(in_snapshot + streamed)
        assert all((record.value() or b"").startswith(b'{"schema":') for record in topic.records(20))

        insert(store, aggregate, unsent)
        with malote.debezium_relay(store, topic, format):
            assert handler.effects(records=20 + 30) == sorted(in_snapshot + streamed + unsent)
