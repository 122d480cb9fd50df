"""Work out from an evidence bundle which application key may sign which events.

A bundle is a set of files (`parts`) with which an outsider verifies events. For each event it has
the stored bytes (`.state`), a `.salt`, and an `.entry` that the application signed. The entry holds
the id of the signing key (`k`) and a salted hash of the stored bytes (`c`).

The verifier's trust policy names the first key. A later key is trusted if a trusted key signed the
event that announces it. If a key was lost, the new one announced itself; then the policy must name
that key too.
"""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace

from ledger.audit.evidence.checkpoint_checks import VerifierTrust
from ledger.audit.evidence.events import BundleEvent, hex_line
from ledger.audit.evidence.findings import TAMPERED, BundleFindings
from ledger.audit.evidence.json_text import json_object
from ledger.proofs.merkle.keys import VerifierKey
from ledger.proofs.merkle.strict_parsing import MalformedText, MerkleError
from ledger.proofs.signing.entry import Entry, commitment_to

KEY_REPLACED_TOPIC = "log.app-key-replaced.v1"
KEY_RECOVERED_TOPIC = "log.app-key-recovered.v1"
SUCCESSOR_LOG_TOPIC = "log.successor-begun.v1"
_LOG_STREAM = "log/1"


def with_announced_keys(
    parts: Mapping[str, bytes], ledger: str, trust: VerifierTrust
) -> VerifierTrust:
    """Return `trust` plus the keys that trusted keys announced in the ledger named `ledger`."""
    # The names hold event positions. Go in their order, because each key vouches for the next.
    for name in sorted(parts, key=lambda name: (len(name), name)):
        may_announce_key = name.endswith(".state") and KEY_REPLACED_TOPIC.encode() in parts[name]
        if not may_announce_key:
            continue
        # A malformed or incomplete event adds no key. Reporting it is left to the event checks.
        with suppress(MerkleError, KeyError, TypeError, AttributeError):
            if not _is_signed_by_trusted_key(parts, name, ledger, trust):
                continue
            event = json_object(parts[name], name)
            if event["topic"] == KEY_REPLACED_TOPIC and event["stream"] == _LOG_STREAM:
                new_key = VerifierKey.parse(event["facts"]["app"])
                trust = replace(trust, apps=(*trust.apps, new_key))
    return trust


def _is_signed_by_trusted_key(
    parts: Mapping[str, bytes], state_name: str, ledger: str, trust: VerifierTrust
) -> bool:
    """Return whether a trusted key signed an event's entry, and that entry matches its bytes."""
    stem = state_name.removesuffix(".state")
    entry = Entry.parse(parts[f"{stem}.entry"])
    signer = trust.app_key(entry.k, ledger)
    salt = hex_line(parts[f"{stem}.salt"], state_name)
    if signer is None or not trust.verify(signer.public, entry.message(ledger), entry.sig):
        return False
    return commitment_to(salt, parts[state_name]) == entry.c


def check_keys(events: Sequence[BundleEvent], findings: BundleFindings) -> None:
    """Report as tampering each event not signed with the last announced key, if any.

    Also add a remark, which is no failure, for each lost key and each restore from a backup.
    `events` are in order of position.
    """
    required_key_id = ""  # Empty until an event announces a key.
    required_from = 0
    for event in events:
        location = f"sự kiện {event.position}"  # "event <position>"
        if event.topic == KEY_RECOVERED_TOPIC:
            # The old key is lost, so the new one already signs its own announcement.
            required_key_id = _announced_key_id(event)
            required_from = event.position
            _remark_on_lost_key(event, required_key_id, location, findings)
        if required_key_id and event.entry.k != required_key_id:
            # "Signed with key A; from event N on, only key B may sign."
            message = (
                f"ký bằng khóa {event.entry.k}; "
                f"từ sự kiện {required_from} chỉ khóa {required_key_id} được ký"
            )
            findings.add(TAMPERED, location, message)
        if event.topic == KEY_REPLACED_TOPIC:
            # The old key signs the announcement, so the new one starts with the next event.
            required_key_id = _announced_key_id(event)
            required_from = event.position + 1
        if event.topic == SUCCESSOR_LOG_TOPIC:
            _remark_on_restore(event, location, findings)


def _remark_on_lost_key(
    event: BundleEvent, new_key_id: str, location: str, findings: BundleFindings
) -> None:
    """Remark that a key was lost, and a new one announced itself without the old one signing."""
    message = f"khóa {event.facts.get('before')} đã mất, khóa {new_key_id} tự công bố"
    findings.remark(location, f"{message}; không có chữ ký của khóa cũ")


def _remark_on_restore(event: BundleEvent, location: str, findings: BundleFindings) -> None:
    """Remark that the ledger was restored from a backup, and lacks the old log's later events."""
    old_log = event.facts.get("before")
    last_shared_position = event.facts.get("position")
    message = f"sổ được phục hồi từ bản cũ hơn: thiếu những gì nhật ký {old_log} có sau sự kiện"
    findings.remark(location, f"{message} {last_shared_position}")


def _announced_key_id(event: BundleEvent) -> str:
    """Return the id of the key that an event announces; empty if that is not a key."""
    try:
        return VerifierKey.parse(str(event.facts.get("app"))).key_id.hex()
    except MalformedText:
        return ""
