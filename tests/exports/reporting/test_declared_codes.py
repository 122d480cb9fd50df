"""Feeds declare the codes of their columns, and the kind of each topic."""

import re

import pytest

from ledger.exports.reporting.feed_descriptions import data_package, feeds_page, row_schemas
from ledger.exports.reporting.feed_requests import SERVED
from ledger.kernel.events import TOPICS
from ledger.questions.reporting.feed_definitions.facts import KIND_OF

OPEN = """
    season previous_season belongs_to cluster council_code unit units head deputy raised_by
    complainant author typist body on_behalf_of corrected_by objected_by settled_by owed_by over
    scored_by criteria_set criterion parent code batch reprimand_batch reprimand_code dispute meeting
    regulation clause grade level requested award merit merited by_points granted by_rules wanted
    finding
"""
"""Columns whose codes an office or its regulation chooses."""
WORDS = """
    document_number month issuer dropped_because faults_says says events cured_by other_reprimands
"""
NO_FACT = """
    account.linked account.unlinked award.ballot-recorded award.file-found-incomplete
    award.file-received award.file-returned award.proposal-returned award.published
    award.review-closed award.review-flagged award.standards-found body.binding-ended body.bound
    body.dissolved body.divided body.inherited body.registered body.renamed
    calendar-feed.address-issued calendar-feed.address-revoked cluster.delegation-ended
    cluster.delegation-granted cluster.dissolved cluster.established cluster.leadership-assigned
    cluster.leadership-ended cluster.leadership-introduced cluster.member-admitted
    cluster.member-left cluster.renamed complaint.accepted complaint.complexity-declared
    complaint.decided complaint.decision-sent complaint.dialogue-held complaint.received
    complaint.refused complaint.second-received complaint.withdrawn council.established
    council.ledger-kept-from council.standing-body-ended council.standing-body-named
    criteria.criterion-marked-not-applicable criteria.set-issued criteria.set-reported
    dispute.ballot-recorded dispute.council-decision-issued dispute.council-decision-notified
    dispute.disagreement-escalated dispute.disagreement-raised dispute.disagreement-reopened
    dispute.disagreement-sent-back dispute.disagreement-settled dispute.disagreement-withdrawn
    dispute.hearing-file-frozen dispute.opinion-reserved dispute.position-stated erasure.ordered
    evidence-bundle.made evidence.provided fact.entered-in-error fact.name-corrected grade.decided
    guidance.issued guidance.tie-decided inquiry.answered inquiry.put inquiry.reason-volunteered
    log.app-key-recovered log.app-key-replaced log.clock-confirmed log.entries-begun
    log.successor-begun meeting.absence-explained meeting.arranged meeting.attendance-detailed
    meeting.concurrence-withheld meeting.content-recorded meeting.council-concurrence-given
    meeting.held meeting.proposed name-register.name-erased name-register.person-named
    objection.raised overruling.noted paper.corrected paper.recalled paper.replaced
    party-organisation.registered party-organisation.unit-coverage-ended
    party-organisation.unit-covered reading-pass.issued reading-pass.revoked regulation.issued
    report-sharing.agreed report-sharing.withdrawn results.cancelled results.recorded
    role.administrator-appointed role.ended role.granted scorecard.changes-confirmed
    scorecard.closed scorecard.explanation-answered scorecard.explanation-given
    scorecard.explanation-requested scorecard.line-recomputed scorecard.recomputation-flagged
    scorecard.result-notified scorecard.returned scorecard.review-completed scorecard.review-opened
    scorecard.scores-agreed scorecard.self-score-missing scorecard.verified season.closed
    season.opened season.regulation-adopted season.results-aggregated unit.dissolved unit.divided
    unit.inherited unit.registered unit.renamed year.achievements-appraised year.activity-held
    year.agreed-scores-reported year.document-adopted year.model-introduced year.model-registered
    year.model-spread year.opinion-given year.reminder-sent year.report-submitted
"""
"""The topics that have no rows in the feed `facts`."""


def test_a_new_topic_gets_a_kind_of_fact_or_is_left_out_on_purpose():
    assert sorted(TOPICS) == sorted([*KIND_OF, *(f"{topic}.v1" for topic in NO_FACT.split())])


@pytest.mark.parametrize("feed", SERVED)
def test_a_column_of_text_declares_its_codes_unless_offices_choose_them(feed):
    texts = [c for c in SERVED[feed].column_definitions if c.type == "text" and not c.personal]
    undeclared = {c.name for c in texts if not (c.codes or c.name.endswith("_name"))}
    assert undeclared - {*OPEN.split(), *WORDS.split()} == set()
    codes = {column.name: column.codes for column in texts}
    for of, naming in (column.name_source for column in texts if column.name_source):
        assert naming or (codes[of] and all(codes[of].values())), of


def test_every_description_of_a_column_has_its_codes():
    page = feeds_page()
    described = zip(
        SERVED.values(), data_package()["resources"], row_schemas().values(), strict=True
    )
    for shape, resource, schema in described:
        for column, field in zip(
            shape.column_definitions, resource["schema"]["fields"], strict=True
        ):
            codes, shown = [*column.codes], schema["properties"][column.name]
            assert shown.get("x-codes", []) == codes
            assert {*codes} <= {*re.findall(r"[\w.-]*\w", field["description"])}
            assert shown["description"] == column.description
            assert field["description"] in page
            if column.several:
                assert re.fullmatch(field["constraints"]["pattern"], "; ".join(codes))
            else:
                assert field.get("constraints", {}).get("enum", []) == codes
