"""Compare a re-uploaded list of Party ratings with the ledger, and plan the changes.

A row is one organisation. A change in the same document is a correction; a different level in
a later document is a revision. An entry is the events that one earlier command recorded.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import partial

from ledger.acts.act import ACTIONS
from ledger.acts.correcting.requests import Known
from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.party_rating import PartyRating, PartyRatingRecorded, PartyRatingRevised
from ledger.importing.documents.filled_form import FileDifference
from ledger.importing.documents.plan import HEAD, NEW, FilePlan, Key, PlannedAct
from ledger.importing.documents.resent.entries import (
    VOID,
    PaperEntry,
    correction,
    entries_in,
    headings,
    of_paper,
    taking_back,
    with_annexes,
    with_heading,
)
from ledger.importing.matching import UNSTATED, Values
from ledger.kernel.code_names import names_of
from ledger.kernel.events import AnyRecorded
from ledger.rulebook.regulation import PARTY_LEVELS, PartyLevel
from ledger.tables.cells import typed_day
from ledger.tables.headings import plain

_RECORD, REVISE = "party-rating.record-all", "party-rating.revise"
STEPS = REVISE, VOID
"""The commands that a plan may contain besides corrections that replace an entry."""
_STATUSES = names_of(PartyRatingRecorded.model_fields["status"].annotation)
_STATUS, _RATER, _AS_OF = "tình trạng", "nơi xếp loại", "tính đến"


def compare(
    plan: FilePlan, levels: Mapping[str, PartyLevel], names: Mapping[str, str], *, is_whole: bool
) -> set[str]:
    """Compare the file's levels with the ledger; return the organisations to put into the form."""
    fields = plan.stated
    rows: dict[Key, Values] = {(code,): {"": PARTY_LEVELS[level]} for code, level in levels.items()}
    histories = plan.ledger.journal.below(PartyRating.stream_prefix(plan.place["season"])).values()

    def is_probable(entry: PaperEntry) -> bool:
        facts = entry.lead.facts
        rater = fields.get("rated_by") or fields.get("document.issuer") or facts.rated_by
        is_alike = plain(rater) == plain(facts.rated_by)
        is_alike &= fields.get("status", facts.status) == facts.status and plan.day == entry.lead.on
        return is_alike and any(key in rows for key in _rows(entry.events))

    own_entries = of_paper(
        plan,
        entries_in(histories, (PartyRatingRecorded, PartyRatingRevised)),
        shares_a_row=lambda events: any(key in rows for key in _rows(events)),
        is_probable=is_probable,
    )
    rows_by_entry = {entry: _rows(entry.events) for entry in own_entries}
    as_of = typed_day(fields.get("as_of", ""))
    status = _STATUSES.get(fields.get("status", ""))
    head = {_STATUS: status, _RATER: fields.get("rated_by"), _AS_OF: as_of}
    heads, standing, former = headings(plan, own_entries, head, _heading)
    sharing = [entry for entry in own_entries if not rows.keys().isdisjoint(rows_by_entry[entry])]
    if any(map(_is_revision, sharing)):  # each revision is an entry of its own
        sharing += filter(_is_revision, own_entries)
    sharing = [*with_annexes(plan, sharing, rows_by_entry)]
    plan.compare(
        heads | rows,
        standing
        | {key: row for its_rows in rows_by_entry.values() for key, row in its_rows.items()},
        [
            *former,
            *(row for entry in own_entries for r in entry.void for row in _rows([r]).items()),
        ],
        lambda key: "Văn bản" if key[0] == HEAD else names.get(key[0], key[0]),
        omitted=[key for its_rows in rows_by_entry.values() for key in its_rows],
        may_go=[key for entry in sharing for key in rows_by_entry[entry]] if is_whole else (),
    )
    for entry in own_entries if plan.corrects else ():
        if rows_by_entry[entry].keys() <= plan.dropped:
            plan.acts += taking_back(plan, entry)
        elif entry.events and {entry.head, *rows_by_entry[entry]} & (plan.changed | plan.dropped):
            plan.acts.append(_plan_correction(plan, entry, levels))
    return {code for code in levels if plan.takes((code,))}


def _is_revision(entry: PaperEntry) -> bool:
    return bool(entry.events) and isinstance(entry.lead.facts, PartyRatingRevised)


def _plan_correction(
    plan: FilePlan, entry: PaperEntry, levels: Mapping[str, PartyLevel]
) -> PlannedAct:
    """Return an entry's correction. A revision is voided if the file gives the level before it."""
    patch, lead = partial(_patch, plan, entry, levels), entry.lead
    if not _is_revision(entry):
        return correction(plan, entry, _RECORD, patch)
    code = PartyRating.part(lead.stream, "organisation")
    if (code,) in plan.changed and levels[code] == lead.facts.before:
        return taking_back(plan, entry)[0]
    return correction(plan, entry, REVISE, patch)


def _rows(events: Iterable[AnyRecorded]) -> dict[Key, Values]:
    return {
        (PartyRating.part(event.stream, "organisation"),): {
            "": PARTY_LEVELS[event.facts.asked()["level"]]
        }
        for event in events
    }


def _heading(events: Sequence[AnyRecorded]) -> Values:
    """Return an entry's heading values: rater, status and as-of date; for a revision, the rater."""
    facts = events[0].facts
    details = {
        _STATUS: _STATUSES[facts.status],
        _AS_OF: UNSTATED if "as_of" in facts.stand_ins else facts.as_of,
    }
    return {_RATER: facts.rated_by} | (details if isinstance(facts, PartyRatingRecorded) else {})


def _patch(
    plan: FilePlan, entry: PaperEntry, levels: Mapping[str, PartyLevel], request: Known
) -> None:
    if entry.head in plan.changed:
        fields, as_of = plan.stated, typed_day(plan.stated.get("as_of", ""))
        request["as_of"] = as_of or request.get("as_of")
        if plain(fields.get("rated_by") or request["rated_by"]) != plain(request["rated_by"]):
            request |= {
                name: fields.get(name) for name in ("rated_by", "rated_by_body", "evaluator")
            }
        request["status"] = fields.get("status") or request["status"]
    with_heading(plan, entry, request)
    rows = request.get("ratings", [request])  # a revision is its own row
    request["ratings"] = rows = [row for row in rows if (row["organisation"],) not in plan.dropped]
    day = request.get("as_of") or plan.day or entry.lead.facts.as_of
    for row in rows:
        code = row["organisation"]
        row.update(
            seen=row["before"], level=levels[code] if (code,) in plan.changed else row["level"]
        )
        if {*row["covers"]} == {*plan.ledger.state(PartyOrganisation, code).units(day)}:
            row["covers"] = ()


def revises(
    plan: FilePlan, ask: Callable[..., str], code: str, level: PartyLevel, differs: FileDifference
) -> bool:
    """Plan a revision if the file is later than an organisation's rating; return whether it did."""
    place = {"season": plan.place["season"], "organisation": code}
    state, file_fields = plan.ledger.state(PartyRating, *place.values()), plan.stated
    last_rating = next(r for r in reversed(state.past) if "rated_by" in vars(r.facts))
    if not (plan.paper and plan.day and state.rating):
        return False
    is_later = plan.day > last_rating.on or (plan.day == last_rating.on and plan.answer == NEW)
    if (
        not is_later
        or file_fields.get("status", last_rating.facts.status) != last_rating.facts.status
    ):
        return False
    revisions = {
        act.place["organisation"]: dict(act.typed) for act in plan.acts if act.act == REVISE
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
        plan.differences.append(differs._replace(what=f"{differs.what}, được xếp loại lại"))
    return True
