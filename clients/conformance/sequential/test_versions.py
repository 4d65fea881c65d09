"""Which function runs for a saga of an older version, what it may change, and what the application reads of that saga.

A function is written as `VERSION NAME`, such as `3 c.undo`. The last step `z` can refuse, so that the undos run.
"""

import json
import re
from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest

from harness.process import wait_for
from sequential.sagas import Sagas
from sequential.versions import Step, Version
from sequential.world import World

Z = Step("z")


def full(name: str, renamed_from: str | None = None) -> Step:
    return Step(name, renamed_from, undo=True, when=True)


def history(saga: str, *steps: Step, own: int | None = None, on_end: bool = False) -> list[Version]:
    """One version for each of these first steps."""
    return [Version(saga, number, [step, Z], number == own, on_end) for number, step in enumerate(steps, 1)]


TWO_RENAMES = full("a"), full("b", "a"), full("c", "b")
VERSIONS = [
    *history("twice", *TWO_RENAMES),
    *reversed(history("backwards", *TWO_RENAMES)),
    *history("pruned", *TWO_RENAMES)[1:],
    *history("effects", *(replace(step, effect=True, when=False) for step in TWO_RENAMES)),
    *history("own-middle", *TWO_RENAMES, own=2),
    *history("settled", full("a"), full("b", "a"), full("b")),
    *history("back", Step("a"), Step("b", "a"), Step("a", "b")),
    *history("once", full("get price"), full("quote", "get price")),
    *history("fixed", full("a"), full("a"), full("a"), own=2, on_end=True),
    *history("added-undo", Step("a"), Step("a", undo=True)),
    *history("own-undo", Step("a", undo=True), Step("a"), own=1),
    *(Version("removed", number, [full("a"), Z], on_end=True) for number in (1, 2)),
    Version("removed", 3, [Z]),
    *history("elements", *(replace(step, each=True, when=False) for step in TWO_RENAMES)),
    *history("edit", Step("a", edits=True)),
    Version("widened", 1, [Step("a", when=True), Z], on_end=True, lacks_seats=True),
    Version("widened", 2, [full("a"), Z], on_end=True),
]


@pytest.mark.parametrize("version", [1, 2])
@pytest.mark.parametrize("saga", ["twice", "backwards"])
def test_every_old_name_leads_to_the_highest_version(sagas: Sagas, saga: str, version: int) -> None:
    assert sagas.called(sagas.run(saga, version, "3 z")) == ["3 c.when", "3 c", "3 z", "3 c.undo"]


def test_a_refusal_answers_under_the_oldest_name(sagas: Sagas) -> None:
    id = sagas.run("twice", 1, "3 c")
    assert (sagas.called(id), sagas.world.read("twice", id)["status"]) == (["3 c.when", "3 c"], "compensated")


def test_an_effect_follows_two_renames_and_its_undo_gets_its_key(sagas: Sagas) -> None:
    id = sagas.run("effects", 1, "3 z")
    assert sagas.called(id) == ["3 c", "3 z", "3 c.undo"]
    effect, _, undo = sagas.calls.by_id[id]
    assert effect["key"] == undo["effect_key"] != undo["key"]


def test_an_old_name_reaches_a_version_that_no_longer_states_it(sagas: Sagas) -> None:
    assert sagas.called(sagas.run("settled", 1, "3 z")) == ["3 b.when", "3 b", "3 z", "3 b.undo"]


def test_an_old_name_passes_a_version_with_its_own_functions(sagas: Sagas) -> None:
    assert sagas.called(sagas.run("own-middle", 1)) == ["3 c.when", "3 c", "3 z"]
    assert sagas.called(sagas.run("own-middle", 2)) == ["2 b.when", "2 b", "2 z"]


@pytest.mark.parametrize("version", [1, 2])
def test_a_step_can_get_its_first_name_back(sagas: Sagas, version: int) -> None:
    assert sagas.called(sagas.run("back", version)) == ["3 a", "3 z"]


def test_a_rename_covers_the_condition_and_the_undo(sagas: Sagas) -> None:
    assert sagas.called(sagas.run("once", 1, "2 z")) == ["2 quote.when", "2 quote", "2 z", "2 quote.undo"]


