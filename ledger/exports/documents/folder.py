"""The folder for a cluster's meeting (bộ hồ sơ họp): all its papers in one file."""

from ledger.audit.evidence.zip import pack_zip
from ledger.exports.documents.document_builder import DocumentBuilder, PaperRequest
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.documents.printing import render_pdf
from ledger.exports.documents.word import render_docx
from ledger.kernel import patterns as re
from ledger.kernel.values import fold_accents

ZIP = "application/zip"
_NOT_IN_NAMES = re.compile(r"[^a-z0-9]+")
_MAX_NAME_LENGTH = 60


def meeting_folder(drawing: DocumentBuilder, cluster: str) -> bytes:
    """Return what a cluster takes to its meetings on scores, as a zip file.

    It has the summary, the notice, the minutes (if the regulation has that meeting), a report on
    each disagreement that is neither settled by the cluster nor withdrawn, the score sheet of each
    unit that has points, and all figures in a workbook.
    """
    scores = drawing.scores(cluster)
    requests = [
        ("", PaperRequest(PaperKind.SUMMARY, cluster)),
        ("", PaperRequest(PaperKind.REVIEW_NOTICE, cluster)),
        ("", PaperRequest(PaperKind.MINUTES, cluster)),
        *(
            (f" {row.dispute}", PaperRequest(PaperKind.DISAGREEMENT_REPORT, row.dispute))
            for row in drawing.disputes(cluster)
        ),
        *(
            (f" {scores.unit_name(unit)}", PaperRequest(PaperKind.SCORE_SHEET, unit))
            for unit in sorted(scores.cards, key=scores.unit_name)
        ),
    ]
    requests = [
        (suffix, request)
        for suffix, request in requests
        if request.kind.exists_under(scores.naming.rules)
    ]
    files = {}
    for number, (suffix, request) in enumerate(requests, start=1):
        name = f"{number:02d}-{portable_file_name(request.kind.trait.viet_name + suffix)}"
        paper = drawing.paper(request)
        files[f"{name}.pdf"] = render_pdf(paper, drawing.recorded_at)
        if request.kind.trait.has_word_file:
            files[f"{name}.docx"] = render_docx(paper)
    last = f"{len(requests) + 1:02d}-ket-qua-cham-diem.xlsx"
    return pack_zip({**files, last: drawing.results(cluster).workbook()})


def portable_file_name(text: str) -> str:
    """Return a text as a portable file name: lowercase ASCII with hyphens.

    >>> portable_file_name("Phiếu chấm điểm UBND phường Mẫu A")
    'phieu-cham-diem-ubnd-phuong-mau-a'
    """
    return _NOT_IN_NAMES.sub("-", fold_accents(text))[:_MAX_NAME_LENGTH].strip("-")
