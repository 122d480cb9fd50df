"""The request that recorded some events, read back from them.

Requests are not kept, since what was typed may have to be erased. Each event says what its act was
`asked`, and its stream names the rest.
"""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from itertools import zip_longest
from typing import Any, get_args, get_origin

from pydantic import BaseModel

from ledger.acts.act import ACTIONS, Action
from ledger.acts.scope import named_by_stream, scope_of
from ledger.acts.scoring.cited_numbers import numbered
from ledger.aggregates.award import AwardBallotRecorded, AwardNominated, StandardsFound
from ledger.aggregates.cluster import MemberLeft
from ledger.aggregates.dispute import CouncilDecisionIssued, DisagreementSettled, Dispute
from ledger.aggregates.guidance import QuotaTieDecided
from ledger.aggregates.organisation import Dissolved, Divided
from ledger.aggregates.reprimand import ReprimandBatchForwarded
from ledger.aggregates.scorecard import (
    CouncilScoreDetermined,
    CriterionAdjusted,
    ReprimandApplied,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.movements import keeps_stated
from ledger.aggregates.unit import Unit
from ledger.kernel.events import STREAMS, AnyRecorded
from ledger.kernel.fields import blank_counts, plain
from ledger.kernel.values import numbers_cited
from ledger.ledger import Ledger
from ledger.questions.disagreements.ties import outcome_by_order
from ledger.questions.organising.directory import directory

Known = dict[str, Any]
_TABLE, _VERIFICATION, _ENTRY = "cluster.adjust", "cluster.verify-scores", "scorecard.enter"
_SHEETS = {"PREPARATORY": "cluster.hold-preparatory", "YEAREND": "cluster.hold-conference"}
_IN_TABLE = {
    "scorecard.self-score-submitted": "first",
    "scorecard.self-score-missing": "missing",
    "scorecard.review-opened": "opened",
    "scorecard.criterion-scored": "scores",
    "scorecard.criterion-adjusted": "lines",
    "scorecard.reprimand-applied": "reprimands",
    "scorecard.review-completed": "completed",
    "meeting.held": "present",
    "scorecard.scores-agreed": "agreed",
    "dispute.disagreement-raised": "dissents",
    "award.nominated": "nominated",
}
"""The steps of a cluster's table, by topic."""
_REPEATED = frozenset({"missing", "reprimands", "dissents", "nominated", "present"})
"""Those that no other act records for several units."""


def acts_that_record(events: Sequence[AnyRecorded]) -> list[Action]:
    """Return the acts that record the first of some events, the one that fits all best first."""
    events = _typed(events)
    topics = [r.topic.rpartition(".")[0] for r in events]
    is_sheet = topics[:2] == ["meeting.held", "meeting.attendance-detailed"]
    sheet = _SHEETS.get(events[0].facts.kind) if is_sheet else None

    def fit(act: Action) -> tuple[int, ...]:
        is_on_many = not {"unit", "organisation"} & {*act.parameters}
        shared = len({*act.records} & {*topics})
        return act.name == sheet, shared, -len(act.records), is_on_many == bool(events[1:])

    acts = sorted((a for a in ACTIONS.values() if topics[0] in a.records), key=fit, reverse=True)
    if not getattr(events[0].facts, "entered_by", None):  # a unit's own points
        acts = [act for act in acts if act.name != _ENTRY]
    else:
        acts.sort(key=lambda act: act.name != _ENTRY)
    if events[1:] and isinstance(events[-1].facts, DisagreementSettled):  # it set the agreed points
        return [ACTIONS["dispute.settle"]]
    if _is_verification(events):
        return [ACTIONS[_VERIFICATION], *acts]
    return [ACTIONS[_TABLE], *acts] if is_table(events) else acts


def _typed(events: Sequence[AnyRecorded]) -> Sequence[AnyRecorded]:
    """Return an act's events without the restatements that follow from `itemises`."""
    return [
        r for r in events if keeps_stated(r.facts) or not vars(r.facts).get("restates")
    ] or events


def leading(events: Sequence[AnyRecorded]) -> AnyRecorded:
    """Return an event that has its act's author, day and paper; a self-score may have others."""
    return next((r for r in events if not isinstance(r.facts, SelfScoreSubmitted)), events[0])


def request_of(ledger: Ledger, action: Action, events: Sequence[AnyRecorded]) -> Known:
    """Return what an act's path and body had, among other values; rows are dictionaries too."""
    events = _typed(events)
    first, known = leading(events), [_known(recorded) for recorded in events]
    of_topic = {r.topic: one for r, one in reversed([*zip(events, known, strict=True)])}
    whole: Known = {"cluster": scope_of(ledger, first, first.on).cluster}
    by_weight = sorted(of_topic, key=lambda t: t.rpartition(".")[0] not in action.records)
    for topic in reversed(by_weight):
        whole |= {name: value for name, value in of_topic[topic].items() if value is not None}
    fields = action.body.model_fields
    whole.setdefault("units", tuple(dict.fromkeys(one["unit"] for one in known if "unit" in one)))
    if "meeting" in known[0]:  # an act that named none must not get the one that a form proposes
        whole.setdefault("meeting", None)
    whole["continuing"] = tuple(_known(r)["code"] for r in events if isinstance(r.facts, Divided))
    whole["end_memberships"] = any(isinstance(r.facts, MemberLeft) for r in events)
    if "season" in action.parameters and "for_season" in fields:
        whole["season"] = _recorded_in(ledger, first, whole.get("for_season")) or whole["season"]
    if whole.get("guests") and "guests" not in fields:  # one list has both
        whole["present"] = (*whole.get("present", ()), *whole["guests"])
    whole |= {"on": first.on if first.dated else None} | _of_batches(events)
    whole |= _of_reprimands(events)
    if any(_has_derived_outcome(ledger, recorded) for recorded in events):
        whole["outcome"] = None
    whole |= _of_tie(events)
    for name, field in fields.items():
        if item := row_model(field.annotation):
            tellers = known if {"unit", "predecessor"} & item.model_fields.keys() else [whole]
            listed = [
                {"unit": e.get("unit"), **dict(row)} for e in tellers for row in e.get(name) or ()
            ]
            has_list = name in whole or any(name in one for one in known)
            whole[name] = [
                {other: row[own] for own, other in first.facts.asked_as if own in row} | row
                for row in (listed if has_list else _rows(item, known))
            ]
    whole["alike"] = tuple(one["unit"] for one in known[1:] if "applies" in one)
    whole |= _of_meeting(events, whole) if "attendance" in fields else {}
    whole |= _of_standards(events) if action.name == "cluster.find-standards" else {}
    if "all_clusters" in fields:
        clusters = {scope_of(ledger, r, r.on).cluster for r in events}
        whole["all_clusters"] = len(clusters) > 1 or None
    if action.name == _TABLE:
        return whole | (_of_table(events) if is_table(events) else {"table": []})
    return whole | (_of_papers(events) if action.name == "cluster.submit-scores" else {})


def typed_into(model: type[BaseModel], known: Known) -> Known:
    """Return the fields of a model that are known; points that are computed were never typed."""
    typed: Known = {**blank_counts(model)}
    for name, field in model.model_fields.items():
        is_computed = name == "points" and known.get("computed") and not field.is_required()
        if (value := known.get(name)) is not None and not is_computed:
            item = row_model(field.annotation)
            typed[name] = [typed_into(item, dict(row)) for row in value] if item else value
    return typed


def row_model(annotation: Any) -> type[BaseModel] | None:  # noqa: ANN401 — any annotation
    """Return the model of a list's rows; None for any other field."""
    bare = plain(annotation)
    item = plain(get_args(bare)[0]) if get_origin(bare) is tuple else None
    return item if isinstance(item, type) and issubclass(item, BaseModel) else None


def _known(recorded: AnyRecorded) -> Known:
    """Return what an event and its stream say, under the names that acts have for it."""
    e, (kind, *codes) = recorded.facts, recorded.stream.split("/")
    asked: Known = e.asked()
    if Unit.owns(recorded.stream) and not e.named_from:  # only a name that is given was typed
        asked.pop("name", None)
    if isinstance(e, Dissolved | Divided):
        shares: Iterable[tuple[str, Any]] = [(share.code, share.part) for share in e.shares or ()]
        asked["transfers"] = [
            {"predecessor": codes[-1], "successor": code, "part": part}
            for code, part in shares or zip_longest(asked["successors"], ())
        ]
    own = dict.fromkeys(("code", STREAMS[kind].stream_key[-1]), codes[-1])
    named, renamed = named_by_stream(recorded.stream), {other for _, other in e.asked_as}
    return own | asked | {name: code for name, code in named.items() if name not in renamed}


def _has_derived_outcome(ledger: Ledger, recorded: AnyRecorded) -> bool:
    """Return whether a decision's outcome follows from its points: it must change with them."""
    e = recorded.facts
    if not isinstance(e, CouncilDecisionIssued) or not e.effects:
        return False
    return ledger.state(Dispute, *recorded.stream.split("/")[1:]).outcome_of(e.effects) == e.outcome


def _of_tie(events: Sequence[AnyRecorded]) -> Known:
    """Return the order that a decision gave a tie, and no outcome that only follows from it."""
    match [r.facts for r in events[:2]]:
        case [CouncilDecisionIssued() as e, QuotaTieDecided(units=order)]:
            is_derived = e.outcome == outcome_by_order(e.matter, order)
            return {"order": order, "outcome": None if is_derived else e.outcome}
    return {}


def is_table(events: Sequence[AnyRecorded]) -> bool:
    """Return whether events are steps of a cluster's table that no simpler act records together."""
    steps = [_IN_TABLE.get(r.topic.rpartition(".")[0]) for r in _typed(events)]
    is_entry = steps == ["first", "opened"] and events[0].facts.entered_by
    is_repeated = len(steps) > 1 and steps[0] in _REPEATED
    return (len({*steps}) > 1 or is_repeated) and None not in steps and not is_entry


def _is_verification(events: Sequence[AnyRecorded]) -> bool:
    """Return whether events begin with a line that a verification changed."""
    e = events[0].facts
    is_line = isinstance(e, CouncilScoreDetermined) and not e.dispute
    return is_line and bool(e.by_standing_body or events[1:])


def _of_table(events: Sequence[AnyRecorded]) -> Known:
    """Return the adjustments of a cluster's table, its other steps by unit, and its paper."""
    rows: dict[str, Known] = defaultdict(lambda: defaultdict(tuple))
    lead = leading(events)
    lines, papers = [], []
    entered = set()
    for recorded in events:
        said, step = _known(recorded), _IN_TABLE[recorded.topic.rpartition(".")[0]]
        unit = said.get("unit", "")
        papers += [said.get("minutes"), None if step == "reprimands" else said.get("document")]
        if step == "present":
            attended = "at_conference" if said["kind"] == "YEAREND" else "at_preparatory"
            marks = recorded.facts.stand_ins
            for unit in said[step]:
                rows[unit] |= {attended: True, "attendance_assumed": step in marks or None}
                rows[unit]["chaired"] = (unit == said["chair"] and "chair" not in marks) or None
        elif step == "first":
            day = None if recorded.on == lead.on else recorded.on
            rows[unit] |= {step: said["lines"], "sent_on": day, "unsent": said.get("unsent")}
            entered |= {unit} if said["entered_by"] else set()  # that opened its review too
        elif step == "missing":
            rows[unit][step] = said["reason"]
        elif step == "lines":
            lines.append(said)
        elif step in {"scores", "reprimands", "dissents", "nominated"}:
            e = recorded.facts
            if isinstance(e, ReprimandApplied) and (e.included or (e.from_table and not e.amount)):
                # A row follows from the one before it, so that one amount can be corrected alone.
                said |= {"points": None, "seen": None}
            rows[unit][step] += (said["level"] if step == "nominated" else said,)
        elif step != "opened" or unit not in entered:
            rows[unit] |= {step: True, "unsettled": said.get("unsettled")}
    cited = (getattr(r.facts, "documents", ()) for r in events)
    documents = next(filter(None, cited), ()) or tuple(filter(None, papers))[:1]
    return {
        "table": [{"unit": unit, **row} for unit, row in rows.items()],
        "lines": [
            one | {"documents": ()} if one["documents"] == documents else one for one in lines
        ],
        "documents": () if documents == (lead.source,) else documents,
        "meeting": lines[0]["meeting"] if lines else None,
    }


def _of_meeting(events: Sequence[AnyRecorded], whole: Known) -> Known:
    """Return who wrote to a meeting, what it did for each unit's award, and the ballots' paper."""
    elected = dict[str, Known]()
    paper = None
    writing = whole.get("absent_in_writing", ())
    for recorded in events:
        if isinstance(e := recorded.facts, AwardBallotRecorded | AwardNominated):
            said = _known(recorded)
            row = elected.setdefault(said["unit"], said | {"nominated": False, "titles": ()})
            if isinstance(e, AwardBallotRecorded):
                paper = None if e.document == whole.get("minutes") else e.document
            elif e.level == row["level"]:
                row["nominated"] = True
            else:
                row["titles"] += (e.level,)
    attendance = [row | {"in_writing": row["unit"] in writing} for row in whole["attendance"]]
    return {"attendance": attendance, "elected": [*elected.values()], "document": paper}


def _of_standards(events: Sequence[AnyRecorded]) -> Known:
    """Return the standards that were checked for all units, and those that each did not meet."""
    lines = [_known(r) for r in events if isinstance(r.facts, StandardsFound)]
    first, *others = ([one.standard for one in line["standards"]] for line in lines)
    for line in lines:
        line["unmet"] = tuple(one.standard for one in line["standards"] if not one.met)
    return {"standards": tuple(s for s in first if all(s in own for own in others)), "lines": lines}


def _of_papers(events: Sequence[AnyRecorded]) -> Known:
    """Return the paper and day of each self-score, unless all share these and their cluster."""
    sent = [r for r in events if isinstance(r.facts, SelfScoreSubmitted)]
    if len({(r.on, r.facts.document, r.facts.criteria.split("/")[2]) for r in sent}) <= 1:
        return {"papers": []}
    papers = [_known(r) | {"sent_on": r.on if r.dated else None} for r in sent]
    return {"papers": papers, "document": None, "on": None}


def _of_reprimands(events: Sequence[AnyRecorded]) -> Known:
    """Return what the end of a disagreement said of reprimands; only its cards keep that."""
    match [r.facts for r in events]:
        case [CouncilDecisionIssued(), *others]:
            cards = [e for e in others if isinstance(e, CouncilScoreDetermined)]
            answered = dict.fromkeys(position for e in cards for position in e.relies_on)
            return {"withdrawals": (*answered,), "for_other": any(e.for_other for e in cards)}
        case [CriterionAdjusted() as e, *_, DisagreementSettled() as settled]:
            own = (paper for paper in e.documents if paper not in (settled.documents or ()))
            numbers = [n for p in own for n in numbers_cited(p.printed) if [p] == numbered(n)]
            return {"cited_numbers": "; ".join(numbers) or None}
    return {}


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


def _rows(item: type[BaseModel], known: Sequence[Known]) -> list[Known]:
    """Return as rows the events that say most of what a row has, and all that it needs."""
    needed = {name for name, field in item.model_fields.items() if field.is_required()} - {"seen"}
    needed |= item.model_fields.keys() & {"unsettled"}  # naming a unit does not agree its card
    fitting = [one for one in known if needed <= one.keys()]
    shared = [len(item.model_fields.keys() & one.keys()) for one in fitting]
    return [one for one, n in zip(fitting, shared, strict=True) if n == max(shared)]
