"""Prefill a new form (điền sẵn) from its URL and from what the ledger already knows.

For example, a self-score form gets a row for each of the unit's criteria, with the points
that it sent last. Values are (field name, text) pairs, as if typed. A row's hidden field
`GIVEN` lists its prefilled fields; a row with nothing else filled in counts as empty.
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
from ledger.acts.scoring.whole_cluster import ScoredLine
from ledger.aggregates.calendar_feed import SECRET_LENGTH
from ledger.aggregates.criteria import Criterion
from ledger.aggregates.guidance import DossierItem, Quota
from ledger.aggregates.meeting import Meeting
from ledger.aggregates.scorecard import Addressee, LineNote, SelfScored
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.fields import OWN_ADDRESS, SEEN
from ledger.desk.forms.filled import typed_from
from ledger.desk.forms.form_fields import GIVEN, FormField
from ledger.desk.forms.reprimand_fields import reversal_defaults
from ledger.desk.forms.rows import APART
from ledger.kernel import patterns as re
from ledger.kernel.fields import NEW_CODE, marks_of, names_something, plain
from ledger.kernel.values import viet_day
from ledger.tables.cells import typed_day

Typed = list[tuple[str, str]]
Asked = Mapping[str, str]
"""The field values given in a form's URL."""


def propose_fields(action: Action, choices: Choices, url_fields: Mapping[str, str]) -> Typed:
    """Return the prefilled fields of a new form; `url_fields` come from its address."""
    fields = action.body.model_fields
    body, in_role, _ = url_fields.get("on_behalf_of", "").partition(":")
    has_one_role = in_role and body in choices.entered  # then the choice is the body alone
    url_fields = {**url_fields, "on_behalf_of": body} if has_one_role else url_fields
    proposals: Typed = [
        (name, value)
        for name, value in url_fields.items()
        if name.partition(".")[0] in fields and value
    ]
    for name, field in fields.items():
        if name in dict(proposals):
            continue
        bare = plain(field.annotation)
        if NEW_CODE in marks_of(field, type(NEW_CODE)) and names_something(field) is None:
            proposals.append((name, choices.new_code(action.name)))
        elif get_origin(bare) is tuple:
            item = plain(get_args(bare)[0])
            if isinstance(item, type) and issubclass(item, BaseModel):
                proposals.extend(_rows(name, item, choices, url_fields))
    # Whoever enters others' reprimands brings those of any month.
    batch = re.match(r"(20\d\d)-(\d\d)", url_fields.get("batch", ""))
    if "month" in fields and batch and not url_fields.get("on_behalf_of"):
        proposals.append(("month", f"{batch[2]}/{batch[1]}"))
    if SEEN in fields and fields[SEEN].is_required() and choices.present_rating:
        proposals.append((SEEN, choices.present_rating))
    adopts = {"regulation", "from_day"} <= fields.keys()
    if adopts and (adoption := choices.adoption(url_fields.get("regulation", ""))):
        likely = {"regulation": adoption[0], "from_day": viet_day(adoption[1])}
        proposals += [(name, value) for name, value in likely.items() if not url_fields.get(name)]
    filled_names = {name for name, _ in proposals}
    proposals += [
        (name, value) for name, value in _known_values(fields, choices) if name not in filled_names
    ]
    refund_fields = (
        reversal_defaults(choices, url_fields) if {"withdrawal", "amount"} <= fields.keys() else ()
    )
    proposals += [(name, value) for name, value in refund_fields if name not in filled_names]
    proposals += _of_table(fields, choices)
    notifies = action.name == "cluster.notify-results" and "units" not in filled_names
    proposals += [("units", unit) for unit in (choices.first_with_result if notifies else ())]
    opens = action.name == "season.open" and "on" not in filled_names
    proposals += _first_day(url_fields, choices.today) if opens else ()
    if OWN_ADDRESS in fields and names_something(fields[OWN_ADDRESS]) is None:
        secret = token_urlsafe(SECRET_LENGTH)
        proposals += [
            (OWN_ADDRESS, sha256(secret.encode()).hexdigest()),
            (f"{OWN_ADDRESS}.shown", secret),
        ]
    return proposals


def _first_day(url_fields: Asked, today: date) -> Iterator[tuple[str, str]]:
    """Yield as its opening day the first day of a season that has begun.

    A season cannot be read as of a day before it was opened.
    """
    if (first := typed_day(url_fields.get("starts_on", ""))) and first <= today:
        yield "on", viet_day(first)


def _known_values(fields: Mapping[str, FieldInfo], choices: Choices) -> Iterator[tuple[str, str]]:
    """Yield defaults for single fields: organisation, meeting, addressees, award and deadline."""
    if "body" in fields and names_something(fields["body"]) is None and choices.own_name:
        yield "body", choices.own_name
    yield from _of_meeting(fields, choices)
    if choices.act == "dispute.notify":
        yield from (("addressees", unit) for unit in choices.members_of_dispute)
    elif "addressees" in fields and names_something(fields["addressees"]) and choices.own_cluster:
        yield from (("addressees", unit) for unit in choices.names("unit"))
    if "level" in fields and "instead" not in fields and choices.nominated:
        yield "level", choices.nominated
    if "dossier_deadline" in fields and choices.guidance.deadline:
        yield "dossier_deadline", viet_day(choices.guidance.deadline)


