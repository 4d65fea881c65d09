"""Unchanged code gives the same document in every process."""

import json
import os
import subprocess
import sys
from dataclasses import dataclass
from enum import Enum
from typing import Any

import pytest
from features import Done, Keyed
from psycopg.errors import ObjectNotInPrerequisiteState
from pydantic import BaseModel
from shop import Tx

from malote import Saga, Service
from malote.psycopg import Database

WORDS = {"alpha", "beta", "gamma", "delta", "epsilon"}
Colour = Enum("Colour", {"RED": "red", "GREEN": "green", "BLUE": "blue"})


class Options(BaseModel):
    words: set[str] = WORDS
    groups: frozenset[frozenset[str]] = frozenset(frozenset({word, word.upper()}) for word in WORDS)


@dataclass(frozen=True)
class Palette:
    colours: frozenset[Colour] = frozenset(Colour)


class State(Keyed):
    words: set[str] = WORDS
    mixed: frozenset[str | int] = frozenset({*WORDS, 1})
    nested: dict[str, list[set[str]]] = {"all": [WORDS]}  # noqa: RUF012
    options: Options = Options()
    palette: Palette = Palette()
    either: int | str | None = None
    numbers: set[int] = {8, 1}  # noqa: RUF012
    nested_numbers: tuple[frozenset[int]] = (frozenset({8, 1}),)


class Send(Keyed, type="send.v1", done=Done):
    own: Options = Options()
    given: Any


def build() -> Saga[State]:
    return Saga("sets", 1, State).step(Send, fields={"given": [WORDS]}, done={"nested": {"all": [WORDS]}}, pivot=True)


def test_the_declaration_does_not_depend_on_the_hash_seed() -> None:
    def declaration(seed: int) -> bytes:
        return subprocess.check_output([sys.executable, __file__], env=os.environ | {"PYTHONHASHSEED": str(seed)})

    assert declaration(1) == declaration(2)


def test_a_set_of_numbers_keeps_the_order_of_stored_documents() -> None:
    defaults = build().document()["defaults"]
    unchanged = State.model_json_schema()["properties"]["numbers"]["default"]
    assert (defaults["numbers"], defaults["nested_numbers"]) == (unchanged, [[8, 1]])


def test_a_state_and_a_signal_are_written_in_a_stable_order(service: Service[Tx], db: Tx) -> None:
    class Tagged(Keyed, type="tagged.v1"):
        tags: set[str]

    words = {f"word {letter}" for letter in "abcdefghijklmnopqrst"}
    saga = build().wait_for(Tagged, within="1d")
    sagas, expected = service.saga(saga), json.dumps(sorted(words))[1:-1].replace('", "', '","')
    with db.transaction(force_rollback=True):
        db.execute("SELECT malote.test_saga('shop', %s)", [json.dumps(saga.document())])
        sagas.start(db, State(order="o1", options=Options(words=words)))
        assert expected in str(getattr(sagas.read(db, "o1"), "state_json", None))
        sagas.signal(db, "o1", Tagged(order="o1", tags=words))
        signals = "SELECT FROM malote.outbox WHERE position(%s IN payload) > 0"
        assert db.execute(signals, [f'"tags":[{expected}]'.encode()]).rowcount == 1


def test_a_stored_set_may_have_any_order_but_no_other_elements(service: Service[Tx], db: Tx) -> None:
    sagas, text = service.saga(build()), json.dumps(build().document())
    assert text.count('"alpha", "beta"') == 7

    def start(stored: str) -> None:
        with db.transaction(force_rollback=True):
            db.execute("SELECT malote.test_saga('shop', %s)", [stored])
            assert sagas.start(db, State(order="o1"))

    start(text.replace('"alpha", "beta"', '"beta", "alpha"'))
    with pytest.raises(ObjectNotInPrerequisiteState, match="give it a new version"):
        start(text.replace('"alpha", "beta"', '"beta"', 1))


if __name__ == "__main__":
    shop: Service[Tx] = Service("shop", Database(None))  # type: ignore[arg-type]
    shop.saga(build())
    print(json.dumps(shop.declaration()))
