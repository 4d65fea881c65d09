import os
import shlex
from collections.abc import Iterator
from contextlib import ExitStack

import pytest

from harness.system import System

# These test the sidecar, the SQL functions, or code that all adapters of a library share. For each commit, only a
# language's first adapter runs them. Any other scenario, and so any new one, runs on every adapter.
SHARED = {
    "test_a_cancelled_saga_is_compensated",
    "test_a_command_after_its_compensation_is_not_executed",
    "test_a_command_takes_the_ordinary_functions",
    "test_a_deferral_uses_no_attempt",
    "test_a_deferred_reply_for_another_key_is_refused",
    "test_a_deferred_reply_is_sent_once",
    "test_a_due_message_is_published_once",
    "test_a_failed_batch_is_retried_singly",
    "test_a_handler_of_bytes_gets_them_exactly",
    "test_a_handler_of_bytes_rejects_the_json_of_a_sidecar_with_an_outdated_declaration",
    "test_a_handler_of_json_rejects_bytes_and_names_the_fix",
    "test_a_key_keeps_its_order_and_blocks_no_other",
    "test_a_large_integer_is_exact_or_refused",
    "test_a_late_request_changes_nothing",
    "test_a_malformed_attribute_gives_no_record_headers",
    "test_a_repeated_command_gets_the_stored_reply",
    "test_a_reply_is_deferred_before_the_schema_can_compare_its_key",
    "test_a_saga_starts_before_the_schema_can_compare_it",
    "test_an_effect_gets_record_headers",
    "test_an_effect_has_one_key_and_is_recorded_once",
    "test_an_event_without_data_needs_a_type_without_required_fields",
    "test_an_invalid_payload_is_rejected_without_its_values",
    "test_each_event_of_a_batch_has_its_own_bytes",
    "test_each_event_of_a_batch_has_its_own_record_headers",
    "test_each_opening_call_guards_the_commit",
    "test_events_are_handled_before_the_schema_has_the_fast_path",
    "test_json_behind_a_schema_registrys_header_arrives_as_json",
    "test_schemas_describe_the_payloads_and_allow_added_fields",
    "test_the_declaration_lists_emitted_types_and_required_outcomes",
    "test_the_declaration_lists_the_handlers",
    "test_the_events_of_a_batch_that_gave_way_wait_alone_and_use_no_attempt",
    "test_the_functions_set_no_lock_timeout",
    "test_without_a_secret_nothing_is_accepted",
}

FEATURES = {"routes", "batches"}


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--start", metavar="COMMAND", help="the command that starts the conformance application")
    parser.addoption("--without", default="", metavar="FEATURES", help="what the library lacks: routes,batches")
    parser.addoption("--release", metavar="FOLDER", help="a release's files, for the tests in `upgrade`")


def pytest_itemcollected(item: pytest.Item) -> None:
    if item.name.partition("[")[0] in SHARED:
        item.add_marker("shared")


def features_of(config: pytest.Config) -> set[str]:
    return FEATURES - set(config.getoption("without").split(","))


def pytest_runtest_setup(item: pytest.Item) -> None:
    for feature in FEATURES - features_of(item.config):
        if item.get_closest_marker(feature):
            pytest.skip(f"the library has no {feature}")


@pytest.fixture(scope="session")
def features(pytestconfig: pytest.Config) -> set[str]:
    """The optional features that the library has."""
    return features_of(pytestconfig)


@pytest.fixture(scope="session")
def start_and_server(pytestconfig: pytest.Config) -> tuple[list[str], str]:
    start, server = pytestconfig.getoption("start"), os.environ.get("MALOTE_TEST_POSTGRES")
    if not start or not server:
        pytest.exit("pass --start=COMMAND, and set MALOTE_TEST_POSTGRES to a server's URL", pytest.ExitCode.USAGE_ERROR)
    return shlex.split(start), server


@pytest.fixture(scope="session")
def shared_system(
    start_and_server: tuple[list[str], str], features: set[str], tmp_path_factory: pytest.TempPathFactory
) -> Iterator[System]:
    with ExitStack() as stack:
        yield System(stack, *start_and_server, tmp_path_factory.mktemp("conformance"), features)


@pytest.fixture
def system(shared_system: System) -> Iterator[System]:
    """pytest shows the processes' logs with a failed scenario."""
    if shared_system.application.has_exited():
        shared_system.application.restart()
    before = len(shared_system.application.log())
    yield shared_system
    print(shared_system.application.log()[before:])
    shared_system.control.release_all()
