"""Reconstruct from some events the request that recorded them, to replay or correct it.

Requests are not stored, since what was typed may have to be erased. Instead, each event's
`command_arguments` method gives the fields of its request, and its stream id gives the rest.

`acts_that_record` finds the command (act). `request_of` merges the events' fields into one
dictionary, and then adds what particular commands need, such as rows rebuilt from one event per
unit. It produces more keys than any one command has; `values_for_model` picks the right ones.

A "table" is the bulk command `cluster.adjust`, which records several scoring steps for a cluster's
units at once. A "sheet" records a whole meeting in one command, and a "paper" is a cited document.
"""

from collections import defaultdict
from collections.abc import Sequence
from typing import Any, get_args, get_origin

from pydantic import BaseModel

from ledger.acts.act import ACTIONS, Action
from ledger.acts.scope import scope_codes_of_stream, scope_of
from ledger.acts.scoring.cited_numbers import documents_from_numbers
from ledger.aggregates.award import AwardBallotRecorded, AwardNominated, StandardsFound
from ledger.aggregates.cluster import MemberLeft
from ledger.aggregates.criteria import CriteriaSet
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
from ledger.aggregates.scorecard.movements import is_self_score_restatement
from ledger.aggregates.unit import Unit
from ledger.kernel.events import STREAMS, AnyRecorded, Event
from ledger.kernel.fields import bare_type, blank_counts
from ledger.kernel.values import numbers_cited
from ledger.ledger import Ledger
from ledger.questions.disagreements.ties import outcome_by_order
from ledger.questions.organising.directory import directory

