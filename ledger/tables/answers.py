"""Hold a person's answers (câu trả lời) to the questions that came up while reading a file.

A question is an ambiguity, such as whether 1.000 means one or a thousand. Answers come from the
fields of a web page or from command-line options, and the file is then read again.
"""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import NamedTuple

from ledger.kernel.bilingual import both
from ledger.kernel.refusals import Invalid
from ledger.tables.faults import FileFault
from ledger.tables.files.sheets import Sheet
from ledger.tables.grids import SheetGrid
from ledger.tables.questions import CHOICE_PREFIX, QUESTIONS, RULING_PREFIX, RowConfirmation


@dataclass(eq=False)
class Preview:
    """Collects what a preview page shows: the sheets, by file and name, and answered questions."""

    sheets: dict[tuple[str, str], Sheet] = field(default_factory=dict)
    answered: dict[str, FileFault] = field(default_factory=dict)
    confirmations: dict[str, RowConfirmation] = field(default_factory=dict)


def parse_choices(choices: Iterable[str] | None) -> tuple[tuple[str, str], ...]:
    """Convert the values of `--choose`, each `QUESTION=ANSWER`, to `Answers.chosen`.

    Raises Invalid for one that can answer no question, and for two answers to one question.
    """
    answers_by_key: dict[str, str] = {}
    for choice in choices or ():
        key, _, answer = choice.partition("=")
        if not (key.startswith((CHOICE_PREFIX, RULING_PREFIX)) and answer):
            says = (
                f"--choose {choice}: không có câu hỏi này; hãy chép CÂU_HỎI=TRẢ_LỜI từ lời báo lỗi"
            )
            english = f"--choose {choice} answers no question. Copy QUESTION=ANSWER from the fault."
            raise Invalid(both(says, english))
        if answers_by_key.setdefault(key, answer) != answer:
            says = f"--choose {key} chỉ nhận một câu trả lời"
            raise Invalid(both(says, f"--choose {key} takes only one answer."))
    return tuple(sorted(answers_by_key.items()))


class Answers(NamedTuple):
    """A person's decisions about how to read a file; a field is None while unanswered."""

    decimal: str | None = None
    """The decimal mark: a comma or a dot."""
    dates: str | None = None
    """`day` or `month`: which comes first in dates such as 05/12/2024."""
    year: str | None = None
    """The year of days written without one."""
    unit: str | None = None
    """The code of the unit whose self-score the file is."""
    chosen: tuple[tuple[str, str], ...] = ()
    """Pairs of key and answer, for multiple-choice questions and manual corrections."""
    previewed: bool = False
    """The person sees warnings, and checks each line in a form, before anything is recorded."""
    preview: Preview | None = None
    is_second_reading: bool = False
    """The same file was just read for other figures, and its unread columns were asked about."""

    def grid(self, file: str, sheet: str) -> SheetGrid:
        """Return a sheet's grid of corrections; without a preview, one that stores nothing."""
        previewed_sheet = self.preview.sheets.get((file, sheet)) if self.preview else None
        return previewed_sheet.grid if previewed_sheet else _NO_GRID


_NO_GRID = SheetGrid()
NOTHING_ANSWERED = Answers()


def answers_in(fields: Mapping[str, str]) -> dict[str, str]:
    """Return the fields of a page that answer a question."""
    filled_fields = {key: value.strip() for key, value in fields.items() if value.strip()}
    return {
        key: text
        for key, text in filled_fields.items()
        if key in QUESTIONS or key.startswith((CHOICE_PREFIX, RULING_PREFIX))
    }


def parse_answers(fields: Mapping[str, str], preview: Preview | None = None) -> Answers:
    """Build `Answers` from form fields that are named after the keys of questions."""
    answers = answers_in(fields)
    choices = tuple(sorted((key, value) for key, value in answers.items() if key not in QUESTIONS))
    return Answers(
        answers.get("decimal"),
        answers.get("dates"),
        answers.get("year"),
        answers.get("unit"),
        choices,
        preview=preview,
    )
