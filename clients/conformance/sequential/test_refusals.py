"""The definitions that every library's builder refuses. The messages differ, so each pattern has their common words."""

import re

import pytest

from sequential.sagas import Sagas
from sequential.versions import Step, Version


def invalid(saga: str, *steps: Step, on_end: bool = False) -> Version:
    return Version(saga, 1, list(steps), on_end=on_end, may_be_refused=True)


def shared_type(type: str) -> str:
    return rf"two \w+ (have|use) the type {re.escape(type)}\b"


def taken_name(name: str) -> str:
    return rf"(?i)cannot be renamed ?from .?{name}\b|.{name}. is a step of this version"


REFUSALS = [
    (invalid("repeated-step", Step("a"), Step("a")), shared_type("repeated-step.a")),
    (invalid("space-and-hyphen", Step("a b"), Step("a-b")), shared_type("space-and-hyphen.a-b")),
    (invalid("undo-name", Step("a", undo=True), Step("a.undo")), shared_type("undo-name.a.undo")),
    (invalid("condition-name", Step("a", when=True), Step("a.when")), r"\ba\.when\b"),
    (invalid("reply-name", Step("a"), Step("a.done")), r"\ba\.done\b"),
    (invalid("end-name", Step("on-end"), on_end=True), r"\bon-end\b"),
    (invalid("topic-name", Step("replies")), r"\breplies\b"),
    (invalid("from-earlier", Step("a"), Step("b", "a")), taken_name("a")),
    (invalid("from-later", Step("b", "a"), Step("a")), taken_name("a")),
    (invalid("from-itself", Step("a", "a")), taken_name("a")),
    (invalid("from-wait", Step("a", waits=True), Step("b", "a")), taken_name("a")),
    (invalid("from-topic", Step("a", "replies")), r"(?i)renamed.?from"),
    (invalid("from-one-name", Step("b", "a"), Step("c", "a")), f"{taken_name('a')}|{shared_type('from-one-name.a')}"),
    (invalid("repeated-version", Step("b")), r"already has .*version 1|version 1 .* twice"),
]
VERSIONS = [Version("repeated-version", 1, [Step("a")]), *(version for version, _ in REFUSALS)]


@pytest.mark.parametrize(("saga", "message"), [pytest.param(it.saga, text, id=it.saga) for it, text in REFUSALS])
def test_an_invalid_definition_is_refused(registered: Sagas, saga: str, message: str) -> None:
    """It does not need the sidecar, which may exit if the library has accepted such a definition."""
    assert re.search(message, registered.refusals().get(saga, "it was accepted"))


def test_a_repeated_version_does_not_replace_the_first(sagas: Sagas) -> None:
    assert sagas.called(sagas.run("repeated-version", 1)) == ["1 a"]
