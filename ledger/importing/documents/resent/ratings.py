"""Compare a re-uploaded list of Party ratings with the ledger, and plan the changes.

A row is one Party organisation and its rating level. A change in the same document is a correction;
a different level in a later document is a revision. An entry is the events that one earlier command
recorded. To correct it, its original request is edited (`_patch`) and replaces it.

Both sides are compared as rows `{(organisation,): {"": level name}}`, plus one heading row for each
entry, with the document's details. The `FilePlan` collects the differences, the user's answer and
the commands to run (`acts`). Rows that the file lacks are voided only if all was read (`is_whole`).
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import partial

from ledger.acts.act import ACTIONS
from ledger.acts.correcting.requests import RequestValues
from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.party_rating import PartyRating, PartyRatingRecorded, PartyRatingRevised
from ledger.importing.documents.filled_form import FileDifference
from ledger.importing.documents.plan import HEADING_KEY, NEW, FilePlan, Key, PlannedAct
from ledger.importing.documents.resent.entries import (
    VOID,
    PaperEntry,
    entries_in,
    entries_of_document,
    heading_rows,
    patch_heading,
    plan_correction,
    voiding_commands,
    with_annexes,
)
from ledger.importing.matching import UNSTATED, Values
from ledger.kernel.code_names import names_of
from ledger.kernel.events import AnyRecorded
from ledger.rulebook.regulation import PARTY_LEVELS, PartyLevel
from ledger.tables.cells import typed_day
from ledger.tables.headings import normalised_text

_RECORD, REVISE = "party-rating.record-all", "party-rating.revise"
OTHER_PLANNED_ACTS = REVISE, VOID
"""The commands that a plan may contain besides corrections that replace an entry."""
_STATUSES = names_of(PartyRatingRecorded.model_fields["status"].annotation)
_STATUS, _RATER, _AS_OF = "tình trạng", "nơi xếp loại", "tính đến"


def compare(
    plan: FilePlan, levels: Mapping[str, PartyLevel], names: Mapping[str, str], *, is_whole: bool
) -> set[str]:
    """Compare the file's levels with the ledger; return the organisations to put into the form."""
    fields = plan.stated_fields
    rows: dict[Key, Values] = {(code,): {"": PARTY_LEVELS[level]} for code, level in levels.items()}
    histories = plan.ledger.journal.below(PartyRating.stream_prefix(plan.place["season"])).values()

    def is_probable(entry: PaperEntry) -> bool:
        facts = entry.lead_event.facts
        rater = fields.get("rated_by") or fields.get("document.issuer") or facts.rated_by
        is_same_rater = normalised_text(rater) == normalised_text(facts.rated_by)
        is_same_status = fields.get("status", facts.status) == facts.status
        is_alike = is_same_rater and is_same_status and plan.day == entry.lead_event.on
        return is_alike and any(key in rows for key in _rows(entry.events))

    own_entries = entries_of_document(
        plan,
        entries_in(histories, (PartyRatingRecorded, PartyRatingRevised)),
        shares_a_row=lambda events: any(key in rows for key in _rows(events)),
        is_probable=is_probable,
    )
    rows_by_entry = {entry: _rows(entry.events) for entry in own_entries}
    as_of = typed_day(fields.get("as_of", ""))
    status = _STATUSES.get(fields.get("status", ""))
    file_heading = {_STATUS: status, _RATER: fields.get("rated_by"), _AS_OF: as_of}
    file_heads, ledger_heads, voided_rows = heading_rows(plan, own_entries, file_heading, _heading)
    sharing = [entry for entry in own_entries if not rows.keys().isdisjoint(rows_by_entry[entry])]
    if any(map(_is_revision, sharing)):  # each revision is an entry of its own
        sharing += filter(_is_revision, own_entries)
    sharing = [*with_annexes(plan, sharing, rows_by_entry)]
    ledger_rows = {key: row for its_rows in rows_by_entry.values() for key, row in its_rows.items()}
    voided_rows += (
        row
        for entry in own_entries
        for event in entry.voided_events
        for row in _rows([event]).items()
    )
    plan.compare(
        file_heads | rows,
        ledger_heads | ledger_rows,
        voided_rows,
        lambda key: "Văn bản" if key[0] == HEADING_KEY else names.get(key[0], key[0]),
        omitted=ledger_rows,
        may_go=[key for entry in sharing for key in rows_by_entry[entry]] if is_whole else (),
    )
    for entry in own_entries if plan.corrects else ():
        if rows_by_entry[entry].keys() <= plan.dropped:
            plan.acts += voiding_commands(plan, entry)
        elif entry.events and {entry.heading_key, *rows_by_entry[entry]} & (
            plan.changed | plan.dropped
        ):
            plan.acts.append(_plan_correction(plan, entry, levels))
    return {code for code in levels if plan.goes_into_form((code,))}


