"""The verifier of evidence bundles: all checks in order, and the command line.

    python verify.py GÓI.zip --policy CHÍNH_SÁCH [--pin ĐIỂM_KIỂM] [--max-age NGÀY] [--json]
                     [--account]

It checks the manifest, the checkpoint, the reader's own checkpoint, each event, the streams, the
times, the timestamp, and the recomputed score. It checks everything that can be read, and trusts
nothing in the bundle. It also accepts an archive of a case's bundles (see `archive`).

A bundle is a zip of events, with proofs that they are in a transparency log (a Merkle tree). A
checkpoint is the log's signed size and root. The policy lists the keys that the reader trusts, and
a pin is a checkpoint that the reader saved earlier. An account is the events told as prose.
"""

import argparse
import sys
import time
from collections.abc import Sequence
from dataclasses import dataclass
from hashlib import sha256
from pathlib import Path
from typing import NamedTuple

from ledger.audit.evidence.account import report_of
from ledger.audit.evidence.app_keys import check_keys, with_announced_keys
from ledger.audit.evidence.archive import INDEX, check_archive
from ledger.audit.evidence.checkpoint_checks import (
    CHECKPOINT,
    Tree,
    VerifierTrust,
    check_age,
    check_pin,
    parse_trust,
    tree_of,
    witnessed_sizes,
)
from ledger.audit.evidence.claims import check_erased, check_making_event
from ledger.audit.evidence.events import BundleEvent, EventChecks, check_streams
from ledger.audit.evidence.findings import SOUND, TAMPERED, UNDECIDED, BundleFindings
from ledger.audit.evidence.last_entries import check_last_entries
from ledger.audit.evidence.manifest import MANIFEST, Manifest
from ledger.audit.evidence.phrases import Glossary
from ledger.audit.evidence.result import check_result
from ledger.audit.evidence.stamps import check_stamp
from ledger.audit.evidence.times import check_times, format_posix_time
from ledger.audit.evidence.zip import MAX_BUNDLE_BYTES, unpack_zip
from ledger.kernel.system_errors import os_error_reason
from ledger.proofs.merkle.policy import printable
from ledger.proofs.merkle.strict_parsing import MAX_TEXT_BYTES, MalformedText
from ledger.proofs.signing.entry import ledger_name_of
from ledger.proofs.signing.signatures import verify

LIMITS = (
    "gói chứng minh các sự kiện đã trình là thật, đúng thứ tự, không bị sửa; không chứng minh rằng "
    "ngoài các chuỗi đã trình đủ thì không còn sự kiện nào khác, cũng không chứng minh điều người "
    "ghi đã ghi là đúng sự thật"
)
"""What such a proof cannot show; printed for every bundle whose checkpoint can be parsed."""


@dataclass(frozen=True)
class VerifierInput:
    """What the reader provides from outside the bundle: trusted keys and an earlier checkpoint.

    `max_age` and `now` are in seconds, `now` in POSIX time; `tsa` are the certificates (PEM) of
    time-stamping authorities.
    """

    policy: bytes
    pin: bytes | None = None
    consistency: bytes | None = None
    max_age: int | None = None
    now: int = 0
    tsa: bytes | None = None


def check_bundle(data: bytes, asked: VerifierInput) -> BundleFindings:
    """Return all findings about a bundle or an archive. Never raises because of its content."""
    findings = BundleFindings()
    try:
        trust = parse_trust(asked.policy, verify)
    except MalformedText as malformed:
        findings.add(UNDECIDED, "chính sách", malformed)
        return findings
    for warning in trust.policy.warnings():
        findings.remark("chính sách", warning)
    try:
        parts = unpack_zip(data)
    except MalformedText as malformed:
        findings.add(UNDECIDED, "gói", malformed)
        return findings
    if INDEX in parts and MANIFEST not in parts:
        check_archive(
            parts,
            lambda content, report: _check_single_bundle(content, asked, trust, report),
            findings,
        )
    else:
        _check_single_bundle(parts, asked, trust, findings)
    return findings


