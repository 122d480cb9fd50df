"""The incremental feeds by name."""

from ledger.questions.reporting.feed_definitions.awarding import AWARDS, ELIGIBILITY
from ledger.questions.reporting.feed_definitions.ballots import BALLOTS
from ledger.questions.reporting.feed_definitions.changes import CHANGES
from ledger.questions.reporting.feed_definitions.complaints import COMPLAINTS
from ledger.questions.reporting.feed_definitions.declaration import Feed
from ledger.questions.reporting.feed_definitions.disputes_and_reprimands import (
    DISAGREEMENTS,
    REPRIMANDS,
)
from ledger.questions.reporting.feed_definitions.facts import FACTS
from ledger.questions.reporting.feed_definitions.reference_lists import CLUSTERS, CRITERIA, UNITS
from ledger.questions.reporting.feed_definitions.scoring import SCORES, STANDINGS

FEEDS: dict[str, Feed] = {
    "scores": SCORES,
    "standings": STANDINGS,
    "eligibility": ELIGIBILITY,
    "disagreements": DISAGREEMENTS,
    "awards": AWARDS,
    "units": UNITS,
    "clusters": CLUSTERS,
    "criteria": CRITERIA,
    "changes": CHANGES,
    "reprimands": REPRIMANDS,
    "ballots": BALLOTS,
    "facts": FACTS,
    "complaints": COMPLAINTS,
}

VERSIONS = {
    "scores": 1,
    "standings": 2,
    "eligibility": 2,
    "disagreements": 2,
    "awards": 3,
    "units": 1,
    "clusters": 1,
    "criteria": 1,
    "changes": 1,
    "reprimands": 2,
    "ballots": 1,
    "facts": 1,
    "complaints": 1,
}
"""The version of each feed's definition, which its resume tokens name.

Raise it whenever the same events give other rows or columns than before, also through a change of a
fold or a rule. Readers who resume then get a Conflict, and start afresh.
`tests/golden/test_feed_versions.py` notices such a change in the stored ledgers.
"""
