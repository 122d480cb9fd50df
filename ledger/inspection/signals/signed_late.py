"""SIGNED_LATE: a paper's first digital signature is over a week later than the day it bears."""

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


def signed_late(record: SeasonRecord, pdfs: Sequence[CitedPdf]) -> Iterator[SignalView]:
    """Yield one signal for each such file in a cluster.

    It is strong if a timestamp proves the time, and the day was read from the file: scans, whose
    day is typed, are often signed later as copies.
    """
    citing: dict[tuple[str, str], list[CitedPdf]] = defaultdict(list)
    files = {one.document.file for one in pdfs if one.report.signatures and _lateness(one)}
    for one in (one for one in pdfs if one.document.file in files):
        homes = {record.units[u].cluster for u in units_of(one.event) if u in record.units}
        for cluster in homes or {one.cluster} & record.clusters.keys() or [*record.clusters][:1]:
            citing[str(cluster), str(one.document.file)].append(one)
    for (cluster, file), cited in citing.items():
        if (lateness := _lateness(cited[0])) is None:
            continue
        paper, report = cited[0].document, cited[0].report
        signed, late, proven = lateness
        concerned = {unit for one in cited for unit in units_of(one.event)}
        source = phrase("theo dấu thời gian" if proven else "ngày do người ký tự ghi")
        is_own = concerned & record.units.keys() or any(one.cluster == cluster for one in cited)
        shared = "" if is_own else phrase(" Văn bản này không thuộc riêng cụm, khối nào.")
        yield SIGNED_LATE.seen(
            phrase(
                "«{document}» được ký số ngày {day}, sau ngày đề {days} ngày ({source}; "
                "xét theo chứng thư sổ có hôm nay).{shared}",
                document=paper.printed,
                day=signed,
                days=late,
                source=source,
                shared=shared,
            ),
            cluster=cluster,
            units=[unit for unit in record.clusters[cluster].units if unit in concerned],
            about=[cluster, file[:_KEY_DIGITS]],
            positions=(one.event.position for one in cited),
            strong=proven and report.head.day is not None,
        )


def _lateness(cited: CitedPdf) -> tuple[date, int, bool] | None:
    """Return a late signature's day, the days that it is late, and whether it has a timestamp."""
    paper, report = cited.document, cited.report
    dated = report.head.day or paper.date or printed_day(paper.printed)
    times = [(s.signed_at, s.timestamped) for s in report.signatures if s.signed_at]
    if not dated or not times or report.verdict == "BROKEN":
        return None
    at, proven = min(times)
    signed = at.astimezone(VIETNAM).date()
    return (signed, late, proven) if (late := (signed - dated).days) > _DAYS else None
