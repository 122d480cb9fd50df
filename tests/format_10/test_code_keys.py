"""One-time codes follow the application's key, and never fall back to the password alone."""

import shutil

import psycopg
import pytest

from ledger.accounts import local_accounts
from ledger.operations.backup.restoring import check_backup
from ledger.proofs.signing.keys import Keyring
from ledger.public import put
from tests.acts.conftest import ADMIN
from tests.format_2.conftest import kept, opened, seated
from tests.format_10.conftest import (
    CODE_KEYS,
    PASSWORD,
    TODAY,
    plain_code_keys,
    signed_in_with_code,
)
from tests.pages.conftest import application

BY_ADMIN = ("--as", "q-01:PNV:ADMIN", "--reason", "Thay khóa", "--document", "Quyết định 06/QĐ-VP")


@pytest.fixture
def backup(own, thidua, tmp_path):
    """A backup that today's release made of the upgraded ledger."""
    assert thidua(own, "backup", tmp_path / "new.backup")[0] == 0
    return tmp_path / "new.backup"


@pytest.fixture
def restored_without_keys(own, thidua, elsewhere):
    """Restore a backup after the loss of all keys, and go on with new ones."""

    def restore(file):
        place = elsewhere(own)
        shutil.rmtree(place.data / "keys")
        assert thidua(place, "restore", file, "--without-keys")[0] == 0
        status, _, complained = thidua(place, "log", "succeed", "--lost-key", *BY_ADMIN)
        assert status == 0, complained
        return place

    return restore


def test_a_backup_hides_the_keys_of_codes_and_the_keys_saved_before_the_upgrade_open_them(
    own, backup, thidua, elsewhere
):
    with backup.open("rb") as file:
        parts = {part.name: b"".join(data) for part, data in check_backup(file).parts()}
    assert b"van.mau" in parts["ledger.local_accounts"]
    for key in CODE_KEYS.values():
        assert key.hex().encode() not in parts["ledger.local_accounts"]
    place = elsewhere(own)
    assert thidua(place, "restore", backup, "--complete")[0] == 0
    with opened(place, TODAY) as ledger:
        assert signed_in_with_code(ledger, "van.mau") == "n-PX04"


def test_without_the_key_no_password_opens_an_account_with_codes_but_an_invitation_does(
    backup, restored_without_keys
):
    with opened(restored_without_keys(backup), TODAY) as ledger:
        assert local_accounts.check_sign_in(ledger, "van.mau", PASSWORD) is None
        assert signed_in_with_code(ledger, "van.mau") is None
        administrator = seated(application(ledger, demo=False), ledger, ADMIN.person)
        page = administrator.read("/desk/PNV:ADMIN/accounts").main.text
        assert page.count("Sổ mất khóa để kiểm tra mã") == len(CODE_KEYS)

        invitation = local_accounts.invite(ledger, "n-PX04", by=ADMIN)
        assert "Đã tắt mã xác thực vì sổ mất khóa" in invitation.codes_notice
        chosen = {"name": "van.mau", "password": PASSWORD, "again": PASSWORD}
        assert local_accounts.accept(ledger, invitation.secret, **chosen) == "n-PX04"
        assert local_accounts.check_sign_in(ledger, "van.mau", PASSWORD).person == "n-PX04"


def test_plain_keys_of_an_old_backup_are_encrypted_once_the_ledger_has_a_key_again(
    restored_without_keys, kept_in, tmp_path
):
    (tmp_path / "old.backup").write_bytes(kept("ledger.backup", kept_in))
    place = restored_without_keys(tmp_path / "old.backup")
    with opened(place, TODAY) as ledger:
        assert plain_code_keys(place.owner) == []
        assert signed_in_with_code(ledger, "van.mau") == "n-PX04"


def test_codes_need_no_former_key_after_the_key_was_replaced(own, thidua):
    assert thidua(own, "keys", "replace", *BY_ADMIN)[0] == 0
    for former in (own.data / "keys").glob("app-*.key"):
        former.unlink()
    with opened(own, TODAY) as ledger:
        assert signed_in_with_code(ledger, "van.mau") == "n-PX04"


def test_codes_outlive_a_key_that_only_the_running_service_still_had(own):
    keys = Keyring(own.data / "keys")
    with opened(own, TODAY) as service:
        service.journal.hold_key()
        keys.file("app").unlink()
        assert signed_in_with_code(service, "quan.tri") == "q-01"
        announcement = {"app": keys.prepare().vkey, "reason": "Mất tệp khóa"}
        put(service, "app-key.replace", {}, announcement | {"document": {"printed": "BB 12"}}, by=ADMIN)  # fmt: skip
    with opened(own, TODAY) as restarted:
        assert signed_in_with_code(restarted, "van.mau") == "n-PX04"


def test_a_damaged_event_about_keys_is_still_reported(own, thidua):
    with psycopg.connect(own.owner) as connection:
        connection.execute("set session_replication_role = replica")
        connection.execute("update ledger.events set state = '{}' where notification_id = 110")
    status, said, complained = thidua(own, "verify")
    assert (status, "110" in said) == (1, True), complained
