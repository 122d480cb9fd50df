"""Pages to record a cluster's preparatory meeting (họp trừ bị) and year-end conference.

Each page («sheet») shows who is invited and what the meeting is about. The cluster's head
and deputy share its draft. Attendance, agreed scorecards («cards»), votes and nominations
are recorded atomically by one command («act»). The conference is «tổng kết» in Vietnamese.
A `hat` is the user in their current role, and `place` holds the command's path parameters.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from itertools import count
from typing import NamedTuple

from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, page_router
from api.desk.forms.sharing_state import sharing_state
from api.desk.forms.sheets import SHEETS, ActSheet, shared_or_new_form, stored_form_data
from api.desk.hats import CurrentHat, Hat
from api.pages.current_page import Page
from api.pages.filters import called
from api.pages.rendering import render
from ledger.acts.act import ACTIONS
from ledger.aggregates.meeting import MeetingKind
from ledger.desk.drafts.forms import SHARED_DAYS, Form, Typed
from ledger.desk.drafts.rebasing import INITIAL_VALUES
from ledger.desk.forms.choices import ChoiceGroup, Choices
from ledger.desk.forms.draft_day import form_day
from ledger.desk.forms.effective_dates import earliest_missed_deadline
from ledger.desk.forms.fields import draw_fields
from ledger.desk.forms.form_fields import PREFILLED_MARKER, FormField, FormInput, walk_fields
from ledger.kernel.actors import Actor
from ledger.kernel.values import Code, viet_day
from ledger.ledger import Ledger
from ledger.questions.organising.coming_season import a_year_later
from ledger.questions.organising.directory import names_in_season
from ledger.questions.working_year.cluster_meeting import (
    ClusterMeeting,
    MemberThere,
    cluster_meeting,
)
from ledger.rulebook.meeting_requirements import VIET_DELEGATE_KIND, VIET_ITEM
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.steps import agreeing_meeting

router = page_router("/desk/{hat}")

KINDS = {
    "cluster.hold-preparatory": MeetingKind.PREPARATORY,
    "cluster.hold-conference": MeetingKind.YEAREND,
}
"""The kind of meeting that each act records."""
PREPARATORY, CONFERENCE = KINDS
_PATHS = {
    PREPARATORY: "/seasons/{season}/clusters/{cluster}/preparatory-meeting",
    CONFERENCE: "/seasons/{season}/clusters/{cluster}/year-end-conference",
}
_ATTENDANCE = ("on", "chair", "standing_body_present", "council_observer", "guests")
_MINUTES = ("on_behalf_of", "minutes", "content", "document")


class MemberRow(NamedTuple):
    """A member unit with its row numbers in the form; `number` is that in the attendance list."""

    number: int
    member: MemberThere
    disputed: Mapping[str, str]
    """Maps each criterion under an open dispute to the dispute's code."""
    vote_row: int = 0
    """The number of its row among the votes."""
    card_row: int = 0
    """The number of its row among the cards."""


@router.get(_PATHS[PREPARATORY])
def preparatory(
    request: Request, ledger: CurrentLedger, hat: CurrentHat, season: Code, cluster: Code
) -> Response:
    """Return the sheet of the preparatory meeting, with the draft that its leaders share."""
    return _page(request, ledger, hat, PREPARATORY, {"season": season, "cluster": cluster})


@router.get(_PATHS[CONFERENCE])
def conference(
    request: Request, ledger: CurrentLedger, hat: CurrentHat, season: Code, cluster: Code
) -> Response:
    """Return the sheet of the year-end conference, with the draft that its leaders share."""
    return _page(request, ledger, hat, CONFERENCE, {"season": season, "cluster": cluster})


def _page(
    request: Request, ledger: Ledger, hat: Hat, act: str, place: Mapping[str, str]
) -> Response:
    form = shared_or_new_form(ledger, hat, act, place)
    return draw(request, ledger, hat, form, stored_form_data(ledger, form))


