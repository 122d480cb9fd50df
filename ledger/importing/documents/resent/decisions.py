"""Compare a re-uploaded award decision or proposal with the ledger, and plan the corrections.

A row is one award of one unit, keyed by (unit, level). An entry is the events that one earlier
command recorded, and its heading (document, date, author) is compared as one more row.

`FilePlan` (in `ledger.importing.documents.plan`) classifies rows as added, changed or missing, and
holds the user's answer on what to do. If that is to correct, an entry that loses all its rows is
voided, unless rows are added too. Any other affected entry is replaced by its original request,
patched to match the file; the first such replacement also takes the added rows. Added rows that
are left go into the form that records the file as a new command.
"""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from datetime import date
from functools import partial

from ledger.acts.correcting.requests import RequestValues
from ledger.aggregates.award import Award, AwardDecided, AwardProposed
from ledger.desk.forms.choices import Choices
from ledger.importing.documents.plan import HEADING_KEY, NEW, FilePlan, Key
from ledger.importing.documents.resent.entries import (
    PaperEntry,
    entries_in,
    entries_of_document,
    heading_rows,
    patch_heading,
    plan_correction,
    voiding_commands,
    with_annexes,
)
from ledger.importing.matching import Values
from ledger.kernel.code_names import names_of
from ledger.kernel.events import AnyRecorded

_GRANTED = "GRANTED"
_PROPOSED: Values = {"": "đề nghị"}
_OUTCOMES = names_of(AwardDecided.model_fields["outcome"].annotation)


def compare(
    plan: FilePlan,
    choices: Choices,
    listed: Sequence[Key],
    *,
    is_whole: bool,
    is_early: Callable[[date | None], bool],
) -> tuple[set[Key], dict[PaperEntry, Collection[Key]]]:
    """Compare the (unit, level) awards `listed` in a decision with the ledger, and update `plan`.

    Return the keys to put into the form, and the keys that other documents have already granted,
    by entry. `is_whole` means that every row was read, so missing rows may be voided.
    `is_early` tells whether a date is long before the season's end. An early decision and a late
    one are two documents, even if they name the same units.
    """
    rows = dict.fromkeys(listed, _row(_GRANTED))
    histories = plan.ledger.journal.below(Award.stream_prefix(choices.season)).values()
    entries = entries_in(histories, (AwardDecided,))
    own_entries = entries_of_document(
        plan,
        entries,
        shares_a_row=lambda events: any(key in rows for key in _rows(events)),
        is_probable=lambda entry: (
            (is_early(plan.day) or not is_early(entry.lead_event.on))
            and any(
                rows.get(key) == row and choices.is_granted(*key)
                for key, row in _rows(entry.events).items()
            )
        ),
    )
    rows_by_entry = {entry: _rows(entry.events) for entry in own_entries}
    file_heads, standing, former = heading_rows(plan, own_entries)
    # Only an entry that shares a row with the file may lose rows; any other may be an annex.
    sharing = [entry for entry in own_entries if not rows.keys().isdisjoint(rows_by_entry[entry])]
    if plan.reason and len(own_entries) == 1 and len(rows_by_entry[own_entries[0]]) > 1:
        sharing = own_entries  # every row may have been wrong
    sharing = [*with_annexes(plan, sharing, rows_by_entry)]
    granted_keys = [
        key
        for entry in sharing
        for key, row in rows_by_entry[entry].items()
        if row == _row(_GRANTED)
    ]
    ledger_rows = {key: row for its_rows in rows_by_entry.values() for key, row in its_rows.items()}
    former += (
        row
        for entry in own_entries
        for event in entry.voided_events
        for row in _rows([event]).items()
    )
    plan.compare(
        file_heads | rows,
        standing | ledger_rows,
        former,
        _row_labeller(choices, "Quyết định"),
        omitted=ledger_rows,
        may_go=granted_keys if is_whole else (),
    )
    entry_by_award = {key: entry for entry in entries for key in _rows(entry.events)}
    other_grants: dict[PaperEntry, Collection[Key]] = {}
    for key in (key for key in listed if choices.is_granted(*key)):
        granting_entry = entry_by_award[key]
        if plan.answer == NEW or granting_entry not in own_entries:
            other_grants[granting_entry] = (*other_grants.get(granting_entry, ()), key)
    new_keys = {key for key in listed if plan.goes_into_form(key)}
    added_keys = [key for key in listed if key in new_keys and not choices.is_granted(*key)]
    if plan.corrects:
        new_keys -= _correct_decisions(plan, rows_by_entry, added_keys)
    return new_keys, other_grants


