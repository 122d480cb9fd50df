"""An account at the provider whose subject equals a person's code, and is linked to nobody."""

import pytest

from tests.api.test_accounts import link
from tests.sign_in.test_provider import browser, service, sign_in  # noqa: F401 — fixtures


@pytest.mark.parametrize("code", ["p-admin", "p-donvi"])
def test_a_person_signs_in_at_the_provider_only_once_linked(office, service, browser, code):  # noqa: F811
    page = sign_in(browser, code)
    assert (page.status_code, f"<code>{code}</code>" in page.text) == (403, True)
    assert browser.get("/v1/events").status_code == 401
    (issuer,) = service.app.state.identity.issuers
    office.done(link(office, code, code, issuer=issuer.name))
    browser.get("/sign-in/provider")
    assert browser.get("/v1/events").status_code == 200
