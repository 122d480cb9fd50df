"""Reconstruct from some events the request that recorded them, to replay or correct it.

Requests are not stored, since what was typed may have to be erased. Instead, each event's
`asked` method gives the fields of its request, and its stream id gives the rest.

`acts_that_record` finds the command, and `request_of` its values. A "table" is the bulk
command `cluster.adjust`, which records several scoring steps for a cluster's units at once.
"""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from itertools import zip_longest
from typing import Any, get_args, get_origin

from pydantic import BaseModel

from ledger.acts.act import ACTIONS, Action
from ledger.acts.scope import named_by_stream, scope_of
from ledger.acts.scoring.cited_numbers import documents_numbered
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
"""The reconstructed values of a request, by field name."""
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
"""For each event topic that a table can record, the name of that step in the table."""
_REPEATED = frozenset({"missing", "reprimands", "dissents", "nominated", "present"})
"""The steps that only a table can record for several units at once."""


def acts_that_record(events: Sequence[AnyRecorded]) -> list[Action]:
    """Return the commands that can record the first event, ordered by how well they fit all."""
    events = _typed_events(events)
    topics = [r.topic.rpartition(".")[0] for r in events]
    is_sheet = topics[:2] == ["meeting.held", "meeting.attendance-detailed"]
    sheet = _SHEETS.get(events[0].facts.kind) if is_sheet else None

    def fit(act: Action) -> tuple[int, ...]:
        is_on_many = not {"unit", "organisation"} & {*act.parameters}
        overlap = len({*act.records} & {*topics})
        return act.name == sheet, overlap, -len(act.records), is_on_many == bool(events[1:])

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


def _typed_events(events: Sequence[AnyRecorded]) -> Sequence[AnyRecorded]:
    """Return an act's events without the restatements that follow from `itemises`."""
    return [
        event
        for event in events
        if keeps_stated(event.facts) or not vars(event.facts).get("restates")
    ] or events


def leading(events: Sequence[AnyRecorded]) -> AnyRecorded:
    """Return an event with the command's author, date and document; a self-score's may differ."""
    return next((r for r in events if not isinstance(r.facts, SelfScoreSubmitted)), events[0])


def request_of(ledger: Ledger, action: Action, events: Sequence[AnyRecorded]) -> Known:
    """Return the path and body values with which `action` recorded `events`.

    The result has surplus keys, which `typed_into` removes. Rows are dictionaries too.
    """
    events = _typed_events(events)
    first, event_fields = leading(events), [_request_fields(recorded) for recorded in events]
    of_topic = {
        event.topic: values for event, values in reversed([*zip(events, event_fields, strict=True)])
    }
    request: Known = {"cluster": scope_of(ledger, first, first.on).cluster}
    by_weight = sorted(of_topic, key=lambda t: t.rpartition(".")[0] not in action.records)
    for topic in reversed(by_weight):
        request |= {name: value for name, value in of_topic[topic].items() if value is not None}
    fields = action.body.model_fields
    request.setdefault(
        "units", tuple(dict.fromkeys(values["unit"] for values in event_fields if "unit" in values))
    )
    # If the command named no meeting, say so, or a form would propose its default meeting.
    if "meeting" in event_fields[0]:
        request.setdefault("meeting", None)
    request["continuing"] = tuple(
        _request_fields(event)["code"] for event in events if isinstance(event.facts, Divided)
    )
    request["end_memberships"] = any(isinstance(event.facts, MemberLeft) for event in events)
    if "season" in action.parameters and "for_season" in fields:
        request["season"] = (
            _season_of_act(ledger, first, request.get("for_season")) or request["season"]
        )
    if request.get("guests") and "guests" not in fields:  # one list has both
        request["present"] = (*request.get("present", ()), *request["guests"])
    request |= {"on": first.on if first.dated else None} | _batch_fields(events)
    request |= _reprimand_fields(events)
    if any(_has_derived_outcome(ledger, recorded) for recorded in events):
        request["outcome"] = None
    request |= _tie_fields(events)
    for name, field in fields.items():
        if row_type := row_model(field.annotation):
            sources = (
                event_fields
                if {"unit", "predecessor"} & row_type.model_fields.keys()
                else [request]
            )
            listed_rows = [
                {"unit": source.get("unit"), **dict(row)}
                for source in sources
                for row in source.get(name) or ()
            ]
            has_list = name in request or any(name in values for values in event_fields)
            request[name] = [
                {
                    other: row[field_name]
                    for field_name, other in first.facts.asked_as
                    if field_name in row
                }
                | row
                for row in (listed_rows if has_list else _best_fitting_rows(row_type, event_fields))
            ]
    request["alike"] = tuple(values["unit"] for values in event_fields[1:] if "applies" in values)
    request |= _meeting_fields(events, request) if "attendance" in fields else {}
    request |= _standards_fields(events) if action.name == "cluster.find-standards" else {}
    if "all_clusters" in fields:
        clusters = {scope_of(ledger, event, event.on).cluster for event in events}
        request["all_clusters"] = len(clusters) > 1 or None
    if action.name == _TABLE:
        return request | (_table_fields(events) if is_table(events) else {"table": []})
    return request | (_self_score_fields(events) if action.name == "cluster.submit-scores" else {})