def _of_meeting(fields: Mapping[str, FieldInfo], choices: Choices) -> Iterator[tuple[str, str]]:
    """Yield what was said of a meeting when it was proposed, and whose meeting it is."""
    if "members" in fields and (session := choices.last_session):
        yield from _session(fields, session, of_council=choices.records_session)
    elif {"members", "results"} <= fields.keys():
        yield from typed_from(choices.council_size, "members")
    if "on_day" in fields and choices.meeting_planned:
        yield "on_day", viet_day(choices.meeting_planned)
    if {"kind", "chair"} <= fields.keys() and choices.meeting and choices.meeting.kind:
        yield "kind", choices.meeting.kind.value
    if "cluster" in fields and choices.own_cluster:
        yield "cluster", choices.own_cluster


def _session(
    fields: Mapping[str, FieldInfo], last: Meeting, *, of_council: bool
) -> Iterator[tuple[str, str]]:
    """Yield the members of the council's last session, or its attendance counts."""
    if names_something(fields["members"]):
        yield from (("members", member) for member in last.members if of_council)
        return
    yield "meeting", last.code(2)
    yield "members", str(len(last.members))
    yield "present", str(len({*last.members} & {*last.present}))
    if "in_writing" in fields and last.absent_in_writing:
        yield "in_writing", str(len(last.absent_in_writing))


def without_what_stands(
    fields: Sequence[FormField], besides: Mapping[str, str], choices: Choices
) -> tuple[FormField, ...]:
    """Drop the fields that do not apply, and hide those in `besides`, which the heading shows."""
    leaf = choices.leaves.get(besides.get("criterion", ""))
    needless = {"by_month"}  # a blank month says it
    if leaf is not None and leaf.rule is None:
        needless.add("measured")
    if not choices.records_session:
        needless |= {"secretary", "appointment"}
    # Names are typed on the page of the session, which makes their codes.
    # A debt's link fills `complaint`, and files fill the rest.
    elsewhere = {"persons", "papers", "table", "listing", "complaint", "assumed"}
    needless |= {field.name for field in fields if field.name in elsewhere and not field.filled}
    needed_fields = (field for field in fields if field.name not in needless or field.faults)
    return tuple(
        replace(field, kind="hidden") if field.name in besides and not field.faults else field
        for field in needed_fields
    )


def _rows(
    name: str, item: type[BaseModel], choices: Choices, url_fields: Asked
) -> Iterator[tuple[str, str]]:
    """Yield a row for each thing that a list will be about, as far as the ledger knows."""
    if known_rows := _LISTS.get(item):
        yield from known_rows(name, choices, url_fields)
        return
    field_names = item.model_fields.keys()
    if not ({"criterion", "points"} <= field_names or item is LineNote) or not choices.one_unit:
        return
    sent_as = choices.sent_as(choices.one_unit)
    owed_criterion = url_fields.get("criterion") if "points" in url_fields else None
    leaves = sorted(choices.asked_leaves.items(), key=lambda pair: pair[0] != owed_criterion)
    for index, (criterion, leaf) in enumerate(leaves):
        row = f"{name}.{index}"
        preset = {"criterion": criterion}
        if "unit" in item.model_fields:
            preset["unit"] = choices.one_unit
        yield f"{row}.{GIVEN}", " ".join(preset)
        yield from ((f"{row}.{part}", value) for part, value in preset.items())
        if criterion == owed_criterion:
            yield f"{row}.points", url_fields["points"]
        elif issubclass(item, SelfScored):
            sent_points = choices.self_scored.get(criterion) if leaf.rule is None else None
            points = leaf.max if leaf.full_marks else sent_points
            if points is not None:
                yield f"{row}.points", _with_decimal_comma(points)
        yield from _as_sent(item, row, sent_as.get(criterion, ""), choices)
    groups = [*choices.statable] if "itemises" in field_names else []
    if choices.act == "dispute.decide":
        groups = [group for group in groups if group == choices.disputed_code]
    for index, group in enumerate(groups, len(leaves)):
        preset = {"criterion": group} | (
            {"unit": choices.one_unit} if "unit" in field_names else {}
        )
        yield f"{name}.{index}.{GIVEN}", " ".join(preset)
        yield from ((f"{name}.{index}.{part}", value) for part, value in preset.items())
        yield from (
            [(f"{name}.{index}.points", url_fields["points"])] if group == owed_criterion else ()
        )


def _as_sent(
    item: type[BaseModel], row: str, criterion: str, choices: Choices
) -> Iterator[tuple[str, str]]:
    """Yield what the unit sent last on a criterion besides its points, to be sent again."""
    last = choices.last_self_score
    if last is None:
        return
    if issubclass(item, SelfScored):
        for line in (
            scored_line for scored_line in last.lines if scored_line.criterion == criterion
        ):
            for part in ("measured", "key", "evidence"):
                yield from typed_from(getattr(line, part), f"{row}.{part}")
    elif item is LineNote:
        yield from (
            (f"{row}.note", remark.note) for remark in last.notes if remark.criterion == criterion
        )


