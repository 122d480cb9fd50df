"""Every kind of page of the demo is in an official's words, short, and accessible."""

import re
from collections.abc import Iterator
from gc import get_referents
from types import FunctionType, ModuleType

import pytest

from ledger.demo.persons import INSPECTOR
from ledger.demo.places import RUNNING_SEASON, STORY_CLUSTER
from ledger.inspection.case_files import cases, notes_and_closings, pinning, questioning
from ledger.journal.journal import Journal
from ledger.journal.reckoning import Reckoning
from ledger.ledger import Ledger
from tests.demo.every_page import Crawl, Seen, every_page
from tests.demo.whole import demo_application, whole_demo
from tests.demo.wording import Proofreader, passages
from tests.pages.axe import violations
from tests.pages.reading import Node

pytestmark = pytest.mark.slow

PARTS = 6
MOST_WORDS, MOST_PIXELS, MOST_PIXELS_OF_OTHERS = 450, 2_200, 4_000
AT_A_GLANCE = re.compile(
    r"/|/seasons/{season}(/matters|/signals|/findings|/awards|/duties|/reports)?"
    r"|.*/(standings|scorecard|own-card|hearing|work)"
)
"""The routes of pages that are read at a glance; a filter makes a list of one."""


@pytest.fixture(scope="module")
def ledger(postgres, template):
    with whole_demo(postgres, template) as known:
        _inspect(known)
        yield known


def _inspect(ledger) -> None:
    """Open a case with each kind of pin, notes, a closing, and a question that waits for a head."""
    case = cases.open_case(
        ledger, INSPECTOR.id, title="Kiểm tra việc chấm điểm", season=RUNNING_SEASON
    )
    own, now, unit = (
        (ledger, case, INSPECTOR.id),
        ledger.journal.head()[0],
        STORY_CLUSTER.members[0].code,
    )
    first, second, *_ = pinning.signals_at(ledger, RUNNING_SEASON, now)
    event = ledger.journal.history(f"scorecard/{RUNNING_SEASON}/{unit}")[-1].position
    noted, closed, asked, _ = (
        pinning.pin(*own, pinning.PinTarget(kind, subject, now))
        for kind, subject in (
            ("SIGNAL", first), ("SIGNAL", second), ("FIGURE", f"{unit}/I.3"), ("EVENT", str(event)),
        )
    )  # fmt: skip
    notes_and_closings.write_note(*own, "Đã đối chiếu biên bản họp.", matter=noted)
    notes_and_closings.write_note(*own, "Tuần sau làm việc với đơn vị.")
    notes_and_closings.close_signal(
        *own, closed, outcome="EXPLAINED", reason="Minh chứng đến muộn."
    )
    question = questioning.MatterQuestion(asked, unit, "Vì sao điểm giảm?", is_for_head=True)
    marks = questioning.rehearse_question(*own, question).marks
    questioning.record_question(*own, question, command="asked", marks=marks)


@pytest.fixture(scope="module")
def app(ledger):
    return demo_application(ledger)


@pytest.fixture(scope="module")
def crawl(app) -> Crawl:
    return every_page(app)


@pytest.fixture(scope="module")
def pages(crawl) -> list[Seen]:
    return [*crawl.seen]


@pytest.fixture(scope="module")
def proofreader(ledger) -> Proofreader:
    return Proofreader(ledger)


def test_the_pages_read_are_of_every_kind(pages):
    routes = {seen.route for seen in pages}
    for end in ("/standings", "/history", "/hearing", "/work", "/forms/{id}", "/events/{position}"):
        assert any(route.endswith(end) for route in routes), end
    assert {"/cases", "/cases/{id}", "/cases/{case}/report", "/guide/excel"} <= routes
    for leaf in ("matters", "signals", "changes", "outcomes", "reprimands", "reports", "losses"):
        assert f"/seasons/{{season}}/{leaf}" in routes
    assert any("inquiry" in seen.page.response.url.params for seen in pages)
    assert sum(bool(seen.page.main.all("button", value="record")) for seen in pages) > 20
    assert [seen.where for seen in pages if seen.page.response.is_server_error] == []


def test_no_cached_answer_can_read_the_ledger_later_unseen(pages, ledger):
    """What it read after it was cached would not be recorded. Meetings' names say so beforehand."""
    assert len(pages) > 100
    held, seen, readers = [one.value for one in ledger.cache._cache.answers.values()], set(), set()
    while held:
        if id(one := held.pop()) not in seen and not isinstance(one, type | ModuleType):
            seen.add(id(one))
            parts = one.__closure__ or () if isinstance(one, FunctionType) else get_referents(one)
            parts = [*parts, *getattr(one, "__dict__", {}).values()]
            if any(isinstance(part, Ledger | Journal | Reckoning) for part in parts):
                readers.add(type(one).__name__)
            else:
                held += parts
    assert readers == {"MeetingNames"}


def test_no_page_has_a_code_or_says_a_word_twice(pages, proofreader):
    _expect_no_slips(pages, proofreader)


