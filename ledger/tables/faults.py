"""Errors in an office's files (lỗi của tệp), reported all at once.

Each names the place, what was found, and what would be accepted. Places are lines and columns in
text files, counted from 1 as in editors; a row's line is the one where it begins. In workbooks they
are sheets and cells.
"""

from collections.abc import Iterable
from typing import NamedTuple

from ledger.kernel.bilingual import (
    Bilingual,
    OwnLines,
    as_layout,
    both,
    join_messages,
    prefer_english,
)
from ledger.kernel.chosen_language import mark_untranslated
from ledger.kernel.refusals import Invalid
from ledger.tables.files.limits import FAULTS_LISTED, MOST_FAULTS
from ledger.tables.questions import QUESTIONS, FileQuestion

_EXCERPT_LENGTH = 60


class FileFault(NamedTuple):
    """An error in a file. Line 0 means the whole file; no column means the whole row.

    `says` is the message, `found` the offending content, and `accepts` describes valid
    values. `cell` is a spreadsheet address, such as D11. `heading` is what the file calls
    the column, if that is not the column's name. `question` is the key of the question
    whose answer removes the error; `asked` is that question, if its candidates come from
    the file.
    """

    file: str
    line: int
    column: str
    says: str
    found: str | None = None
    accepts: str | None = None
    sheet: str = ""
    cell: str = ""
    heading: str = ""
    question: str = ""
    asked: FileQuestion | None = None
    word_location: str = ""
    """Its table and row in a Word file, which shows neither sheets nor cells."""

    @property
    def place(self) -> str:
        """Return the place in words.

        >>> FileFault("diem.xlsx", 11, "points", "để trống", sheet="Mẫu Hưng", cell="D11").place
        'diem.xlsx, trang «Mẫu Hưng», ô D11'
        """
        place = self.file
        if self.word_location:
            return f"{place}, {self.word_location}, cột {printable_excerpt(self.column)}"
        if self.sheet:
            place += f", trang «{printable_excerpt(self.sheet)}»"
        if self.sheet and self.cell:
            return f"{place}, ô {self.cell}"
        if self.line:
            place += f", dòng {self.line}"
        if self.column:
            column_word = "mục" if self.file.endswith(".toml") else "cột"
            place += f", {column_word} {printable_excerpt(self.heading or self.column)}"
        return place

    @property
    def finding(self) -> str:
        """Return what was found, and what is wrong with it."""
        if self.found is None:
            return self.says
        content = self.found.replace("\n", " ")
        return f"«{printable_excerpt(content)}» {self.says}"

    @property
    def message(self) -> str:
        """Return the error without its place."""
        accepts = f"; chấp nhận: {self.accepts}" if self.accepts else ""
        return f"{self.finding}{accepts}"

    def __str__(self) -> str:
        """Return the error as text for people.

        >>> print(FileFault("criteria.csv", 7, "max", "không phải là số", "bảy", "số như 12,5"))
        criteria.csv, dòng 7, cột max: «bảy» không phải là số; chấp nhận: số như 12,5
        """
        text = f"{self.place}: {self.message}"
        return as_layout(text) if isinstance(self.says, OwnLines) else text

    @property
    def english_place(self) -> str:
        """Return the place in English.

        >>> FileFault("diem.xlsx", 11, "points", "để trống", sheet="A", cell="D11").english_place
        'diem.xlsx, sheet «A», row 11, column points (cell D11)'
        """
        row, column = ("line", "key") if self.file.endswith(".toml") else ("row", "column")
        parts = [
            self.file,
            self.sheet and f"sheet «{printable_excerpt(self.sheet)}»",
            f"{row} {self.line}" if self.line else "",
            self.column and f"{column} {printable_excerpt(self.heading or self.column)}",
        ]
        cell = f" (cell {self.cell})" if self.sheet and self.cell and self.column else ""
        return ", ".join(filter(None, parts)) + cell

    @property
    def bilingual(self) -> str:
        """Return `str(self)`, carrying its English. The English of `says` is a full sentence.

        >>> from ledger.kernel.bilingual import english_of
        >>> says = both("không phải là số", "This is not a number.")
        >>> english_of(FileFault("criteria.csv", 7, "max", says, "ten", "12.5").bilingual)
        'criteria.csv, row 7, column max, «ten»: This is not a number. Accepted: 12.5.'
        """
        content = (
            ", «{}»".format(printable_excerpt(self.found.replace("\n", " "))) if self.found else ""
        )
        says = prefer_english(mark_untranslated(self.says))
        accepts = f" Accepted: {prefer_english(self.accepts)}." if self.accepts else ""
        return both(str(self), f"{self.english_place}{content}: {says}{accepts}")


class MinorRemark(Bilingual):
    """A remark that cannot change a result, so a command may print it only with `--all`."""

    __slots__ = ()

    def __init__(self, says: str) -> None:
        """Take a remark with its English."""
        self.english = prefer_english(says)


def remark_on(file: str, says: str) -> str:
    """Return a remark with the name of its file, in both languages."""
    remark = join_messages(": ", [file, mark_untranslated(says)])
    return MinorRemark(remark) if isinstance(says, MinorRemark) else remark


def too_many_faults(file: str, unchecked_rows: int) -> FileFault:
    """Return the fault that says checking stopped because the file has too many faults."""
    says = both(
        f"đã có {MOST_FAULTS} lỗi nên dừng lại; còn {unchecked_rows} dòng chưa kiểm tra",
        f"Checking stopped after {MOST_FAULTS} faults, with {unchecked_rows} rows to go.",
    )
    return FileFault(file, 0, "", says)


def questions_of(faults: Iterable[FileFault]) -> list[FileQuestion]:
    """Return what a person must decide, each question once, in the order of the errors."""
    return [*dict.fromkeys(f.asked or QUESTIONS[f.question] for f in faults if f.question)]


class FaultyFiles(Invalid):
    """The files have errors; nothing was recorded."""

    def __init__(
        self, faults: tuple[FileFault, ...], skipped_checks: tuple[FileFault, ...] = ()
    ) -> None:
        """Build the message from the first `FAULTS_LISTED` faults, in the order given.

        `skipped_checks` says what could not be checked because of them and may contain more
        errors.
        """
        lines = [fault.bilingual for fault in (*faults[:FAULTS_LISTED], *skipped_checks)]
        if unlisted_count := len(faults[FAULTS_LISTED:]):
            lines.append(
                both(f"và {unlisted_count} lỗi khác", f"Further faults: {unlisted_count}.")
            )
        super().__init__(join_messages("\n", lines))
        self.faults = faults
        self.skipped_checks = skipped_checks


def printable_excerpt(content: str) -> str:
    """Return what was found in a printable form: short, on one line, nothing invisible.

    >>> printable_excerpt("a" + chr(0) + "b"), printable_excerpt("x" * 99)[-3:]
    ('a<U+0000>b', 'xx…')
    """
    visible = "".join(
        char if char.isprintable() else f"<U+{ord(char):04X}>" for char in content[:_EXCERPT_LENGTH]
    )
    return visible + "…" if len(content) > _EXCERPT_LENGTH else visible
