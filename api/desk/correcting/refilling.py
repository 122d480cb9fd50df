"""Refilling (điền lại): the form of an act as it was filled in, read back from its events.

Forms forget what was typed once it is recorded, since it may have to be erased. Most fields of an
event are called like those of its act, and its stream names the rest.
"""

from collections.abc import Iterator, Mapping, Sequence
from itertools import zip_longest
from typing import Any, NamedTuple, get_args, get_origin

from pydantic import BaseModel

from api.desk.forms.days import without_days_derived
from api.desk.forms.fields import GIVEN, SEEN, Filled, plain, variants
from api.desk.forms.filled import typed_from
from api.desk.forms.rows import APART
from api.desk.forms.sheets import new_form
from api.desk.hats import Hat
from ledger.acts.act import ACTIONS, Action
from ledger.acts.correcting.falling import DERIVED
from ledger.acts.lookups import BEGINNINGS
from ledger.acts.scope import named_by_stream, scope_of
from ledger.aggregates.cluster import MemberLeft
from ledger.aggregates.dispute import CouncilBallotRecorded, CouncilDecisionIssued, Dispute
from ledger.aggregates.meeting import MeetingHeld
from ledger.aggregates.organisation import Dissolved, Divided
from ledger.aggregates.reprimand import ReprimandBatchForwarded
from ledger.aggregates.scorecard import CouncilScoreDetermined, ReprimandApplied, SelfScoreSubmitted
from ledger.kernel.events import STREAMS, TOPICS, AnyRecorded
from ledger.kernel.fields import STREAM, fields_with
from ledger.ledger import Ledger
from ledger.office.desk.forms import Typed
from ledger.office.desk.represented import represented
from ledger.questions.organising.directory import directory

Known = dict[str, Any]

_OTHER_NAMES = {
    "after": ("points", "level", "to"), "season": ("for_season",), "as_head": ("of_head",),
    "reprimand": ("batch",), "delegates": ("attendance",), "ground": ("inspection",),
    "form": ("replacement_form",),
    "code": ("inspection", "discipline", "prosecution", "shortcoming", "replacement", "matter"),
}  # fmt: skip
"""What acts call a field of an event."""
_ROW_IS_ABOUT = ("unit", "criterion", "organisation", "cluster")


class Refilled(NamedTuple):
    """An act, what it concerns, and its fields."""

    act: str
    place: Mapping[str, str]
    typed: Typed


def act_that_records(hat: Hat, events: Sequence[AnyRecorded]) -> Action | None:
    """Return the act by which a role records such events; None if it has none, as for an upload."""
    own = [r for r in events if not isinstance(r.facts, DERIVED)]
    topics = [r.topic.rpartition(".")[0] for r in own]
    acts = [a for a in ACTIONS.values() if topics and topics[0] in a.records]
    role = own[0].represented if own and own[0].source else None
    theirs = [a for a in acts if hat.enters(a.name) and any(r.role is role for r in a.may)]
    acts = theirs or [a for a in acts if hat.may(a.name)]
    if own[1:] and isinstance(own[0].facts, BEGINNINGS) and own[0].stream != own[-1].stream:
        return None

    def fit(act: Action) -> tuple[int, ...]:
        is_on_many = not {"unit", "organisation"} & {*act.parameters}
        is_its_kind = act.name.endswith(str(getattr(own[0].facts, "kind", "?")).lower())
        shared = len({*act.records} & {*topics})
        return shared, -len(act.records), is_its_kind, is_on_many == bool(own[1:])

    return max(acts, key=fit, default=None)


