"""`make pictures`: photograph the demo for the guide and the README.

It uses the fixtures of the browser tests, so pytest runs it; no run of the suite collects it.
"""

from datetime import date
from io import BytesIO

import pytest
from PIL import Image

from api.pages.starting.guide import CHAPTERS
from ledger.demo.places import RUNNING_SEASON
from ledger.demo.running_end import SESSION
from tests.demo.stopping import season_until
from tests.demo.whole import demo_application, whole_demo
from tests.pages.test_browser import CHROMIUM
from tests.server import CLONE

SCENES = {
    "unit": (6, "p-pf", "/desk/PF:MEMBER/acts/scorecard.submit", "table.self"),
    "head": (
        13, "p-pc", "/desk/PC:HEAD/seasons/2024/clusters/CUM-06/review?criterion=I.3", "#open",
    ),
    "offices": (13, "p-thanh-tra", "/desk/TTQ:INSPECTORATE/inspections", ".top"),
    "standing-body": (None, "p-noi-vu", "/desk/PNV:STANDING_BODY/work", ".top"),
    "alone": (13, "p-noi-vu", "/desk/PNV:STANDING_BODY/work", "#awaited"),
    "council": (
        None, "p-hoi-dong", f"/seasons/{RUNNING_SEASON}/disputes/YK-02/hearing?meeting={SESSION}", ".context",
    ),
    "inspector": (None, "p-giam-sat", "/seasons/2024/units/PA/scorecard", ".top"),
}  # fmt: skip
"""For each page of the guide: the day of December 2024 (None: the whole demo), who looks, at what,
and what stands on top."""


@pytest.fixture(scope="module")
def ledger(request, postgres, template):
    assert CHROMIUM, "no Chromium: set CHROMIUM_PATH, or install Debian's package chromium"
    day = request.param and date(2024, 12, request.param)
    with season_until(postgres, template, day) if day else whole_demo(postgres, template) as known:
        yield known


@pytest.fixture(scope="module")
def app(ledger):
    return demo_application(ledger)


def photograph(page, path, top, size, file):
    page.set_viewport_size(dict(zip(("width", "height"), size, strict=True)))
    assert page.goto(path).ok
    page.evaluate("document.fonts.ready")
    page.locator(top).evaluate("top => scrollBy(0, top.getBoundingClientRect().top - 12)")
    picture = Image.open(BytesIO(page.screenshot())).convert("RGB")
    picture.quantize(dither=Image.Dither.NONE).save(CLONE / file, optimize=True)


@pytest.mark.parametrize(
    ("ledger", "name"), [(SCENES[name][0], name) for name in CHAPTERS], indirect=["ledger"]
)
def test_guide(open_page, name):
    _, person, path, top = SCENES[name]
    page = open_page(person=person, scripts=True)
    photograph(page, path, top, (1120, 630), f"api/pages/static/guide/{name}.png")


@pytest.mark.parametrize("ledger", [None], indirect=True)
def test_readme(open_page):
    page = open_page(person="p-giam-sat", scripts=True)
    photograph(
        page, "/seasons/2024/units/PA/scorecard", ".top", (1280, 1290), "docs/pictures/unit.png"
    )
