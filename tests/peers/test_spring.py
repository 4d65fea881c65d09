"""Spring Kafka with its JSON serializer and deserializer."""

import re
from pathlib import Path

from processes import java, run, running, wait_until
from servers import KAFKA, Topic, unique
from services import PAID, PLACED, Event, Malote

FORMAT = f"""format = "spring"
types = {{ "com.shop.OrderPlaced" = "{PLACED}", "com.shop.OrderPaid" = "{PAID}" }}"""
EVENTS = [Event("o1", 1, PLACED), Event("o1", 2, PAID)]


def spring(main: str, topic: Topic) -> list[str]:
    options = [f"--spring.kafka.bootstrap-servers={KAFKA}", f"--spring.kafka.template.default-topic={topic.name}"]
    return java("spring", main, *options)


def test_each_class_that_spring_sends_is_handled_as_its_type(malote: Malote) -> None:
    topic = Topic(unique("orders"))
    run(spring("com.shop.Sender", topic))

    with malote.handler(topic, FORMAT) as handler:
        assert handler.effects(records=2) == EVENTS


def test_a_listener_gets_each_type_as_its_class_with_a_record_header(malote: Malote, tmp_path: Path) -> None:
    topic, log = Topic(unique("orders")), tmp_path / "listener.log"

    with running(spring("com.shop.Listener", topic), log), malote.publisher(topic, FORMAT) as publisher:
        publisher.publish(EVENTS)
        lines = wait_until(lambda: re.findall(r"(received .*|.* ERROR .*)\n", log.read_text()), lambda got: got[1:])

    assert lines == ["received OrderPlaced[order=o1, step=1] for t1", "received OrderPaid[order=o1, step=2] for t1"]
