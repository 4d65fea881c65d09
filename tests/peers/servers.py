"""The suite's PostgreSQL, and what it asks of Kafka."""

import os
import shutil
import socket
import subprocess
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from uuid import uuid4

import psycopg
from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaException, Message, TopicPartition
from confluent_kafka.admin import AdminClient
from confluent_kafka.cimpl import NewTopic

from processes import TIMEOUT_SECONDS, wait_until

KAFKA = os.environ["MALOTE_TEST_KAFKA"]
PARTITIONS = 6


def unique(prefix: str) -> str:
    return f"{prefix}_{uuid4().hex[:12]}"


@contextmanager
def logical_postgres() -> Iterator[str]:
    """Yields the URL of a new server. Debezium needs a `wal_level` that the other tests' server lacks."""
    # PostgreSQL refuses to run as root
    user = "nobody" if os.geteuid() == 0 else None
    with TemporaryDirectory() as folder:

        def call(*command: str) -> None:
            subprocess.run(
                command, cwd=folder, user=user, stdout=subprocess.DEVNULL, check=True, timeout=TIMEOUT_SECONDS
            )

        if user:
            shutil.chown(folder, user)
        call("initdb", "--username=postgres", "--auth=trust", "--encoding=UTF8", "--locale=C", "--no-sync", "data")
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        with Path(folder, "data/postgresql.conf").open("a") as settings:
            settings.write(f"listen_addresses = '127.0.0.1'\nport = {port}\nunix_socket_directories = ''\n")
            settings.write("wal_level = logical\nfsync = off\n")
        try:
            call("pg_ctl", "start", "--pgdata=data", f"--timeout={TIMEOUT_SECONDS}")
            yield f"postgres://postgres@127.0.0.1:{port}"
        finally:
            call("pg_ctl", "stop", "--pgdata=data", "--mode=immediate")


def create_database(server: str, name: str) -> str:
    with psycopg.connect(f"{server}/postgres", autocommit=True) as connection:
        connection.execute(f"CREATE DATABASE {name}")
    return f"{server}/{name}"


class Topic:
    """A new topic."""

    def __init__(self, name: str) -> None:
        self.name = name
        admin = AdminClient({"bootstrap.servers": KAFKA})
        admin.create_topics([NewTopic(name, PARTITIONS)])[name].result(TIMEOUT_SECONDS)

    def records(self, count: int) -> list[Message]:
        """Waits for the first `count` records."""
        records: list[Message] = []
        with closing(self._consumer(unique("reader"))) as consumer:
            consumer.assign([TopicPartition(self.name, number, OFFSET_BEGINNING) for number in range(PARTITIONS)])

            def read() -> int:
                records.extend(record for record in consumer.consume(count, 0) if not record.error())
                return len(records)

            wait_until(read, lambda received: received >= count)
        return records

    def wait_until_consumed(self, group: str, count: int) -> None:
        """Waits until the group's position is past `count` records."""
        partitions = [TopicPartition(self.name, number) for number in range(PARTITIONS)]
        with closing(self._consumer(group)) as consumer:

            def position() -> int | KafkaException:
                try:
                    return sum(max(each.offset, 0) for each in consumer.committed(partitions, TIMEOUT_SECONDS))
                except KafkaException as error:
                    # a new broker has no coordinator for groups yet
                    return error

            wait_until(position, lambda consumed: isinstance(consumed, int) and consumed >= count)

    def _consumer(self, group: str) -> Consumer:
        """It never joins the group, and commits nothing."""
        return Consumer({"bootstrap.servers": KAFKA, "group.id": group, "enable.auto.commit": False})
