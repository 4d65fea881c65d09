"""Run with: malote dev -- pytest"""

from malote.testing import deliver

from app import GreetingRequested, GreetingSent, create_tables, pool, service


def test_a_request_is_stored_and_answered() -> None:
    with pool, pool.connection() as tx, tx.transaction(force_rollback=True):
        create_tables(tx)

        outcome = deliver(service, GreetingRequested(name="Ada"), tx)

        assert outcome.published == [GreetingSent(name="Ada", text="Hello, Ada!")]
        assert tx.execute("SELECT name FROM greetings").fetchall() == [("Ada",)]
