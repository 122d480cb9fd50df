"""An appointed witness: one that cosigns all logs of an operator without being told their keys.

A log is a signed Merkle tree over a ledger's events, and a witness is a service that cosigns its
root. The log's policy file (C2SP tlog-policy) lists the witnesses and the quorum that must cosign.

The witness gives the operator one file with its address, its public key and a secret. Each log's
policy then has an address of its own for that witness, which ends with a "voucher":

    <address>/logs/<the log's public key, base64url>/<HMAC-SHA-256 of that key under the secret>

So every ordinary tlog-witness request introduces the log's key. The address may be public, since
it vouches for that key only. A successor log has another name and key, and so another address.
"""

import hmac
import json
import re
import tomllib
from base64 import urlsafe_b64decode, urlsafe_b64encode
from contextlib import suppress
from dataclasses import asdict, dataclass, field, fields
from pathlib import Path
from typing import Self
from urllib.parse import urlsplit

from ledger.kernel import durable
from ledger.log.alarm import CannotRun
from ledger.log.beginning import policy_file
from ledger.log.guard import policy_of
from ledger.log.view import INDEPENDENT, SAME_OPERATOR, WITNESS_COMMENT, LogView
from ledger.log.web import OK, NoAnswer, join_url, send_request
from ledger.proofs.merkle.cosignature import COSIGNATURE
from ledger.proofs.merkle.keys import VerifierKey
from ledger.proofs.merkle.policy import NO_QUORUM, Policy
from ledger.proofs.merkle.strict_parsing import MerkleError

APPOINTED = "nhan-chung-chung"
"""The name of the appointed witness in a policy."""
_GROUP = "du-ca-nhan-chung-chung"
_MAX_NAME_LENGTH = 100


@dataclass(frozen=True, slots=True)
class Appointment:
    """What an operator needs to have its logs cosigned. Raises CannotRun if it is invalid."""

    address: str
    key: str
    secret: str = field(repr=False)
    called: str
    """The office that runs the witness, as pages name it."""
    independent: bool = False
    """Whether that office is another one than the ledgers' operator."""

    def __post_init__(self) -> None:
        """Refuse what could not stand in a policy."""
        faults = []
        if not _is_address(self.address):
            faults.append("địa chỉ của nhân chứng phải có dạng http://máy:cổng hoặc https://máy")
        if not _is_witness(self.key):
            faults.append("key phải là khóa công khai của một nhân chứng")
        name = self.called
        if not name.strip() or len(name) > _MAX_NAME_LENGTH or not name.isprintable():
            faults.append(
                f"cần tên cơ quan giữ nhân chứng (--called): một dòng, "
                f"tối đa {_MAX_NAME_LENGTH} ký tự"
            )
        if faults:
            raise CannotRun("; ".join(faults))

    @classmethod
    def parse(cls, content: bytes, place: str) -> Self:
        """Parse a file that `text` wrote. Raises CannotRun, naming `place`, if it is not one."""
        with suppress(ValueError):
            values = tomllib.loads(content.decode())
            if {k: type(v) for k, v in values.items()} == {f.name: f.type for f in fields(cls)}:
                return cls(**values)
        raise CannotRun(f"{place} không phải tệp do «thidua witness --invite» in ra")

    def text(self) -> str:
        """Return the content of the file, in TOML; it holds the secret."""
        items = asdict(self).items()
        return "".join(f"{k} = {json.dumps(v, ensure_ascii=False)}\n" for k, v in items)

    def address_for(self, log: str) -> str:
        """Return the witness's submission prefix for the log with this public key."""
        encoded_key = urlsafe_b64encode(log.encode()).decode()
        return join_url(self.address, f"logs/{encoded_key}/{_voucher(self.secret, encoded_key)}")

    def expect_answer(self) -> None:
        """Raise CannotRun unless this witness answers at the address and accepts the secret."""
        try:
            answer = send_request(join_url(self.address_for(self.key), "key"))
        except NoAnswer as away:
            reason = str(away).rpartition("/key: ")[2]
            raise CannotRun(f"không gặp được nhân chứng ở {self.address}: {reason}") from None
        # The witness answers with its public key; `words` is the body, cut to 300 characters.
        if answer.status != OK or answer.words() != self.key[:300]:
            raise CannotRun(
                f"ở {self.address} không phải nhân chứng đã in tệp này, hoặc tệp đã cũ "
                f"({answer.status} {answer.words()})"
            )

    def add_to_policy(self, view: LogView, origin: str) -> None:
        """Add the witness to a log's policy, and require it besides the existing quorum.

        It replaces an earlier appointed witness. Raises PolicyUnusable if the policy cannot be
        read, and MerkleError if the new one would not be valid.
        """
        policy = policy_of(view)
        before = view.policy_text() or b""
        logs = [key for key in policy.logs if key.name == origin]
        if not logs:
            raise MerkleError(f"chính sách không có nhật ký {origin}")
        # If the policy already lists this key, the witness keeps the name that it has there.
        listed_names = (name for name, key in policy.witnesses.items() if key.text() == self.key)
        name = next(listed_names, APPOINTED)
        kind = INDEPENDENT if self.independent else SAME_OPERATOR
        entry = [
            f"{WITNESS_COMMENT}{name} {kind} {self.called}",
            f"witness {name} {self.key} {self.address_for(logs[0].text())}",
        ]
        is_new = name not in policy.witnesses
        lines = []
        for line in before.decode("utf-8", "surrogateescape").split("\n"):
            words = line.split()
            if words[:2] == ["witness", name]:
                lines += entry
            elif words[:1] == ["quorum"] and is_new:
                lines += entry + _quorum_lines(policy.quorum, name)
            elif not line.startswith(f"{WITNESS_COMMENT}{name} "):  # `entry` has the new comment
                lines.append(line)
        after = "\n".join(lines).encode("utf-8", "surrogateescape")
        if after != before:
            Policy.parse(after)
            durable.replace(policy_file(view.directory), after)