def _expect_no_slips(pages, proofreader):
    places = {(text, seen.route): seen.where for seen in pages for text in passages(seen.page.root)}
    slips = {
        slip: f"{where}: {text[:200]}"
        for (text, route), where in places.items()
        for slip in proofreader.slips(text, route)
    }
    assert not slips, "\n".join(f"«{slip}» on {where}" for slip, where in slips.items())


@pytest.mark.parametrize(
    "slip",
    [
        "PA", "CUM-06", "p-noi-vu", "HD-2312", "TTR", "STANDING_BODY", "award.nominated.v1",
        "scorecard/2024/PA", "2024/2024-11", "R-08", "sau-2025-07", "SHA-256", "pending",
        "ngày 26/12/2026, ngày 26/12/2026", "Hội đồng Hội đồng", "Cụm trưởng, Khối trưởng",
    ],
)  # fmt: skip
def test_a_slip_is_found_in_a_closed_fold_but_not_in_a_technical_one(proofreader, slip):
    def found(kind: str) -> list[str]:
        fold = Node("details", {"class": kind}, [Node("p", {}, ["Xem ", Node("b", {}, [slip])])])
        return [one for text in passages(fold) for one in proofreader.slips(text, "/{unit}")]

    assert found("fold") == [slip]
    assert found("fold technical") == []


def test_numbers_of_criteria_clauses_and_papers_are_no_codes(proofreader):
    said = "Tiêu chí I.3, điều khoản B.II.2, Giấy mời 3/GM-PA của UBND phường Mẫu A"
    assert proofreader.slips(said) == []


_SHOW = """async html => {
    const next = new DOMParser().parseFromString(html, "text/html");
    document.title = next.title;
    document.body.replaceWith(next.body);
    const count = node => (node.innerText.match(/\\S*[\\p{L}\\p{N}]\\S*/gu) || []).length;
    await document.fonts.ready;
    const data = [...document.querySelectorAll("tbody, q, .to-see, .entry, .turns, .obstacles, .days, .plot")];
    data.forEach(node => node.style.display = "none");
    const unseen = [...document.querySelectorAll("select, .unseen")].filter(n => n.checkVisibility());
    const words = unseen.reduce((left, node) => left - count(node), count(document.body));
    const pixels = document.documentElement.scrollHeight;
    data.forEach(node => node.style.display = "");
    return [words, pixels];
}"""
"""Measures a page without its rows of data and quoted text, which have no limit.

All pages have one stylesheet, so each is shown in place of the last, and axe is loaded once.
"""


def _is_for_entering_scores(main: Node) -> bool:
    fields = [field.attributes for field in main.all("input")]
    return sum(f.get("name", "").endswith(".points") for f in fields) >= 10


def _markup(node: Node, path: str = "") -> Iterator[str]:
    """Yield each element with its classes and the names of its attributes, after all around it."""
    path += f"/{node.tag}.{node.attributes.get('class', '')}{sorted(node.attributes)}"
    yield path
    for child in node.children:
        if isinstance(child, Node):
            yield from _markup(child, path)


@pytest.mark.browser
@pytest.mark.rotates(parts=3 * PARTS)
@pytest.mark.parametrize("part", range(3 * PARTS))
def test_every_page_is_short_and_axe_finds_nothing(pages, browser, address, part):
    _expect_short_and_accessible(pages[part :: 3 * PARTS], browser, address)


@pytest.mark.browser
@pytest.mark.rotates
@pytest.mark.parametrize("part", range(PARTS))
def test_the_correction_of_every_kind_of_event_is_such_a_page(
    crawl, proofreader, browser, address, part
):
    pages = crawl.corrections(part, PARTS)
    assert len(pages) >= 10
    assert [seen.where for seen in pages if seen.page.response.is_server_error] == []
    _expect_no_slips(pages, proofreader)
    _expect_short_and_accessible(pages, browser, address)


def _expect_short_and_accessible(pages, browser, address):
    """Each is measured; axe reads those that have any markup which it has not read yet."""
    faults, judged = [], set()
    with browser.new_context(viewport={"width": 1280, "height": 800}, locale="vi-VN") as context:
        window = context.new_page()
        window.goto(f"{address}/sign-in")
        for route, where, page in pages:
            words, pixels = window.evaluate(_SHOW, page.response.text)
            is_filtered = {*page.response.url.params} - {"as_of", "valid_on"}
            if AT_A_GLANCE.fullmatch(route) and not is_filtered:
                if words > MOST_WORDS or pixels > MOST_PIXELS:
                    faults.append(f"{where}: {words} words, {pixels} px")
            elif pixels > MOST_PIXELS_OF_OTHERS and not _is_for_entering_scores(page.main):
                faults.append(f"{where}: {pixels} px")
            if not (markup := {*_markup(page.root)}) <= judged:
                judged |= markup
                faults += [f"{where}: {violation}" for violation in violations(window)]
    assert not faults, "\n".join(faults)
