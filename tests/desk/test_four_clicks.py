"""After the Quyết định, a clerk mends any slip in four clicks from the page that shows it."""

import pytest

from tests.acts.conftest import STANDING, A
from tests.conftest import standing
from tests.desk.mistakes import UNSCORED, B, step, with_clerks_year
from tests.pages.axe import violations
from tests.pages.conftest import application
from tests.pages.test_browser import browser, open_page, serving

__all__ = ["browser", "open_page"]

pytestmark = [pytest.mark.browser, pytest.mark.slow]

CARD, OTHER = f"scorecard/2024/{A}", "Văn bản số 17/UBND"
ENTRIES = {
    "self-score": (CARD, "submitted"),
    "another's sheet": (f"scorecard/2024/{B}", "submitted"),
    "adjustment": (CARD, "adjusted"),
    "reprimand": ("reprimand/2024/2024-11", "forwarded"),
    "rating": (f"party-rating/2024/DB-{A}", "recorded"),
    "decision": ("dispute/2024/YK", "decision"),
    "award": (f"award/2024/{A}", "decided"),
}
SLIPS = [
    ("self-score", "lines.0.points", "381", "380 thành 381"),
    ("self-score", "on", "03/12/2024", "02/12/2024 thành 03/12/2024"),
    ("self-score", "document.printed", OTHER, f"thành «{OTHER}»"),
    ("another's sheet", "o.unit", UNSCORED, "trước ghi nhầm vào"),
    ("adjustment", "points", "8,5", "8 thành 8,5"),
    ("adjustment", "on", "06/12/2024", "05/12/2024 thành 06/12/2024"),
    ("adjustment", "source.printed", OTHER, f"thành «{OTHER}»"),
    ("adjustment", "o.unit", B, "trước ghi nhầm vào"),
    ("reprimand", "documents.0.kind", "NHAC_NHO", "nhắc nhở"),
    ("reprimand", "on", "02/12/2024", "01/12/2024 thành 02/12/2024"),
    ("reprimand", "documents.0.document.printed", OTHER, f"thành «{OTHER}»"),
    ("reprimand", "documents.0.units", B, f"{A} thành {B}"),
    ("rating", "level", "NOT_COMPLETED", "hông hoàn thành"),
    ("rating", "on", "09/12/2024", "08/12/2024 thành 09/12/2024"),
    ("rating", "document.printed", OTHER, f"thành «{OTHER}»"),
    ("rating", "o.organisation", f"DB-{B}", "trước ghi nhầm vào"),
    ("decision", "effects.0.points", "72", "73 thành 72"),
    ("decision", "on", "15/12/2024", "14/12/2024 thành 15/12/2024"),
    ("decision", "document.printed", OTHER, f"thành «{OTHER}»"),
    ("decision", "effects.0.unit", B, f"{A} thành {B}"),
    ("award", "on", "19/12/2024", "18/12/2024 thành 19/12/2024"),
    ("award", "document.printed", OTHER, f"thành «{OTHER}»"),
    ("award", "o.unit", B, "trước ghi nhầm vào"),
]


@pytest.fixture
def stand(postgres, template):
    with standing(postgres, with_clerks_year(postgres, template)) as stand:
        yield stand


@pytest.fixture
def address(stand):
    yield from serving(application(stand.ledger))


@pytest.fixture
def page(open_page):
    page = open_page(person=STANDING.person, scripts=True)
    page.add_init_script(
        "addEventListener('mousedown', () => sessionStorage.clicks = +(sessionStorage.clicks ?? 0) + 1, true)"
    )
    return page


def clicks(page):
    """Return how often the browser saw the mouse pressed."""
    return int(page.evaluate("sessionStorage.clicks"))


def write(field, text):
    """Type over a field's text, after a click unless the cursor is there. Keys do nothing else."""
    field.evaluate("() => new Promise(requestAnimationFrame)")  # autofocus comes with a frame
    if not field.evaluate("field => field === document.activeElement"):
        field.click()
    field.page.keyboard.press("ControlOrMeta+A")
    field.page.keyboard.insert_text(text)


def put_right(page, name, value):
    """Change a field by mouse; an option of a closed list cannot be clicked."""
    field = page.locator(f"[name='{name}']").first
    match field.evaluate("field => field.type"):
        case "select-one" | "select-multiple":
            field.locator(f"[value='{value}']").click()
        case "radio":
            page.click(f"[name='{name}'][value='{value}']")
        case _:
            write(field, value)


@pytest.mark.parametrize(
    ("entry", "name", "value", "says"), SLIPS, ids=[f"{s[0]}-{s[1]}" for s in SLIPS]
)
@pytest.mark.resting
def test_a_slip_is_mended_in_four_clicks(office, page, entry, name, value, says):
    page.goto(f"/events/{step(office, *ENTRIES[entry]).position}")
    page.click("a.mend")
    write(page.get_by_label("Nhầm ở chỗ nào?"), "Gõ nhầm")
    put_right(page, name, value)
    with page.expect_navigation():
        page.click(".bar button")
    assert not page.locator(".faults").all_inner_texts()
    assert says in page.inner_text(".will b")
    with page.expect_navigation():
        page.click("button:text('Ghi vào sổ')")
    assert "Đã sửa sai" in page.inner_text("h1")
    assert says in page.inner_text(".will b")
    assert clicks(page) == 4


@pytest.mark.parametrize("unit", [A, B, UNSCORED])
@pytest.mark.resting
def test_a_name_is_mended_from_any_card(page, unit):
    """For a unit without a score, the ranking leads to its own page."""
    page.goto(
        card := f"/bodies/{unit}" if unit == UNSCORED else f"/seasons/2024/units/{unit}/scorecard"
    )
    page.click("text=sai tên?")
    write(page.get_by_label("Tên viết đúng"), "Phường Hoa Sữa")
    with page.expect_navigation():
        page.click("button:text('Sửa tên')")
    if unit != UNSCORED:  # its result would stand under quite another name
        with page.expect_navigation():
            page.click("button:text('Vẫn sửa tên')")
    assert clicks(page) <= 4
    page.goto(card)
    assert "Hoa Sữa" in page.inner_text("h1")


def test_the_pages_of_a_correction_are_accessible(office, page):
    page.goto(f"/seasons/2024/units/{A}/scorecard")
    page.click(f".statement a.mend[href*='/{step(office, CARD, 'adjusted').position}/']")
    page.fill("#points", "8,5")
    page.get_by_label("Nhầm ở chỗ nào?").fill("Gõ nhầm")
    for onward in (".bar button", ".bar button", "text=Trở lại như trước", ".bar button"):
        assert violations(page) == []
        with page.expect_navigation():
            page.click(onward)