def _quorum_lines(old_quorum: str, witness: str) -> list[str]:
    """Return the lines of a policy that require a witness in addition to the old quorum."""
    if old_quorum == NO_QUORUM:
        return [f"quorum {witness}"]
    return [f"group {_GROUP} all {old_quorum} {witness}", f"quorum {_GROUP}"]


def appointed_witness_address(view: LogView) -> str | None:
    """Return the address of the appointed witness in a log's policy; None if it has none."""
    with suppress(MerkleError):
        if (policy := view.policy()) and APPOINTED in policy.urls:
            return policy.urls[APPOINTED].partition("/logs/")[0]
    return None


def remove_appointed_witness(view: LogView) -> None:
    """Undo `Appointment.add_to_policy`. Raises CannotRun if a hand-edited policy depends on it."""
    policy = policy_of(view)
    file = policy_file(view.directory)
    # A line that starts with a key is replaced by the value; "" deletes it.
    replacements = {f"witness {APPOINTED}": "", f"{WITNESS_COMMENT}{APPOINTED}": ""}
    replacements[f"quorum {APPOINTED}"] = f"quorum {NO_QUORUM}\n"
    if (group := policy.groups.get(_GROUP)) and group.members[1:] == (APPOINTED,):
        old_quorum = group.members[0]  # the group is as `_quorum_lines` wrote it
        replacements |= {f"group {_GROUP}": "", f"quorum {_GROUP}": f"quorum {old_quorum}\n"}
    text = "".join(
        next((new for old, new in replacements.items() if re.match(rf"{old}\s", line)), line)
        for line in file.read_text("utf-8", "surrogateescape").splitlines(keepends=True)
    )
    with suppress(MerkleError):
        if APPOINTED not in Policy.parse(text).witnesses:
            return durable.replace(file, text.encode("utf-8", "surrogateescape"))
    raise CannotRun(f"{file} đã được sửa tay: hãy tự bỏ {APPOINTED} khỏi các dòng của tệp đó")


def secret_file(directory: Path) -> Path:
    """Return where a witness keeps the secret of its appointments."""
    return directory / "witness" / "secret"


def vouched_key(secret: str, encoded_key: str, voucher: str) -> VerifierKey | None:
    """Return the key in an address of `address_for`; None if it was not made with the secret."""
    if secret and hmac.compare_digest(voucher.encode(), _voucher(secret, encoded_key).encode()):
        with suppress(ValueError, MerkleError):
            return VerifierKey.parse(urlsafe_b64decode(encoded_key).decode())
    return None


def _voucher(secret: str, encoded_key: str) -> str:
    return hmac.digest(secret.encode(), encoded_key.encode(), "sha256").hex()


def _is_address(address: str) -> bool:
    with suppress(ValueError):
        parts = urlsplit(address)
        plain = address.isascii() and address.isprintable() and not set(address) & set(" ?#@")
        return (
            plain and parts.scheme in {"http", "https"} and bool(parts.hostname) and parts.port != 0
        )
    return False


def _is_witness(key: str) -> bool:
    with suppress(MerkleError):
        return VerifierKey.parse(key).algorithm == COSIGNATURE
    return False
