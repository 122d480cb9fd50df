"""Compare a re-uploaded verification of scores with the ledger, and plan the corrections.

In a verification, the council's secretariat changes points on units' scorecards. People fix a typo
by uploading its file again. A row is one changed criterion (`line`), keyed by (unit, criterion).
An "entry" is the events that one command recorded; the `plan` collects differences and commands.
"""

from collections.abc import Callable, Collection, Iterable, Mapping
from decimal import Decimal
from functools import partial

from ledger.acts.correcting.in_place import entry_at
from ledger.acts.correcting.requests import RequestValues, acts_that_record
from ledger.acts.scoring.verification import VERIFY
from ledger.aggregates.scorecard import CouncilScoreDetermined, Scorecard
from ledger.aggregates.scorecard.events import Figure
from ledger.importing.documents.plan import NEW, FilePlan, Key
from ledger.importing.documents.resent.entries import (
    PaperEntry,
    entries_in,
    entries_of_document,
    plan_correction,
    voiding_commands,
)
from ledger.kernel.events import AnyRecorded

_POINTS = "điểm"


def compare(
    plan: FilePlan,
    figures: Mapping[str, Mapping[str, Decimal | None]],
    name: Callable[[Key], str],
    *,
    is_whole: bool,
) -> Collection[Key]:
    """Compare a file with what its document recorded earlier, and add corrections to `plan`.

    `figures` are the file's points by unit and criterion, and `name` labels a row. With
    `is_whole`, a recorded row that the file lacks counts as removed. If the user chose to
    correct, the commands that void or correct the old entries are appended to `plan.acts`.
    `plan.has_more_to_record` is set to whether the plan has any commands.

    Returns the changed rows' keys, to keep them out of the form for a new verification; none if
    the user says that the file is a new document. Criteria that this document has not changed
    before are left to the form.
    """
    histories = plan.ledger.journal.below(Scorecard.stream_prefix(plan.place["season"])).values()
    own_entries = entries_of_document(
        plan,
        entries_in(histories, (CouncilScoreDetermined,)),
        shares_a_row=lambda _: False,
        is_probable=lambda _: False,
    )
    lines = {}
    for entry in own_entries:
        events = entry_at(plan.ledger, entry.events[0].position, whole=True)
        if any(act.name == VERIFY for act in acts_that_record(events)):
            lines[entry] = _lines(entry.events)
    ledger_rows = {
        key: {_POINTS: line.after}
        for its_lines in lines.values()
        for key, line in its_lines.items()
    }
    file_points = {key: figures[key[0]].get(key[1]) for key in ledger_rows if key[0] in figures}
    rows = {key: {_POINTS: points} for key, points in file_points.items()}
    plan.compare(
        rows, ledger_rows, (), name, omitted=ledger_rows, may_go=ledger_rows if is_whole else (),
        may_be_new=True,
    )  # fmt: skip
    for entry, keys in lines.items() if plan.corrects else ():
        # A correction cannot remove a line from a locked scorecard, so void its event instead.
        undone_events = [event for event in entry.events if _is_undone(plan, event, file_points)]
        plan.acts += voiding_commands(plan, PaperEntry(undone_events))
        if (keys.keys() - _lines(undone_events).keys()) & plan.changed:
            plan.acts.append(
                plan_correction(plan, entry, VERIFY, partial(_patch, plan, file_points))
            )
    plan.has_more_to_record = bool(plan.acts)
    return () if plan.answer == NEW else plan.changed


def _is_undone(plan: FilePlan, event: AnyRecorded, points: Mapping[Key, Decimal | None]) -> bool:
    """Return whether the file drops each of an event's lines, or restores its earlier points."""
    return all(
        key in plan.dropped or (key in plan.changed and points[key] == line.before)
        for key, line in _lines([event]).items()
    )


def _lines(events: Iterable[AnyRecorded]) -> dict[Key, Figure]:
    return {
        (Scorecard.part(event.stream, "unit"), line.criterion): line
        for event in events
        for line in event.facts.lines
        if not line.restates
    }


def _patch(
    plan: FilePlan, file_points: Mapping[Key, Decimal | None], request: RequestValues
) -> None:
    """Give a verification's changed lines the file's points."""
    for line in request["lines"]:
        if (key := (line["unit"], line["criterion"])) in plan.changed:
            line["points"] = file_points[key]
