"""Each event's class says what it is about and what it rests on."""

import pytest

import ledger.aggregates  # noqa: F401 — it fills TOPICS
from ledger.kernel.events import TOPICS, Event

KINDS = {t.rpartition(".")[0]: k for t, k in TOPICS.items() if k.__module__.startswith("ledger.")}


@pytest.mark.parametrize("kind", KINDS.values(), ids=KINDS)
def test_an_event_says_what_it_is_about_and_what_it_rests_on(kind):
    assert {*kind.identity, *kind.as_known} <= kind.model_fields.keys() - {*kind.erasable}
    for on in kind.rests_on:
        assert "{}" in on.why
        assert not on.stream_field or on.stream_field.partition(".")[0] in kind.model_fields
        for earlier in (KINDS[topic] for topic in on.topics):
            assert on.stream_field or earlier.topic.split(".")[0] == kind.topic.split(".")[0]
            for own, theirs in on.matching_fields or ():
                assert own in kind.model_fields
                assert theirs in earlier.model_fields


def test_an_event_that_does_not_say_so_cannot_be_declared():
    with pytest.raises(TypeError, match="Silent must declare rests_on, sets, if only as"):

        class Silent(Event, topic="test.silent.v1"):
            identity = ()

    assert "test.silent.v1" not in TOPICS