def _check_single_bundle(
    bundle: bytes | dict[str, bytes],
    inputs: VerifierInput,
    trust: VerifierTrust,
    findings: BundleFindings,
) -> list[BundleEvent]:
    """Add the findings about one bundle, packed or not; return its readable events."""
    try:
        parts = unpack_zip(bundle) if isinstance(bundle, bytes) else bundle
        manifest = Manifest.parse(parts.get(MANIFEST, b""))
    except MalformedText as malformed:
        findings.add(UNDECIDED, "gói", malformed)
        return []
    _check_files(parts, manifest, findings)
    tree = None
    if CHECKPOINT in parts:
        tree = tree_of(parts[CHECKPOINT], CHECKPOINT, trust, findings)
    if tree is not None:
        _check_origin_and_size(tree, manifest, findings)
        if inputs.max_age is not None:
            check_age(tree, inputs.now, inputs.max_age, findings)
        if inputs.pin is not None:
            check_pin(inputs.pin, inputs.consistency, parts, tree, trust, findings)
    extended_trust = with_announced_keys(parts, ledger_name_of(manifest.origin), trust)
    events = EventChecks(parts, manifest, extended_trust, tree, findings).check_all()
    check_keys(events, findings)
    check_streams(events, manifest, findings)
    check_making_event(events, manifest, findings)
    check_erased(events, manifest, findings)
    if tree is None:
        check_times(events, (), {}, findings)
    else:
        ends = check_last_entries(parts, tree, extended_trust, findings)
        check_times(events, witnessed_sizes(parts, tree, trust, findings), ends, findings)
        check_stamp(parts, tree, inputs.tsa, findings)
    check_result(parts, events, manifest, findings)
    if tree is not None:
        _add_summary_remarks(tree, events, findings)
    findings.checked.append((manifest.making_position, events))
    return events


def _check_files(parts: dict[str, bytes], manifest: Manifest, findings: BundleFindings) -> None:
    """Report parts that are missing, not listed, or different from the manifest."""
    for name in sorted((parts.keys() | manifest.files.keys()) - {MANIFEST}):
        if name not in parts:
            findings.add(TAMPERED, name, "danh mục nêu mà gói không có")
        elif name not in manifest.files:
            findings.add(TAMPERED, name, "gói có mà danh mục không nêu")
        elif sha256(parts[name]).hexdigest() != manifest.files[name]:
            findings.add(TAMPERED, name, "khác với mã SHA-256 trong danh mục")
    if CHECKPOINT not in parts:
        findings.add(TAMPERED, CHECKPOINT, "gói không có điểm kiểm")


def _check_origin_and_size(tree: Tree, manifest: Manifest, findings: BundleFindings) -> None:
    """Compare the log and size in the manifest with those of the checkpoint."""
    checkpoint = tree.checkpoint
    if (checkpoint.origin, checkpoint.size) != (manifest.origin, manifest.size):
        findings.add(TAMPERED, MANIFEST, "nhật ký hoặc kích thước khác với điểm kiểm")


def _add_summary_remarks(
    tree: Tree, events: Sequence[BundleEvent], findings: BundleFindings
) -> None:
    """Add remarks on what was checked, who vouches for it, and what it does not prove."""
    checkpoint = tree.checkpoint
    findings.remark(
        "gói",
        f"{len(events)} sự kiện, dưới điểm kiểm {checkpoint.size} sự kiện của {checkpoint.origin}",
    )
    witness_times = tree.opened.cosigning_times if tree.opened is not None else {}
    for name, seconds in witness_times.items():
        findings.remark("nhân chứng", f"{printable(name)} đồng ký lúc {format_posix_time(seconds)}")
    if tree.opened is not None and not witness_times:
        findings.remark("nhân chứng", "chính sách không đòi hỏi nhân chứng nào: chỉ nhật ký tự ký")
    findings.remark("giới hạn", LIMITS)


