"""Which key may have signed which event: what the integrator and `thidua verify` make of a replaced key."""

from contextlib import closing
from pathlib import Path

import pytest
from eventsourcing.persistence import OperationalError

from ledger.aggregates.log import LOG_STREAM, Log
from ledger.aggregates.unit import Unit
from ledger.journal.entries import SignedEntries
from ledger.kernel.values import DocumentRef
from ledger.log.alarm import Alarm
from ledger.log.entry_checks import Trust
from ledger.operations import bootstrap
from ledger.proofs.signing.keys import APP, AppKey, Keyring
from tests.audit.verification.lived import told, verified
from tests.journal.putting import UNDER, rename
from tests.log.test_integrator import resigned
from tests.opening import KEY

PAPER = DocumentRef(printed="Quyết định 05/QĐ-VP")
NEW = AppKey.new(KEY.name)


@pytest.fixture
def replaced(spoiled):
    """A ledger whose sixth event announces a key, which signs the next two."""
    spoiled.record(5)
    spoiled.stand.journal.decide(
        Log,
        LOG_STREAM,
        lambda log: log.replace_key(NEW.vkey, signing=KEY.vkey, document=PAPER, reason="định kỳ"),
        under=UNDER,
    )
    follow(spoiled, NEW)
    return spoiled


def follow(logged, key, **how):
    """Record two events with another key, on a host that also has the first public key."""
    (folder := logged.directory.with_name("host-keys")).mkdir(exist_ok=True)
    (folder / "app-first.vkey").write_text(KEY.vkey)
    ring = Keyring(folder, {APP: key.text()})
    with closing(bootstrap.open_ledger(logged.stand.service, ring, pool=1, **how)) as ledger:
        for _ in range(2):
            ledger.journal.decide(Unit, "unit/U1", rename, under=UNDER)


def test_who_was_told_of_the_first_key_learns_of_the_next_from_the_ledger(replaced):
    assert replaced.round() == set()
    assert replaced.view.size() == 8
    assert verified(replaced).code == 0
    assert f"# thidua-app {NEW.vkey}" in replaced.view.policy_text().decode()


def test_a_replaced_key_signs_nothing_more(replaced):
    resigned(replaced, 8, lambda entry: entry.replace(NEW.k, KEY.k))
    with pytest.raises(Alarm, match=f"sự kiện số 8: khóa {KEY.k} không được ký ở đây"):
        replaced.round()
    says = f"ký bằng khóa {KEY.k}; từ sự kiện số 7 chỉ khóa {NEW.k} được ký"
    assert ("entries", "vị trí 8", says) in [
        ("entries", *found[1:]) for found in told(verified(replaced))
    ]


def test_a_service_of_an_older_release_cannot_go_on_with_a_replaced_key(replaced, monkeypatch):
    """It never asks which key signs. What it signed would be called tampered for ever."""
    monkeypatch.setattr(SignedEntries, "_expect_known", lambda *_: KEY)
    for _ in range(2):
        with pytest.raises(OperationalError, match=f"{KEY.k} đã được thay bằng khóa {NEW.k}"):
            replaced.stand.journal.decide(Unit, "unit/U1", rename, under=UNDER)
    monkeypatch.undo()
    follow(replaced, NEW)
    assert replaced.round() == set()
    assert verified(replaced).code == 0


def test_a_key_signs_nothing_before_it_was_announced(replaced):
    resigned(replaced, 5, lambda entry: entry.replace(KEY.k, NEW.k), NEW)
    with pytest.raises(Alarm) as alarm:
        replaced.round()
    assert (alarm.value.code, alarm.value.position) == ("APP_KEY", 5)
    assert verified(replaced).code == 1


def test_a_forged_announcement_makes_no_key_known(replaced):
    stranger = AppKey.new(KEY.name)
    resigned(replaced, 6, lambda entry: entry, stranger)
    with pytest.raises(Alarm) as alarm:
        replaced.round()
    assert (alarm.value.code, alarm.value.position) == ("SIGNATURE", 6)
    assert verified(replaced).code == 1


def test_a_key_that_announced_itself_must_be_told_from_outside(spoiled):
    spoiled.record(5)
    ring = Keyring(Path("/nonexistent"), {APP: NEW.text()})
    with closing(bootstrap.open_ledger(spoiled.stand.owner, ring, pool=1, recovers=True)) as ledger:
        ledger.journal.decide(
            Log,
            LOG_STREAM,
            lambda log: log.recover_key(NEW.vkey, lost=KEY.k, document=PAPER, reason="mất máy"),
            under=UNDER,
        )
    follow(spoiled, NEW)
    with pytest.raises(Alarm, match=f"mục ký bằng khóa lạ {NEW.k}"):
        spoiled.round()
    both = Trust(KEY.origin, {key.k: key.verifier.public for key in (KEY, NEW)})
    assert spoiled.round(integrator=spoiled.integrator(trust=both)) == set()
    verdict = verified(spoiled, apps=[KEY.verifier, NEW.verifier])
    assert verdict.code == 0
    assert any(f"khóa {KEY.k} đã mất" in remark for remark in verdict.remarks)