@pytest.mark.parametrize(("version", "running"), [(1, 3), (2, 2), (3, 3)])
def test_only_a_version_with_own_functions_runs_its_own(sagas: Sagas, version: int, running: int) -> None:
    id = sagas.run("fixed", version, f"{running} z")
    assert sagas.called(id) == [f"{running} {name}" for name in ("a.when", "a", "z", "a.undo")]
    assert sagas.ending(id)["function"] == f"{running} on-end"


def test_a_removed_function_runs_from_the_highest_version_that_has_it(sagas: Sagas) -> None:
    id = sagas.run("removed", 1, "3 z")
    assert sagas.called(id) == ["2 a.when", "2 a", "3 z", "2 a.undo"]
    assert sagas.ending(id)["function"] == "2 on-end"


def test_an_added_undo_runs_for_an_older_saga(sagas: Sagas) -> None:
    assert sagas.called(sagas.run("added-undo", 1, "2 z")) == ["2 a", "2 z", "2 a.undo"]


def test_a_removed_undo_runs_only_for_the_version_that_keeps_it(sagas: Sagas) -> None:
    assert sagas.called(sagas.run("own-undo", 1, "1 z")) == ["1 a", "1 z", "1 a.undo"]
    assert sagas.called(sagas.run("own-undo", 2, "2 z")) == ["2 a", "2 z"]


@pytest.mark.parametrize(("version", "seats"), [(1, 2), (2, 5)], ids=["the default", "its own value"])
def test_a_function_gets_the_default_only_of_a_field_that_its_saga_lacks(
    sagas: Sagas, version: int, seats: int
) -> None:
    id = sagas.run("widened", version, "2 z")
    sagas.ending(id)
    calls = [(call["function"], call["seats"]) for call in sagas.calls.by_id[id]]
    assert calls == [(f"2 {function}", seats) for function in ("a.when", "a", "z", "a.undo", "on-end")]


@pytest.mark.parametrize(
    ("type", "function"),
    [
        ("widened.a", "2 a"),
        ("widened.a.when", "2 a.when"),
        ("widened.a.undo", "2 a.undo"),
        ("twice.a", "3 c"),
        ("effects.c", "3 c"),
    ],
)
def test_the_library_adds_a_default_that_a_command_lacks(sagas: Sagas, type: str, function: str) -> None:
    """The sidecar adds defaults too, so this command does not pass through it."""
    id = str(uuid4())
    response = sagas.world.send_command(type, id, {"id": id, "stops": ["x"], "note": "first"})
    assert response.status == 204, response
    assert [(call["function"], call["seats"]) for call in sagas.calls.by_id[id]] == [(function, 2)]


def test_a_condition_that_does_not_hold_leaves_out_its_step(sagas: Sagas) -> None:
    assert sagas.called(sagas.run("once", 1, "2 quote.when")) == ["2 quote.when", "2 z"]


def test_the_end_function_gets_the_status_and_the_reason(sagas: Sagas) -> None:
    completed = sagas.ending(sagas.run("fixed", 3))
    assert (completed["status"], completed["reason"]) == ("completed", "")
    id = sagas.run("fixed", 3, "3 z")
    compensated = sagas.ending(id)
    assert (compensated["status"], compensated["reason"]) == ("compensated", sagas.world.read("fixed", id)["reason"])
    assert "declined" in compensated["reason"]


def test_a_function_and_its_undo_get_each_element_even_a_repeated_one(sagas: Sagas) -> None:
    id = sagas.run("elements", 1, "3 z")
    for function in ("3 c", "3 c.undo"):
        elements = [call["element"] for call in sagas.calls.by_id[id] if call["function"] == function]
        assert elements == ["x", "y", "x"]


@pytest.mark.parametrize("note", ["second", "", None])
def test_a_function_that_returns_the_state_can_set_and_clear_a_field(sagas: Sagas, note: str | None) -> None:
    state = json.loads(sagas.world.read("edit", sagas.run("edit", 1, note=note))["state"])
    assert (state.get("note"), state["stops"]) == (note, ["x", "y", "x"])


