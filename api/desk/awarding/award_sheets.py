"""Award sheets (bảng khen thưởng): tables that record one award step for many units at once.

An award passes through up to five steps (`STEPS`), each with its own command («act»).
Files, standards and publication are recorded per cluster; proposals and decisions per
season, because one document covers all clusters. Each row shows the unit's progress and any
breach of the rules. A breach is only shown: it never prevents a step. A `level` is an
award's code. A title is an honour that a unit can get `beside` its main award, and has a
row of its own. An award goes «upward» when it is passed on to a higher authority. `place`
holds a command's path parameters, but `by_place` means «earned by rank».
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, NamedTuple, get_args

from pydantic import BaseModel
from starlette.requests import Request
from starlette.responses import Response

from api.asking import Asked, page_router
from api.desk.forms.beside_tables import LETTER, has_letter, letter_in, with_letter
from api.desk.forms.sharing_state import sharing_state
from api.desk.forms.sheets import SHEETS, ActSheet, as_stored, shared_or_new_form
from api.desk.hats import Hat, Worn
from api.pages.rendering import Page, called, render
from ledger.acts.act import ACTIONS
from ledger.desk.drafts.forms import Form, kept_until, with_values
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.fields import draw_fields, elsewhere
from ledger.desk.forms.form_fields import Filled, FormField, every
from ledger.desk.forms.line_names import LineNames
from ledger.desk.forms.rows import FILL
from ledger.exports.documents.upward_proposal import granted_above
from ledger.kernel.actors import Role
from ledger.kernel.fields import plain, words_of
from ledger.kernel.values import Code
from ledger.ledger import Ledger
from ledger.questions.awarding.award_candidates import AwardCandidate, candidates
from ledger.questions.awarding.award_register import (
    AwardRegister,
    AwardTold,
    asks_for_files,
    award_register,
)
from ledger.questions.organising.directory import kind_of_body, names_in_season
from ledger.questions.working_year.turns import UPWARD
from ledger.rulebook.awarding import steps_asked
from ledger.rulebook.placing import has_places
from ledger.rulebook.regulation import Grantor, Regulation, Step

router = page_router("/desk/{hat}")

ABOUT = "about"
"""Ends the name of a row's hidden field: which award the row was about when it was first shown."""
_FOR = "on_behalf_of"
_AUTHORITIES = {Role.CITY: "CITY", Role.DISTRICT: "DISTRICT"}


class AwardSheetStep(NamedTuple):
    """One stage of the award procedure: its command, and the texts of its sheet."""

    act: str
    name: str
    path: str
    lead: str
    is_done: Callable[[AwardTold], bool]
    """Whether the step was recorded for an award, so that nothing is filled in for it."""
    chooses_level: bool = True
    """Whether somebody chooses the award of each unit; otherwise a row is about a proposed one."""
    step: Step | None = None
    """The step's name in the regulation, if only some awards require this step."""
    awaited: str = ""
    """What units wait for before the step, in Vietnamese."""


