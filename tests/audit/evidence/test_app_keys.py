"""Which key of the application signs which event of a bundle."""

from types import SimpleNamespace

from ledger.audit.evidence.app_keys import KEY_RECOVERED_TOPIC, KEY_REPLACED_TOPIC, check_keys
from ledger.audit.evidence.findings import TAMPERED, BundleFindings
from ledger.proofs.signing.keys import AppKey
from tests.opening import KEY

NEW = AppKey.new(KEY.name)


def event(position, signer, topic="unit.renamed.v1", **facts):
    entry = SimpleNamespace(k=signer.k)
    return SimpleNamespace(position=position, entry=entry, topic=topic, facts=facts)


def checked(*events):
    findings = BundleFindings()
    check_keys(events, findings)
    return findings


def test_a_key_signs_from_its_announcement_until_the_next():
    announced = event(2, KEY, KEY_REPLACED_TOPIC, app=NEW.vkey, before=KEY.k)
    assert checked(event(1, KEY), announced, event(3, NEW)).code == 0
    found = checked(event(1, KEY), announced, event(3, NEW), event(4, KEY))
    assert found.code == TAMPERED
    assert f"từ sự kiện 3 chỉ khóa {NEW.k} được ký" in found.text()


def test_a_key_that_announced_itself_is_told_each_time():
    announced = event(2, NEW, KEY_RECOVERED_TOPIC, app=NEW.vkey, before=KEY.k)
    found = checked(event(1, KEY), announced, event(3, NEW))
    assert found.code == 0
    assert f"khóa {KEY.k} đã mất" in found.text()
