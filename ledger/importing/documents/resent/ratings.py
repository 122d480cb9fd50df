"""A list of party ratings that is sent again, or revised. A row is one organisation."""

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
"""The planned acts that are no corrections in place."""
_STATUSES = names_of(PartyRatingRecorded.model_fields["status"].annotation)
_STATUS, _RATER, _AS_OF = "tình trạng", "nơi xếp loại", "tính đến"


def compare(
    plan: FilePlan, levels: Mapping[str, PartyLevel], names: Mapping[str, str], *, is_whole: bool
) -> set[str]:
    """Plan the levels of some organisations; return those for the act's own form."""
    stated = plan.stated
    rows: dict[Key, Values] = {(code,): {"": PARTY_LEVELS[level]} for code, level in levels.items()}
    histories = plan.ledger.journal.below(PartyRating.stream_prefix(plan.place["season"])).values()

    def is_probable(entry: PaperEntry) -> bool:
        e = entry.lead.facts
        rater = stated.get("rated_by") or stated.get("document.issuer") or e.rated_by
        is_alike = plain(rater) == plain(e.rated_by)
        is_alike &= stated.get("status", e.status) == e.status and plan.day == entry.lead.on
        return is_alike and any(key in rows for key in _rows(entry.events))

    own = of_paper(
        plan,
        entries_in(histories, (PartyRatingRecorded, PartyRatingRevised)),
        shares_a_row=lambda events: any(key in rows for key in _rows(events)),
        is_probable=is_probable,
    )
    entered = {entry: _rows(entry.events) for entry in own}
    as_of = typed_day(stated.get("as_of", ""))
    status = _STATUSES.get(stated.get("status", ""))
    head = {_STATUS: status, _RATER: stated.get("rated_by"), _AS_OF: as_of}
    heads, standing, former = headings(plan, own, head, _heading)
    sharing = [entry for entry in own if not rows.keys().isdisjoint(entered[entry])]
    if any(map(_is_revision, sharing)):  # each revision is an entry of its own
        sharing += filter(_is_revision, own)
    sharing = [*with_annexes(plan, sharing, entered)]
    plan.compare(
        heads | rows,
        standing | {key: row for of in entered.values() for key, row in of.items()},
        [*former, *(row for entry in own for r in entry.void for row in _rows([r]).items())],
        lambda key: "Văn bản" if key[0] == HEAD else names.get(key[0], key[0]),
        omitted=[key for of in entered.values() for key in of],
        may_go=[key for entry in sharing for key in entered[entry]] if is_whole else (),
    )
    for entry in own if plan.corrects else ():
        if entered[entry].keys() <= plan.dropped:
            plan.acts += taking_back(plan, entry)
        elif entry.events and {entry.head, *entered[entry]} & (plan.changed | plan.dropped):
            plan.acts.append(_mending(plan, entry, levels))
    return {code for code in levels if plan.takes((code,))}


def _is_revision(entry: PaperEntry) -> bool:
    return bool(entry.events) and isinstance(entry.lead.facts, PartyRatingRevised)


def _mending(plan: FilePlan, entry: PaperEntry, levels: Mapping[str, PartyLevel]) -> PlannedAct:
    """Return an entry's correction; a revision that the file does not bear out is taken back."""
    patch, lead = partial(_patch, plan, entry, levels), entry.lead
    if not _is_revision(entry):
        return correction(plan, entry, _RECORD, patch)
    code = PartyRating.part(lead.stream, "organisation")
    if (code,) in plan.changed and levels[code] == lead.facts.before:
        return taking_back(plan, entry)[0]
    return correction(plan, entry, REVISE, patch)


def _rows(events: Iterable[AnyRecorded]) -> dict[Key, Values]:
    return {
        (PartyRating.part(r.stream, "organisation"),): {"": PARTY_LEVELS[r.facts.asked()["level"]]}
        for r in events
    }


def _heading(events: Sequence[AnyRecorded]) -> Values:
    """Return what a rating's paper said of all its rows; a revision says only who made it."""
    e = events[0].facts
    own = {_STATUS: _STATUSES[e.status], _AS_OF: UNSTATED if "as_of" in e.stand_ins else e.as_of}
    return {_RATER: e.rated_by} | (own if isinstance(e, PartyRatingRecorded) else {})


def _patch(
    plan: FilePlan, entry: PaperEntry, levels: Mapping[str, PartyLevel], known: Known
) -> None:
    if entry.head in plan.changed:
        stated, as_of = plan.stated, typed_day(plan.stated.get("as_of", ""))
        known["as_of"] = as_of or known.get("as_of")
        if plain(stated.get("rated_by") or known["rated_by"]) != plain(known["rated_by"]):
            known |= {name: stated.get(name) for name in ("rated_by", "rated_by_body", "evaluator")}
        known["status"] = stated.get("status") or known["status"]
    with_heading(plan, entry, known)
    rows = known.get("ratings", [known])  # a revision is its own row
    known["ratings"] = rows = [one for one in rows if (one["organisation"],) not in plan.dropped]
    day = known.get("as_of") or plan.day or entry.lead.facts.as_of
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
    """Plan a revision if the file is a later paper than that of an organisation's rating."""
    place = {"season": plan.place["season"], "organisation": code}
    state, stated = plan.ledger.state(PartyRating, *place.values()), plan.stated
    rated = next(r for r in reversed(state.past) if "rated_by" in vars(r.facts))
    if not (plan.paper and plan.day and state.rating):
        return False
    is_later = plan.day > rated.on or (plan.day == rated.on and plan.answer == NEW)
    if not is_later or stated.get("status", rated.facts.status) != rated.facts.status:
        return False
    planned = {act.place["organisation"]: dict(act.typed) for act in plan.acts if act.act == REVISE}
    reason = next((typed["reason"] for typed in planned.values()), "") or ask(
        "ly-do", "Lý do điều chỉnh", kind="line", first=f"Xếp loại lại theo {plan.paper.printed}"
    )
    if code not in planned:  # several units may have one organisation
        fields = ACTIONS[REVISE].body.model_fields
        typed = {name: value for name, value in stated.items() if name.partition(".")[0] in fields}
        typed |= {"level": level, "seen": state.rating.level, "reason": reason}
        plan.acts.append(PlannedAct(REVISE, place, [*typed.items()], ["document"]))
        plan.differences.append(differs._replace(what=f"{differs.what}, được xếp loại lại"))
    return True
