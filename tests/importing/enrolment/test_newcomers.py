"""New people are recorded once and as a whole, and their invitations reach nobody else."""

from datetime import date
from stat import S_IMODE

import pytest

from ledger.accounts import local_accounts
from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.desk.forms.choices import Choices
from ledger.importing.enrolment.officials import EnrolmentPlan, InvitationSettings, Newcomer, enrol
from ledger.kernel.actors import Role
from ledger.kernel.refusals import Conflict, Refused
from ledger.mail import letters
from ledger.mail.delivery import Mail, MailFile, deliver
from ledger.questions.organising.officials import official_names
from tests.importing.enrolment.test_enrolling import TODAY, actor, ledger

__all__ = ["ledger"]

ADMIN, BY_MAIL = actor(Role.ADMIN), InvitationSettings("https://thidua.example.vn", by_mail=True)
MAU = Newcomer("Lê Thị Mẫu", "mau@phuong.example", "VH", Role.STANDING_BODY)


def test_somebody_who_begins_later_is_added_once(ledger):
    later, one = date(2027, 1, 1), MAU._replace(email="")
    placed = [enrol(ledger, [one], by=ADMIN, from_day=later, inviting=None)[0][0] for _ in "12"]
    assert [(p.is_new, p.gets_role) for p in placed] == [(True, True), (False, False)]

    with pytest.raises(Refused, match="dài quá 200"):
        enrol(ledger, [one._replace(name="An " * 70)], by=ADMIN, from_day=later, inviting=None)


def test_an_overtaken_enrolment_leaves_no_name_account_or_letter(ledger):
    overtaken = EnrolmentPlan(ledger, ADMIN)
    overtaken.add(MAU, TODAY)
    enrol(ledger, [MAU], by=ADMIN, from_day=TODAY, inviting=BY_MAIL)
    with pytest.raises(Conflict):
        overtaken.record(BY_MAIL)
    kept = official_names(ledger), local_accounts.local_accounts(ledger), letters.due(ledger)
    assert [*map(len, kept)] == [1, 1, 1]


def test_a_waiting_invitation_goes_with_its_account_and_a_file_of_letters_is_private(
    ledger, tmp_path
):
    others = [MAU._replace(name=name) for name in ("Trần Văn Thử", "Phạm Văn Ba")]
    _, (again, erased, kept) = enrol(
        ledger, [MAU, *others], by=ADMIN, from_day=TODAY, inviting=BY_MAIL
    )
    local_accounts.invite(ledger, again.person, by=ADMIN)
    law = {
        "law": "Luật bảo vệ dữ liệu cá nhân",
        "reason": "yêu cầu",
        "document": {"printed": "Đơn"},
    }
    place = {"council": "HDTDKT", "person": erased.person}
    erasing = ACTIONS["person.erase"].body(**law)
    put(ledger, "person.erase", place, erasing, by=actor(Role.STANDING_BODY))
    assert [letter.person for letter in letters.due(ledger)] == [kept.person]
    assert erased.person not in {*official_names(ledger), *local_accounts.emails(ledger)}

    deliver(ledger, Mail(MailFile(tmp_path / "thư"), "Sổ", "so@phuong.example", ""))
    assert S_IMODE((tmp_path / "thư").stat().st_mode) == 0o600


def test_the_code_proposed_for_an_official_is_never_that_of_a_stored_name(ledger):
    def proposed(act, role):
        return Choices(ledger, actor(role), ACTIONS[act], {}).new_code("person")

    place = {"council": "HDTDKT", "person": proposed("person.name", Role.STANDING_BODY)}
    name = ACTIONS["person.name"].body(name="Người Bị Kỷ Luật")
    put(ledger, "person.name", place, name, by=actor(Role.STANDING_BODY))
    assert proposed("role.grant", Role.ADMIN) != place["person"]
