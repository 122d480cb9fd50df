"""Prefill a new form (điền sẵn) from its URL and from what the ledger already knows.

A form is generated from a command's request model, so the rules here go mostly by field names.
`Choices` looks up what the ledger knows for this command, role and target. For example, a
self-score form gets a row for each of the unit's criteria ("leaves"), with the points it sent last.

Values are (field name, text) pairs, as if typed; a row's fields are named like `lines.0.points`.
A row's hidden field `PREFILLED_MARKER` lists its prefilled fields; a row with nothing else filled
in counts as empty.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date
from decimal import Decimal
from hashlib import sha256
from secrets import token_urlsafe
from typing import get_args, get_origin

from pydantic import BaseModel
from pydantic.fields import FieldInfo

from ledger.acts.act import Action
from ledger.acts.awarding.award_procedure import CountedVotes
from ledger.acts.awarding.party import RatedOrganisation, RatedUnit
from ledger.acts.scoring.agreement import Agreed
from ledger.acts.scoring.bulk_commands import ScoredLine
from ledger.aggregates.calendar_feed import SECRET_LENGTH
from ledger.aggregates.criteria import Criterion
from ledger.aggregates.guidance import DossierItem, Quota
from ledger.aggregates.meeting import Meeting
from ledger.aggregates.scorecard import Addressee, LineNote, SelfScored
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.citation_details import without_parsed_details
from ledger.desk.forms.fields import OWN_ADDRESS, SEEN
from ledger.desk.forms.form_fields import PREFILLED_MARKER, FormField
from ledger.desk.forms.reprimand_fields import reversal_defaults
from ledger.desk.forms.request_body import value_as_fields
from ledger.desk.forms.rows import ROW_NUMBER_GAP
from ledger.kernel import patterns as re
from ledger.kernel.fields import NEW_CODE, bare_type, marks_of, referenced_kinds
from ledger.kernel.values import viet_day
from ledger.tables.cells import typed_day

Typed = list[tuple[str, str]]
UrlFields = Mapping[str, str]
"""The field values given in a form's URL."""


def prefill_fields(action: Action, choices: Choices, url_fields: Mapping[str, str]) -> Typed:
    """Return the prefilled fields of a new form; `url_fields` come from its address."""
    fields = action.body.model_fields
    organisation, has_role, _ = url_fields.get("on_behalf_of", "").partition(":")
    if has_role and organisation in choices.enterable_bodies:  # it is offered without a role
        url_fields = {**url_fields, "on_behalf_of": organisation}
    form_values: Typed = [
        (name, value)
        for name, value in url_fields.items()
        if name.partition(".")[0] in fields and value
    ]
    for name, field in fields.items():
        if name not in dict(form_values):
            form_values += _new_code_or_rows(action, name, field, choices, url_fields)
    form_values += _batch_month(fields, url_fields)
    if SEEN in fields and fields[SEEN].is_required() and choices.present_rating:
        form_values.append((SEEN, choices.present_rating))  # for optimistic concurrency
    if {"regulation", "from_day"} <= fields.keys():
        form_values += _adoption_defaults(choices, url_fields)
    filled_names = {name for name, _ in form_values}
    defaults = list(_known_values(fields, choices))
    if {"withdrawal", "amount"} <= fields.keys():  # returns a withdrawn reprimand's points
        defaults += reversal_defaults(choices, url_fields)
    form_values += [(name, value) for name, value in defaults if name not in filled_names]
    form_values += _criteria_set_defaults(fields, choices)
    if action.name == "cluster.notify-results" and "units" not in filled_names:
        form_values += [("units", unit) for unit in choices.early_result_units]
    if action.name == "season.open" and "on" not in filled_names:
        form_values += _first_day(url_fields, choices.today)
    if OWN_ADDRESS in fields and referenced_kinds(fields[OWN_ADDRESS]) is None:
        # A new calendar feed's address: its author sees the secret, the command gets only its hash.
        secret = token_urlsafe(SECRET_LENGTH)
        form_values.append((OWN_ADDRESS, sha256(secret.encode()).hexdigest()))
        form_values.append((f"{OWN_ADDRESS}.shown", secret))
    return form_values


def _new_code_or_rows(
    action: Action, name: str, field: FieldInfo, choices: Choices, url_fields: UrlFields
) -> Iterator[tuple[str, str]]:
    """Yield a free code if the field names a new thing, or rows if it is a list of records."""
    field_type = bare_type(field.annotation)
    if NEW_CODE in marks_of(field, type(NEW_CODE)) and referenced_kinds(field) is None:
        yield name, choices.new_code(action.name)
    elif get_origin(field_type) is tuple:
        item = bare_type(get_args(field_type)[0])
        if isinstance(item, type) and issubclass(item, BaseModel):
            yield from _rows(name, item, choices, url_fields)