def refilled(ledger: Ledger, hat: Hat, action: Action, events: Sequence[AnyRecorded]) -> Refilled:
    """Return an act's form with what its events say, over what a new one proposes."""
    own, first = [r for r in events if not isinstance(r.facts, DERIVED)], events[0]
    known = [_known(recorded) for recorded in own]
    of_topic = {r.topic: one for r, one in reversed([*zip(own, known, strict=True)])}
    whole: Known = {"cluster": scope_of(ledger, first, first.on).cluster}
    by_weight = sorted(of_topic, key=lambda t: t.rpartition(".")[0] not in action.records)
    for topic in reversed(by_weight):
        whole |= {name: value for name, value in of_topic[topic].items() if value is not None}
    is_asked = any(r.behalf for r in hat.rights(action.name) if r.role is hat.actor.role)
    whole["on"] = first.on if first.dated else None
    whole["on_behalf_of"] = first.on_behalf_of if is_asked or first.source else None
    whole["source"], whole["represented"] = first.source, None
    whole.setdefault("units", tuple(dict.fromkeys(one["unit"] for one in known if "unit" in one)))
    # An act that named no meeting must not get the one that a new form proposes.
    whole = dict.fromkeys({"meeting"} & known[0].keys() & action.body.model_fields.keys()) | whole
    whole["continuing"] = tuple(_known(r)["code"] for r in own if isinstance(r.facts, Divided))
    whole["end_memberships"] = any(isinstance(r.facts, MemberLeft) for r in own)
    if "season" in action.parameters and "for_season" in action.body.model_fields:
        whole["season"] = _recorded_in(ledger, first, whole.get("for_season")) or whole["season"]
    if whole.get("guests") and "guests" not in action.body.model_fields:  # one list has both
        whole["present"] = (*whole.get("present", ()), *whole["guests"])
    whole |= _of_batches(own)
    if any(_has_derived_outcome(ledger, recorded) for recorded in own):
        whole["outcome"] = None
    place = {name: str(whole.get(name, "")) for name in action.parameters}
    if first.represented:
        at = {"cluster": whole["cluster"], **place} if whole["cluster"] else place
        in_role = f"{first.on_behalf_of}:{first.represented.value}"
        if in_role in represented(ledger, hat.actor, action.name, at):
            whole["on_behalf_of"] = in_role
    typed = [*new_form(ledger, hat.actor, action, place)]
    for name, field in action.body.model_fields.items():
        if item := _row_model(field.annotation):
            tellers = known if "unit" in item.model_fields else [whole]
            listed = [
                {"unit": e.get("unit"), **dict(row)} for e in tellers for row in e.get(name) or ()
            ]
            has_list = name in whole or any(name in one for one in known)
            rows = listed if has_list else _rows(item, known)
            typed = _with_rows(typed, name, item, rows)
        elif name in whole and name != SEEN:
            others = [(n, v) for n, v in typed if n.partition(".")[0] != name]
            typed = [*others, *_fields(action.body, {name: whole[name]}, "")]
    return Refilled(action.name, place, without_days_derived(action.name, typed))


def _has_derived_outcome(ledger: Ledger, recorded: AnyRecorded) -> bool:
    """Tell whether a decision's outcome follows from its points: it must change with them."""
    e = recorded.facts
    if not isinstance(e, CouncilDecisionIssued) or not e.effects:
        return False
    return ledger.state(Dispute, *recorded.stream.split("/")[1:]).outcome_of(e.effects) == e.outcome


def _of_batches(events: Sequence[AnyRecorded]) -> Known:
    """Return the one list of reprimands that went into a batch for each month, if it did."""
    batches = [r.facts for r in events if isinstance(r.facts, ReprimandBatchForwarded)]
    if not batches[1:]:
        return {}
    papers = tuple(paper for batch in batches for paper in batch.documents)
    days = ("on", "sent_on") if len({batch.sent_on for batch in batches}) > 1 else ()
    return {"documents": papers, **dict.fromkeys(("month", *days))}


def _recorded_in(ledger: Ledger, recorded: AnyRecorded, coming: str | None) -> str | None:
    """Return the season of an act whose events name the coming one."""
    meeting = getattr(recorded.facts, "meeting", None) or ""
    named = [named_by_stream(s).get("season") for s in (recorded.stream, meeting) if "/" in s]
    begun = [one.season for one in directory(ledger).seasons if one.starts_on <= recorded.on]
    return next(filter(None, [*named, *(code for code in begun if code != coming)]), None)


