"""Detect that a letter in the inbox (công văn, tờ trình) has been recorded by hand.

A letter is an uploaded document without a readable table, so the clerk types its form. The
clerk may open that form from the to-do list rather than from the file, so a letter is matched
by the document (`paper`) that the recorded events cite. The same holds for a table that the
clerk typed instead of importing it.

In a `FileSummary`, `kind` is the kind of table found (empty for a letter), `fault` any error, and
`head` the document's heading. `manual_act` is the command ("act") that the text suggests for a
letter, and `typed_as` the one that the clerk chose. Files that are read together share a `bundle`.
"""

from collections import Counter
from collections.abc import Iterator, Mapping

from ledger.acts.act import ACTIONS
from ledger.desk.drafts import forms
from ledger.desk.drafts.forms import Form
from ledger.desk.drafts.office_files import (
    FORM,
    PLANNED,
    files_linked_to_form,
    forms_recorded_since,
    office_file,
)
from ledger.importing.documents import ratings
from ledger.importing.documents.recognising import (
    DISAGREEMENT,
    LETTER_PATTERNS,
    POSITION,
    FileSummary,
)
from ledger.importing.documents.scores import reviews
from ledger.importing.documents.scores.self_scores import UNIT_ACT
from ledger.kernel.actors import Actor
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import printed_day, printed_number
from ledger.ledger import Ledger
from ledger.projections.cited_documents import every_paper
from ledger.questions.disagreements.dispute_list import disputes
from ledger.tables.headings import normalised_text

_ALSO_TYPED_AS = {
    reviews.ACT: ("cluster.complete-reviews", "cluster.agree-scores", "cluster.hold-preparatory"),
    ratings.UNIT_RATINGS_ACT: (ratings.ACT, "grade.decide-all"),  # grades look like ratings
}
"""For a kind of table, the other commands whose forms can record the whole table."""


def recorded_letters(ledger: Ledger, actor: Actor, files: Mapping[str, FileSummary]) -> set[str]:
    """Return the ids of the letters in `files` that were recorded after their upload.

    A letter is matched by its number. Without a number it is matched by its date, unless another
    letter of its kind has that date. A letter of unknown kind also counts as recorded once any
    command has attached it.
    """
    letters = {
        id_: summary for id_, summary in files.items() if not (summary.kind or summary.fault)
    }
    same_day_counts = Counter((summary.manual_act, summary.day) for summary in letters.values())
    recorded_ids = set[str]()
    for id_, summary in files.items():
        is_unknown_kind = summary.digest and not (summary.kind or summary.manual_act)
        if is_unknown_kind and _is_attached(ledger, actor, id_, summary.digest):
            recorded_ids.add(id_)
    for id_, letter in letters.items():
        number = printed_number(letter.head.paper or letter.head.document)
        if not (
            number or (letter.manual_act and same_day_counts[letter.manual_act, letter.day] == 1)
        ):
            continue
        if any(
            _cites(event, number) if number else event.on == letter.day
            for form in forms_recorded_since(ledger, actor, _acts_recording(letter), id_)
            for event in ledger.journal.events_of_command(actor.person, form.command)
        ):
            recorded_ids.add(id_)
    return recorded_ids


def _is_attached(ledger: Ledger, actor: Actor, file_id: str, digest: str) -> bool:
    """Return whether a command that was recorded since a file's upload attaches that file."""
    attached_digests = set[str | None]()
    for form in forms_recorded_since(ledger, actor, [*ACTIONS], file_id):
        for event in ledger.journal.events_of_command(actor.person, form.command):
            attached_digests.update(paper.file for paper in every_paper(event.facts, event.source))
    return digest in attached_digests


def _acts_recording(letter: FileSummary) -> list[str]:
    """Return the commands that may record a letter; for an unknown kind, those of every kind."""
    topics = [ACTIONS[act].records for act in LETTER_PATTERNS if letter.manual_act in {"", act}]
    acts = [name for name, action in ACTIONS.items() if action.records in topics]
    # A complaint may also be recorded as a position in a dispute that is already open.
    return [*acts, POSITION] if DISAGREEMENT in acts else acts


def forms_typed_for(ledger: Ledger, actor: Actor, id_: str, table: FileSummary) -> Iterator[Form]:
    """Yield the recorded, hand-typed forms that cite or attach the waiting file `id_`.

    Only a form for the whole table counts. Other commands may cite the document, or use one
    value from it, while its table is still unrecorded.
    """
    kinds = {table.kind, *_ALSO_TYPED_AS.get(table.kind, ())} & ACTIONS.keys()
    acts = [*kinds, *([UNIT_ACT, "scorecard.enter"] if table.bundle else ()), table.typed_as]
    number = printed_number(table.head.paper or table.head.document)
    for form in forms_recorded_since(ledger, actor, acts, id_):
        events = ledger.journal.events_of_command(actor.person, form.command)
        has_file = any(
            paper.file == table.digest
            for event in events
            for paper in every_paper(event.facts, event.source)
        )
        has_number = (
            bool(number) and not table.bundle and any(_cites(event, number) for event in events)
        )
        if (has_file or has_number) and not _may_be_import(ledger, form, id_):
            yield form


def _may_be_import(ledger: Ledger, form: Form, table: str) -> bool:
    """Return whether a form may be a file import rather than a hand-typed copy of `table`.

    True if a file filled the form, or if the file `table` has filled a later form.
    """
    if any(file.content for file in files_linked_to_form(ledger, form.id, (FORM, PLANNED))):
        return True
    file = office_file(ledger, table, form.by)
    form_ids = (file.answers.get(key) for key in (FORM, PLANNED)) if file else ()
    later = (forms.form(ledger, id_, form.by.person) for id_ in form_ids if id_)
    return any(other and other.changed > form.changed for other in later)


def is_cited(letter: FileSummary, citation: str, act: str) -> bool:
    """Return whether a typed citation refers to a letter: by number, or else by kind and date.

    Different issuers use the same numbers, so a citation without a date matches only if the
    command `act` records this kind of letter.
    """
    heading = letter.head.paper or letter.head.title
    day = printed_day(citation)
    is_its_act = letter.manual_act and ACTIONS[letter.manual_act].records == ACTIONS[act].records
    is_plausible = day == letter.day if day else is_its_act
    if letter.kind or letter.fault or not is_plausible:
        return False
    if letter.head.paper:
        return _number(printed_number(citation)) == _number(printed_number(heading))
    # Without a number, compare the first two words: the type of document, such as «biên bản».
    return (
        bool(day and is_its_act)
        and normalised_text(citation).split()[:2] == normalised_text(heading).split()[:2]
    )


def dispute_awaiting_claim(ledger: Ledger, place: Mapping[str, str]) -> str:
    """Return the id of the unit's only open dispute, if it claims no points yet; else empty.

    Such a dispute typically comes from minutes. The unit's letter then states its position in
    that dispute, and does not open a second one.
    """
    rows = disputes(ledger, place["season"]).disputes if place.get("unit") else ()
    open_rows = [r for r in rows if r.is_unresolved and r.raised_by == place["unit"]]
    return open_rows[0].dispute if len(open_rows) == 1 and open_rows[0].claimed is None else ""


def _cites(event: AnyRecorded, number: Mapping[str, str]) -> bool:
    papers = every_paper(event.facts, event.source)
    return any(_number(vars(paper)) == _number(number) for paper in papers)


def _number(paper: Mapping[str, str]) -> tuple[str, str]:
    """Return a paper's number and symbol as they are compared; «05» is «5»."""
    return (paper.get("number") or "").lstrip("0"), (paper.get("symbol") or "").casefold()