@pytest.mark.parametrize(
    ("saga", "answer"), [("edit", {"id": "other"}), ("added-undo", {"spoils": True})], ids=["the key", "in place"]
)
def test_a_change_that_would_be_lost_fails_the_attempt(sagas: Sagas, saga: str, answer: dict[str, Any]) -> None:
    id = sagas.start(saga, 1, **answer)
    wait_for("an attempt to end", lambda: sagas.world.has_failed(f"{saga}.a", id) or len(sagas.called(id)) > 1)
    assert {function.partition(" ")[2] for function in sagas.called(id)} == {"a"}
    assert sagas.world.read(saga, id)["passed"] == []


def test_passed_has_the_readers_names_and_no_conditions(sagas: Sagas) -> None:
    id = sagas.run("twice", 1)
    assert [sagas.passed("twice", reader, id) for reader in (1, 2, 3)] == [["a", "z"], ["b", "z"], ["c", "z"]]


def test_passed_keeps_the_names_that_the_reader_does_not_know(sagas: Sagas) -> None:
    assert sagas.passed("twice", 1, sagas.run("twice", 3)) == ["c", "z"]
    assert sagas.passed("removed", 3, sagas.run("removed", 1)) == ["a", "z"]


def test_passed_has_a_step_that_was_left_out_and_is_empty_after_turning_back(sagas: Sagas) -> None:
    assert sagas.passed("once", 2, sagas.run("once", 1, "2 quote.when")) == ["quote", "z"]
    assert sagas.passed("once", 2, sagas.run("once", 1, "2 z")) == []


def test_the_declaration_maps_every_old_name_to_the_current_one(sagas: Sagas) -> None:
    to_c = {"a": "c", "a.when": "c.when", "b": "c", "b.when": "c.when"}
    names = {version.saga for version in VERSIONS}
    options = {saga: entry for saga, entry in sagas.world.declaration["saga_options"].items() if saga in names}
    assert options == {
        "twice": {"renamed": to_c},
        "backwards": {"renamed": to_c},
        "pruned": {"renamed": to_c},
        "effects": {"renamed": {"a": "c", "b": "c"}},
        "elements": {"renamed": {"a": "c", "b": "c"}},
        "own-middle": {"own_functions": [2], "renamed": to_c},
        "settled": {"renamed": {"a": "b", "a.when": "b.when"}},
        "back": {"renamed": {"b": "a"}},
        "once": {"renamed": {"get price": "quote", "get price.when": "quote.when"}},
        "fixed": {"own_functions": [2]},
        "own-undo": {"own_functions": [1]},
    }


def test_an_old_name_is_answered_when_its_version_is_no_longer_registered(sagas: Sagas) -> None:
    topics = {entry["type"]: entry["topic"] for entry in sagas.world.declaration["answers"]}
    assert [topics[f"pruned.{name}"] for name in ("a", "a.undo", "a.when")] == ["pruned.a", "pruned.a", "pruned.a.when"]
    terminal = {entry["type"] for entry in sagas.world.declaration["emits"] if entry.get("terminal")}
    assert {"pruned.a.done", "pruned.a.refused", "pruned.a.undo.done", "pruned.a.when.done"} <= terminal


@pytest.mark.parametrize(
    ("versions", "message"),
    [
        (
            history("lost", Step("a", undo=True), Step("b", "a", undo=True), Step("c", "b"), own=2),
            r"needs lost\.a\.undo",
        ),
        (history("kind", Step("a"), Step("b", "a"), Step("c", "b", effect=True, undo=True), own=1), r"kind\.a\S* is a"),
    ],
    ids=["a lost undo", "a step that becomes an effect"],
)
def test_versions_that_cannot_share_a_function_are_refused(
    start_and_server: tuple[list[str], str], tmp_path: Path, versions: list[Version], message: str
) -> None:
    with ExitStack() as stack, pytest.raises(RuntimeError, match="the application exited"):
        World(stack, [], *start_and_server, tmp_path, versions)
    assert re.search(message, (tmp_path / "application.log").read_text())