def _batch_month(fields: Mapping[str, FieldInfo], url_fields: UrlFields) -> Typed:
    """Return the month in a reprimand batch's code; not for a clerk, who may enter any month's."""
    match = re.match(r"(?P<year>20\d\d)-(?P<month>\d\d)", url_fields.get("batch", ""))
    asks_own_month = "month" in fields and not url_fields.get("on_behalf_of")
    return [("month", f"{match['month']}/{match['year']}")] if match and asks_own_month else []


def _adoption_defaults(choices: Choices, url_fields: UrlFields) -> Iterator[tuple[str, str]]:
    """Yield the regulation that the season most likely adopts, and from when, if not in the URL."""
    if adoption := choices.adoption(url_fields.get("regulation", "")):
        regulation, from_day = adoption
        defaults = {"regulation": regulation, "from_day": viet_day(from_day)}
        yield from ((name, value) for name, value in defaults.items() if not url_fields.get(name))


def _first_day(url_fields: UrlFields, today: date) -> Iterator[tuple[str, str]]:
    """Yield a season's first day as the effective date of its opening, unless it is in the future.

    A season cannot be read as of a day before it was opened.
    """
    if (first := typed_day(url_fields.get("starts_on", ""))) and first <= today:
        yield "on", viet_day(first)


def _known_values(fields: Mapping[str, FieldInfo], choices: Choices) -> Iterator[tuple[str, str]]:
    """Yield defaults for single fields: organisation, meeting, addressees, award and deadline."""
    if "body" in fields and referenced_kinds(fields["body"]) is None and choices.own_name:
        yield "body", choices.own_name
    yield from _meeting_defaults(fields, choices)
    if choices.act == "dispute.notify":
        yield from (("addressees", unit) for unit in choices.members_of_dispute)
    elif "addressees" in fields and referenced_kinds(fields["addressees"]) and choices.own_cluster:
        yield from (("addressees", unit) for unit in choices.names("unit"))
    if "level" in fields and "instead" not in fields and choices.expected_award:
        yield "level", choices.expected_award
    if "dossier_deadline" in fields and choices.guidance.deadline:
        yield "dossier_deadline", viet_day(choices.guidance.deadline)


def _meeting_defaults(
    fields: Mapping[str, FieldInfo], choices: Choices
) -> Iterator[tuple[str, str]]:
    """Yield defaults for a meeting or ballot: members, planned day, kind and own cluster."""
    if "members" in fields and (session := choices.last_session):
        yield from _session(fields, session, of_council=choices.records_session)
    elif {"members", "results"} <= fields.keys():
        yield from value_as_fields(choices.council_size, "members")
    if "on_day" in fields and choices.planned_meeting_day:
        yield "on_day", viet_day(choices.planned_meeting_day)
    if {"kind", "chair"} <= fields.keys() and choices.meeting and choices.meeting.kind:
        yield "kind", choices.meeting.kind.value
    if "cluster" in fields and choices.own_cluster:
        yield "cluster", choices.own_cluster


def _session(
    fields: Mapping[str, FieldInfo], last: Meeting, *, of_council: bool
) -> Iterator[tuple[str, str]]:
    """Yield the members of the council's last session; for a vote, its code and head counts."""
    if referenced_kinds(fields["members"]):  # the form lists people; otherwise it counts a vote
        yield from (("members", member) for member in last.members if of_council)
        return
    yield "meeting", last.code(2)  # the meeting's code, from its stream id
    yield "members", str(len(last.members))
    yield "present", str(len({*last.members} & {*last.present}))
    if "in_writing" in fields and last.absent_in_writing:
        yield "in_writing", str(len(last.absent_in_writing))


def without_needless_fields(
    fields: Sequence[FormField], besides: Mapping[str, str], choices: Choices
) -> tuple[FormField, ...]:
    """Drop the fields that do not apply, and hide those in `besides`, which the heading shows."""
    leaf = choices.leaves.get(besides.get("criterion", ""))
    needless = {"by_month"}  # implied by whether the month is left blank
    if leaf is not None and leaf.rule is None:
        needless.add("measured")
    if not choices.records_session:
        needless |= {"secretary", "appointment"}
    # Names are typed on the page of the session, which makes their codes.
    # The link of an outstanding task fills `complaint`, and uploaded files fill the rest.
    elsewhere = {"persons", "papers", "table", "listing", "complaint", "assumed"}
    needless |= {field.name for field in fields if field.name in elsewhere and not field.has_input}
    needed_fields = (field for field in fields if field.name not in needless or field.faults)
    return tuple(
        replace(field, kind="hidden") if field.name in besides and not field.faults else field
        for field in needed_fields
    )


