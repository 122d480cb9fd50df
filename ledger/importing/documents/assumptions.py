"""List the defaults recorded for what a file omits (sổ tạm lấy), for preview and receipt.

A default must not pass for a fact. If a query result depends on an assumed value, the event lists
the field in `assumed`. Assumed attendance proves neither a quorum nor an absence, and a duty that
was done on an assumed day is neither in time nor late. The offline verifier ignores these marks.
"""

from collections import Counter
from collections.abc import Iterator, Sequence

from ledger.desk.forms.form_fields import FormField
from ledger.importing.documents import reprimands
from ledger.importing.documents.authorship import AUTHOR
from ledger.importing.documents.filled_form import DEFAULTED_PREFIX, FilledForm
from ledger.importing.documents.table_import import OTHER_ISSUER_ACTS, TableImport

_QUESTION_LABELS = {
    f"{DEFAULTED_PREFIX}bang": "bảng này là",  # "this table is"
    f"{DEFAULTED_PREFIX}con-lai": "phần biên bản không nêu",  # "what the minutes omit"
}


def assumptions(paper: TableImport, questions: Sequence[FormField]) -> list[str]:
    """Return one notice that lists the defaults used for what the file omits; empty if none.

    `paper` is the uploaded file with the form that it fills; its `heads` are the texts above its
    tables. Only other organisations' documents get a notice, and not if they were typed in by hand.
    """
    if paper.file.act not in OTHER_ISSUER_ACTS or paper.form is None or paper.is_typed:
        return []
    form, choices = paper.form, paper.choices
    notices: list[str] = []
    if not any(head.years for head in paper.heads):  # no year is stated, so the season is assumed
        notices.append(choices.names("season").get(choices.season, choices.season))
    # A symbol such as «QĐ-UBND» only suggests an author; a letterhead states it.
    has_letterhead = any(head.issuer for head in paper.heads)
    stated_author = paper.heading_fields.get(AUTHOR) if has_letterhead else None
    for question in (*questions, *form.defaults):
        answer_label = question.choices.get(question.value)
        if not answer_label:
            continue
        is_assumed_author = question.name == AUTHOR and question.value != stated_author
        if is_assumed_author and AUTHOR not in paper.doubtful_fields():
            notices.append(f"ghi thay cho {answer_label}")  # "recorded on behalf of …"
        elif question.name in _QUESTION_LABELS:
            notices.append(f"{_QUESTION_LABELS[question.name]} «{answer_label}»")
    notices += _field_assumptions(paper, form)
    # The notice opens with "the file does not say, so for now the ledger takes".
    return [f"tệp không ghi rõ, sổ tạm lấy: {'; '.join(notices)}"] if notices else []


def _field_assumptions(paper: TableImport, form: FilledForm) -> Iterator[str]:
    """Yield the assumptions that follow from which fields of the form are filled."""
    # A field is counted by the last part of its name: `documents.0.issuer` as `issuer`.
    counts = Counter(name.rpartition(".")[2] for name, value in form.typed if value)
    if counts["at_preparatory"] or counts["at_conference"]:
        # The meeting gets the date of its minutes, and no guests.
        yield "ngày họp là ngày của biên bản, không ghi Thường trực hay khách nào dự"
    if (counts["agreed"] or counts["at_conference"]) and not counts["nominated"]:
        yield "không ghi đơn vị nào được suy tôn"  # no unit is nominated
    if "covered_from" in form.asks:
        # A new party organisation covers a single unit, and is run by the sender of the rating.
        yield "tổ chức đảng mới là của riêng một đơn vị, do nơi gửi xếp loại quản lý"
    if paper.file.act == reprimands.ACT and counts["issuer"] < counts["code"]:
        # Each reprimand has a code. One without an issuer counts as the organiser's.
        yield f"văn bản không ghi nơi ban hành là của {paper.choices.rules.name_of('DISTRICT')}"
