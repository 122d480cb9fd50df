"""After corrections on the demo, histories and lists tell what happened."""

import re
from io import BytesIO
from pathlib import Path

import psycopg
import pytest
from openpyxl import load_workbook
from starlette.testclient import TestClient

from ledger import public
from ledger.exports.documents.document_builder import DocumentBuilder, PaperRequest
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.documents.office import OfficeSettings
from ledger.inspection.signals.override_list import OverrideFilter, overrides
from ledger.questions.inspecting.event_list import EventListFilter, whole_event_list
from ledger.questions.scoring.season_overview import count_changes_after_notice
from tests import server
from tests.demo.whole import demo_application, whole_demo
from tests.mistyping import accepted, correct, void
from tests.pages.conftest import Visit
from tests.season.histories import forgets_nothing
from tests.season.oracle import Put
from tests.season.world import paper

pytestmark = pytest.mark.slow

CLERK, COUNCIL = ("p-noi-vu", "PNV", "STANDING_BODY"), ("p-hoi-dong", "HDTDKT", "COUNCIL")
GRANT, PROSECUTION, BALLOT, DEDUCTION, LATE_CUT = 1503, 1373, 1442, 1366, 1504
NOW = "NAM-NAY"


@pytest.fixture
def ledger(postgres, template):
    with whole_demo(postgres, template) as known:
        yield known


@pytest.fixture
def read(ledger):
    """Return the text of a page, as an inspector or another person sees it."""
    app = demo_application(ledger)

    def text(path, person="p-thanh-tra"):
        visit = Visit(ledger, app, TestClient(app))
        visit.sign_in(person)
        return visit.read(path).main.text

    return text


def last(ledger, stream, topic):
    return [r for r in ledger.journal.history(stream) if topic in r.topic][-1].position


def listed(ledger, season="2024"):
    return overrides(ledger, OverrideFilter(season)).overrides


def strong(ledger):
    return {s.key for s in public.signals(ledger, "2024").signals if s.strength == "STRONG"}


@pytest.mark.resting
def test_a_grant_that_is_moved_stays_in_the_history_of_the_unit_that_had_it(ledger, read):
    declared, right = act = correct(ledger, GRANT, unit="PM05")
    forgets_nothing(ledger, act)
    entries = {e.position: e for e in public.history(ledger, "2024", "PE").entries}
    grant = entries[GRANT]
    assert (grant.voided_by, grant.replaced_by) == (declared.position, right.position)
    assert [(one.by.person, one.position) for one in grant.revisions] == [
        ("p-quan", right.position)
    ]
    for page in ("units/PE/scorecard", "units/PE/history", "events?unit=PE"):
        assert re.search("đã chuyển sang [^(]*Mẫu 05", read(f"/seasons/2024/{page}")), page
    [override] = listed(ledger)
    assert {(e.unit, e.says) for e in override.effects} == {
        ("PE", "đã được tặng: Giấy khen → không"),
        ("PM05", "đã được tặng: không → Giấy khen"),
    }
    assert "đơn vị không còn việc này" in read("/", "p-pe")
    forgets_nothing(ledger, void(ledger, declared.position, CLERK))
    assert "bỏ lần sửa việc «quyết định khen thưởng»" in read("/", "p-pe")


@pytest.mark.resting
def test_what_is_moved_to_another_cluster_is_an_override_in_both(ledger):
    before = strong(ledger)
    correct(ledger, PROSECUTION, unit="CS02")
    correct(ledger, BALLOT, {"unit": "CS02"})
    ballot, prosecution = listed(ledger)
    assert (prosecution.clusters, ballot.clusters) == (("CUM-06", "KHOI-05"), ("CUM-01", "KHOI-05"))
    assert ("OUTCOME", "PD") in {(e.kind, e.unit) for e in prosecution.effects}
    assert any(e.kind == "SIGNAL" and "dù thiếu phiếu" in e.says for e in ballot.effects)
    assert strong(ledger) - before == {f"OVERRIDE~{o.position}" for o in (ballot, prosecution)}