def _correct_decisions(
    plan: FilePlan,
    rows_by_entry: Mapping[PaperEntry, Mapping[Key, Values]],
    added_keys: Sequence[Key],
) -> set[Key]:
    """Plan to void or replace each affected entry; return the added awards that this records."""
    pending_keys = added_keys
    for entry, rows in rows_by_entry.items():
        if not pending_keys and rows.keys() <= plan.dropped:
            plan.acts += voiding_commands(plan, entry)
        elif entry.events and {entry.heading_key, *rows} & (plan.changed | plan.dropped):
            patch = partial(_patch, plan, entry, pending_keys)
            plan.acts.append(plan_correction(plan, entry, "award.decide-all", patch))
            pending_keys = []  # the first replacement takes them all
    return {*added_keys} - {*pending_keys}


def compare_proposals(
    plan: FilePlan, choices: Choices, file_keys: Sequence[Key], *, is_whole: bool
) -> set[Key]:
    """Compare a file's (unit, level) proposals with the ledger; return the keys for the form."""
    histories = plan.ledger.journal.below(Award.stream_prefix(choices.season)).values()
    entries = entries_in(histories, (AwardProposed,))
    own_entries = entries_of_document(
        plan, entries, shares_a_row=lambda _: False, is_probable=lambda _: False
    )
    rows_by_entry = {entry: _rows(entry.events) for entry in own_entries}
    standing = {key: row for rows in rows_by_entry.values() for key, row in rows.items()}
    plan.compare(
        dict.fromkeys(file_keys, _PROPOSED), standing, (), _row_labeller(choices, ""),
        omitted=standing, may_go=standing if is_whole else (), may_be_new=True,
    )  # fmt: skip
    new_keys = {key for key in file_keys if plan.goes_into_form(key)}
    proposed_levels = choices.proposed_levels
    added_keys = [
        (unit, level)
        for unit, level in file_keys
        if (unit, level) in new_keys and level not in proposed_levels.get(unit, ())
    ]
    for entry in own_entries if plan.corrects else ():
        if not added_keys and rows_by_entry[entry].keys() <= plan.dropped:
            plan.acts += voiding_commands(plan, entry)
        elif rows_by_entry[entry].keys() & plan.dropped:
            patch = partial(_patch, plan, entry, added_keys)
            plan.acts.append(plan_correction(plan, entry, "award.propose-all", patch))
            new_keys, added_keys = new_keys - {*added_keys}, []
    return new_keys


def _row_labeller(choices: Choices, heading: str) -> Callable[[Key], str]:
    names = choices.named_in_season(*choices.names("unit"))
    awards = choices.names("award")
    return lambda key: (
        heading if key[0] == HEADING_KEY else f"{names.get(key[0], key[0])}, {awards.get(key[1])}"
    )


def _row(outcome: str) -> Values:
    return {"": _OUTCOMES[outcome]}


def _rows(events: Iterable[AnyRecorded]) -> dict[Key, Values]:
    return {
        (Award.part(event.stream, "unit"), event.facts.level): (
            _row(event.facts.outcome) if isinstance(event.facts, AwardDecided) else _PROPOSED
        )
        for event in events
    }


def _patch(
    plan: FilePlan, entry: PaperEntry, added_keys: Sequence[Key], request: RequestValues
) -> None:
    """Edit a request to match the file: set changed and added awards, and remove dropped ones."""
    patch_heading(plan, entry, request)
    lines = {(line["unit"], line["level"]): line for line in request["lines"]}
    granted_keys = (*(key for key in lines if key in plan.changed), *added_keys)
    lines |= {key: {"unit": key[0], "level": key[1], "outcome": _GRANTED} for key in granted_keys}
    request["lines"] = [line for key, line in lines.items() if key not in plan.dropped]
