"""List the defaults recorded for what a file omits (sổ tạm lấy), for preview and receipt.

A default must not pass for a fact. If a query result depends on an assumed value, the event lists
the field in `assumed`. Assumed attendance proves neither a quorum nor an absence, and a duty that
was done on an assumed day is neither in time nor late. The offline verifier ignores these marks.
"""

from collections import Counter
from collections.abc import Sequence

from ledger.desk.forms.form_fields import FormField
from ledger.importing.documents import reprimands
from ledger.importing.documents.authorship import AUTHOR
from ledger.importing.documents.filled_form import DEFAULT
from ledger.importing.documents.understanding import ISSUED, UnderstoodTable

_CHOSEN = {f"{DEFAULT}bang": "bảng này là", f"{DEFAULT}con-lai": "phần biên bản không nêu"}


def assumptions(paper: UnderstoodTable, questions: Sequence[FormField]) -> list[str]:
    """Return one notice that lists the defaults used for what the file omits; empty if none."""
    if paper.file.act not in ISSUED or paper.form is None or paper.is_typed:
        return []
    form, choices, notices = paper.form, paper.choices, list[str]()
    if not any(head.years for head in paper.heads):
        notices.append(choices.names("season").get(choices.season, choices.season))
    # A symbol such as «QĐ-UBND» only suggests an author; a letterhead states it.
    author = paper.stated.get(AUTHOR) if any(h.issuer for h in paper.heads) else None
    for question in (*questions, *form.defaults):
        name = question.choices.get(question.value)
        if (
            name
            and question.name == AUTHOR
            and question.value != author
            and AUTHOR not in paper.doubtful_fields()
        ):
            notices.append(f"ghi thay cho {name}")
        elif name and question.name in _CHOSEN:
            notices.append(f"{_CHOSEN[question.name]} «{name}»")
    filled_names = [name for name, value in form.typed if value]
    counts = Counter(name.rpartition(".")[2] for name in filled_names)
    if counts["at_preparatory"] or counts["at_conference"]:
        notices.append("ngày họp là ngày của biên bản, không ghi Thường trực hay khách nào dự")
    if (counts["agreed"] or counts["at_conference"]) and not counts["nominated"]:
        notices.append("không ghi đơn vị nào được suy tôn")
    if "covered_from" in form.asks:
        notices.append("tổ chức đảng mới là của riêng một đơn vị, do nơi gửi xếp loại quản lý")
    if paper.file.act == reprimands.ACT and counts["issuer"] < counts["code"]:
        notices.append(f"văn bản không ghi nơi ban hành là của {choices.rules.name_of('DISTRICT')}")
    return [f"tệp không ghi rõ, sổ tạm lấy: {'; '.join(notices)}"] if notices else []