def _rows(
    name: str, item: type[BaseModel], choices: Choices, url_fields: UrlFields
) -> Iterator[tuple[str, str]]:
    """Yield a row for each thing that a list will be about, as far as the ledger knows."""
    if prefiller := _ROW_PREFILLERS.get(item):
        yield from prefiller(name, choices, url_fields)
        return
    has_row_per_criterion = {"criterion", "points"} <= item.model_fields.keys() or item is LineNote
    if has_row_per_criterion and choices.one_unit:
        yield from _criterion_rows(name, item, choices, url_fields)


def _criterion_rows(
    name: str, item: type[BaseModel], choices: Choices, url_fields: UrlFields
) -> Iterator[tuple[str, str]]:
    """Yield a row for each criterion of the form's unit, then for each group of criteria.

    If the URL proposes points for a criterion, its row comes first.
    """
    code_when_sent = choices.submitted_codes(choices.one_unit)  # criteria can be renumbered
    preset_criterion = url_fields.get("criterion") if "points" in url_fields else None
    leaves = sorted(choices.asked_leaves.items(), key=lambda pair: pair[0] != preset_criterion)
    for index, (criterion, leaf) in enumerate(leaves):
        row = f"{name}.{index}"
        yield from _row_subject(item, row, criterion, choices)
        if criterion == preset_criterion:
            yield f"{row}.points", url_fields["points"]
        elif issubclass(item, SelfScored):
            is_set_by_hand = leaf.rule is None  # not computed by a formula
            sent_points = choices.self_scored.get(criterion) if is_set_by_hand else None
            points = leaf.max if leaf.full_marks else sent_points
            if points is not None:
                yield f"{row}.points", _with_decimal_comma(points)
        yield from _last_sent_details(item, row, code_when_sent.get(criterion, ""), choices)
    accepts_group_points = "itemises" in item.model_fields
    groups = [*choices.scorable_groups] if accepts_group_points else []
    if choices.act == "dispute.decide":
        groups = [group for group in groups if group == choices.disputed_code]
    for index, group in enumerate(groups, len(leaves)):
        row = f"{name}.{index}"
        yield from _row_subject(item, row, group, choices)
        if group == preset_criterion:
            yield f"{row}.points", url_fields["points"]


def _row_subject(
    item: type[BaseModel], row: str, criterion: str, choices: Choices
) -> Iterator[tuple[str, str]]:
    """Yield a row's criterion, and its unit if it has that field, marked as prefilled."""
    preset = {"criterion": criterion}
    if "unit" in item.model_fields:
        preset["unit"] = choices.one_unit
    yield f"{row}.{PREFILLED_MARKER}", " ".join(preset)
    yield from ((f"{row}.{part}", value) for part, value in preset.items())


def _last_sent_details(
    item: type[BaseModel], row: str, criterion: str, choices: Choices
) -> Iterator[tuple[str, str]]:
    """Yield what the unit sent last on a criterion besides its points, to be sent again."""
    last = choices.last_self_score
    if last is None:
        return
    if issubclass(item, SelfScored):
        sent_lines = (line for line in last.lines if line.criterion == criterion)
        for line in sent_lines:
            for part in ("measured", "key", "evidence"):
                fields = value_as_fields(getattr(line, part), f"{row}.{part}")
                yield from without_parsed_details([*fields])
    elif item is LineNote:
        yield from (
            (f"{row}.note", remark.note) for remark in last.notes if remark.criterion == criterion
        )


def _criteria_set_defaults(
    fields: Mapping[str, FieldInfo], choices: Choices
) -> Iterator[tuple[str, str]]:
    """Yield a criteria set's settings other than its rows, copied from the last table.

    An office's own regulation, not last year's table, says whether the bonus is inside the
    scale.
    """
    if "bonus_inside" not in fields:
        return
    rules, source = choices.rules, choices.criteria_source
    is_bonus_inside = rules.scale.bonus_inside
    if source:
        for part in ("units", "not_applicable"):
            yield from value_as_fields(getattr(source.issued, part), part)
        if source.season == choices.season or rules.is_shipped:  # shipped: not an office's own
            is_bonus_inside = source.issued.bonus_inside
    yield from value_as_fields(is_bonus_inside, "bonus_inside")


