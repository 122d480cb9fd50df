"""Every document that an event names is shown with it."""

from itertools import count

import pytest
from pydantic import BaseModel

from ledger.kernel.events import TOPICS
from ledger.kernel.values import DocumentRef
from ledger.questions.answer import event_view
from tests.facts import sample
from tests.golden.samples import sealed

BY_LINE = ("scorecard.self-score-submitted.v1", "lines")
"""The explanation shows these with their lines, as `papers`."""


def numbered(value, numbers, found):
    """Return a value with a document of its own in every place, however deep; note each."""
    if isinstance(value, DocumentRef):
        found.append(DocumentRef(printed=f"Văn bản số {next(numbers)}"))
        return found[-1]
    if isinstance(value, tuple):
        return tuple(numbered(one, numbers, found) for one in value)
    if isinstance(value, BaseModel):
        return value.model_copy(update={n: numbered(v, numbers, found) for n, v in value})
    return value


@pytest.mark.parametrize("topic", sorted(TOPICS))
def test_every_document_field_of_an_event_is_reached(topic):
    facts, numbers, named = sample(TOPICS[topic]), count(1), []
    fields = {n: numbered(v, numbers, named) for n, v in facts if (topic, n) != BY_LINE}
    shown = event_view(sealed(facts.model_copy(update=fields))[0]).documents
    assert sorted(d.printed for d in shown) == sorted(d.printed for d in named)


def test_minutes_and_the_papers_of_a_batch_are_among_them():
    meeting, batch = (
        sample(TOPICS["meeting.held.v1"]),
        sample(TOPICS["reprimand.batch-forwarded.v1"]),
    )
    assert batch.documents
    assert event_view(sealed(meeting)[0]).documents == (meeting.minutes, meeting.appointment)
    assert event_view(sealed(batch)[0]).documents == (
        *(d.document for d in batch.documents),
        batch.listing,
    )
