"""A ledger of format 6 is whole after an upgrade, and after a restore of its backup or its dump."""

from hashlib import sha256

import pytest

from ledger.aggregates.award import Award
from ledger.aggregates.guidance import Guidance
from ledger.desk.signing import papers
from ledger.desk.signing.letterheads import letterhead
from ledger.inspection.case_files.reading import case_file
from ledger.kernel.events import standing, voided
from ledger.questions.awarding.eligibility import eligibility
from tests.acts.conftest import INSPECTOR, STANDING
from tests.acts.dated_papers import open_findings
from tests.exports.reporting.reading import copied, fed
from tests.format_2.conftest import opened, own  # noqa: F401 — a fixture
from tests.format_4.conftest import changed_answers, feed_after_signing_in
from tests.format_6.conftest import (
    BEFORE_CONFLICTS,
    CASE,
    CERTIFICATE,
    CUTS,
    GRANT,
    GUIDANCE,
    HEAD,
    INVITATION,
    LINE,
    LOG,
    PAPER,
    PASS,
    RATING,
    SETTLEMENT,
    SETTLEMENT_WORD,
    TODAY,
)
from tests.mistyping import correct, void


def test_it_is_verified(stored, ledger, thidua):
    status, said, complained = thidua(stored, "verify")
    assert (status, "không có sai lệch nào" in said) == (0, True), said + complained
    assert ledger.journal.head()[0] == HEAD


def test_it_answers_as_its_release_did(stored, ledger, kept_in, log_round, request):
    assert log_round(stored) == set()
    # A dump has no checkpoints, so the first to cover an event is the one made after the restore.
    from_dump = request.node.callspec.params["stored"] == "ledger.sql"
    expected = [f" /v1/events/{CUTS.last} proof size was 163, is {HEAD}"] if from_dump else []
    assert changed_answers(ledger, kept_in) == expected


def test_its_older_papers_stay_after_the_later_ones(ledger):
    for pair in GRANT, RATING, LINE, GUIDANCE:
        first, last = ledger.journal.at(pair.first), ledger.journal.at(pair.last)
        assert first.stream == last.stream
        assert last.facts.document.date == last.on < first.on == first.facts.document.date


def test_it_keeps_the_void_cut_and_the_text_of_its_settlement(ledger):
    events = [*ledger.journal.all()]
    assert {*voided(events)} == {CUTS.first}
    with_word = [event.position for event in events if SETTLEMENT_WORD in repr(event.facts)]
    assert with_word == [SETTLEMENT.first, SETTLEMENT.last]


def test_it_keeps_its_notice_and_its_files(ledger):
    notice = papers.issued_paper(ledger, PAPER)
    assert notice.document.printed == "Thông báo số 08/TB-C1 ngày 13/12/2024"
    for file in notice.sha256, notice.signed, ledger.journal.at(CUTS.last).facts.documents[0].file:
        assert sha256(ledger.file(file)[1]).hexdigest() == file
    assert letterhead(ledger, "C1", notice.version).settings.signer == "Hoàng Văn Mẫu"


def test_its_case_keeps_what_was_pinned(ledger):
    entry, figure = case_file(ledger, CASE, INSPECTOR.person).matters
    assert [event.position for event in entry.events] == [CUTS.last]
    assert [note.text for note in entry.notes] == ["Đã xem biên bản."]
    assert (figure.figure.points, figure.figure.own) == (44, 60)


def test_its_password_its_invitation_and_its_reading_pass_are_accepted(ledger):
    assert "Phường PX04" in feed_after_signing_in(ledger, INVITATION, PASS)


def test_its_reports_say_what_its_feeds_say(stored, ledger, thidua):
    status, said, complained = thidua(stored, "reports", "run")
    assert status == 0, said + complained
    assert copied(stored.owner, LOG) == fed(ledger)


CONFLICTS = GRANT, RATING, LINE, GUIDANCE, CERTIFICATE
AS_TYPED = ["GRANTED", "GOOD", 893, 1, "EXCELLENT"]
BY_DAYS = ["CANCELLED", "COMPLETED", 957, 3, "COMPLETED"]


def figures(ledger):
    """Return what each of the conflicts is about."""
    return [
        ledger.state(Award, "2024", GRANT.unit).status("CITY_FLAG"),
        eligibility(ledger, "2024", RATING.unit).party_rating,
        eligibility(ledger, "2024", LINE.unit).points,
        ledger.state(Guidance, "2024").quotas["C2", "CITY_MERIT"],
        eligibility(ledger, "2024", CERTIFICATE.unit).party_rating,
    ]


def test_its_conflicts_keep_their_figures_and_are_found(ledger):
    assert figures(ledger) == AS_TYPED
    assert open_findings(ledger, as_of=BEFORE_CONFLICTS) == []
    found = {f.positions: f for f in open_findings(ledger)}
    assert {positions[0] for positions in found} == {pair.last for pair in CONFLICTS}
    for pair in CONFLICTS:
        finding = found[pair.last, pair.first]
        assert finding.finding == ("RATING_CONFLICT" if pair is CERTIFICATE else "OUT_OF_ORDER")
        assert finding.says in [c.says for c in eligibility(ledger, "2024", pair.unit).conflicts]


@pytest.mark.slow
@pytest.mark.parametrize("pair", CONFLICTS, ids=lambda pair: pair.unit)
def test_a_conflict_blocks_no_correction_or_restoring(own, pair):  # noqa: F811
    by, nth = (STANDING.person, STANDING.body, STANDING.role.value), CONFLICTS.index(pair)
    with opened(own, TODAY) as ledger:
        found = len(open_findings(ledger))

        def now(position):
            """Return the valid event in the place of a stored one."""
            history = ledger.journal.history(ledger.journal.at(position).stream)
            return next(r for r in standing(history) if r.stands_at == position)

        declared = void(ledger, pair.last, by)
        assert figures(ledger)[nth] == BY_DAYS[nth]
        assert pair.last not in [f.positions[0] for f in open_findings(ledger)]
        void(ledger, declared[0].position, by)
        assert (figures(ledger), len(open_findings(ledger))) == (AS_TYPED, found)
        for wrong in map(now, (pair.last, pair.first)):
            document = wrong.facts.document.model_dump(mode="json") | {"subject": "Về thi đua"}
            seen = {"seen": wrong.facts.before} if pair is RATING else {}
            line = {"seen": str(wrong.facts.lines[0].before)} if pair is LINE else None
            correct(ledger, wrong.position, line, document=document, **seen)
            assert (figures(ledger), len(open_findings(ledger))) == (AS_TYPED, found)
