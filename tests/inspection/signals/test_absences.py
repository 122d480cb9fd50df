"""Not recorded is not not done, for every kind of finding and of signal."""

from dataclasses import replace
from datetime import timedelta
from importlib import import_module
from pkgutil import iter_modules

import pytest

from ledger.aggregates.award import AwardBallotRecorded
from ledger.aggregates.cluster import MemberAdmitted
from ledger.aggregates.conduct import InspectionConcluded
from ledger.aggregates.dispute import (
    CouncilBallotRecorded,
    CouncilDecisionNotified,
    DisagreementEscalated,
)
from ledger.aggregates.meeting import AttendanceDetailed, ContentRecorded, MeetingHeld
from ledger.aggregates.scorecard import ChangesConfirmed, ScoresAgreed
from ledger.inspection import signals
from ledger.inspection.scrutiny.matters import (
    UNRECORDED,
    SeasonMatter,
    _finding_remark,
    _signal_remark,
)
from ledger.inspection.signals.postdated import postdated_signals
from ledger.inspection.signals.unexplained import unexplained_signals
from ledger.inspection.signals.view import SignalKind
from ledger.kernel.values import DocumentRef
from ledger.questions.working_year.calendar import (
    _finding_view,
    substantive_findings,
    unrecorded_steps,
)
from ledger.questions.working_year.finding_kinds import ABSENCE, TITLES, basis_of
from ledger.questions.working_year.findings import Finding, findings
from ledger.questions.working_year.findings.unrecorded_steps import (
    MISSING_STEP_NAMES,
    MISSING_STEPS,
    mark_unrecorded_steps,
)
from ledger.questions.working_year.findings.year import findings_to_seal
from ledger.rulebook.awarding import STEP_NAMES
from ledger.rulebook.regulation import regulation
from tests.inspection.signals.seasons import COUNCIL, HEAD, LAST, REVIEW_DAY, STANDING, Played
from tests.questions.few_papers import Case, FewPapers

STEPS = {
    "WITHOUT_DEPUTY": ("scorecard/2024/D", ChangesConfirmed.model_construct()),
    "NOT_AGREED": ("scorecard/2024/D", ScoresAgreed.model_construct()),
    "NOT_ESCALATED": ("dispute/2024/1", DisagreementEscalated.model_construct()),
    "DECISION_NOT_TOLD": ("dispute/2024/1", CouncilDecisionNotified.model_construct()),
    "FLAWED_DECISION": (
        "dispute/2024/1",
        CouncilBallotRecorded.model_construct(ballot=1, meeting="m"),
    ),
    "FEW_SESSIONS": ("meeting/2024/1", MeetingHeld.model_construct()),
    "NOT_TREATED": ("meeting/2024/1", ContentRecorded.model_construct()),
    "NO_OBSERVER": ("meeting/2024/1", AttendanceDetailed.model_construct(council_observer=True)),
    "WITHOUT_CLUSTER": ("cluster/C2", MemberAdmitted.model_construct(to_day=None)),
}
"""By kind of finding, a record of its step somewhere in the cluster."""


def finding(code, **more):
    return Finding(code=code, clause=None, rule="", says="", unit="H", arose_on=LAST, **more)


def test_every_absence_has_a_name_and_a_rule_for_when_the_cluster_shares_it():
    absences = {code for code in TITLES if basis_of(code) == ABSENCE}
    assert absences ^ MISSING_STEP_NAMES.keys() == {"FLAWED_DECISION"}  # some of them are absences
    assert STEPS.keys() == MISSING_STEPS.keys()


@pytest.mark.parametrize("code", MISSING_STEPS)
def test_an_absence_is_one_line_until_the_cluster_has_the_step_somewhere(code):
    bare = Played(H=900, D=900).record().dossier
    lack = finding(code, is_absence=basis_of(code) != ABSENCE)
    shared = [_finding_view(f, "C1") for f in mark_unrecorded_steps(bare, [lack] * 2)]
    assert substantive_findings(shared) == []
    assert not any(one.serious for one in shared)
    assert unrecorded_steps(shared) == {"C1": f"Chưa ghi nhận trong sổ: {MISSING_STEPS[code].name}"}

    stream, facts = STEPS[code]
    step = [bare.streams["cluster/C1"][0].model_copy(update={"stream": stream, "facts": facts})]
    kept = replace(
        bare, streams={**bare.streams, stream: step}, other_clusters_events=step, by_class={}
    )
    assert [*mark_unrecorded_steps(kept, [lack])] == [lack]
    assert _finding_remark(_finding_view(lack, "C1"), {}, (), regulation()).tag == UNRECORDED


def test_a_meeting_of_another_cluster_is_no_record_of_this_one():
    bare, stream = Played(H=900, D=900).record().dossier, "meeting/2024/1"
    facts = MeetingHeld.model_construct(cluster="C2")
    held = bare.streams["cluster/C1"][0].model_copy(update={"stream": stream, "facts": facts})
    kept = replace(bare, streams={**bare.streams, stream: [held]}, by_class={})
    assert [f.only_unrecorded for f in mark_unrecorded_steps(kept, [finding("FEW_SESSIONS")])] == [
        True
    ]


def test_a_recorded_flaw_of_a_decision_stays_though_the_cluster_has_no_session():
    flawed = [finding("FLAWED_DECISION")]
    assert [*mark_unrecorded_steps(Played(H=900, D=900).record().dossier, flawed)] == flawed