def _of_table(fields: Mapping[str, FieldInfo], choices: Choices) -> Iterator[tuple[str, str]]:
    """Yield a criteria set's settings other than its rows, copied from the last table.

    An office's own regulation, not last year's table, says whether the bonus is inside the
    scale.
    """
    if "bonus_inside" not in fields:
        return
    rules, source = choices.rules, choices.criteria_source
    inside = rules.scale.bonus_inside
    if source:
        for part in ("units", "not_applicable"):
            yield from typed_from(getattr(source.issued, part), part)
        if source.season == choices.season or rules.is_shipped:
            inside = source.issued.bonus_inside
    yield from typed_from(inside, "bonus_inside")


def _criteria(name: str, choices: Choices, _asked: Asked) -> Iterator[tuple[str, str]]:
    """Yield the rows of the present table, or of last year's, with room for others between them."""
    if source := choices.criteria_source:
        for index, criterion in enumerate(source.issued.criteria, start=1):
            row = f"{name}.{index * APART}"
            yield f"{row}.{GIVEN}", ""
            yield from typed_from(criterion, row)


def _ballots(name: str, choices: Choices, url_fields: Asked) -> Iterator[tuple[str, str]]:
    """Yield a row for each unit on whose nomination for the award the council has not voted."""
    sole = next(iter(choices.rules.rank)) if len(choices.rules.rank) == 1 else ""
    for index, unit in enumerate(choices.without_ballot(url_fields.get("level") or sole)):
        yield f"{name}.{index}.{GIVEN}", "unit"
        yield f"{name}.{index}.unit", unit


def _addressees(name: str, choices: Choices, _asked: Asked) -> Iterator[tuple[str, str]]:
    """Yield a row for each unit of the cluster and for its council: all of them are notified."""
    addressees = [("UNIT", code) for code in choices.names("unit")]
    addressees += [("COUNCIL", code) for code in choices.names("council")]
    for index, (kind, code) in enumerate(addressees):
        yield f"{name}.{index}.kind", kind
        yield f"{name}.{index}.code", code


def _cards(name: str, choices: Choices, _asked: Asked) -> Iterator[tuple[str, str]]:
    """Yield a row for each card that can be agreed."""
    yield from ((f"{name}.{index}.unit", unit) for index, unit in enumerate(choices.reviewed))


def _scores(name: str, choices: Choices, _asked: Asked) -> Iterator[tuple[str, str]]:
    """Yield a row for each criterion of a unit that waits for the role, with the unit's points."""
    for index, line in enumerate(score for score in choices.unscored_lines if not score.computed):
        row = f"{name}.{index}"
        yield f"{row}.{GIVEN}", "unit criterion"
        yield f"{row}.unit", line.unit
        yield f"{row}.criterion", line.criterion
        if line.own is not None:
            yield f"{row}.points", _with_decimal_comma(line.own)


def _file_items(name: str, choices: Choices, _asked: Asked) -> Iterator[tuple[str, str]]:
    """Yield a row for each document that the current guidance requires in an award dossier."""
    for index, paper in enumerate(choices.guidance.items):
        yield f"{name}.{index}.code", paper.code
        yield f"{name}.{index}.name", paper.name


def _quotas(name: str, choices: Choices, _asked: Asked) -> Iterator[tuple[str, str]]:
    """Yield a row for each cluster and award, with the number of the present guidance."""
    for index, (cluster, level, number) in enumerate(choices.quotas):
        row = f"{name}.{index}"
        yield f"{row}.{GIVEN}", "cluster level"
        yield f"{row}.cluster", cluster
        yield f"{row}.level", level
        yield f"{row}.number", number


def _ratings(name: str, choices: Choices, _asked: Asked) -> Iterator[tuple[str, str]]:
    """Yield a row for each party organisation that has no official rating, with its level."""
    for index, (organisation, level) in enumerate(choices.unrated_organisations.items()):
        row = f"{name}.{index}"
        yield f"{row}.{GIVEN}", "organisation"
        yield f"{row}.organisation", organisation
        if level:
            yield f"{row}.level", level


def _ratings_of_units(name: str, choices: Choices, _asked: Asked) -> Iterator[tuple[str, str]]:
    """Yield a row for each unit without an official party rating, with its present level."""
    for index, unit in enumerate(choices.names("unit")):
        rating = choices.ratings.get(choices.organisation_of.get(unit, ""))
        if rating is None or rating.status != "OFFICIAL":
            yield f"{name}.{index}.{GIVEN}", "unit"
            yield f"{name}.{index}.unit", unit
            if rating:
                yield f"{name}.{index}.level", rating.level


_LISTS: Mapping[type[BaseModel], Callable[[str, Choices, Asked], Iterator[tuple[str, str]]]] = {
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