_OF_CLUSTER = "/seasons/{season}/clusters/{cluster}/awards"
_PICK = "Chọn mức cho từng đơn vị; đơn vị để trống thì không ghi gì."
_BY_PLACE = (
    "Đã điền sẵn theo kết quả suy tôn, thứ hạng và điều kiện hôm nay. "
    "Anh/chị đổi được; đơn vị để trống thì không đề nghị."
)
STEPS = (
    AwardSheetStep(
        "cluster.receive-files",
        "Hồ sơ",
        f"{_OF_CLUSTER}/files",
        f"{_PICK} Giấy tờ đã đánh dấu đủ, hãy bỏ dấu ở giấy tờ còn thiếu.",
        lambda award: award.file is not None,
        awaited="nhận hồ sơ",
    ),
    AwardSheetStep(
        "cluster.find-standards",
        "Tiêu chuẩn",
        f"{_OF_CLUSTER}/standards",
        f"{_PICK} Đơn vị không đạt tiêu chuẩn nào thì ghi tiêu chuẩn đó ở dòng của đơn vị.",
        lambda award: award.standards_met is not None,
        step="STANDARDS",
        awaited="thẩm định tiêu chuẩn",
    ),
    AwardSheetStep(
        "cluster.publish-awards",
        "Công khai",
        f"{_OF_CLUSTER}/publication",
        _PICK,
        lambda award: award.published_from is not None,
        step="PUBLISHED",
        awaited="công khai",
    ),
    AwardSheetStep(
        "award.propose-all",
        "Đề nghị",
        "/seasons/{season}/awards/proposals",
        "Đơn vị đã được suy tôn có sẵn mức mà kết quả xét điều kiện hôm nay cho phép. "
        "Anh/chị đổi được; đơn vị để trống thì không đề nghị.",
        lambda award: bool(award.proposed_by),
        awaited="đề nghị",
    ),
    AwardSheetStep(
        "award.decide-all",
        "Quyết định",
        "/seasons/{season}/awards/decisions",
        "Chọn kết quả cho từng đơn vị; dòng để trống thì chưa quyết định.",
        lambda award: award.status != "PROPOSED",
        chooses_level=False,
        awaited="quyết định",
    ),
)
"""The steps of the award procedure, in the order in which they are carried out."""


@dataclass(frozen=True, kw_only=True)
class AwardRow:
    """One row of a sheet: a unit, how far its awards are, and the fields of the act."""

    name: str
    """The prefix of the row's field names, such as `lines.3.`."""
    candidate: AwardCandidate
    award: AwardTold | None
    """The award that the row is about; None if somebody chooses it there, or it has no events."""
    about: str = ""
    """The code of the award or title that the row is about."""
    fields: Mapping[str, FormField]
    faults: tuple[str, ...]
    question: str | None = None
    """Why no award is prefilled, although the unit may be proposed."""


def page(
    step: AwardSheetStep, request: Request, ledger: Ledger, hat: Hat, place: dict[str, str]
) -> Response:
    """Return the sheet of a step with the draft that the people of the office share."""
    form = shared_or_new_form(ledger, hat, step.act, place)
    if not form.id:
        allowed_fields = {_FOR, UPWARD, "document.printed", "document.issuer", "on"}
        presets = {n: v for n, v in request.query_params.items() if v and n in allowed_fields}
        form = form._replace(typed=with_values(form.typed, presets))
        return draw(
            step,
            request,
            ledger,
            hat,
            form,
            with_letter(ledger, hat, form.typed, request.query_params),
        )
    for letter in letter_in(ledger, hat, request.query_params):
        if not has_letter(ledger, form, letter):
            return render(
                request, "desk/other_draft.html", Page("Còn một bản nháp khác"), hat=hat,
                names=names_in_season(ledger, place["season"], None, None), form=form,
                letter=letter, cited=dict(form.typed).get("document.printed"),
            )  # fmt: skip
    return draw(step, request, ledger, hat, form, as_stored(ledger, form))


