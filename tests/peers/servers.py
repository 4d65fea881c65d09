"""The suite's PostgreSQL, and what it asks of Kafka."""

import os
import shutil
import socket
import subprocess
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from signal import SIGQUIT
from tempfile import TemporaryDirectory
from uuid import uuid4

import psycopg
from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaException, Message, TopicPartition
from confluent_kafka.admin import AdminClient
from confluent_kafka.cimpl import NewTopic

from processes import TIMEOUT_SECONDS, running, wait_until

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
        if user:
            shutil.chown(folder, user)
        initdb = ["initdb", "--username=postgres", "--auth=trust", "--encoding=UTF8", "--locale=C", "--no-sync", "data"]
        subprocess.run(initdb, cwd=folder, user=user, stdout=subprocess.DEVNULL, check=True)
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        address = ["-h", "127.0.0.1", "-p", str(port)]
        settings = ["--unix_socket_directories=", "--wal_level=logical", "--fsync=off"]
        with running(["postgres", "-D", "data", *address, *settings], Path(folder, "postgres.log"), user, SIGQUIT):
            wait_until(lambda: subprocess.call(["pg_isready", "--quiet", "--username=postgres", *address]) == 0)
            yield f"postgres://postgres@127.0.0.1:{port}"


def create_database(server: str, name: str) -> str:
    with psycopg.connect(f"{server}/postgres", autocommit=True) as connection:
        connection.execute(f"CREATE DATABASE {name}")
    return f"{server}/{name}"


class Topic:
    """A new topic."""

    def __init__(self, name: str) -> None:
        self.name = name
        self._partitions = [TopicPartition(name, number, OFFSET_BEGINNING) for number in range(PARTITIONS)]
        admin = AdminClient({"bootstrap.servers": KAFKA})
        admin.create_topics([NewTopic(name, PARTITIONS)])[name].result(TIMEOUT_SECONDS)
        # at its defaults, Sarama soon gives up on a partition without a leader
        with closing(self._consumer(unique("reader"))) as consumer:
            _wait_for_kafka(
                lambda: [consumer.get_watermark_offsets(each, TIMEOUT_SECONDS) for each in self._partitions], all
            )

    def records(self, count: int) -> list[Message]:
        """Waits for the first `count` records."""
        records: list[Message] = []
        with closing(self._consumer(unique("reader"))) as consumer:
            consumer.assign(self._partitions)

            def read() -> int:
                records.extend(record for record in consumer.consume(count, 0) if not record.error())
                return len(records)

            wait_until(read, lambda received: received >= count)
        return records

    def wait_until_consumed(self, group: str, count: int) -> None:
        """Waits until the group's position is past `count` records."""
        with closing(self._consumer(group)) as consumer:
            _wait_for_kafka(
                lambda: sum(max(each.offset, 0) for each in consumer.committed(self._partitions, TIMEOUT_SECONDS)),
                lambda consumed: consumed >= count,
            )

    def rewind(self, group: str, partitions: int = PARTITIONS) -> None:
        """Moves a group without members to the start of the first so many partitions."""
        self.commit(group, dict.fromkeys(range(partitions), 0))

    def commit(self, group: str, offsets: dict[int, int]) -> None:
        """Sets the offsets of a group without members, by partition."""
        listed = [TopicPartition(self.name, number, offset) for number, offset in offsets.items()]
        with closing(self._consumer(group)) as consumer:
            _wait_for_kafka(lambda: consumer.commit(offsets=listed, asynchronous=False), bool)

    def _consumer(self, group: str) -> Consumer:
        """It never joins the group."""
        return Consumer({"bootstrap.servers": KAFKA, "group.id": group, "enable.auto.commit": False})


def _wait_for_kafka[T](ask: Callable[[], T], is_done: Callable[[T], bool]) -> None:
    """A broker answers with errors until it leads a new partition, or coordinates a group."""

    def answer() -> T | KafkaException:
        try:
            return ask()
        except KafkaException as error:
            return error

    wait_until(answer, lambda state: not isinstance(state, KafkaException) and is_done(state))
