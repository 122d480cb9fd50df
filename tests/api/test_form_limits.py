"""Forms that no page of ours sends: too much text, and buttons that do not exist."""

import pytest

from api.bodies import FORM_CHARACTERS
from tests.api.test_characters import DESK, browser, pages  # noqa: F401 — fixtures

# ruff: noqa: F811 — the imported fixtures are parameters

FORM = f"{DESK}/acts/unit.register"


@pytest.mark.parametrize("signed_in", [True, False])
def test_a_form_with_too_much_text_is_refused_and_not_shown_again(browser, signed_in):
    if not signed_in:
        browser.cookies.clear()
    fields = {f"note{n}": (None, '"' * (FORM_CHARACTERS // 10)) for n in range(10)}
    refused = browser.post(FORM, files=fields)
    assert (refused.status_code, len(refused.content) < 20_000) == (413, True)


@pytest.mark.parametrize("do", ["after:x", "after:lines.x", "fill:", "fill:lines:a"])
def test_a_button_that_does_not_exist_only_keeps_what_was_typed(browser, do):
    kept = browser.post(FORM, data={"name": "Phường Mới", "_do": do})
    assert (kept.status_code, 'value="Phường Mới"' in kept.text) == (200, True)
