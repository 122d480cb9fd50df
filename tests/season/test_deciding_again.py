"""Every step of the demo is decided again as it was recorded, so a correction can judge it."""

from collections import Counter

import pytest

from ledger.acts.correcting.replaying import (
    PastJournal,
    differing_fields,
    reproduce,
    valid_events_from,
)
from ledger.acts.correcting.requests import acts_that_record
from tests.season.starts import Start

OF_EACH_KIND = 6


@pytest.mark.resting
def test_each_kind_of_step_in_the_demo_is_decided_again_alike(stands):
    with stands(Start.DEMO) as stand:
        past, seen, other = PastJournal(stand.ledger), Counter(), {}
        for step in valid_events_from(stand.ledger.journal, 1):
            seen[kind := (step.topic, step.by.role, step.regulation)] += 1
            if seen[kind] > OF_EACH_KIND or step.facts.nature == "DERIVED":
                continue
            if acts_that_record([step]):
                made = (r for r in reproduce(step, past)[1] if r.subject == step.subject)
                if fields := next((differing_fields(step.facts, r.facts) for r in made), "refused"):
                    other[step.topic] = fields
        assert len(seen) > 60
        assert other == {
            "council.standing-body-named.v1": "refused",  # the founding is no act
            "scorecard.council-score-determined.v1": ["dispute"],  # part of the decision on one
        }
