"""A misspelt name is corrected from its beginning, by an event with a reason and no paper."""

from contextlib import closing
from datetime import date

import pytest

from ledger.acts.act import ACTIONS
from ledger.acts.correcting.spellings import name_given
from ledger.aggregates import KINDS
from ledger.audit.evidence.bundle import bundle
from ledger.desk.forms.choices import Choices
from ledger.desk.signing import papers
from ledger.exports.documents.document_builder import PaperRequest
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.documents.printing import render_pdf
from ledger.exports.reporting.keeper import ReportKeeper
from ledger.kernel.refusals import NotAllowed, Refused
from ledger.questions.inspecting.search import search
from ledger.questions.organising.body import body
from ledger.questions.organising.directory import names_over_time
from tests.acts.conftest import CITY, FIRST, HEAD, INSPECTOR, PAPER, STANDING, A
from tests.acts.test_evidence_bundles import ACT, MAKE, check, log, streams  # noqa: F401 — a fixture
from tests.acts.test_misnamed import BEGUN
from tests.exports.documents.test_papers import texts
from tests.exports.reporting.reading import copied, fed
from tests.regulations.test_taking_over import WARD

JUNE = date(2024, 6, 1)
CORRECT = "event.correct-name"


def corrected(office, position, name, by=STANDING):
    return office.put(CORRECT, by, position=position, name=name, reason="gõ nhầm").events[0]


def first_of(office, stream):
    return office.stand.journal.history(stream)[0]


def folded_name(office, stream):
    state = KINDS[stream.partition("/")[0]].folded(stream, office.stand.journal.history(stream))
    return state.names.last if hasattr(state, "names") else state.name


@pytest.mark.parametrize("act", BEGUN)
def test_a_name_is_corrected_and_the_correction_can_be_declared_an_error(office, act):
    by, given = BEGUN[act]
    wrong = office.put(act, by, FIRST, name="Phờng Mẫu", **given).events[0]
    right = corrected(office, wrong.position, "Phường Mẫu", by)
    assert (right.stream, right.facts.before) == (wrong.stream, "Phờng Mẫu")
    assert folded_name(office, wrong.stream) == "Phường Mẫu"
    assert name_given(office.stand.ledger, wrong) == "Phường Mẫu"
    office.put("event.declare-error", by, position=right.position, reason="tên cũ đúng")
    assert folded_name(office, wrong.stream) == "Phờng Mẫu"
    assert name_given(office.stand.ledger, right) is None


@pytest.mark.parametrize("act", BEGUN)
def test_a_correction_counts_only_while_the_event_that_gave_the_name_does(office, act):
    by, given = BEGUN[act]

    def void(position):
        return office.put("event.declare-error", by, position=position, reason="nhầm").position

    first = office.put(act, by, FIRST, name="Tên một", **given).events[0]
    first_void = void(first.position)
    second = office.put(act, by, FIRST, name="Tên hia", **given).events[0]
    corrected(office, second.position, "Tên hai", by)
    void(second.position)
    assert folded_name(office, first.stream) == ""
    office.refused(Refused, CORRECT, by, position=second.position, name="Tên ba", reason="nhầm")
    void(first_void)
    assert folded_name(office, first.stream) == "Tên một"


def test_each_name_is_corrected_for_its_own_days_and_as_of_shows_the_old_spelling(office):
    ledger, first = office.stand.ledger, first_of(office, f"unit/{A}")
    renamed = office.put(
        "unit.rename", STANDING, JUNE, unit=A, name="Phường Mói", from_day=JUNE, document=PAPER
    ).position
    corrected(office, renamed, "Phường Mới")
    once = corrected(office, first.position, "Phường Củ")
    again = corrected(office, once.position, "Phường Cũ")
    assert (again.facts.position, again.facts.before) == (first.position, "Phường Củ")

    names = names_over_time(ledger, None, None)
    assert names.name_histories[A].rows == (
        (first.facts.from_day, "Phường Cũ"),
        (JUNE, "Phường Mới"),
    )
    assert again.on > date(2024, 5, 31)
    assert names_over_time(ledger, None, date(2024, 5, 31))[A] == "Phường Cũ"
    then = names_over_time(ledger, renamed, None)
    assert (then.on(A, FIRST), then[A]) == (first.facts.name, "Phường Mói")
    assert [(n.name, n.position) for n in body(ledger, A).names] == [
        ("Phường Cũ", first.position),
        ("Phường Mới", renamed),
    ]