@pytest.mark.resting
def test_a_notice_keeps_the_total_that_it_had(ledger, read):
    card = f"scorecard/{NOW}/PD"
    void(ledger, last(ledger, f"dispute/{NOW}/YK-03", "raised"), ("p-pd", "PD", "MEMBER"))
    changes = count_changes_after_notice(ledger.reckoning(), NOW)
    act = correct(ledger, last(ledger, card, "adjusted"), points="56.5", seen="65")
    notice = last(ledger, card, "notified")
    both = "Thông báo kết quả 935,50 điểm (sau khi sửa sai: 931,00 điểm)"
    assert public.event(ledger, notice).event.says.startswith(both)
    for page in (f"/seasons/{NOW}/units/PD/history", f"/seasons/{NOW}/events?unit=PD"):
        assert both in read(page), page
        assert "kết quả 931,00" not in read(page), page
    assert "Thông báo 935,50 điểm; nay là 931,00 điểm" in read("/", "p-pd")

    [finding] = (
        f
        for f in public.findings_of_unit(ledger, NOW, "PD").findings
        if f.finding == "MOVED_AFTER_NOTICE"
    )
    assert (finding.positions, finding.cured_on) == ((act[3].position, notice), None)
    late = whole_event_list(ledger, NOW, EventListFilter(after_notice=True))
    assert act[3].position in [event.position for event in late.events]
    assert late.total == count_changes_after_notice(ledger.reckoning(), NOW) == changes + 1

    drawing = DocumentBuilder(ledger, NOW, lambda _: OfficeSettings())
    book = load_workbook(BytesIO(drawing.results("CUM-06").workbook()))
    printed = [repr([*book["Xếp hạng"].values])]
    for kind, about in ((PaperKind.SCORE_SHEET, "PD"), (PaperKind.SUMMARY, "CUM-06")):
        printed.append(repr(drawing.paper(PaperRequest(kind, about)).parts))
    for text in printed:
        assert "đã sửa: 61 thành 56,5" in text
        assert "935,50 điểm thành 931,00 điểm" in text


def test_an_erased_objection_is_listed_and_its_approval_is_the_typists_word(ledger, read):
    entry = void(ledger, DEDUCTION, CLERK)[0].position
    against = {"entry": entry, "reason": "Hội đồng không đồng ý"}
    [objection] = accepted(ledger, Put("event.object", {}, against, COUNCIL, None))
    order = {"positions": [objection.position], "law": "Điều 16", "document": paper(7)}
    order["approver"] = dict(zip(("person", "body", "role"), COUNCIL, strict=True))
    [erasure] = accepted(ledger, Put("erasure.order", {"council": "HDTDKT"}, order, CLERK, None))
    assert "theo lời người ghi, Hội đồng" in read(f"/events/{erasure.position}")
    first = listed(ledger)[0]
    assert (first.position, first.strong, first.over) == (erasure.position, True, ("HDTDKT",))
    assert "xóa nội dung việc «phản đối việc đã ghi»" in read("/", "p-hoi-dong")


@pytest.mark.resting
def test_a_correction_that_is_undone_is_one_signal_and_leaves_the_findings(ledger):
    def still_open():
        found = public.findings_of_unit(ledger, "2024", "PM02").findings
        return [f for f in found if f.cured_on is None]

    signals, findings = strong(ledger), still_open()
    declared, right, _flag = correct(ledger, LATE_CUT, {"points": "70", "seen": "75"})
    void(ledger, declared.position, COUNCIL)
    assert (strong(ledger) - signals, still_open()) == ({f"OVERRIDE~{right.position}"}, findings)


@pytest.mark.resting
def test_the_documented_projection_counts_what_stands(ledger, postgres, monkeypatch):
    page = (Path(__file__).parents[2] / "docs/python.md").read_text("utf-8")
    example = re.findall(r"```python\n(.*?)```", page, re.DOTALL)[2]
    example = example.replace("with open_ledger() as ledger, closing(view)", "with closing(view)")
    example = example.replace("application_of(ledger)", "ledger.application(name='so')")

    def counted():
        exec(example, {"ledger": ledger})  # noqa: S102 — our own page
        return dict(team.execute("select body, changes from changes").fetchall())

    with server.database(postgres) as address, psycopg.connect(address, autocommit=True) as team:
        monkeypatch.setenv("TEAM_URL", address)
        card, before = f"scorecard/{NOW}/PB-12", counted()
        sent = last(ledger, card, "submitted")
        act = correct(ledger, sent, source={"printed": "Báo cáo số 77/BC"})
        kinds = [public.version_of(ledger, r).kind for r in act]
        assert [*dict.fromkeys(kinds)] == ["REPLACED", "CORRECTED", "COPY"]
        assert (public.version_of(ledger, act[0]).first, counted()) == (sent, before)
        void(ledger, act[0].position, CLERK)
        assert counted() == before
        [declared] = void(ledger, last(ledger, f"scorecard/{NOW}/PD", "adjusted"), CLERK)
        assert counted() == before | {"PC": before["PC"] - 1}
        [restoring] = void(ledger, declared.position, CLERK)
        assert (public.version_of(ledger, restoring).kind, counted()) == ("RESTORED", before)