def main(argv: Sequence[str] | None = None, words: Glossary | None = None) -> int:
    """Verify the bundle named on the command line; return the exit status.

    `--account` is offered only with a glossary (`words`), which the standalone `verify.py` embeds.
    """
    sys.stdout.reconfigure(encoding="utf-8", errors="replace")  # type: ignore[union-attr]
    parser = argparse.ArgumentParser(
        prog="verify.py",
        description="Kiểm chứng một gói hoặc cả bộ chứng cứ của Sổ cái thi đua, không cần mạng.",
        epilog="Mã thoát: 0 đúng; 1 đã bị sửa; 2 không kết luận được; 3 không đáng tin; "
        "4 nhật ký rẽ nhánh hoặc lùi lại; 5 đúng, có phần đã xóa theo quyết định.",
    )
    parser.register("action", None, _OneValue)
    parser.add_argument("bundle", metavar="GÓI.zip")
    parser.add_argument("--policy", required=True, help="tệp chính sách, lấy từ ngoài gói")
    parser.add_argument("--pin", help="điểm kiểm người kiểm chứng đã giữ từ trước")
    parser.add_argument("--consistency", help="bằng chứng nhất quán giữa điểm kiểm đó và gói")
    parser.add_argument("--max-age", type=_days, help="điểm kiểm cũ nhất được nhận, tính bằng ngày")
    parser.add_argument("--tsa", help="chứng thư gốc (PEM) của nơi cấp dấu thời gian được tin cậy")
    parser.add_argument("--json", action="store_true", help="in kết quả dạng JSON")
    if words:
        parser.add_argument("--account", action="store_true", help="in cả bản tường thuật")
    options = parser.parse_args(argv)
    if options.consistency is not None and options.pin is None:
        parser.error("--consistency chỉ dùng cùng --pin")
    outside = VerifierInputPaths(options.policy, options.pin, options.consistency, options.tsa)
    findings = verify_bundle_file(options.bundle, outside, options.max_age, int(time.time()))
    sys.stdout.write(
        report_of(findings, words if words and options.account else None, as_json=options.json)
    )
    return findings.code


class _OneValue(argparse.Action):
    """Stores an option's value, and refuses a second one, which would hide the first."""

    def __call__(
        self,
        parser: argparse.ArgumentParser,
        namespace: argparse.Namespace,
        values: object,
        option_string: str | None = None,
    ) -> None:
        if getattr(namespace, self.dest) is not None:
            parser.error(f"{option_string} chỉ nhận một giá trị")
        setattr(namespace, self.dest, values)


class VerifierInputPaths(NamedTuple):
    """The paths of the files that the reader provides from outside the bundle."""

    policy: str
    pin: str | None = None
    consistency: str | None = None
    tsa: str | None = None


def verify_bundle_file(
    bundle: str, outside: VerifierInputPaths, max_age: int | None, now: int
) -> BundleFindings:
    """Return the findings about a bundle's file; an unreadable file is a finding too.

    `max_age` is in days, `now` in seconds of POSIX time.
    """
    read_errors = BundleFindings()

    def content(path: str | None, most: int) -> bytes | None:
        if path is None:
            return None
        try:
            with Path(path).open("rb") as file:
                data = file.read(most + 1)
        except (OSError, ValueError) as error:
            says = os_error_reason(error) if isinstance(error, OSError) else error
            read_errors.add(UNDECIDED, path, f"không đọc được: {says}")
            return None
        if len(data) > most:
            read_errors.add(UNDECIDED, path, f"lớn quá {most} byte")
        return data

    data = content(bundle, MAX_BUNDLE_BYTES)
    policy, pin, proof, roots = (content(path, MAX_TEXT_BYTES) for path in outside)
    if read_errors.code != SOUND or data is None or policy is None:
        return read_errors
    seconds = None if max_age is None else max_age * 86_400
    return check_bundle(data, VerifierInput(policy, pin, proof, seconds, now, roots))


def _days(text: str) -> int:
    if not text.isascii() or not text.isdigit() or len(text) > 6:  # noqa: PLR2004 - ages
        raise argparse.ArgumentTypeError(f"không phải số ngày: {text!r}")
    return int(text)