def draw(request: Request, ledger: Ledger, hat: Hat, form: Form, form_data: FormInput) -> Response:
    """Return the sheet as far as it is filled in, with what is wrong."""
    season, cluster = form.place["season"], form.place["cluster"]
    action, kind = ACTIONS[form.act], KINDS[form.act]
    choices = Choices(ledger, hat.actor, action, form.place).on_day(form_day(form))
    answer = cluster_meeting(choices.ledger, season, cluster, kind)
    names = names_in_season(ledger, season, None, None)
    rows = _rows(answer, form_data)
    fields = {
        field.name: _adapt_field(field, answer)
        for field in draw_fields(action.body, form_data, choices=choices)
    }
    came = sum(any(form_data.typed.get(f"attendance.{row.number}.came", ())) for row in rows)
    is_usual = kind == agreeing_meeting(choices.rules)
    has_open_card = any(member.is_ready for member in answer.members)
    return render(
        request,
        "desk/meeting.html",
        Page(kind.viet.capitalize()),
        hat=hat,
        names=names,
        form=form,
        overdue=earliest_missed_deadline(ledger, form),
        action=action,
        answer=answer,
        filled=form_data,
        rows=rows,
        settled=_row_numbers(
            form_data, "settled", "dispute", [row.dispute for row in answer.disputes]
        ),
        preparatory=form.act == PREPARATORY,
        agrees=is_usual or (choices.rules.scoring.agreed and has_open_card),
        is_usual=is_usual,
        attendance=[fields[name] for name in _ATTENDANCE if name in fields],
        minutes=[fields[name] for name in _MINUTES if name in fields],
        changes=[fields[name] for name in ("lines", "reason") if name in fields],
        parts=VIET_DELEGATE_KIND,
        items=_items(answer),
        levels={code: choices.rules.award_name(code) for code in choices.rules.rank},
        nominable=choices.names("requestable-award"),
        titles=[code for code in choices.rules.requestable if code in choices.rules.titles],
        leaves=choices.leaves,
        wrong=list(_faults(form_data, fields, rows, names)),
        came=came,
        again="again" in request.query_params or bool(form.id),
        shared_days=SHARED_DAYS,
        **sharing_state(ledger, form),
    )


def _adapt_field(field: FormField, answer: ClusterMeeting) -> FormField:
    """Relabel the date field; fold the guests field away, without the cluster's members."""
    if field.name == "on":
        return replace(field, label="Ngày họp")
    if field.name != "guests":
        return field
    members = {member.unit for member in answer.members}
    groups = tuple(
        ChoiceGroup(group.heading, names)
        for group in field.groups
        if (names := {c: says for c, says in group.names.items() if c not in members})
    )
    guests = replace(field, label="Được mời thêm và đã dự", groups=groups)
    return FormField("guests-of", "fold", field.label, parts=(guests,))


def _items(answer: ClusterMeeting) -> Mapping[str, str]:
    """Return agenda labels by code: the prescribed items, or `SCORES_AGREED`, then `OTHER`."""
    agenda = answer.agenda or ("SCORES_AGREED",)
    return {item: VIET_ITEM[item] for item in (*agenda, "OTHER")}


def _rows(answer: ClusterMeeting, form_data: FormInput) -> list[MemberRow]:
    """Return the members, each with the same number as in the stored form."""
    units = [member.unit for member in answer.members]
    attendance = _row_numbers(form_data, "attendance", "unit", units)
    votes, cards = (_row_numbers(form_data, rows, "unit", units) for rows in ("elected", "cards"))
    rows = []
    for member in answer.members:
        open_disputes = {
            row.criterion: row.dispute
            for row in answer.disputes
            if row.unit == member.unit and row.criterion
        }
        unit = member.unit
        rows.append(MemberRow(attendance[unit], member, open_disputes, votes[unit], cards[unit]))
    return rows


def _row_numbers(
    form_data: FormInput, rows: str, subject: str, codes: Sequence[str]
) -> dict[str, int]:
    """Map each code to a row number: its stored one, else its index if free, else a new one."""
    stored_numbers = {
        code: number
        for number in form_data.row_numbers(rows)
        if (code := form_data.value(f"{rows}.{number}.{subject}"))
    }
    free = count(max((len(codes), *stored_numbers.values())) + 1)
    return {
        code: stored_numbers.get(code, next(free) if place in stored_numbers.values() else place)
        for place, code in enumerate(codes)
    }


