"""The signal SIGNED_LATE: a document was first signed digitally over a week after its date.

A signal is a strong or weak hint to an inspector, listed under a cluster (a group of units).
"""

from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from datetime import date
from typing import NamedTuple

from ledger.english.phrases import phrase
from ledger.inspection.signals.record import SeasonRecord
from ledger.inspection.signals.view import SignalKind, SignalView
from ledger.kernel.values import VIETNAM, printed_day
from ledger.projections.history import units_of
from ledger.questions.inspecting.signatures import CitedPdf

SIGNED_LATE = SignalKind(
    "SIGNED_LATE",
    phrase("Văn bản ký số muộn hơn ngày đề"),
    phrase("Bản giấy đã ký từ trước; chữ ký số là của lần sao y hoặc số hóa."),
    rests_on="FACT",
)
_DAYS = 7
_KEY_DIGITS = 16
"""How many hex digits of the file's hash go into the signal's key."""


class _Lateness(NamedTuple):
    signing_day: date
    days_late: int
    is_timestamped: bool
    """If not, the signing time is only what the signer stated."""


def signed_late_signals(record: SeasonRecord, pdfs: Sequence[CitedPdf]) -> Iterator[SignalView]:
    """Yield one signal for each late-signed file and each cluster that it concerns.

    It is strong if a timestamp proves the signing time, and the document's date was read from the
    file. A scan's date is typed in by hand, and scans are often signed later as copies.
    """
    citing: dict[tuple[str, str], list[CitedPdf]] = defaultdict(list)
    late_files = {pdf.document.file for pdf in pdfs if pdf.report.signatures and _lateness(pdf)}
    for pdf in (pdf for pdf in pdfs if pdf.document.file in late_files):
        for cluster in _clusters_concerned(record, pdf):
            citing[str(cluster), str(pdf.document.file)].append(pdf)
    for (cluster, file), citations in citing.items():
        # Citations of a scan can give different days for it; the first late one is reported.
        late_pdf = next(filter(_lateness, citations), citations[0])
        if (lateness := _lateness(late_pdf)) is None:
            continue
        paper, report = late_pdf.document, late_pdf.report
        signing_day, days_late, is_timestamped = lateness
        unit_codes = {unit for pdf in citations for unit in units_of(pdf.event)}
        source = phrase("theo dấu thời gian" if is_timestamped else "ngày do người ký tự ghi")
        has_cluster = unit_codes & record.units.keys() or any(
            pdf.cluster == cluster for pdf in citations
        )
        # "This document belongs to no particular cluster."
        note = "" if has_cluster else phrase(" Văn bản này không thuộc riêng cụm, khối nào.")
        yield SIGNED_LATE.signal(
            phrase(
                "«{document}» được ký số ngày {day}, sau ngày đề {days} ngày ({source}; "
                "xét theo chứng thư sổ có hôm nay).{shared}",
                document=paper.printed,
                day=signing_day,
                days=days_late,
                source=source,
                shared=note,
            ),
            cluster=cluster,
            units=[unit for unit in record.clusters[cluster].units if unit in unit_codes],
            about=[cluster, file[:_KEY_DIGITS]],
            positions=(pdf.event.position for pdf in citations),
            strong=is_timestamped and report.head.day is not None,
        )


def _clusters_concerned(record: SeasonRecord, pdf: CitedPdf) -> Collection[str | None]:
    """Return the clusters of the citing event's units, else the one named, else the first."""
    units = [record.units[code] for code in units_of(pdf.event) if code in record.units]
    if units:
        return {unit.cluster for unit in units}
    if pdf.cluster in record.clusters:
        return [pdf.cluster]
    return [*record.clusters][:1]  # every signal needs a cluster, so take the first


def _lateness(pdf: CitedPdf) -> _Lateness | None:
    """Return how late a file was first signed; None if in time, unknown, or the file is broken."""
    paper, report = pdf.document, pdf.report
    # Prefer the date read from the file's heading to a typed one, and that to one in the title.
    paper_day = report.head.day or paper.date or printed_day(paper.printed)
    times = [(s.signed_at, s.timestamped) for s in report.signatures if s.signed_at]
    if not paper_day or not times or report.verdict == "BROKEN":
        return None
    signed_at, is_timestamped = min(times)
    signing_day = signed_at.astimezone(VIETNAM).date()
    days_late = (signing_day - paper_day).days
    return _Lateness(signing_day, days_late, is_timestamped) if days_late > _DAYS else None