RequestValues = dict[str, Any]
"""The reconstructed values of a request, by field name."""
_TABLE, _VERIFICATION = "cluster.adjust", "cluster.verify-scores"
_SCORE_FOR_UNIT = "scorecard.enter"
"""The command that gives a unit its initial points when it does not score itself."""
_SHEETS = {"PREPARATORY": "cluster.hold-preparatory", "YEAREND": "cluster.hold-conference"}
_TABLE_STEP_BY_TOPIC = {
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
    topics = [_topic_name(event.topic) for event in events]
    has_several = len(events) > 1
    is_sheet = topics[:2] == ["meeting.held", "meeting.attendance-detailed"]
    sheet = _SHEETS.get(events[0].facts.kind) if is_sheet else None

    def fit(act: Action) -> tuple[int, ...]:
        # Prefer the meeting's sheet, then most topics in common, then fewest topics overall, then
        # a bulk command for several events and a one-unit command for one.
        is_bulk = not {"unit", "organisation"} & {*act.parameters}
        overlap = len({*act.records} & {*topics})
        return act.name == sheet, overlap, -len(act.records), is_bulk == has_several

    candidates = (act for act in ACTIONS.values() if topics[0] in act.records)
    acts = sorted(candidates, key=fit, reverse=True)
    is_scored_for_unit = getattr(events[0].facts, "entered_by", None)
    if is_scored_for_unit:
        acts.sort(key=lambda act: act.name != _SCORE_FOR_UNIT)  # to the front
    else:
        acts = [act for act in acts if act.name != _SCORE_FOR_UNIT]
    if has_several and isinstance(events[-1].facts, DisagreementSettled):
        return [ACTIONS["dispute.settle"]]  # The earlier events are the points that it set.
    if _is_verification(events):
        return [ACTIONS[_VERIFICATION], *acts]
    return [ACTIONS[_TABLE], *acts] if is_table(events) else acts


def _topic_name(topic: str) -> str:
    """Return `meeting.held` for `meeting.held.v1`."""
    return topic.rpartition(".")[0]


def _typed_events(events: Sequence[AnyRecorded]) -> Sequence[AnyRecorded]:
    """Return the events that the user entered, without derived ones that keep a subtotal."""
    return [
        event
        for event in events
        if is_self_score_restatement(event.facts) or not vars(event.facts).get("restates")
    ] or events


def lead_event(events: Sequence[AnyRecorded]) -> AnyRecorded:
    """Return an event with the command's author, date and document; a self-score's may differ."""
    return next((r for r in events if not isinstance(r.facts, SelfScoreSubmitted)), events[0])


def request_of(ledger: Ledger, action: Action, events: Sequence[AnyRecorded]) -> RequestValues:
    """Return the path and body values with which `action` recorded `events`.

    The result has surplus keys, which `values_for_model` removes. Rows are dictionaries too.
    """
    events = _typed_events(events)
    lead = lead_event(events)
    event_fields = [_request_fields(event) for event in events]
    body_fields = action.body.model_fields
    request: RequestValues = {"cluster": scope_of(ledger, lead, lead.on).cluster}
    request |= _merge_by_topic(action, events, event_fields)
    units = dict.fromkeys(values["unit"] for values in event_fields if "unit" in values)
    request.setdefault("units", tuple(units))
    # If the command named no meeting, say so, or a form would propose its default meeting.
    if "meeting" in event_fields[0]:
        request.setdefault("meeting", None)
    # For reorganisations: the organisations that transferred only a part, and still exist.
    divisions = (event for event in events if isinstance(event.facts, Divided))
    request["continuing"] = tuple(_request_fields(event)["code"] for event in divisions)
    request["end_memberships"] = any(isinstance(event.facts, MemberLeft) for event in events)
    if "season" in action.parameters and "for_season" in body_fields:
        season = _season_of_act(ledger, lead, request.get("for_season"))
        request["season"] = season or request["season"]
    if request.get("guests") and "guests" not in body_fields:  # It lists guests as present.
        request["present"] = (*request.get("present", ()), *request["guests"])
    request["on"] = lead.on if lead.dated else None  # `dated`: the author gave the date
    request |= _batch_fields(events)
    request |= _reprimand_fields(events)
    if any(_has_derived_outcome(ledger, event) for event in events):
        request["outcome"] = None
    request |= _tie_fields(events)
    for name, field in body_fields.items():
        if row_type := row_model(field.annotation):
            rows = _rows_of_field(name, row_type, request, event_fields)
            request[name] = [_with_request_names(row, lead.facts) for row in rows]
    # For confirmed conditions: the other units that were given the same answer as the first.
    request["alike"] = tuple(values["unit"] for values in event_fields[1:] if "applies" in values)
    return request | _bulk_fields(ledger, action, events, request)


def _merge_by_topic(
    action: Action, events: Sequence[AnyRecorded], event_fields: Sequence[RequestValues]
) -> RequestValues:
    """Merge the values of each topic's first event.

    Where names clash, the command's own topics win, and then the later events.
    """
    first_by_topic = {}
    for event, values in reversed([*zip(events, event_fields, strict=True)]):
        first_by_topic[event.topic] = values
    winners_first = sorted(
        first_by_topic, key=lambda topic: _topic_name(topic) not in action.records
    )
    request: RequestValues = {}
    for topic in reversed(winners_first):
        values = first_by_topic[topic]
        request |= {name: value for name, value in values.items() if value is not None}
    return request


def _bulk_fields(
    ledger: Ledger, action: Action, events: Sequence[AnyRecorded], request: RequestValues
) -> RequestValues:
    """Return the values that only certain commands for several units have."""
    fields: RequestValues = {}
    if "attendance" in action.body.model_fields:
        fields |= _meeting_fields(events, request)
    if action.name == "cluster.find-standards":
        fields |= _standards_fields(events)
    if "all_clusters" in action.body.model_fields:
        clusters = {scope_of(ledger, event, event.on).cluster for event in events}
        fields["all_clusters"] = len(clusters) > 1 or None
    if action.name == _TABLE:
        fields |= _table_fields(events) if is_table(events) else {"table": []}
    if action.name == "cluster.submit-scores":
        fields |= _self_score_fields(events)
    return fields


def _rows_of_field(
    name: str,
    row_type: type[BaseModel],
    request: RequestValues,
    event_fields: Sequence[RequestValues],
) -> list[RequestValues]:
    """Return a list field's rows: those that the events list, or else one per fitting event."""
    if name not in request and not any(name in values for values in event_fields):
        return _best_fitting_rows(row_type, event_fields)
    is_per_unit = {"unit", "predecessor"} & row_type.model_fields.keys()
    sources = event_fields if is_per_unit else [request]
    return [
        {"unit": source.get("unit"), **dict(row)}
        for source in sources
        for row in source.get(name) or ()
    ]


def _with_request_names(row: RequestValues, facts: Event) -> RequestValues:
    """Return a row with its values also under the names that a request has for them."""
    return {request_name: row[name] for name, request_name in facts.asked_as if name in row} | row


def values_for_model(model: type[BaseModel], request: RequestValues) -> RequestValues:
    """Return the values of `request` that are fields of `model`, without computed points."""
    fields: RequestValues = {**blank_counts(model)}
    for name, field in model.model_fields.items():
        is_computed = name == "points" and request.get("computed") and not field.is_required()
        if (value := request.get(name)) is not None and not is_computed:
            row_type = row_model(field.annotation)
            fields[name] = (
                [values_for_model(row_type, dict(row)) for row in value] if row_type else value
            )
    return fields


def row_model(annotation: Any) -> type[BaseModel] | None:  # noqa: ANN401 — any annotation
    """Return the model of a list's rows; None for any other field."""
    bare = bare_type(annotation)
    item = bare_type(get_args(bare)[0]) if get_origin(bare) is tuple else None
    return item if isinstance(item, type) and issubclass(item, BaseModel) else None


def _request_fields(recorded: AnyRecorded) -> RequestValues:
    """Return the values of an event and its stream id, keyed by their names in requests."""
    facts = recorded.facts
    kind, *_, own_code = recorded.stream.split("/")
    request: RequestValues = facts.command_arguments()
    if Unit.owns(recorded.stream) and not facts.named_from:  # only a name that is given was typed
        request.pop("name", None)
    if isinstance(facts, Dissolved | Divided):
        shares: list[tuple[str, Any]] = [(share.code, share.part) for share in facts.shares or ()]
        request["transfers"] = [  # Without shares, each successor is listed with no part.
            {"predecessor": own_code, "successor": successor, "part": part}
            for successor, part in shares or [(code, None) for code in request["successors"]]
        ]
    # A request gives the stream's own code either as `code`, or under its name in the stream id.
    defaults = {"code": own_code, STREAMS[kind].stream_key[-1]: own_code}
    # The other codes in the stream id win, except where the event has a field for that parameter.
    key_parts = scope_codes_of_stream(recorded.stream)
    renamed_fields = {request_name for _, request_name in facts.asked_as}
    stream_fields = {name: code for name, code in key_parts.items() if name not in renamed_fields}
    return defaults | request | stream_fields


def _has_derived_outcome(ledger: Ledger, recorded: AnyRecorded) -> bool:
    """Return whether a decision's outcome follows from its points: it must change with them."""
    facts = recorded.facts
    if not isinstance(facts, CouncilDecisionIssued) or not facts.effects:
        return False
    _, *codes = recorded.stream.split("/")
    return ledger.state(Dispute, *codes).outcome_of(facts.effects) == facts.outcome


def _tie_fields(events: Sequence[AnyRecorded]) -> RequestValues:
    """Return a council decision's tie-break `order`, and its `outcome` unless that is implied."""
    match [r.facts for r in events[:2]]:
        case [CouncilDecisionIssued() as decision, QuotaTieDecided(units=order)]:
            is_derived = decision.outcome == outcome_by_order(decision.matter, order)
            return {"order": order, "outcome": None if is_derived else decision.outcome}
    return {}


def is_table(events: Sequence[AnyRecorded]) -> bool:
    """Return whether events are steps of a cluster's table that no simpler act records together."""
    steps = [_TABLE_STEP_BY_TOPIC.get(_topic_name(event.topic)) for event in _typed_events(events)]
    is_scored_for_unit = steps == ["first", "opened"] and events[0].facts.entered_by
    if None in steps or is_scored_for_unit:  # `_SCORE_FOR_UNIT` records those two steps
        return False
    is_mixed = len({*steps}) > 1
    is_repeated = len(steps) > 1 and steps[0] in _REPEATED
    return is_mixed or is_repeated


def _is_verification(events: Sequence[AnyRecorded]) -> bool:
    """Return whether events begin with a line that a verification changed."""
    facts = events[0].facts
    is_line = isinstance(facts, CouncilScoreDetermined) and not facts.dispute
    return is_line and bool(facts.by_standing_body or events[1:])


def _table_fields(events: Sequence[AnyRecorded]) -> RequestValues:
    """Return a cluster's table: adjustments (`lines`), the other steps by unit, and its paper."""
    rows: dict[str, RequestValues] = defaultdict(lambda: defaultdict(tuple))
    lead = lead_event(events)
    lines, papers = [], []
    implicitly_opened_units = set()
    for event in events:
        fields = _request_fields(event)
        step = _TABLE_STEP_BY_TOPIC[_topic_name(event.topic)]
        unit = fields.get("unit", "")
        # A deduction's `document` is the reprimand, and not the table's own paper.
        papers += [fields.get("minutes"), None if step == "reprimands" else fields.get("document")]
        if step == "present":
            for attendee in fields["present"]:
                rows[attendee] |= _attendance_cells(attendee, fields, event.facts)
        elif step == "first":  # the initial points
            day = None if event.on == lead.on else event.on
            rows[unit] |= {"first": fields["lines"], "sent_on": day, "unsent": fields.get("unsent")}
            if fields["entered_by"]:  # Scoring for a unit opens its review too.
                implicitly_opened_units.add(unit)
        elif step == "missing":
            rows[unit]["missing"] = fields["reason"]
        elif step == "lines":
            lines.append(fields)
        elif step in {"scores", "reprimands", "dissents", "nominated"}:
            rows[unit][step] += (_listed_cell(step, fields, event.facts),)
        elif not (step == "opened" and unit in implicitly_opened_units):
            rows[unit] |= {step: True, "unsettled": fields.get("unsettled")}
    # The table's documents are the first that an event cites, or else the first single paper.
    citations = (getattr(event.facts, "documents", ()) for event in events)
    documents = next(filter(None, citations), ()) or tuple(filter(None, papers))[:1]
    # A document is named only once: not on a line if on the table, nor there if it is the source.
    return {
        "table": [{"unit": unit, **row} for unit, row in rows.items()],
        "lines": [
            line | {"documents": ()} if line["documents"] == documents else line for line in lines
        ],
        "documents": () if documents == (lead.source,) else documents,
        "meeting": lines[0]["meeting"] if lines else None,
    }


def _attendance_cells(unit: str, fields: RequestValues, meeting: Event) -> RequestValues:
    """Return what a table says of a unit that attended a meeting; a mark is True or None."""
    assumed_fields = meeting.placeholder_fields  # those that the minutes do not state
    has_chaired = unit == fields["chair"] and "chair" not in assumed_fields
    return {
        "at_conference" if fields["kind"] == "YEAREND" else "at_preparatory": True,
        "attendance_assumed": "present" in assumed_fields or None,
        "chaired": has_chaired or None,
    }


def _listed_cell(step: str, fields: RequestValues, facts: Event) -> object:
    """Return one item of a step of which a unit's row can have several."""
    if step == "nominated":
        return fields["level"]
    if isinstance(facts, ReprimandApplied):
        is_plain_difference = facts.from_table and not facts.amount
        if facts.included or is_plain_difference:  # `included`: the points already contained it
            # Leave its points to follow from the row before, so one amount can be corrected alone.
            return fields | {"points": None, "seen": None}
    return fields


def _meeting_fields(events: Sequence[AnyRecorded], request: RequestValues) -> RequestValues:
    """Return a meeting's attendance, its ballots and nominations by unit, and their document."""
    award_rows = dict[str, RequestValues]()
    paper = None
    sent_written_opinion = request.get("absent_in_writing", ())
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
    attendance = [
        row | {"in_writing": row["unit"] in sent_written_opinion} for row in request["attendance"]
    ]
    return {"attendance": attendance, "elected": [*award_rows.values()], "document": paper}


def _standards_fields(events: Sequence[AnyRecorded]) -> RequestValues:
    """Return the standards that were checked for all units, and those that each did not meet."""
    lines = [_request_fields(r) for r in events if isinstance(r.facts, StandardsFound)]
    first, *others = ([finding.standard for finding in line["standards"]] for line in lines)
    for line in lines:
        line["unmet"] = tuple(finding.standard for finding in line["standards"] if not finding.met)
    return {
        "standards": tuple(s for s in first if all(s in standards for standards in others)),
        "lines": lines,
    }


def _self_score_fields(events: Sequence[AnyRecorded]) -> RequestValues:
    """Return the paper and day of each self-score, unless all share these and their cluster."""
    submissions = [r for r in events if isinstance(r.facts, SelfScoreSubmitted)]
    origins = {
        (event.on, event.facts.document, CriteriaSet.part(event.facts.criteria, "cluster"))
        for event in submissions
    }
    if len(origins) <= 1:
        return {"papers": []}
    papers = [_request_fields(r) | {"sent_on": r.on if r.dated else None} for r in submissions]
    return {"papers": papers, "document": None, "on": None}


def _reprimand_fields(events: Sequence[AnyRecorded]) -> RequestValues:
    """Return the reprimand fields of a dispute's decision or settlement, from scorecard events."""
    match [r.facts for r in events]:
        case [CouncilDecisionIssued(), *others]:
            scores = [facts for facts in others if isinstance(facts, CouncilScoreDetermined)]
            withdrawals = dict.fromkeys(
                position for score in scores for position in score.relies_on
            )
            # `for_other`: the points rose for another reason than a withdrawn reprimand.
            for_other = any(score.for_other for score in scores)
            return {"withdrawals": (*withdrawals,), "for_other": for_other}
        case [CriterionAdjusted() as adjustment, *_, DisagreementSettled() as settlement]:
            settlement_papers = settlement.documents or ()
            own_papers = (paper for paper in adjustment.documents if paper not in settlement_papers)
            # Keep the papers that were cited by their bare number, which yields the same paper.
            numbers = [
                number
                for document in own_papers
                for number in numbers_cited(document.printed)
                if [document] == documents_from_numbers(number)
            ]
            return {"cited_numbers": "; ".join(numbers) or None}
    return {}


def _batch_fields(events: Sequence[AnyRecorded]) -> RequestValues:
    """Merge monthly reprimand batches back into the one list that was split; else return {}."""
    batches = [r.facts for r in events if isinstance(r.facts, ReprimandBatchForwarded)]
    if len(batches) <= 1:
        return {}
    papers = tuple(paper for batch in batches for paper in batch.documents)
    fields: RequestValues = {"documents": papers, "month": None}
    if len({batch.sent_on for batch in batches}) > 1:  # no date is common to all
        fields |= {"on": None, "sent_on": None}
    return fields


def _season_of_act(ledger: Ledger, recorded: AnyRecorded, coming: str | None) -> str | None:
    """Return the season in which a command ran whose events are about the `coming` season."""
    meeting = getattr(recorded.facts, "meeting", None) or ""
    named_seasons = [
        scope_codes_of_stream(stream).get("season")
        for stream in (recorded.stream, meeting)
        if "/" in stream
    ]
    begun_seasons = [
        entry.season for entry in directory(ledger).seasons if entry.starts_on <= recorded.on
    ]
    return next(
        filter(None, [*named_seasons, *(code for code in begun_seasons if code != coming)]), None
    )


def _best_fitting_rows(
    row_type: type[BaseModel], event_fields: Sequence[RequestValues]
) -> list[RequestValues]:
    """Return the events' fields that have all that a row requires, and most of what it allows."""
    required_fields = {
        name for name, field in row_type.model_fields.items() if field.is_required()
    } - {"seen"}
    # A row of agreed scores must come from an event with `unsettled`, not any that names a unit.
    required_fields |= row_type.model_fields.keys() & {"unsettled"}
    fitting = [fields for fields in event_fields if required_fields <= fields.keys()]
    overlaps = [len(row_type.model_fields.keys() & fields.keys()) for fields in fitting]
    return [fields for fields, n in zip(fitting, overlaps, strict=True) if n == max(overlaps)]
