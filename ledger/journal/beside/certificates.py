"""Store the certificates (chứng thư) used to check signed PDFs, and cache the checks' reports.

Certificates change without an event. A cached result that depends on them must therefore have
`Certificates.version()` in its key or source. Files are identified by their SHA-256.
"""

from collections.abc import Iterable
from contextlib import suppress
from datetime import datetime
from pathlib import Path
from threading import BoundedSemaphore
from typing import NamedTuple

import psycopg
from msgspec import msgpack

from ledger.journal.read_tracing import ANY
from ledger.journal.recorder import LedgerRecorder
from ledger.proofs.paper_signatures.reader import pdf_reader
from ledger.proofs.paper_signatures.report import REPORT_VERSION, PdfReport
from ledger.proofs.paper_signatures.trust import TrustItem, items_of_folder, trust_store

_ANY_TRUST = str(REPORT_VERSION)
"""The cache version of a report on an unsigned PDF, which no certificate affects."""
_VERSION = (
    "select encode(sha256(coalesce(string_agg(sha256 || confirmed, '' order by sha256), '')"
    "::bytea), 'hex') from desk.certificates"
)
_STORED = "select kind, der, confirmed, person, at from desk.certificates order by at, sha256"
_ADD = (
    "insert into desk.certificates as c (sha256, kind, der, confirmed, person)"
    " values (%s, %s, %s, %s, %s) on conflict (sha256) do update"
    " set confirmed = true, person = excluded.person, at = now()"
    " where excluded.confirmed and not c.confirmed"
)
_PDFS = (
    "(select sha256, media_type, body from ledger.files union all select sha256, media_type, body"
    " from desk.uploads) f"
)
_CACHED = (
    f"select sha256, report from {_PDFS} left join desk.pdf_reports"
    " on file = sha256 and trust = any(%s)"
    " where sha256 = any(%s) and media_type = 'application/pdf'"
)
_CACHE = (
    "insert into desk.pdf_reports values (%s, %s, %s) on conflict (file)"
    " do update set trust = excluded.trust, report = excluded.report"
)
_READS = (ANY,)
"""Invalidates cached queries at any event. To notice a change sooner, they must use `version`."""
_AT_ONCE = 25
"""How many files `refresh_reports` reads before it releases `_READING`."""
_READING = BoundedSemaphore(2)
"""Limits the PDF-reading subprocesses that run at once, across all ledgers of this process."""


class StoredTrustItem(NamedTuple):
    """A certificate or revocation list, who added or confirmed it (None: the folder), and when."""

    item: TrustItem
    person: str | None
    at: datetime


class Certificates:
    """What a ledger trusts. Files of `folder` are copied to the database, and so into backups."""

    def __init__(self, recorder: LedgerRecorder, folder: Path | None = None) -> None:
        self._recorder, self.folder = recorder, folder
        self._copied_folder_state: object = None

    def version(self) -> str:
        """Return a text that changes with the certificates, for the keys of caches."""
        self.copy_folder()
        with self._recorder.reading(_READS) as connection:
            return f"{REPORT_VERSION}:{connection.execute(_VERSION).fetchall()[0][0]}"

    def stored_items(self) -> list[StoredTrustItem]:
        """Return all certificates and lists, the oldest first."""
        self.copy_folder()
        with self._recorder.reading(_READS) as connection:
            rows = connection.execute(_STORED, binary=True).fetchall()
        return [StoredTrustItem(TrustItem(*row[:3]), *row[3:]) for row in rows]

    def add(self, items: Iterable[TrustItem], person: str | None) -> None:
        """Store items. A stored one is updated only if it is now confirmed and was not before."""
        with self._recorder.reading(_READS) as connection, connection.transaction():
            if person is None:
                connection.execute("set local synchronous_commit = local")  # it is copied again
            for item in sorted(items):
                connection.execute(_ADD, (item.fingerprint, *item, person))

    def remove(self, fingerprint: str) -> None:
        """Remove an item."""
        with self._recorder.reading(_READS) as connection:
            connection.execute("delete from desk.certificates where sha256 = %s", (fingerprint,))

    def copy_folder(self) -> None:
        """Store what the folder holds, if it has changed. A failure is tried again next time."""
        with suppress(OSError, psycopg.DatabaseError):
            paths = [path for path in self.folder.iterdir() if path.exists()] if self.folder else []
            state = (
                self._recorder.history_generation(),
                {(path, path.stat().st_ctime_ns) for path in paths},
            )
            if paths and state != self._copied_folder_state:
                self.add(items_of_folder(self.folder)[0], None)
                self._copied_folder_state = state

    def reports(self, files: Iterable[str]) -> dict[str, PdfReport]:
        """Return a report for each of `files` that is a PDF, stored or uploaded to a form."""
        if not (files := [*files]):
            return {}
        version = self.version()
        reports = self._cached_reports(files, version)
        if unread := [file for file, report in reports.items() if report is None]:
            with (
                _READING,
                pdf_reader(trust_store(row.item for row in self.stored_items())) as read_pdf,
            ):
                for file in unread:
                    # Another request may have read it.
                    reports |= self._cached_reports([file], version)
                    if reports[file] is None and (body := self.pdf(file)):
                        reports[file] = report = read_pdf(body)
                        self._cache(file, version if report.signatures else _ANY_TRUST, report)
        return {file: report for file, report in reports.items() if report}

    def refresh_reports(self) -> None:
        """Redo the cached reports that a change of certificates outdated, before pages ask."""
        with self._recorder.reading(_READS) as connection:
            files = connection.execute("select file from desk.pdf_reports").fetchall()
        for first in range(0, len(files), _AT_ONCE):  # pages get their turns in between
            self.reports(file for (file,) in files[first : first + _AT_ONCE])

    def pdf(self, file: str) -> bytes:
        """Return the content of a stored or uploaded file; empty if there is none."""
        with self._recorder.reading(()) as connection:
            query = f"select body from {_PDFS} where sha256 = %s limit 1"
            row = connection.execute(query, (file,), binary=True).fetchone()
        if row:
            self._recorder.checked_reads.expect_file(file, row[0])
        return row[0] if row else b""

    def _cached_reports(self, files: list[str], version: str) -> dict[str, PdfReport | None]:
        with self._recorder.reading(_READS) as connection:
            rows = connection.execute(_CACHED, ([version, _ANY_TRUST], files)).fetchall()
        return {file: report and msgpack.decode(report, type=PdfReport) for file, report in rows}

    def _cache(self, file: str, version: str, report: PdfReport) -> None:
        """Store a report. Pages must open with a full disk too, and never wait for a standby."""
        with (
            suppress(psycopg.DatabaseError),
            self._recorder.reading(_READS) as connection,
            connection.transaction(),
        ):
            connection.execute("set local synchronous_commit = off")
            connection.execute(_CACHE, (file, version, msgpack.encode(report)))