def draw(
    step: AwardSheetStep, request: Request, ledger: Ledger, hat: Hat, form: Form, form_data: Filled
) -> Response:
    """Return the sheet as far as it is filled in, with what is wrong."""
    season, cluster = form.place["season"], form.place.get("cluster")
    action, names = ACTIONS[step.act], names_in_season(ledger, season, None, None)
    choices = Choices(ledger, hat.actor, action, form.place)
    register = award_register(ledger, season)
    unit_candidates = candidates(ledger, season, cluster, register)
    rows = list(_rows(step, hat, form, unit_candidates, choices, form_data))
    if not step.chooses_level and (body := form_data.value(_FOR)):
        kind = kind_of_body(ledger, body)  # a sheet for one authority has only its awards
        if kind and kind.value in _AUTHORITIES.values():
            authority_rows = {
                row.name for row in rows if row.award and row.award.granted_by == kind.value
            }
            rows = [
                row for row in rows if row.name in authority_rows or form_data.is_filled(row.name)
            ]
    by_place = step.act == "award.propose-all" and has_places(choices.rules)
    fields = draw_fields(
        action.body, form_data, choices=choices, only=action.body.model_fields.keys() - {"lines"}
    )
    by_cluster: dict[str, list[AwardRow]] = {}
    for row in rows:
        by_cluster.setdefault(row.candidate.cluster, []).append(row)
    return render(
        request,
        "desk/awards.html",
        Page(action.says),
        hat=hat,
        names=names,
        form=form,
        action=action,
        step=step,
        letter=request.query_params.get(LETTER),
        lead=_PICK if form_data.value(UPWARD) else _BY_PLACE if by_place else step.lead,
        steps=[
            (other, _link(hat, other, form.place))
            for other in STEPS
            if hat.may(other.act)
            and (other is step or _is_required(other, register, choices.rules))
        ],
        answer=register,
        structure=[q for q in register.structure if cluster in {None, q.cluster}],
        by_cluster=by_cluster,
        ahead=len({r.candidate.unit for r in rows if _is_awaited(step, r, choices, form_data)}),
        breaching=len({a.unit for r in rows for a in r.candidate.awards if a.faults}),
        fields=fields,
        wrong=[*_faults(fields, rows, form_data, names)],
        chosen=sum(form_data.is_filled(row.name) for row in rows)
        if form.id
        else _count_prefilled(rows),
        columns={
            name: words.label
            for name, field in _line_model(step.act).model_fields.items()
            if name not in {"unit", "level"} and (words := words_of(field))
        },
        guiding=hat.offer(ledger, "guidance.issue", season=form.place["season"]),
        filling=[
            *_pass_on_buttons(step, hat, rows, choices),
            *_grant_buttons(step, rows, choices.rules),
        ],
        kept_until=kept_until(ledger, form),
        **sharing_state(ledger, form),
    )


def _is_awaited(step: AwardSheetStep, row: AwardRow, choices: Choices, form_data: Filled) -> bool:
    """Return whether a row still needs this step: a new sheet would prefill or query it."""
    new = _prefill_row(form_data, row.name, step, row.candidate, row.about, choices)
    return not step.chooses_level or bool(row.question or new.value(f"{row.name}level"))


def _is_required(step: AwardSheetStep, register: AwardRegister, rules: Regulation) -> bool:
    """Return whether any award of the regulation needs a step."""
    if step is STEPS[0]:
        return asks_for_files(register, rules)
    return step.step is None or any(step.step in steps_asked(rules, code) for code in rules.rank)


def _rows(
    step: AwardSheetStep,
    hat: Hat,
    form: Form,
    unit_candidates: Sequence[AwardCandidate],
    choices: Choices,
    form_data: Filled,
) -> Iterator[AwardRow]:
    """Yield a row for each unit, or for each of its awards that are under way."""
    line = _line_model(step.act)
    field_names = line.model_fields.keys() - {"unit"}
    prefixes = {
        (
            form_data.value(f"lines.{number}.{ABOUT}"),
            form_data.value(f"lines.{number}.unit"),
        ): f"lines.{number}."
        for number in form_data.rows("lines")
    }
    names = LineNames(prefixes, [candidate.unit for candidate in unit_candidates])
    for candidate in unit_candidates:
        for award_code, award in _row_awards(step, hat, candidate, choices.rules).items():
            name = names(award_code, candidate.unit)
            proposes = (
                step.act == "award.propose-all" and not award_code and not form_data.value(UPWARD)
            )
            question = candidate.question(choices.rules) if proposes else None
            row_data = form_data
            if not (form.id or question):
                row_data = _prefill_row(form_data, name, step, candidate, award_code, choices)
            fields = {
                field.name.removeprefix(name): _as_cell(field)
                for field in draw_fields(line, row_data, name, choices, only=field_names)
            }
            if award and not step.chooses_level:
                fields["level"] = replace(fields["level"], kind="hidden", value=award.level)
            faults = tuple(form_data.faults.get(name.removesuffix("."), ()))
            yield AwardRow(
                name=name, candidate=candidate, award=award, about=award_code, fields=fields,
                faults=faults, question=question,
            )  # fmt: skip


