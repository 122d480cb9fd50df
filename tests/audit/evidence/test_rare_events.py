"""The verifier accepts bundles with events that few seasons have."""

from contextvars import copy_context

from ledger.accounts.passes.secret import issue_acting
from ledger.audit.evidence.bundle import bundle
from ledger.kernel.actors import PASS_IN_USE, ActingPass
from tests.acts.conftest import COUNCIL, INSPECTOR, PAPER, STANDING, A, member
from tests.acts.test_corrections import as_administrator_too, first_of, take_back
from tests.acts.test_evidence_bundles import ACT, MAKE, log, scored  # noqa: F401 — a fixture
from tests.audit.evidence.standalone import verified_alone
from tests.desk.conftest import office, stand  # noqa: F401 — fixtures
from tests.regulations.ward import WARD, under


def test_it_accepts_a_bundle_after_wide_corrections_and_a_corrected_name(office, log, tmp_path):  # noqa: F811
    scored(office, log)
    as_administrator_too(office)
    journal, unit = office.stand.journal, first_of(office, f"unit/{A}")
    decided = next(r for r in journal.history("dispute/2024/YK1") if "decision-issued" in r.topic)
    take_back(office, decided.position, COUNCIL)
    take_back(office, take_back(office, unit).events[0].position, along="ACT")
    office.put("event.correct-name", STANDING, position=unit, name="Tên đúng", reason="viết sai")
    review = take_back(office, journal.history(f"scorecard/2024/{A}")[1].position)
    assert len(review.events) > 5

    is_accepted(office, log, tmp_path, office.put(MAKE, INSPECTOR, unit=A, **ACT).position)


def test_it_accepts_a_ballot_by_two_thirds_without_a_quorum(office, log, tmp_path):  # noqa: F811
    text = WARD.replace("ballot_percent = 80", 'ballot_percent = "2/3"')
    ward = under(office.stand, text + '\n[council]\nclause = "4.2"\npresent = 2\nof = 3\n')
    ward.submitted(A)
    (voted,) = ward.put(
        "award.record-ballot", STANDING, season="2026", level="CO-TP", members=15, present=3,
        in_writing=10, results=[{"unit": A, "in_favour": 10}], document=PAPER,
    ).events  # fmt: skip
    assert (voted.facts.needed, voted.facts.met, voted.facts.short_of) == (10, True, (2, 3))
    is_accepted(ward, log, tmp_path, ward.put(MAKE, INSPECTOR, **ACT | ward.of(A)).position)


def test_it_accepts_what_was_recorded_with_an_acting_pass(office, log, tmp_path):  # noqa: F811
    issue_acting(office.stand.ledger, "Máy", by=member(A))
    request = copy_context()
    request.run(PASS_IN_USE.set, ActingPass(1, member(A)))
    request.run(office.submitted, A)
    assert office.card(A).past[-1].correlation == "pass/1"
    is_accepted(office, log, tmp_path, office.put(MAKE, INSPECTOR, unit=A, **ACT).position)


def is_accepted(office, log, tmp_path, made):  # noqa: F811
    log.publish()
    verified_alone(bundle(office.stand.ledger, made), tmp_path)
