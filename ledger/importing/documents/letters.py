"""Detect when a dropped letter (công văn, tờ trình), which is typed by hand, is recorded.

The clerk may reach the command's form from the list of work as well as from the file, so a letter
is recognised by the document that the recorded events cite. The same holds for a table that the
clerk typed instead of letting the ledger read it.
"""

from collections import Counter
from collections.abc import Iterator, Mapping

from ledger.acts.act import ACTIONS
from ledger.desk.drafts import forms
from ledger.desk.drafts.forms import Form
from ledger.desk.drafts.office_files import (
    FORM,
    PLANNED,
    files_in,
    forms_recorded_since,
    office_file,
)
from ledger.importing.documents import ratings
from ledger.importing.documents.recognising import DISAGREEMENT, LETTERS, POSITION, FileGlance
from ledger.importing.documents.scores import reviews
from ledger.importing.documents.scores.self_scores import ONE
from ledger.kernel.actors import Actor
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import printed_day, printed_number
from ledger.ledger import Ledger
from ledger.projections.papers import every_paper
from ledger.questions.disagreements.dispute_list import disputes
from ledger.tables.headings import plain

_ALSO_TYPED_AS = {
    reviews.ACT: ("cluster.complete-reviews", "cluster.agree-scores", "cluster.hold-preparatory"),
    ratings.OF_UNITS: (ratings.ACT, "grade.decide-all"),  # grades look like ratings
}
"""The further acts that record all of a kind of table."""


def recorded_letters(ledger: Ledger, actor: Actor, files: Mapping[str, FileGlance]) -> set[str]:
    """Return the ids of the letters among some files that were recorded since they were dropped.

    One without a number is known by its day, unless another of its kind has the same day. One of
    no known kind is recorded once any act has it as its file.
    """
    letters = {id_: glance for id_, glance in files.items() if not (glance.kind or glance.fault)}
    same_day_counts = Counter((glance.by_hand, glance.day) for glance in letters.values())
    recorded = set[str]()
    for id_, glance in files.items():
        if not glance.digest or glance.kind or glance.by_hand:
            continue
        for form in forms_recorded_since(ledger, actor, [*ACTIONS], id_):
            for event in ledger.journal.of_command(actor.person, form.command):
                papers = every_paper(event.facts, event.source)
                if any(paper.file == glance.digest for paper in papers):
                    recorded.add(id_)
    for id_, letter in letters.items():
        number = printed_number(letter.head.paper or letter.head.document)
        if not (number or (letter.by_hand and same_day_counts[letter.by_hand, letter.day] == 1)):
            continue
        topics = [ACTIONS[act].records for act in LETTERS if letter.by_hand in {"", act}]
        acts = [name for name, action in ACTIONS.items() if action.records in topics]
        acts += [POSITION] if DISAGREEMENT in acts else []
        if any(
            _cites(event, number) if number else event.on == letter.day
            for form in forms_recorded_since(ledger, actor, acts, id_)
            for event in ledger.journal.of_command(actor.person, form.command)
        ):
            recorded.add(id_)
    return recorded


def forms_typed_for(ledger: Ledger, actor: Actor, id_: str, table: FileGlance) -> Iterator[Form]:
    """Yield the forms that were filled in by hand and recorded with a waiting table's paper.

    Only a form for the whole table counts. Other acts may cite the paper, or take one figure from
    it, while its table still waits.
    """
    kinds = {table.kind, *_ALSO_TYPED_AS.get(table.kind, ())} & ACTIONS.keys()
    acts = [*kinds, *([ONE, "scorecard.enter"] if table.bundle else ()), table.typed_as]
    number = printed_number(table.head.paper or table.head.document)
    for form in forms_recorded_since(ledger, actor, acts, id_):
        events = ledger.journal.of_command(actor.person, form.command)
        has_file = any(
            paper.file == table.digest
            for event in events
            for paper in every_paper(event.facts, event.source)
        )
        has_number = (
            bool(number) and not table.bundle and any(_cites(event, number) for event in events)
        )
        if (has_file or has_number) and not _may_be_read(ledger, form, id_):
            yield form


def _may_be_read(ledger: Ledger, form: Form, table: str) -> bool:
    """Return whether a file filled a form, or the table has gone on to a later form since."""
    if any(file.content for file in files_in(ledger, form.id, (FORM, PLANNED))):
        return True
    file = office_file(ledger, table, form.by)
    form_ids = (file.answers.get(key) for key in (FORM, PLANNED)) if file else ()
    later = (forms.form(ledger, id_, form.by.person) for id_ in form_ids if id_)
    return any(other and other.changed > form.changed for other in later)


def is_cited(letter: FileGlance, citation: str, act: str) -> bool:
    """Return whether a typed line names a letter: by its number, or else by its kind and day.

    Bodies share numbers, so a number without a day counts only in the letter's own kind of act.
    """
    heading, day = letter.head.paper or letter.head.title, printed_day(citation)
    is_its_act = letter.by_hand and ACTIONS[letter.by_hand].records == ACTIONS[act].records
    if letter.kind or letter.fault or not (day == letter.day if day else is_its_act):
        return False
    if letter.head.paper:
        return _number(printed_number(citation)) == _number(printed_number(heading))
    return bool(day and is_its_act) and plain(citation).split()[:2] == plain(heading).split()[:2]


def disagreement_begun(ledger: Ledger, place: Mapping[str, str]) -> str:
    """Return the one open disagreement of a letter's unit that names no figure, as from minutes.

    The letter is then the unit's position on it, and no second disagreement.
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