def _row_awards(
    step: AwardSheetStep, hat: Hat, candidate: AwardCandidate, rules: Regulation
) -> dict[str, AwardTold | None]:
    """Return the awards for which a unit gets a row, by award code.

    The key "" is the row in which the user chooses the main award. The other keys are awards
    that still need this step: additional titles, or proposals that the role can grant.
    """
    if step.chooses_level:
        awards_by_level = {award.level: award for award in candidate.awards}
        titles = [
            award.level
            for award in candidate.awards
            if award.beside and award.status == "NOMINATED"
        ]
        titles += [code for code in candidate.by_place if code in rules.titles]
        passes_on = step.act == "award.propose-all" and hat.actor.role is not Role.COUNCIL
        upward_titles = {
            award.level: award
            for award in candidate.awards
            if passes_on and award.beside and award.goes_upward
        }
        awards: dict[str, AwardTold | None] = {"": None, **upward_titles}
        for code in titles:
            if step.step is not None and step.step not in steps_asked(rules, code):
                continue
            title = awards_by_level.get(code)
            if not (title and (step.is_done(title) or title.authority)):
                awards[code] = title
        return awards
    authority = _AUTHORITIES.get(hat.actor.role)
    return {
        award.level: award
        for award in candidate.awards
        if not step.is_done(award) and award.granted_by and authority in {None, award.granted_by}
    }


def _prefill_row(
    form_data: Filled,
    name: str,
    step: AwardSheetStep,
    candidate: AwardCandidate,
    title: str,
    choices: Choices,
) -> Filled:
    """Return a new row's initial values: the award or title that the unit may be proposed for."""
    if not step.chooses_level:
        return form_data
    if form_data.value(UPWARD):
        above = (
            award
            for award in candidate.awards
            if award.goes_upward and title == (award.level if award.beside else "")
        )
        return Filled(
            [(f"{name}level", award.level) for award in above if award.level not in candidate.lost][
                :1
            ]
        )
    excluded_levels = {
        award.level for award in candidate.awards if step.is_done(award) or award.authority
    }
    excluded_levels |= {*candidate.lost}
    if step.act == "award.propose-all":  # the council does not propose what it voted down
        excluded_levels |= {award.level for award in candidate.awards if award.ballot_met is False}
    if not title:
        is_open = candidate.verdict and candidate.verdict.headline == "PENDING"
        early = candidate.nominated if is_open and step.act != "award.propose-all" else None
        # A file may come before the rating.
        level = candidate.suggested_award(choices.rules) or early
    elif title in candidate.by_place:
        level = title
    else:
        level = next(award.allowed_now for award in candidate.awards if award.level == title)
    if level and step.step and step.step not in steps_asked(choices.rules, level):
        level = None
    inputs = [(f"{name}level", level)] if level and level not in excluded_levels else []
    if "items" in _line_model(step.act).model_fields:
        inputs += [(f"{name}items", item.code) for item in choices.guidance.items]
    return Filled(inputs)


def _as_cell(field: FormField) -> FormField:
    """Return a field for a table cell, in which radio buttons become a drop-down list."""
    return replace(field, kind="select") if field.kind == "radio" else field


def _count_prefilled(rows: Sequence[AwardRow]) -> int:
    return sum(
        row.fields["level"].kind != "hidden" and bool(row.fields["level"].value) for row in rows
    )


def _grant_buttons(
    step: AwardSheetStep, rows: Sequence[AwardRow], rules: Regulation
) -> Iterator[tuple[str, str]]:
    """Yield (label, value) of a button per deciding authority, to fill empty rows as granted."""
    by_grantor: dict[Grantor, list[AwardRow]] = {}
    for row in () if step.chooses_level else rows:
        by_grantor.setdefault(rules.grantor(row.about), []).append(row)
    for grantor, grantor_rows in sorted(by_grantor.items(), key=lambda pair: pair[0] != "DISTRICT"):
        grantor_note = (
            f" do {rules.grantor_name(grantor)} quyết định" if len(by_grantor) > 1 else ""
        )
        only = _row_selector(grantor_rows) if grantor_note else ""
        yield (
            f"Chọn «tặng» cho mọi dòng còn trống{grantor_note}",
            f"{FILL}lines{only}:outcome:GRANTED",
        )