def test_the_search_shows_the_right_spelling_and_still_finds_the_wrong_one(office):
    by, given = BEGUN["unit.register"]
    wrong = office.put("unit.register", by, FIRST, name="Trường Kim Đồn", **given).position
    corrected(office, wrong, "Trường Kim Đồng")

    def found(words, as_of=None):
        [units] = search(office.stand.ledger, words, as_of=as_of).hits
        return [hit.says for hit in units.found]

    assert found("truong kim") == ["Trường Kim Đồng"]
    assert found("truong kim", wrong) == found("kim don") == ["Trường Kim Đồn"]


def test_forms_offer_a_party_organisation_under_its_corrected_name(office):
    corrected(office, first_of(office, f"party-organisation/DB-{A}").position, "Đảng bộ Đúng")
    choices = Choices(office.stand.ledger, STANDING, ACTIONS["party-rating.record"], {})
    assert choices.names("organisation")[f"DB-{A}"] == "Đảng bộ Đúng"


def test_a_correction_needs_the_right_a_reason_and_an_event_that_gave_a_name(office):
    at = first_of(office, f"unit/{A}").position
    for by in (HEAD, CITY):
        office.refused(NotAllowed, CORRECT, by, position=at, name="Tên khác", reason="nhầm")
    assert (
        office.refused(Refused, CORRECT, STANDING, position=at, name="Tên khác").field == "reason"
    )
    ended = office.put("unit.dissolve", STANDING, unit=A, to_day=JUNE, document=PAPER).events[0]
    office.refused(Refused, CORRECT, STANDING, position=ended.position, name="Khác", reason="nhầm")
    assert name_given(office.stand.ledger, ended) is None
    assert name_given(office.stand.ledger, first_of(office, f"unit/{A}"))


def test_a_bundle_carries_the_corrections_of_its_unit_and_season_and_is_accepted(office, log):  # noqa: F811
    office.submitted(A)
    for stream in (f"unit/{A}", "season/2024"):
        corrected(office, first_of(office, stream).position, "Tên đúng")
    made = office.put(MAKE, INSPECTOR, unit=A, **ACT).position
    log.publish()
    data = bundle(office.stand.ledger, made)
    assert {f"unit/{A}", "season/2024"} <= streams(data).keys()
    assert check(log, data).code == 0


@pytest.mark.resting
def test_schema_reports_follows_a_correction(office):
    office.submitted(A)
    with closing(ReportKeeper(office.stand.ledger, office.stand.service)) as keeper:
        keeper.catch_up()
        for stream in (f"unit/{A}", "cluster/C1", "season/2024", "council/HD"):
            corrected(office, first_of(office, stream).position, f"Tên đúng của {stream}")
            keeper.catch_up()
            tables = copied(office.stand.owner)
            assert tables == fed(office.stand.ledger)
            assert f"Tên đúng của {stream}" in {v for row in tables["scores"] for _, v in row}


def test_a_paper_of_an_earlier_point_in_time_keeps_its_bytes(office):
    office.submitted(A)
    before = office.stand.journal.head()[0]

    def drawn(as_of):
        drawing = papers.drawing(office.stand.ledger, "2024", as_of=as_of, valid_on=None)
        paper = drawing.paper(PaperRequest(PaperKind.SELF_SCORE, A))
        return "Phường Viết Đúng" in " ".join(texts(paper)), render_pdf(paper, drawing.recorded_at)

    issued = drawn(before)
    corrected(office, first_of(office, f"unit/{A}").position, "Phường Viết Đúng")
    assert drawn(before) == issued
    assert (issued[0], drawn(None)[0]) == (False, True)


def test_an_issued_regulation_that_has_the_old_spelling_is_named(office):
    issue = office.put("regulation.issue", STANDING, text=WARD, document=PAPER).events[0]
    rules = office.stand.ledger.regulations.by_id(issue.stream.partition("/")[2])
    old, at = rules.names["DISTRICT"], first_of(office, "body/UBQ").position
    assert not office.put(CORRECT, STANDING, position=at, name=old, reason="nhầm").notices
    [notice] = office.put(CORRECT, STANDING, position=at, name="UBND Đúng", reason="nhầm").notices
    assert notice.startswith(f"«{rules.title}» vẫn viết «{old}»")
