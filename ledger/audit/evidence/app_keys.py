"""Which application key signs which events, as shown by an evidence bundle.

The reader's policy names the first key. A later key is trusted if a trusted key signed its
announcement. If a key was lost, the new one announced itself; then the policy must name that key
too.
"""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace

from ledger.audit.evidence.checkpoint_checks import VerifierTrust
from ledger.audit.evidence.events import Shown, hex_line
from ledger.audit.evidence.findings import TAMPERED, BundleFindings
from ledger.audit.evidence.json_text import json_object
from ledger.proofs.merkle.keys import VerifierKey
from ledger.proofs.merkle.reading import MalformedText, MerkleError
from ledger.proofs.signing.entry import Entry, commitment_to

REPLACED = "log.app-key-replaced.v1"
RECOVERED = "log.app-key-recovered.v1"
SUCCEEDED = "log.successor-begun.v1"


def with_announced(parts: Mapping[str, bytes], ledger: str, trust: VerifierTrust) -> VerifierTrust:
    """Add the keys that the bundle shows to be announced by trusted keys."""
    for name in sorted(parts, key=lambda name: (len(name), name)):
        if not name.endswith(".state") or REPLACED.encode() not in parts[name]:
            continue
        stem = name.removesuffix(".state")
        with suppress(MerkleError, KeyError, TypeError, AttributeError):
            entry = Entry.parse(parts[f"{stem}.entry"])
            signer = trust.app(entry.k, ledger)
            salt = hex_line(parts[f"{stem}.salt"], name)
            if (
                signer is None
                or not trust.verify(signer.public, entry.message(ledger), entry.sig)
                or commitment_to(salt, parts[name]) != entry.c
            ):
                continue
            announcement = json_object(parts[name], name)
            if announcement["topic"] == REPLACED and announcement["stream"] == "log/1":
                key = VerifierKey.parse(announcement["facts"]["app"])
                trust = replace(trust, apps=(*trust.apps, key))
    return trust


def check_keys(events: Sequence[Shown], findings: BundleFindings) -> None:
    """Find events signed with a replaced key; report keys and logs that no trusted key announced.

    `events` are in order of position.
    """
    valid_from, key_id = 0, ""
    for event in events:
        location = f"sự kiện {event.position}"
        if event.topic == RECOVERED:
            valid_from, key_id = event.position, _id_of(event)
            says = f"khóa {event.facts.get('before')} đã mất, khóa {key_id} tự công bố"
            findings.remark(location, f"{says}; không có chữ ký của khóa cũ")
        if key_id and event.entry.k != key_id:
            says = (
                f"ký bằng khóa {event.entry.k}; từ sự kiện {valid_from} chỉ khóa {key_id} được ký"
            )
            findings.add(TAMPERED, location, says)
        if event.topic == REPLACED:
            valid_from, key_id = event.position + 1, _id_of(event)
        if event.topic == SUCCEEDED:
            log, after = event.facts.get("before"), event.facts.get("position")
            says = f"sổ được phục hồi từ bản cũ hơn: thiếu những gì nhật ký {log} có sau sự kiện"
            findings.remark(location, f"{says} {after}")


def _id_of(event: Shown) -> str:
    """Return the id of the key that an event announces; empty if that is not a key."""
    try:
        return VerifierKey.parse(str(event.facts.get("app"))).key_id.hex()
    except MalformedText:
        return ""