def typed_into(model: type[BaseModel], request: Known) -> Known:
    """Return the values of `request` that are fields of `model`, without computed points."""
    fields: Known = {**blank_counts(model)}
    for name, field in model.model_fields.items():
        is_computed = name == "points" and request.get("computed") and not field.is_required()
        if (value := request.get(name)) is not None and not is_computed:
            row_type = row_model(field.annotation)
            fields[name] = [typed_into(row_type, dict(row)) for row in value] if row_type else value
    return fields


def row_model(annotation: Any) -> type[BaseModel] | None:  # noqa: ANN401 — any annotation
    """Return the model of a list's rows; None for any other field."""
    bare = plain(annotation)
    item = plain(get_args(bare)[0]) if get_origin(bare) is tuple else None
    return item if isinstance(item, type) and issubclass(item, BaseModel) else None


def _request_fields(recorded: AnyRecorded) -> Known:
    """Return the values of an event and its stream id, keyed by their names in requests."""
    facts, (kind, *codes) = recorded.facts, recorded.stream.split("/")
    request: Known = facts.asked()
    if Unit.owns(recorded.stream) and not facts.named_from:  # only a name that is given was typed
        request.pop("name", None)
    if isinstance(facts, Dissolved | Divided):
        shares: Iterable[tuple[str, Any]] = [
            (share.code, share.part) for share in facts.shares or ()
        ]
        request["transfers"] = [
            {"predecessor": codes[-1], "successor": code, "part": part}
            for code, part in shares or zip_longest(request["successors"], ())
        ]
    own_code = dict.fromkeys(("code", STREAMS[kind].stream_key[-1]), codes[-1])
    key_parts, renamed_fields = (
        named_by_stream(recorded.stream),
        {other for _, other in facts.asked_as},
    )
    return (
        own_code
        | request
        | {name: code for name, code in key_parts.items() if name not in renamed_fields}
    )


def _has_derived_outcome(ledger: Ledger, recorded: AnyRecorded) -> bool:
    """Return whether a decision's outcome follows from its points: it must change with them."""
    facts = recorded.facts
    if not isinstance(facts, CouncilDecisionIssued) or not facts.effects:
        return False
    return (
        ledger.state(Dispute, *recorded.stream.split("/")[1:]).outcome_of(facts.effects)
        == facts.outcome
    )


def _tie_fields(events: Sequence[AnyRecorded]) -> Known:
    """Return a council decision's tie-break `order`, and its `outcome` unless that is implied."""
    match [r.facts for r in events[:2]]:
        case [CouncilDecisionIssued() as e, QuotaTieDecided(units=order)]:
            is_derived = e.outcome == outcome_by_order(e.matter, order)
            return {"order": order, "outcome": None if is_derived else e.outcome}
    return {}