def initial_values(act: str, ledger: Ledger, by: Actor, place: Mapping[str, str]) -> Typed:
    """Return a new form's values: everybody invited attended, and reviewed scorecards are agreed.

    Open disputes stay open for the council. No votes are prefilled; the only awards are those by
    rank. Scorecards are ticked only at the meeting where the regulation has them agreed.
    """
    answer = cluster_meeting(ledger, place["season"], place["cluster"], KINDS[act])
    choices = Choices(ledger, by, ACTIONS[act], place)
    inputs = [("meeting", answer.planned or choices.new_code("meeting"))]
    day = answer.agreed_for or answer.planned_for
    if day is not None and day < ledger.today():
        inputs.append(("on", viet_day(day)))
    if answer.head:
        inputs.append(("chair", answer.head))
    inputs += [("guests", guest) for guest in answer.guests]
    rows = _rows(answer, FormInput())
    for row in rows:
        inputs += _attendance_fields(row)
    if KINDS[act] == agreeing_meeting(choices.rules):
        inputs += _agreement_fields(answer, rows)
    if act == CONFERENCE:
        inputs += _election_fields(answer, rows, choices.rules)
    return inputs


def _attendance_fields(row: MemberRow) -> Iterator[tuple[str, str]]:
    name = f"attendance.{row.number}."
    yield f"{name}{PREFILLED_MARKER}", "unit"
    yield f"{name}unit", row.member.unit
    yield from ((f"{name}came", part) for part in row.member.sends or ("LEADER",))


def _agreement_fields(answer: ClusterMeeting, rows: list[MemberRow]) -> Iterator[tuple[str, str]]:
    for row in rows:
        if row.member.is_ready:
            name = f"cards.{row.number}."
            yield f"{name}unit", row.member.unit
            if row.member.total is not None:
                yield f"{name}seen", str(row.member.total)
            yield from ((f"{name}unsettled", criterion) for criterion in row.disputed)
    for number, matter in enumerate(answer.disputes):
        yield f"settled.{number}.{PREFILLED_MARKER}", "dispute"
        yield f"settled.{number}.dispute", matter.dispute


def _election_fields(
    answer: ClusterMeeting, rows: list[MemberRow], rules: Regulation
) -> Iterator[tuple[str, str]]:
    """Yield a conference's initial values: agenda items, nominations and next season's leaders.

    The agenda item about leaders is not ticked, since it only counts if some are introduced.
    """
    yield from (("items", item) for item in answer.agenda if item != "LEADERSHIP_INTRODUCED")
    for row in rows:
        yield f"elected.{row.number}.{PREFILLED_MARKER}", "unit"
        yield f"elected.{row.number}.unit", row.member.unit
        awards = [code for code in row.member.by_place if code in rules.requestable]
        if awards and not row.member.nominated:
            level, *titles = sorted(awards, key=lambda code: code in rules.titles)
            yield f"elected.{row.number}.level", level
            yield from ((f"elected.{row.number}.titles", title) for title in titles)
    for number, role in enumerate(("HEAD", "DEPUTY")):
        yield f"introduced.{number}.{PREFILLED_MARKER}", "role"
        yield f"introduced.{number}.role", role
    if later := a_year_later(answer.season):
        yield "for_season", later


def without_unticked_cards(inputs: Typed) -> Typed:
    """Return the inputs without the fields of scorecards that are not ticked."""
    ticked_rows = {
        name.rpartition(".")[0] for name, value in inputs if name.endswith(".unit") and value
    }
    return [
        (name, value)
        for name, value in inputs
        if not name.startswith("cards.") or name.rpartition(".")[0] in ticked_rows
    ]


def _faults(
    form_data: FormInput,
    fields: Mapping[str, FormField],
    rows: list[MemberRow],
    names: Mapping[str, str],
) -> Iterator[tuple[str, str]]:
    """Yield (anchor on the page, message) for every validation error."""
    units = {
        f"{table}.{number}": called(row.member.unit, names)
        for row in rows
        for table, number in (
            ("attendance", row.number),
            ("cards", row.card_row),
            ("elected", row.vote_row),
        )
    }
    labels = {field.name: field.label for field in walk_fields([*fields.values()])}
    for name, messages in form_data.faults.items():
        line = ".".join(name.split(".")[:2])
        unit = units.get(line)
        anchor = name if name in labels or not unit else line
        for says in messages:
            label = unit or labels.get(name, "")
            yield anchor, f"{label}: {says}" if label else says


for _act, _path in _PATHS.items():
    SHEETS[_act] = ActSheet(_path, draw, without_unticked_cards)
    INITIAL_VALUES[_act] = partial(initial_values, _act)
