"""Define the questions (câu hỏi) about an ambiguous file: `1.000` can be one or one thousand.

The importer never guesses. A web page shows the question and reads the file again with the answer.
The command line refuses the file and names the option that answers it.

A doubtful list that was read from sentences is confirmed by checkboxes ("ticks"): each name has a
number and each of its options a letter, so `2b` gives the second name its second option.
"""

from collections.abc import Sequence
from typing import Literal, NamedTuple

from ledger.kernel.bilingual import both

QuestionKey = Literal["decimal", "dates", "year", "unit"]
CHOICE_PREFIX = "chon-"
"""Begins the key of each question whose candidates come from the file (`choice_questions.py`)."""
TICKS_PREFIX = f"{CHOICE_PREFIX}dong-"
"""Begins the key of each confirmation of rows (`prose_confirming.py`)."""
NAME_EDIT_PREFIX = f"{CHOICE_PREFIX}ten-dong-"
"""Begins the key of each name that is edited in such a confirmation."""
RULING_PREFIX = "sua-"
"""Begins the key of each manual override of how a column, row or cell is read (`overruling.py`)."""


class FileQuestion(NamedTuple):
    """A question, its possible answers with their words, and the option of the command line.

    Without choices the answer is typed, as a year or a unit's code.
    """

    key: str
    asks: str
    choices: tuple[tuple[str, str], ...]
    option: str


class RowTick(NamedTuple):
    """One option for a name: its code (`2b`), its label, and the cells of the row that it gives."""

    code: str
    says: str
    cells: tuple[str, ...]


class NameChoice(NamedTuple):
    """A name with its options. `key` is the answer key for editing it; empty for a known unit."""

    number: int
    name: str
    as_read: str
    key: str
    ticks: Sequence[RowTick]


class RowConfirmation(NamedTuple):
    """The question that confirms a list: why it is asked, and each paragraph with its names.

    `preset` has the codes of the options that are ticked by default, `ticked` the current ones.
    """

    key: str
    asks: str
    doubts: Sequence[str]
    preset: Sequence[str]
    ticked: set[str]
    paragraphs: Sequence[tuple[str, Sequence[NameChoice]]]


QUESTIONS: dict[str, FileQuestion] = {
    question.key: question
    for question in (
        FileQuestion(
            "decimal",
            "Trong tệp này, dấu nào ngăn phần thập phân?",
            ((",", "dấu phẩy: 1.000 là một nghìn"), (".", "dấu chấm: 1.000 là một")),
            both("--decimal , hoặc --decimal .", "«--decimal ,» or «--decimal .»"),
        ),
        FileQuestion(
            "dates",
            "Ngày trong tệp này viết theo thứ tự nào?",
            (("day", "ngày/tháng/năm"), ("month", "tháng/ngày/năm")),
            both("--dates day hoặc --dates month", "--dates day or --dates month"),
        ),
        FileQuestion("year", "Các ngày không ghi năm là của năm nào?", (), "--year 2024"),
        FileQuestion(
            "unit",
            "Đây là phiếu tự chấm của đơn vị nào?",
            (),
            both("--unit MÃ_ĐƠN_VỊ", "--unit UNIT"),
        ),
    )
}