def is_table(events: Sequence[AnyRecorded]) -> bool:
    """Return whether events are steps of a cluster's table that no simpler act records together."""
    steps = [_IN_TABLE.get(r.topic.rpartition(".")[0]) for r in _typed_events(events)]
    is_entry = steps == ["first", "opened"] and events[0].facts.entered_by
    is_repeated = len(steps) > 1 and steps[0] in _REPEATED
    return (len({*steps}) > 1 or is_repeated) and None not in steps and not is_entry


def _is_verification(events: Sequence[AnyRecorded]) -> bool:
    """Return whether events begin with a line that a verification changed."""
    facts = events[0].facts
    is_line = isinstance(facts, CouncilScoreDetermined) and not facts.dispute
    return is_line and bool(facts.by_standing_body or events[1:])


def _table_fields(events: Sequence[AnyRecorded]) -> Known:
    """Return the adjustments of a cluster's table, its other steps by unit, and its paper."""
    rows: dict[str, Known] = defaultdict(lambda: defaultdict(tuple))
    lead = leading(events)
    lines, papers = [], []
    entered_units = set()
    for recorded in events:
        fields, step = _request_fields(recorded), _IN_TABLE[recorded.topic.rpartition(".")[0]]
        unit = fields.get("unit", "")
        papers += [fields.get("minutes"), None if step == "reprimands" else fields.get("document")]
        if step == "present":
            attendance_field = "at_conference" if fields["kind"] == "YEAREND" else "at_preparatory"
            marks = recorded.facts.stand_ins
            for unit in fields[step]:
                rows[unit] |= {attendance_field: True, "attendance_assumed": step in marks or None}
                rows[unit]["chaired"] = (unit == fields["chair"] and "chair" not in marks) or None
        elif step == "first":
            day = None if recorded.on == lead.on else recorded.on
            rows[unit] |= {step: fields["lines"], "sent_on": day, "unsent": fields.get("unsent")}
            entered_units |= {unit} if fields["entered_by"] else set()  # that opened its review too
        elif step == "missing":
            rows[unit][step] = fields["reason"]
        elif step == "lines":
            lines.append(fields)
        elif step in {"scores", "reprimands", "dissents", "nominated"}:
            facts = recorded.facts
            if isinstance(facts, ReprimandApplied) and (
                facts.included or (facts.from_table and not facts.amount)
            ):
                # A row follows from the one before it, so that one amount can be corrected alone.
                fields |= {"points": None, "seen": None}
            rows[unit][step] += (fields["level"] if step == "nominated" else fields,)
        elif step != "opened" or unit not in entered_units:
            rows[unit] |= {step: True, "unsettled": fields.get("unsettled")}
    citations = (getattr(r.facts, "documents", ()) for r in events)
    documents = next(filter(None, citations), ()) or tuple(filter(None, papers))[:1]
    return {
        "table": [{"unit": unit, **row} for unit, row in rows.items()],
        "lines": [
            line | {"documents": ()} if line["documents"] == documents else line for line in lines
        ],
        "documents": () if documents == (lead.source,) else documents,
        "meeting": lines[0]["meeting"] if lines else None,
    }


def _meeting_fields(events: Sequence[AnyRecorded], request: Known) -> Known:
    """Return a meeting's attendance, its ballots and nominations by unit, and their document."""
    award_rows = dict[str, Known]()
    paper = None
    writing = request.get("absent_in_writing", ())
    for recorded in events:
        if isinstance(facts := recorded.facts, AwardBallotRecorded | AwardNominated):
            fields = _request_fields(recorded)
            row = award_rows.setdefault(fields["unit"], fields | {"nominated": False, "titles": ()})
            if isinstance(facts, AwardBallotRecorded):
                paper = None if facts.document == request.get("minutes") else facts.document
            elif facts.level == row["level"]:
                row["nominated"] = True
            else:
                row["titles"] += (facts.level,)
    attendance = [row | {"in_writing": row["unit"] in writing} for row in request["attendance"]]
    return {"attendance": attendance, "elected": [*award_rows.values()], "document": paper}