def _known(recorded: AnyRecorded) -> Known:
    """Return what an event says, under the names that acts have for it."""
    e, parts = recorded.facts, recorded.stream.split("/")
    facts, kind = dict(e), TOPICS[recorded.topic]
    facts |= {n: facts[n].rpartition("/")[2] for n in fields_with(kind, STREAM) if facts[n]}
    if parts[0] == "unit" and not e.named_from:  # only an event that gives a name had it typed
        facts.pop("name", None)
    if facts.get("whole_cluster"):
        facts["units"] = ()
    match e:
        case ReprimandApplied():
            facts |= _cited(e.reprimand, e.reprimand_code)
        case CouncilScoreDetermined():
            facts["reprimands"] = [_cited(one.batch, one.code) for one in e.reprimands]
            facts["withdrawals"] = () if e.dispute else e.relies_on
        case MeetingHeld() if e.cluster:
            del facts["members"]  # only the council's are typed
        case CouncilBallotRecorded() if e.votes:
            del facts["ballot"]  # it was counted from the votes
        case SelfScoreSubmitted():
            notes = {one.criterion: one.note for one in e.notes or ()}
            facts["lines"] = [{**dict(one), "note": notes.get(one.criterion)} for one in e.lines]
        case Dissolved() | Divided():
            shares = (
                [(s.code, s.part) for s in e.shares]
                if e.shares
                else zip_longest(facts["successors"], ())
            )
            facts["transfers"] = [
                {"predecessor": parts[-1], "successor": code, "part": part} for code, part in shares
            ]
    known = dict.fromkeys(("code", STREAMS[parts[0]].stream_key[-1]), parts[-1])
    return (
        known | _renamed(dict(facts.pop("matter", ())) | facts) | named_by_stream(recorded.stream)
    )


def _cited(batch: str, code: str) -> Known:
    _, season, batch_code = batch.split("/")
    return {"batch": batch_code, "batch_season": season, "document": code}


def _renamed(facts: Known) -> Known:
    others = {other: v for name, v in facts.items() for other in _OTHER_NAMES.get(name, ())}
    return others | facts


def _row_model(annotation: Any) -> type[BaseModel] | None:  # noqa: ANN401 — any annotation
    bare = plain(annotation)
    item = plain(get_args(bare)[0]) if get_origin(bare) is tuple else None
    return item if isinstance(item, type) and issubclass(item, BaseModel) else None


def _rows(item: type[BaseModel], known: Sequence[Known]) -> list[Known]:
    """Return as rows the events that say most of what a row has, and all that it needs."""
    needed = {name for name, field in item.model_fields.items() if field.is_required()} - {SEEN}
    fitting = [one for one in known if needed <= one.keys()]
    shared = [len(item.model_fields.keys() & one.keys()) for one in fitting]
    return [one for one, n in zip(fitting, shared, strict=True) if n == max(shared)]


def _with_rows(
    typed: Typed, name: str, item: type[BaseModel], rows: Sequence[Known]
) -> list[tuple[str, str]]:
    """Return a form with rows in a list; each replaces the proposed row on the same thing."""
    filled, about = Filled(typed), [n for n in _ROW_IS_ABOUT if n in item.model_fields]
    if about == ["cluster"] and "level" in item.model_fields:  # a cluster has a quota for each
        about.append("level")
    numbers = filled.rows(name) if about or not rows else []
    proposed = {tuple(filled.value(f"{name}.{n}.{a}") for a in about): n for n in numbers}
    fields = [(n, v) for n, v in typed if numbers or not n.startswith(f"{name}.")]
    for nth, row in enumerate(rows, start=1):
        key = tuple(str(row.get(a) or "") for a in about)
        n = proposed.pop(key) if about and key in proposed else max(numbers or [0]) + nth * APART
        begins = f"{name}.{n}."
        fields = [(f, v) for f, v in fields if not f.startswith(begins) or f == begins + GIVEN]
        fields += _fields(item, _renamed(row), begins)
    return fields


def _fields(model: type[BaseModel], known: Known, begins: str) -> Iterator[tuple[str, str]]:
    """Yield the fields of a model that are known; points that are computed were never typed."""
    for name, field in model.model_fields.items():
        value = known.get(name)
        is_computed = name == "points" and known.get("computed") and not field.is_required()
        if value is None or name == SEEN or is_computed:
            continue
        if (item := _row_model(field.annotation)) and not variants(field.annotation):
            for n, row in enumerate(value):
                yield from _fields(item, dict(row), f"{begins}{name}.{n}.")
        else:
            yield from typed_from(value, begins + name)
