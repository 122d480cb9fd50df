"""The signal SIGNED_LATE: a document was first signed digitally over a week after its date."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from datetime import date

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


def signed_late(record: SeasonRecord, pdfs: Sequence[CitedPdf]) -> Iterator[SignalView]:
    """Yield one signal for each such file in a cluster.

    It is strong if a timestamp proves the time, and the day was read from the file: scans, whose
    day is typed, are often signed later as copies.
    """
    citing: dict[tuple[str, str], list[CitedPdf]] = defaultdict(list)
    files = {pdf.document.file for pdf in pdfs if pdf.report.signatures and _lateness(pdf)}
    for pdf in (pdf for pdf in pdfs if pdf.document.file in files):
        homes = {record.units[u].cluster for u in units_of(pdf.event) if u in record.units}
        for cluster in homes or {pdf.cluster} & record.clusters.keys() or [*record.clusters][:1]:
            citing[str(cluster), str(pdf.document.file)].append(pdf)
    for (cluster, file), citations in citing.items():
        if (lateness := _lateness(citations[0])) is None:
            continue
        paper, report = citations[0].document, citations[0].report
        signing_day, late, proven = lateness
        unit_codes = {unit for pdf in citations for unit in units_of(pdf.event)}
        source = phrase("theo dấu thời gian" if proven else "ngày do người ký tự ghi")
        is_own = unit_codes & record.units.keys() or any(
            pdf.cluster == cluster for pdf in citations
        )
        note = "" if is_own else phrase(" Văn bản này không thuộc riêng cụm, khối nào.")
        yield SIGNED_LATE.seen(
            phrase(
                "«{document}» được ký số ngày {day}, sau ngày đề {days} ngày ({source}; "
                "xét theo chứng thư sổ có hôm nay).{shared}",
                document=paper.printed,
                day=signing_day,
                days=late,
                source=source,
                shared=note,
            ),
            cluster=cluster,
            units=[unit for unit in record.clusters[cluster].units if unit in unit_codes],
            about=[cluster, file[:_KEY_DIGITS]],
            positions=(pdf.event.position for pdf in citations),
            strong=proven and report.head.day is not None,
        )


def _lateness(pdf: CitedPdf) -> tuple[date, int, bool] | None:
    """Return a late signature's day, the days that it is late, and whether it has a timestamp."""
    paper, report = pdf.document, pdf.report
    paper_day = report.head.day or paper.date or printed_day(paper.printed)
    times = [(s.signed_at, s.timestamped) for s in report.signatures if s.signed_at]
    if not paper_day or not times or report.verdict == "BROKEN":
        return None
    signed_at, proven = min(times)
    signing_day = signed_at.astimezone(VIETNAM).date()
    return (signing_day, late, proven) if (late := (signing_day - paper_day).days) > _DAYS else None