@pytest.mark.parametrize("code", [*TITLES, "MISSING_MODELS", "LATE_MODELS"])
def test_only_a_finding_on_a_recorded_fact_is_tagged_as_against_the_rules(code):
    remark = _finding_remark(_finding_view(finding(code), "C1"), {}, (), regulation())
    is_absence = code in {*MISSING_STEPS, "MISSING_MODELS"} - {"FLAWED_DECISION"}
    assert (remark.tag, remark.label) == (
        (UNRECORDED, "absence") if is_absence else ("", "finding")
    )


@pytest.mark.parametrize("step", STEP_NAMES)
@pytest.mark.parametrize("others_have_it", [True, False])
def test_a_missing_step_to_an_award_has_the_label_that_the_register_gives_it(step, others_have_it):
    year = FewPapers(regulation(), {"CITY_FLAG": 2}, A=Case(950), B=Case(940))
    year.grant({"A": "CITY_FLAG"}, [step] if others_have_it else []).grant({"B": "CITY_FLAG"})
    (row,) = (row for row in year.register() if row.unit == "B")
    (found,) = (f for f in year.findings() if (f.unit, f.code) == ("B", step))
    label = _finding_remark(_finding_view(found, "C1"), {}, (), regulation()).label
    assert (label == "finding") == (step in {f.code for f in row.faults}) == others_have_it


def test_a_review_without_any_deputy_blames_no_unit_and_is_sealed_as_before():
    def marks(found):
        return [f.only_unrecorded for f in found if f.code == "WITHOUT_DEPUTY"]

    played = Played(H=900, A=900, B=900, C=900)
    played.adjust("A", -1)
    played.adjust("B", -1)
    assert marks(findings(played.record().dossier)) == [True, True]
    assert marks(findings_to_seal(played.record().dossier)) == [False, False]
    played.adjust("C", -1, with_deputy=True)
    assert marks(findings(played.record().dossier)) == [False, False]


def test_the_signals_on_an_absence_are_those_with_a_case():
    """CONTRADICTED has its case in `test_contradicted.py`, UNEXPLAINED below."""
    modules = (
        import_module(f"{signals.__name__}.{m.name}") for m in iter_modules(signals.__path__)
    )
    kinds = {one for m in modules for one in vars(m).values() if isinstance(one, SignalKind)}
    assert {k.code for k in kinds if k.rests_on == ABSENCE} == {"CONTRADICTED", "UNEXPLAINED"}


def test_a_cluster_that_enters_no_reasons_has_no_strong_signal_for_that():
    def told():
        return {(s.strength, s.unrecorded) for s in unexplained_signals(played.record())}

    played = Played(H=950, A=905, B=905, C=905)
    played.score("A", -10)
    played.score("B", -10)
    assert told() == {("STRONG", "")}
    played.score("C", -10)
    assert told() == {("WEAK", "lý do đổi điểm")}
    played.adjust("H", -1)
    assert told() == {("STRONG", "")}


@pytest.mark.parametrize(
    ("printed", "by", "days", "is_usual"),
    [
        ("Thông báo số 21", COUNCIL, 1, True),
        ("21/TB-HĐTĐKT", COUNCIL, 7, True),
        ("Biên bản số 3", COUNCIL, 1, True),
        ("21/TB-HĐTĐKT", COUNCIL, 8, False),
        ("21/TB-HĐTĐKT", HEAD, 1, False),
        ("Công văn 21/UBND", COUNCIL, 1, False),
    ],
)
def test_a_sitting_may_cite_the_notice_that_follows_it(printed, by, days, is_usual):
    played = Played(H=950, A=895)
    paper = {"printed": printed, "date": REVIEW_DAY + timedelta(days=days)}
    played.adjust("A", 10, by=by, documents=[paper])
    ballot = AwardBallotRecorded.model_construct(document=DocumentRef(**paper))
    record = played.record()
    vote = played.known["scorecard/2024/A"][-1].model_copy(
        update={"stream": "award/2024/A", "facts": ballot, "by": STANDING, "position": 99}
    )
    streams = {**record.dossier.streams, vote.stream: [vote]}
    [signal] = postdated_signals(replace(record, dossier=replace(record.dossier, streams=streams)))
    assert vote.position in signal.positions
    assert signal.strength == ("WEAK" if is_usual else "STRONG")
    assert (SeasonMatter("2024", "C1", [_signal_remark(signal, {})]).fold == "minor") == is_usual


def test_the_end_of_an_inspection_may_not_cite_a_later_conclusion():
    played = Played(H=950, A=895)
    record = played.record()
    paper = DocumentRef(printed="Kết luận số 5/KL-TTr", date=REVIEW_DAY + timedelta(days=3))
    facts = InspectionConcluded.model_construct(document=paper)
    ended = played.known["scorecard/2024/A"][-1].model_copy(
        update={"stream": "conduct/2024/A", "facts": facts, "by": STANDING, "on": REVIEW_DAY}
    )
    streams = {**record.dossier.streams, ended.stream: [ended]}
    [signal] = postdated_signals(replace(record, dossier=replace(record.dossier, streams=streams)))
    assert SeasonMatter("2024", "C1", [_signal_remark(signal, {})]).fold != "minor"
