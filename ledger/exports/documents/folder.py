"""The folder for a cluster's meeting (bộ hồ sơ họp): all its papers in one file."""

from ledger.audit.evidence.zip import pack_zip
from ledger.exports.documents.drawing import Drawing, WantedPaper
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.documents.printing import render_pdf
from ledger.exports.documents.word import render_docx
from ledger.kernel import patterns as re
from ledger.kernel.values import fold_marks

ZIP = "application/zip"
_NOT_IN_NAMES = re.compile(r"[^a-z0-9]+")
_LONGEST = 60


def meeting_folder(drawing: Drawing, cluster: str) -> bytes:
    """Return what a cluster takes to its meetings on scores, as a zip file.

    It has the summary, the notice, the minutes to be completed, a report on each disagreement that
    the cluster did not settle, the score sheet of each unit that has sent its figures, and all
    figures in a workbook.
    """
    scores = drawing.scores(cluster)
    requests = [
        ("", WantedPaper(PaperKind.SUMMARY, cluster)),
        ("", WantedPaper(PaperKind.REVIEW_NOTICE, cluster)),
        ("", WantedPaper(PaperKind.MINUTES, cluster)),
        *(
            (f" {row.dispute}", WantedPaper(PaperKind.DISAGREEMENT_REPORT, row.dispute))
            for row in drawing.disputes(cluster)
        ),
        *(
            (f" {scores.unit(unit)}", WantedPaper(PaperKind.SCORE_SHEET, unit))
            for unit in sorted(scores.cards, key=scores.unit)
        ),
    ]
    requests = [
        (suffix, request)
        for suffix, request in requests
        if request.kind.exists_under(scores.places.rules)
    ]
    files = {}
    for number, (suffix, request) in enumerate(requests, start=1):
        name = f"{number:02d}-{plain_name(request.kind.trait.viet + suffix)}"
        paper = drawing.paper(request)
        files[f"{name}.pdf"] = render_pdf(paper, drawing.at)
        if request.kind.trait.word:
            files[f"{name}.docx"] = render_docx(paper)
    last = f"{len(requests) + 1:02d}-ket-qua-cham-diem.xlsx"
    return pack_zip({**files, last: drawing.results(cluster).workbook()})


def plain_name(text: str) -> str:
    """Return a text as a portable file name: lowercase ASCII with hyphens.

    >>> plain_name("Phiếu chấm điểm UBND phường Mẫu A")
    'phieu-cham-diem-ubnd-phuong-mau-a'
    """
    return _NOT_IN_NAMES.sub("-", fold_marks(text))[:_LONGEST].strip("-")