def _criteria(name: str, choices: Choices, _asked: UrlFields) -> Iterator[tuple[str, str]]:
    """Yield the rows of the present table, or of last year's, with room for others between them."""
    if source := choices.criteria_source:
        for index, criterion in enumerate(source.issued.criteria, start=1):
            row = f"{name}.{index * ROW_NUMBER_GAP}"
            yield f"{row}.{PREFILLED_MARKER}", ""
            yield from value_as_fields(criterion, row)


def _ballots(name: str, choices: Choices, url_fields: UrlFields) -> Iterator[tuple[str, str]]:
    """Yield a row for each unit on whose nomination for the award the council has not voted."""
    only_level = next(iter(choices.rules.rank)) if len(choices.rules.rank) == 1 else ""
    level = url_fields.get("level") or only_level
    for index, unit in enumerate(choices.units_awaiting_ballot(level)):
        yield f"{name}.{index}.{PREFILLED_MARKER}", "unit"
        yield f"{name}.{index}.unit", unit


def _addressees(name: str, choices: Choices, _asked: UrlFields) -> Iterator[tuple[str, str]]:
    """Yield a row for each unit of the cluster and for its council: all of them are notified."""
    addressees = [("UNIT", code) for code in choices.names("unit")]
    addressees += [("COUNCIL", code) for code in choices.names("council")]
    for index, (kind, code) in enumerate(addressees):
        yield f"{name}.{index}.kind", kind
        yield f"{name}.{index}.code", code


def _cards(name: str, choices: Choices, _asked: UrlFields) -> Iterator[tuple[str, str]]:
    """Yield a row for each card that can be agreed."""
    yield from ((f"{name}.{index}.unit", unit) for index, unit in enumerate(choices.reviewed_units))


def _scores(name: str, choices: Choices, _asked: UrlFields) -> Iterator[tuple[str, str]]:
    """Yield a row for each criterion that this role has yet to score, with the unit's own score."""
    for index, line in enumerate(
        score for score in choices.unscored_lines if not score.is_computed
    ):
        row = f"{name}.{index}"
        yield f"{row}.{PREFILLED_MARKER}", "unit criterion"
        yield f"{row}.unit", line.unit
        yield f"{row}.criterion", line.criterion
        if line.self_points is not None:
            yield f"{row}.points", _with_decimal_comma(line.self_points)


def _file_items(name: str, choices: Choices, _asked: UrlFields) -> Iterator[tuple[str, str]]:
    """Yield a row for each document that the current guidance requires in an award dossier."""
    for index, paper in enumerate(choices.guidance.items):
        yield f"{name}.{index}.code", paper.code
        yield f"{name}.{index}.name", paper.name


def _quotas(name: str, choices: Choices, _asked: UrlFields) -> Iterator[tuple[str, str]]:
    """Yield a row for each cluster and award, with the number of the present guidance."""
    for index, (cluster, level, number) in enumerate(choices.quotas):
        row = f"{name}.{index}"
        yield f"{row}.{PREFILLED_MARKER}", "cluster level"
        yield f"{row}.cluster", cluster
        yield f"{row}.level", level
        yield f"{row}.number", number


def _ratings(name: str, choices: Choices, _asked: UrlFields) -> Iterator[tuple[str, str]]:
    """Yield a row for each party organisation that has no official rating, with its level."""
    for index, (organisation, level) in enumerate(choices.unrated_organisations.items()):
        row = f"{name}.{index}"
        yield f"{row}.{PREFILLED_MARKER}", "organisation"
        yield f"{row}.organisation", organisation
        if level:
            yield f"{row}.level", level


def _ratings_of_units(name: str, choices: Choices, _asked: UrlFields) -> Iterator[tuple[str, str]]:
    """Yield a row for each unit without an official party rating, with its present level."""
    for index, unit in enumerate(choices.names("unit")):
        rating = choices.ratings.get(choices.organisation_of.get(unit, ""))
        if rating is None or rating.status != "OFFICIAL":
            yield f"{name}.{index}.{PREFILLED_MARKER}", "unit"
            yield f"{name}.{index}.unit", unit
            if rating:
                yield f"{name}.{index}.level", rating.level


_ROW_PREFILLERS: Mapping[
    type[BaseModel], Callable[[str, Choices, UrlFields], Iterator[tuple[str, str]]]
] = {
    Addressee: _addressees,
    Agreed: _cards,
    CountedVotes: _ballots,
    Criterion: _criteria,
    DossierItem: _file_items,
    Quota: _quotas,
    RatedOrganisation: _ratings,
    RatedUnit: _ratings_of_units,
    ScoredLine: _scores,
}
"""By the model of a list's rows: the function that prefills that list."""


def _with_decimal_comma(figure: Decimal) -> str:
    return str(figure).replace(".", ",")