def _is_revision(entry: PaperEntry) -> bool:
    return bool(entry.events) and isinstance(entry.lead_event.facts, PartyRatingRevised)


def _plan_correction(
    plan: FilePlan, entry: PaperEntry, levels: Mapping[str, PartyLevel]
) -> PlannedAct:
    """Return an entry's correction. A revision is voided if the file gives the level before it."""
    patch, lead = partial(_patch, plan, entry, levels), entry.lead_event
    if not _is_revision(entry):
        return plan_correction(plan, entry, _RECORD, patch)
    code = PartyRating.part(lead.stream, "organisation")
    if (code,) in plan.changed and levels[code] == lead.facts.before:
        return voiding_commands(plan, entry)[0]
    return plan_correction(plan, entry, REVISE, patch)


def _rows(events: Iterable[AnyRecorded]) -> dict[Key, Values]:
    return {
        (PartyRating.part(event.stream, "organisation"),): {
            "": PARTY_LEVELS[event.facts.command_arguments()["level"]]
        }
        for event in events
    }


def _heading(events: Sequence[AnyRecorded]) -> Values:
    """Return an entry's heading values: rater, status and as-of date; for a revision, the rater."""
    facts = events[0].facts
    details = {
        _STATUS: _STATUSES[facts.status],
        _AS_OF: UNSTATED if "as_of" in facts.placeholder_fields else facts.as_of,
    }
    return {_RATER: facts.rated_by} | (details if isinstance(facts, PartyRatingRecorded) else {})


def _patch(
    plan: FilePlan, entry: PaperEntry, levels: Mapping[str, PartyLevel], request: RequestValues
) -> None:
    """Edit an entry's original `request` in place, to match the file's heading and levels."""
    if entry.heading_key in plan.changed:
        fields = plan.stated_fields
        request["as_of"] = typed_day(fields.get("as_of", "")) or request.get("as_of")
        file_rater = fields.get("rated_by") or request["rated_by"]
        if normalised_text(file_rater) != normalised_text(request["rated_by"]):
            request |= {
                name: fields.get(name) for name in ("rated_by", "rated_by_body", "evaluator")
            }
        request["status"] = fields.get("status") or request["status"]
    patch_heading(plan, entry, request)
    rows = request.get("ratings", [request])  # a revision is its own row
    request["ratings"] = rows = [row for row in rows if (row["organisation"],) not in plan.dropped]
    day = request.get("as_of") or plan.day or entry.lead_event.facts.as_of
    for row in rows:
        code = row["organisation"]
        row.update(
            seen=row["before"], level=levels[code] if (code,) in plan.changed else row["level"]
        )
        # Omit the units that the rating covers if they are just the organisation's own.
        if {*row["covers"]} == {*plan.ledger.state(PartyOrganisation, code).units(day)}:
            row["covers"] = ()


def plan_revision(
    plan: FilePlan, ask: Callable[..., str], code: str, level: PartyLevel, differs: FileDifference
) -> bool:
    """Plan to revise an organisation's rating by the file; return whether that is planned.

    The file must cite a document, be later than the rating, and state no other status.
    """
    place = {"season": plan.place["season"], "organisation": code}
    state = plan.ledger.state(PartyRating, *place.values())
    file_fields = plan.stated_fields
    last_rating = next(r for r in reversed(state.past) if "rated_by" in vars(r.facts))
    if not (plan.paper and plan.day and state.rating):
        return False
    is_later = plan.day > last_rating.on or (plan.day == last_rating.on and plan.answer == NEW)
    if not is_later:
        return False
    if file_fields.get("status", last_rating.facts.status) != last_rating.facts.status:
        return False
    revisions = {
        act.place["organisation"]: dict(act.fields) for act in plan.acts if act.act == REVISE
    }
    reason = next((form_values["reason"] for form_values in revisions.values()), "") or ask(
        "ly-do", "Lý do điều chỉnh", kind="line", first=f"Xếp loại lại theo {plan.paper.printed}"
    )
    if code not in revisions:  # several units may have one organisation
        fields = ACTIONS[REVISE].body.model_fields
        revision = {
            name: value for name, value in file_fields.items() if name.partition(".")[0] in fields
        }
        revision |= {"level": level, "seen": state.rating.level, "reason": reason}
        plan.acts.append(PlannedAct(REVISE, place, [*revision.items()], ["document"]))
        plan.differences.append(differs._replace(label=f"{differs.label}, được xếp loại lại"))
    return True
