"""Check the digital signatures of PDFs in a worker process, which reports on each file it gets.

It first receives a `TrustStore`, then the files. Each file is read in a fork with its own limits,
so a damaged one affects no other.

A PDF is changed by appending a revision, and a signature covers the file only up to some byte (its
"end"). A valid signature therefore does not prove that the pages shown are the signed ones. So the
file is also cut at each signature's end, and those pages are compared with the last revision's.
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

from ledger.proofs.paper_signatures.document_heading import parse_paper_head
from ledger.proofs.paper_signatures.page_digests import PdfRevision
from ledger.proofs.paper_signatures.report import PaperVerdict, PdfReport, TrustStore

_SIGNED = b"/ByteRange"
_TRAILER = re.compile(rb"startxref\s+\d+(?P<eof>\s+%%EOF[\s\0]{0,256})?")
_OBJECT = re.compile(rb"\d\s+obj\b")


def report_on(pdf: bytes, trust: TrustStore) -> PdfReport:
    """Return the report on a file. If it is damaged or encrypted, any exception may be raised."""
    # Viewers follow the last `startxref`, even without the `%%EOF` that the libraries look for.
    trailers = [*_TRAILER.finditer(pdf)]
    last_trailer = trailers[-1]
    if _OBJECT.search(pdf, last_trailer.end()):
        raise ValueError("the last update is cut off; a viewer may repair and show it")
    pdf = pdf[: last_trailer.end()] + (b"" if last_trailer["eof"] else b"\n%%EOF\n")
    last = PdfRevision(pdf)
    pages = sha256(b"".join(last.pages)).hexdigest()
    report = PdfReport("UNSIGNED", pages=pages, covered_pages=last.covered_pages())
    with suppress(Exception):  # text that cannot be extracted does not spoil the verdict
        report = replace(report, head=parse_paper_head(*last.first_page()))
    with suppress(Exception):  # the first section of a linearized file is no revision
        report = replace(report, made_by=PdfRevision(pdf[: trailers[0].end()]).made_by())
    # `boxes` are the signature fields on the pages; an empty one has the end 0.
    visible_ends = {box.signed_end for box in last.boxes} - {0}
    # A `/ByteRange` alone is no sign of a signature if it may belong to an attached PDF.
    if visible_ends or last.has_signatures() or (_SIGNED in pdf and not last.has_attachments()):
        return _with_signatures_checked(report, pdf, last, visible_ends, trust)
    return report


def _with_signatures_checked(
    report: PdfReport, pdf: bytes, last: PdfRevision, visible_ends: set[int], trust: TrustStore
) -> PdfReport:
    """Add to `report` the signatures, the pages that changed since signing, and the verdict."""
    from ledger.proofs.paper_signatures.signature_checks import check_signatures  # noqa: PLC0415 — slow

    signatures = check_signatures(pdf, trust, visible_ends, last.objects_read())
    verdicts = {signature.report.verdict for signature in signatures}
    changed_pages: tuple[int, ...] = ()
    signed_ends = {signature.end for signature in signatures} - {0}
    if signed_ends and "BROKEN" not in verdicts:  # no verdict is worse, so comparing is needless
        revisions = {
            end: last if end == len(pdf) else PdfRevision(pdf[:end]) for end in signed_ends
        }
        changed_pages = last.changed_since(revisions, unread="UNREADABLE" in verdicts)
        if changed_pages:
            verdicts.add("CHANGED")
        elif last.is_ambiguous_since(revisions[min(signed_ends)]):
            verdicts.add("UNREADABLE")  # a viewer may show other pages than were compared
    # `PaperVerdict` lists the verdicts worst first, and the file gets the worst that applies.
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
        if _SIGNED in pdf:  # import the slow module once here, rather than in every fork
            import_module(f"{__package__}.signature_checks")
        if os.fork() == 0:  # the child, which always exits in this block
            try:
                resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
                resource.setrlimit(resource.RLIMIT_AS, (memory, memory))
                resource.setrlimit(resource.RLIMIT_CPU, (seconds, seconds + 1))
                caller.send_bytes(msgpack.encode(report_on(pdf, trust)))
                os._exit(0)
            finally:
                os._exit(1)
        _child_id, wait_status = os.wait()
        status = os.waitstatus_to_exitcode(wait_status)  # negative: the signal that ended it
        if -status in {signal.SIGKILL, signal.SIGTERM}:
            return  # stopped from outside: the file must not be remembered as unreadable
        if status:
            caller.send_bytes(msgpack.encode(PdfReport("UNREADABLE")))


if __name__ == "__main__":
    main(int(sys.argv[1]), int(sys.argv[2]))
