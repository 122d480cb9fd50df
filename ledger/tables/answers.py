"""What a person has answered (câu trả lời) to the questions about a file."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import NamedTuple

from ledger.kernel.bilingual import both
from ledger.kernel.refusals import Invalid
from ledger.tables.faults import FileFault
from ledger.tables.files.sheets import Sheet
from ledger.tables.grids import SheetGrid
from ledger.tables.questions import CHOICE, QUESTIONS, RULING, RowConfirmation


@dataclass(eq=False)
class Preview:
    """Collects for a page the sheets that were read, by file and name, and answered questions."""

    sheets: dict[tuple[str, str], Sheet] = field(default_factory=dict)
    answered: dict[str, FileFault] = field(default_factory=dict)
    confirmations: dict[str, RowConfirmation] = field(default_factory=dict)


def parse_choices(choices: Iterable[str] | None) -> tuple[tuple[str, str], ...]:
    """Convert the values of `--choose`, each `QUESTION=ANSWER`, to `Answers.chosen`.

    Raises Invalid for one that can answer no question, and for two answers to one question.
    """
    chosen: dict[str, str] = {}
    for choice in choices or ():
        key, _, answer = choice.partition("=")
        if not (key.startswith((CHOICE, RULING)) and answer):
            says = (
                f"--choose {choice}: không có câu hỏi này; hãy chép CÂU_HỎI=TRẢ_LỜI từ lời báo lỗi"
            )
            english = f"--choose {choice} answers no question. Copy QUESTION=ANSWER from the fault."
            raise Invalid(both(says, english))
        if chosen.setdefault(key, answer) != answer:
            says = f"--choose {key} chỉ nhận một câu trả lời"
            raise Invalid(both(says, f"--choose {key} takes only one answer."))
    return tuple(sorted(chosen.items()))


class Answers(NamedTuple):
    """What a person has decided about a file; None where nobody was asked."""

    decimal: str | None = None
    """The decimal mark: a comma or a dot."""
    dates: str | None = None
    """`day` or `month`: what stands first in dates such as 05/12/2024."""
    year: str | None = None
    """The year of days written without one."""
    unit: str | None = None
    """The code of the unit whose self-score the file is."""
    chosen: tuple[tuple[str, str], ...] = ()
    """The key of each question between candidates, with the chosen one."""
    previewed: bool = False
    """The person sees warnings, and checks each line in a form, before anything is recorded."""
    preview: Preview | None = None
    is_second_reading: bool = False
    """The same file was just read for other figures, and its unread columns were asked about."""

    def grid(self, file: str, sheet: str) -> SheetGrid:
        """Return the grid of a sheet; without a preview, one that notes nothing."""
        shown = self.preview.sheets.get((file, sheet)) if self.preview else None
        return shown.grid if shown else _UNSEEN


_UNSEEN = SheetGrid()
NOTHING_ANSWERED = Answers()


def answers_in(fields: Mapping[str, str]) -> dict[str, str]:
    """Return the fields of a page that answer a question."""
    given = {key: value.strip() for key, value in fields.items() if value.strip()}
    return {k: v for k, v in given.items() if k in QUESTIONS or k.startswith((CHOICE, RULING))}


def answered(fields: Mapping[str, str], preview: Preview | None = None) -> Answers:
    """Return the answers that stand in some fields, by the keys of their questions."""
    given = answers_in(fields)
    chosen = tuple(sorted((key, value) for key, value in given.items() if key not in QUESTIONS))
    return Answers(
        given.get("decimal"),
        given.get("dates"),
        given.get("year"),
        given.get("unit"),
        chosen,
        preview=preview,
    )