def _pass_on_buttons(
    step: AwardSheetStep, hat: Hat, rows: Sequence[AwardRow], choices: Choices
) -> Iterator[tuple[str, str]]:
    """Yield a button for each proposed award that the office has yet to pass on."""
    if step.act != "award.propose-all" or hat.actor.role is Role.COUNCIL:
        return
    rules = choices.rules
    for level in (code for code in granted_above(rules) if code not in rules.titles):
        waiting = [
            row
            for row in rows
            for award in row.candidate.awards
            if _awaits_passing_on(row, award, level)
        ]
        if waiting:
            says = f"Điền {len(waiting)} đơn vị để {rules.name_of('DISTRICT')} trình cấp trên"
            yield (
                f"{says} tặng {rules.award_name(level)}",
                f"{FILL}lines{_row_selector(waiting)}:level:{level}",
            )


def _awaits_passing_on(row: AwardRow, award: AwardTold, level: str) -> bool:
    """Return whether a row's unit has an award of this level to propose to a higher authority."""
    if row.about or award.level != level or not award.goes_upward:
        return False
    return level not in row.candidate.lost


def _row_selector(rows: Sequence[AwardRow]) -> str:
    """Return the part of a fill button's value that limits it to these rows, such as `@0,3`."""
    return "@" + ",".join(row.name.split(".")[1] for row in rows)


def _faults(
    fields: Sequence[FormField],
    rows: Sequence[AwardRow],
    form_data: Filled,
    names: Mapping[str, str],
) -> Iterator[tuple[str, str]]:
    """Yield (field id, message) for every validation error; the id is empty for a general one."""
    for field in every(fields):
        yield from ((field.name, f"{field.label}: {says}") for says in field.faults)
    reported_faults: set[str] = set()
    for row in rows:
        unit = called(row.candidate.unit, names)
        for field in every([*row.fields.values()]):
            yield from ((field.name, f"{unit}, {field.label}: {says}") for says in field.faults)
            reported_faults.update(field.faults)
        yield from ((f"u-{row.name}", f"{unit}: {says}") for says in row.faults)
        reported_faults.update(row.faults)
    for says in elsewhere(fields, form_data):
        if says not in reported_faults:
            yield "", says


def _line_model(act: str) -> type[BaseModel]:
    """Return the model of one item in the `lines` of a command's request body."""
    lines = plain(ACTIONS[act].body.model_fields["lines"].annotation)
    item: type[BaseModel] = plain(get_args(lines)[0])
    return item


def _link(hat: Hat, step: AwardSheetStep, place: Mapping[str, str]) -> str:
    """Return the address of another step: for the same cluster, if one is known."""
    parameters = {
        name: code for name, code in place.items() if name in ACTIONS[step.act].parameters
    }
    return hat.form_of(step.act, **parameters)


def _serve(step: AwardSheetStep) -> None:
    """Register the route of a step, and its sheet as the form of the step's command."""

    def of_season(request: Request, ledger: Asked, hat: Worn, season: Code) -> Response:
        return page(step, request, ledger, hat, {"season": season})

    def of_cluster(
        request: Request, ledger: Asked, hat: Worn, season: Code, cluster: Code
    ) -> Response:
        return page(step, request, ledger, hat, {"season": season, "cluster": cluster})

    serve: Callable[..., Any] = of_cluster if "{cluster}" in step.path else of_season
    router.get(step.path, name=step.act)(serve)
    SHEETS[step.act] = ActSheet(step.path, partial(draw, step))


for _step in STEPS:
    _serve(_step)