def _standards_fields(events: Sequence[AnyRecorded]) -> Known:
    """Return the standards that were checked for all units, and those that each did not meet."""
    lines = [_request_fields(r) for r in events if isinstance(r.facts, StandardsFound)]
    first, *others = ([finding.standard for finding in line["standards"]] for line in lines)
    for line in lines:
        line["unmet"] = tuple(finding.standard for finding in line["standards"] if not finding.met)
    return {
        "standards": tuple(s for s in first if all(s in standards for standards in others)),
        "lines": lines,
    }


def _self_score_fields(events: Sequence[AnyRecorded]) -> Known:
    """Return the paper and day of each self-score, unless all share these and their cluster."""
    submissions = [r for r in events if isinstance(r.facts, SelfScoreSubmitted)]
    if len({(r.on, r.facts.document, r.facts.criteria.split("/")[2]) for r in submissions}) <= 1:
        return {"papers": []}
    papers = [_request_fields(r) | {"sent_on": r.on if r.dated else None} for r in submissions]
    return {"papers": papers, "document": None, "on": None}


def _reprimand_fields(events: Sequence[AnyRecorded]) -> Known:
    """Return the reprimand fields of a dispute's decision or settlement, from scorecard events."""
    match [r.facts for r in events]:
        case [CouncilDecisionIssued(), *others]:
            cards = [e for e in others if isinstance(e, CouncilScoreDetermined)]
            withdrawals = dict.fromkeys(position for e in cards for position in e.relies_on)
            return {"withdrawals": (*withdrawals,), "for_other": any(e.for_other for e in cards)}
        case [CriterionAdjusted() as e, *_, DisagreementSettled() as settled]:
            own_papers = (paper for paper in e.documents if paper not in (settled.documents or ()))
            numbers = [
                number
                for document in own_papers
                for number in numbers_cited(document.printed)
                if [document] == documents_numbered(number)
            ]
            return {"cited_numbers": "; ".join(numbers) or None}
    return {}


def _batch_fields(events: Sequence[AnyRecorded]) -> Known:
    """Merge monthly reprimand batches back into the one list that was split; else return {}."""
    batches = [r.facts for r in events if isinstance(r.facts, ReprimandBatchForwarded)]
    if not batches[1:]:
        return {}
    papers = tuple(paper for batch in batches for paper in batch.documents)
    days = ("on", "sent_on") if len({batch.sent_on for batch in batches}) > 1 else ()
    return {"documents": papers, **dict.fromkeys(("month", *days))}


def _season_of_act(ledger: Ledger, recorded: AnyRecorded, coming: str | None) -> str | None:
    """Return the season in which a command ran whose events are about the `coming` season."""
    meeting = getattr(recorded.facts, "meeting", None) or ""
    named_seasons = [
        named_by_stream(stream).get("season")
        for stream in (recorded.stream, meeting)
        if "/" in stream
    ]
    begun_seasons = [
        entry.season for entry in directory(ledger).seasons if entry.starts_on <= recorded.on
    ]
    return next(
        filter(None, [*named_seasons, *(code for code in begun_seasons if code != coming)]), None
    )


def _best_fitting_rows(row_type: type[BaseModel], event_fields: Sequence[Known]) -> list[Known]:
    """Return the events' fields that have all that a row requires, and most of what it allows."""
    required_fields = {
        name for name, field in row_type.model_fields.items() if field.is_required()
    } - {"seen"}
    # Naming a unit does not agree its card.
    required_fields |= row_type.model_fields.keys() & {"unsettled"}
    fitting = [fields for fields in event_fields if required_fields <= fields.keys()]
    overlaps = [len(row_type.model_fields.keys() & fields.keys()) for fields in fitting]
    return [fields for fields, n in zip(fitting, overlaps, strict=True) if n == max(overlaps)]
