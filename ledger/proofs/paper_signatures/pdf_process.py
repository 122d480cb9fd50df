"""Check PDFs in a worker process: it receives a `TrustStore`, then files, and reports on each.

Each file is read in a fork with its own limits, so a damaged one affects no other.
"""

import os
import re
import resource
import signal
import sys
from contextlib import suppress
from hashlib import sha256
from importlib import import_module
from multiprocessing.connection import Connection
from typing import get_args

from msgspec import msgpack
from msgspec.structs import replace

from ledger.proofs.paper_signatures.heads import head_in
from ledger.proofs.paper_signatures.page_digests import PdfRevision
from ledger.proofs.paper_signatures.report import PaperVerdict, PdfReport, TrustStore

_SIGNED = b"/ByteRange"
_END = re.compile(rb"startxref\s+\d+(\s+%%EOF[\s\0]{0,256})?")
_OBJECT = re.compile(rb"\d\s+obj\b")


def report_on(pdf: bytes, trust: TrustStore) -> PdfReport:
    """Return the report on a file. If it is damaged or encrypted, any exception may be raised."""
    # Viewers follow the last `startxref`, even without the mark that the libraries look for.
    ends = [*_END.finditer(pdf)]
    if _OBJECT.search(pdf, ends[-1].end()):
        raise ValueError("the last update is cut off; a viewer may repair and show it")
    pdf = pdf[: ends[-1].end()] + (b"" if ends[-1][1] else b"\n%%EOF\n")
    last = PdfRevision(pdf)
    pages = sha256(b"".join(last.pages)).hexdigest()
    report = PdfReport("UNSIGNED", pages=pages, covered_pages=last.covered_pages())
    with suppress(Exception):  # text that cannot be extracted does not spoil the verdict
        report = replace(report, head=head_in(*last.first_page()))
    with suppress(Exception):  # the first section of a linearized file is no revision
        report = replace(report, made_by=PdfRevision(pdf[: ends[0].end()]).made_by())
    visible_ends = {box.signed for box in last.boxes} - {0}
    # An attached paper's signatures are not this one's.
    if not (
        visible_ends or last.has_signatures() or (_SIGNED in pdf and not last.has_attachments())
    ):
        return report

    from ledger.proofs.paper_signatures.signature_checks import check_signatures  # noqa: PLC0415 — slow

    signatures = check_signatures(pdf, trust, visible_ends, last.objects_read())
    verdicts = {signature.report.verdict for signature in signatures}
    signed_ends = (
        {signature.end for signature in signatures} - {0} if "BROKEN" not in verdicts else ()
    )
    revisions = {end: last if end == len(pdf) else PdfRevision(pdf[:end]) for end in signed_ends}
    changed_pages = (
        last.changed_since(revisions, unread="UNREADABLE" in verdicts) if revisions else ()
    )
    if changed_pages:
        verdicts.add("CHANGED")
    elif revisions and last.is_ambiguous_since(revisions[min(revisions)]):
        verdicts.add("UNREADABLE")
    return replace(
        report,
        verdict=min(verdicts, key=get_args(PaperVerdict).index, default="UNSIGNED"),
        signatures=tuple(signature.report for signature in signatures),
        changed_pages=changed_pages,
    )


def main(memory: int, seconds: int) -> None:
    """Answer on standard input, which is a socket, until it is closed."""
    caller = Connection(0)
    trust = msgpack.decode(caller.recv_bytes(), type=TrustStore)
    while pdf := caller.recv_bytes():
        if _SIGNED in pdf:  # once for all forks
            import_module(f"{__package__}.signature_checks")
        if not os.fork():
            try:
                resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
                resource.setrlimit(resource.RLIMIT_AS, (memory, memory))
                resource.setrlimit(resource.RLIMIT_CPU, (seconds, seconds + 1))
                caller.send_bytes(msgpack.encode(report_on(pdf, trust)))
                os._exit(0)
            finally:
                os._exit(1)
        status = os.waitstatus_to_exitcode(os.wait()[1])
        if -status in {signal.SIGKILL, signal.SIGTERM}:
            return  # stopped from outside: the file must not be remembered as unreadable
        if status:
            caller.send_bytes(msgpack.encode(PdfReport("UNREADABLE")))


if __name__ == "__main__":
    main(int(sys.argv[1]), int(sys.argv[2]))
