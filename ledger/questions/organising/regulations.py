"""Queries: list the regulations, summarise one's rules in words, and validate a regulation file.

A «shipped» regulation is built into the program; an «issued» one was recorded by an office.
A file is «sound» if it passes validation. Its «worked cases» are examples with expected
results, which are run against its rules.
"""

from datetime import date
from typing import Annotated

from ledger.aggregates.issued_regulation import IssuedRegulation
from ledger.kernel.events import EnteredInError, standing
from ledger.kernel.fields import Called
from ledger.kernel.values import Value
from ledger.ledger import Ledger
from ledger.questions.answer import Answer, EventTold, cut_view, event_view
from ledger.regulation_files.check import CheckedRegulation, check
from ledger.regulation_files.summary import summary
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.validity import status_on


class RegulationListed(Value):
    """A regulation. `issued` says who issued it on what paper; a shipped one has none.

    `council` is the only one whose seasons can adopt it, `seasons` are those that have.
    `taken_from` names the other office whose file it is.
    """

    id: str
    title: str
    status: str
    valid_from: date
    valid_to: date | None
    digest: str
    replaces: str | None
    replaced_by: str | None
    council: str | None
    seasons: tuple[str, ...]
    issued: EventTold | None
    taken_from: str | None = None


class RegulationList(Answer):
    """The regulations that seasons can adopt: the shipped ones, then the issued ones in order."""

    regulations: tuple[RegulationListed, ...]


class RuleInWords(Value):
    """One rule in a sentence, with the id of its clause and what people call that."""

    says: str
    clause: str | None
    cited: str | None


class SubjectInWords(Value):
    """The rules on one subject; `silent` says what follows if there are none."""

    key: str
    title: str
    lines: tuple[RuleInWords, ...]
    silent: str | None


class CaseInWords(Value):
    """A worked case, with the answer that the file expects and the one that its rules give."""

    says: str
    expected: str
    found: str
    passed: bool
    grounds: tuple[str, ...]


class RegulationView(Answer):
    """A regulation, what the ledger makes of it, and its worked cases."""

    regulation: RegulationListed
    summary: tuple[SubjectInWords, ...]
    cases: tuple[CaseInWords, ...]


class FileToCheck(Value):
    """A regulation's file."""

    text: Annotated[str, Called("Tệp quy định", "Toàn bộ nội dung của tệp.", 'id = "quy-che-2026"')]


class FaultInFile(Value):
    """A fault with its table, row and key, and its line; line 0 stands for the whole file."""

    says: str
    path: tuple[str | int, ...]
    line: int
    stands: str  # the text of that line


class FileChecked(Value):
    """What the check found. Only a `sound` file can be issued; `notes` refuse nothing."""

    sound: bool
    faults: tuple[FaultInFile, ...]
    notes: tuple[str, ...]
    summary: tuple[SubjectInWords, ...]
    cases: tuple[CaseInWords, ...]


def regulation_list(ledger: Ledger) -> RegulationList:
    """Return every regulation that was not declared an error."""
    _, moment = ledger.cut(None)
    listings = tuple(_listing(ledger, rules) for rules in ledger.regulations.adoptable())
    return RegulationList(as_of=cut_view(moment), regulations=listings)


def regulation_view(ledger: Ledger, id: str) -> RegulationView:  # noqa: A002 — the word that fits
    """Return one regulation, even a voided one. Raises `Unknown` if there is no such id."""
    _, moment = ledger.cut(None)
    rules = ledger.regulations.by_id(id)
    return RegulationView(
        as_of=cut_view(moment),
        regulation=_listing(ledger, rules),
        summary=in_words(rules),
        cases=_cases(check(ledger.regulations.text(id))) if rules.cases else (),
    )


def check_regulation_file(raw: bytes | str) -> FileChecked:
    """Return the check of a file; it needs no ledger."""
    report = check(raw)
    return FileChecked(
        sound=report.is_sound,
        faults=tuple(FaultInFile(**fault._asdict()) for fault in report.faults),
        notes=report.notes,
        summary=in_words(report.rules) if report.rules else (),
        cases=_cases(report),
    )


def in_words(rules: Regulation) -> tuple[SubjectInWords, ...]:
    """Return the summary of a regulation, as a part of an answer."""
    return tuple(SubjectInWords.model_validate(s, from_attributes=True) for s in summary(rules))


def _cases(report: CheckedRegulation) -> tuple[CaseInWords, ...]:
    return tuple(CaseInWords(**case._asdict()) for case in report.cases)


def _listing(ledger: Ledger, rules: Regulation) -> RegulationListed:
    stream = IssuedRegulation.stream_id(rules.id)
    history = ledger.journal.histories([stream])[stream]
    issuance, council = None, None
    if history:
        first = history[0]
        errors = (r.position for r in reversed(history) if _declares(r.facts, first.position))
        issuance = event_view(first, None if first in standing(history) else next(errors))
        council = getattr(first.facts, "council", None)
    successor = ledger.regulations.successor(rules, council)
    status = status_on(rules, ledger.today(), successor)
    return RegulationListed(
        id=rules.id,
        title=rules.title,
        status="đã tuyên bố ghi nhầm" if issuance and issuance.voided_by else status,
        valid_from=rules.valid_from,
        valid_to=rules.valid_to,
        digest=rules.digest,
        replaces=rules.replaces,
        replaced_by=successor.id if successor else None,
        council=council,
        seasons=tuple(season.code(1) for season in ledger.regulations.seasons_adopting(rules.id)),
        issued=issuance,
        taken_from=getattr(history[0].facts, "taken_from", None) if history else None,
    )


def _declares(facts: object, position: int) -> bool:
    """Return whether `facts` voids the event at `position`."""
    return isinstance(facts, EnteredInError) and facts.position == position
