"""An account at the provider whose subject equals a person's code, and is linked to nobody."""

from datetime import timedelta

import pytest

from api.sign_in.identity import identity
from ledger.aggregates.role_binding import RoleBinding
from ledger.journal.mapper import Mandate
from ledger.kernel.actors import Role
from ledger.office.desk import local_accounts
from tests.api.office import TODAY
from tests.api.test_accounts import link
from tests.api.test_identity import ISSUER, settings
from tests.sign_in.conftest import ADMIN
from tests.sign_in.test_provider import browser, service, sign_in  # noqa: F401 — fixtures


def believing(tmp_path, **given):
    return identity(settings(tmp_path, issuer=ISSUER, client_id="so-cai", **given))


def test_an_administrator_signs_in_at_the_provider_only_once_linked(office, service, browser):  # noqa: F811
    page = sign_in(browser, "p-admin")
    assert (page.status_code, "<code>p-admin</code>" in page.text) == (403, True)
    assert browser.get("/v1/events").status_code == 401
    (issuer,) = service.app.state.identity.issuers
    office.done(link(office, "p-admin", "p-admin", issuer=issuer.name))
    browser.get("/sign-in/provider")
    assert browser.get("/v1/events").status_code == 200


def test_in_a_browser_a_code_opens_no_account_that_has_a_password_a_link_or_will_administer(
    office, ledger, tmp_path
):
    people = believing(tmp_path)
    local_accounts.invite(ledger, "p-truong", by=ADMIN)
    office.done(link(office, "p-pho", issuer="https://khac.example"))
    ledger.journal.decide(
        RoleBinding,
        "role/p-hoidong",
        lambda r: r.grant("TT", Role.ADMIN, from_day=TODAY + timedelta(1)),
        under=Mandate(by=ADMIN, on=TODAY),
    )
    codes = ["p-admin", "p-truong", "p-pho", "p-hoidong", "p-donvi"]
    opened = [people.person(ledger, ISSUER, code, in_browser=True) for code in codes]
    assert opened == [None, None, None, None, "p-donvi"]
    assert [people.person(ledger, ISSUER, code) for code in codes] == codes


@pytest.mark.parametrize("in_browser", [True, False])
def test_a_setting_lets_only_linked_accounts_in(office, ledger, tmp_path, in_browser):
    people = believing(tmp_path, linked_only=True)
    assert people.person(ledger, ISSUER, "p-donvi", in_browser=in_browser) is None
    office.done(link(office, "p-donvi", "an"))
    assert people.person(ledger, ISSUER, "an", in_browser=in_browser) == "p-donvi"


def test_the_operator_is_warned_until_that_setting_is_made(ledger, tmp_path):
    assert "THIDUA_LINKED_ONLY=1" in believing(tmp_path).warning(ledger)
    assert believing(tmp_path, linked_only=True).warning(ledger) == ""
    assert identity(settings(tmp_path, issuer=local_accounts.LOCAL)).warning(ledger) == ""
