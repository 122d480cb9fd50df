"""Award sheets (bảng khen thưởng): tables that record one award step for many units at once.

An award passes through up to five steps (`STEPS`), each with its own command («act»). Files,
standards and publication are recorded per cluster; proposals and decisions per season, because one
document covers all clusters. Each row shows the unit's progress and any breach of the rules. A
breach is only shown: it never prevents a step.

A `level` is an award's code. A title is an honour that a unit can get `beside` its main award, and
has a row of its own. An award «goes upward» when the district has yet to pass the proposal on to a
higher authority. A unit's `lost_levels` are its awards that lost their quota slot.

A `hat` is the user's role, and `place` holds a command's path parameters. A `form` without an `id`
is new and gets prefilled; one with an `id` is a saved draft. A `letter` is an upload to attach.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, NamedTuple, get_args

from pydantic import BaseModel
from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, page_router
from api.desk.forms.cited_uploads import LETTER, has_letter, letter_in, with_letter
from api.desk.forms.sharing_state import sharing_state
from api.desk.forms.sheets import SHEETS, ActSheet, shared_or_new_form, stored_form_data
from api.desk.hats import CurrentHat, Hat
from api.pages.current_page import Page
from api.pages.filters import called
from api.pages.rendering import render
from ledger.acts.act import ACTIONS
from ledger.desk.drafts.forms import Form, kept_until, with_values
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.fields import draw_fields, faults_outside_fields
from ledger.desk.forms.form_fields import FormField, FormInput, walk_fields
from ledger.desk.forms.line_names import RowPrefixes
from ledger.desk.forms.rows import FILL
from ledger.exports.documents.upward_proposal import awards_granted_above
from ledger.kernel.actors import Role
from ledger.kernel.fields import bare_type, caption_of
from ledger.kernel.values import Code
from ledger.ledger import Ledger
from ledger.questions.awarding.award_candidates import AwardCandidate, candidates
from ledger.questions.awarding.award_register import asks_for_files, award_register
from ledger.questions.awarding.award_views import AwardRegister, AwardTold
from ledger.questions.organising.directory import kind_of_body, names_in_season
from ledger.questions.working_year.turns import UPWARD_PARAMETER
from ledger.rulebook.awarding import steps_for_award
from ledger.rulebook.placing import has_places
from ledger.rulebook.regulation import Grantor, Regulation, Step

router = page_router("/desk/{hat}")

ABOUT = "about"
"""Ends the name of a row's hidden field: which award the row was about when it was first shown."""
_MAIN_AWARD = ""
"""Stands in for an award code in the row where the user chooses a unit's main award."""
_PROPOSE = "award.propose-all"
_ON_BEHALF_OF = "on_behalf_of"
_URL_PRESETS = {_ON_BEHALF_OF, UPWARD_PARAMETER, "document.printed", "document.issuer", "on"}
"""The fields of a new sheet that its URL may fill in."""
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
    rule_step: Step | None = None
    """The step's name in the regulation, if only some awards require this step."""
    awaited_label: str = ""
    """What units wait for before the step, in Vietnamese."""


_OF_CLUSTER = "/seasons/{season}/clusters/{cluster}/awards"
_PICK = "Chọn mức cho từng đơn vị; đơn vị để trống thì không ghi gì."
_PREFILLED_BY_RANK = (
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
        awaited_label="nhận hồ sơ",
    ),
    AwardSheetStep(
        "cluster.find-standards",
        "Tiêu chuẩn",
        f"{_OF_CLUSTER}/standards",
        f"{_PICK} Đơn vị không đạt tiêu chuẩn nào thì ghi tiêu chuẩn đó ở dòng của đơn vị.",
        lambda award: award.standards_met is not None,
        rule_step="STANDARDS",
        awaited_label="thẩm định tiêu chuẩn",
    ),
    AwardSheetStep(
        "cluster.publish-awards",
        "Công khai",
        f"{_OF_CLUSTER}/publication",
        _PICK,
        lambda award: award.published_from is not None,
        rule_step="PUBLISHED",
        awaited_label="công khai",
    ),
    AwardSheetStep(
        _PROPOSE,
        "Đề nghị",
        "/seasons/{season}/awards/proposals",
        "Đơn vị đã được suy tôn có sẵn mức mà kết quả xét điều kiện hôm nay cho phép. "
        "Anh/chị đổi được; đơn vị để trống thì không đề nghị.",
        lambda award: bool(award.proposed_by),
        awaited_label="đề nghị",
    ),
    AwardSheetStep(
        "award.decide-all",
        "Quyết định",
        "/seasons/{season}/awards/decisions",
        "Chọn kết quả cho từng đơn vị; dòng để trống thì chưa quyết định.",
        lambda award: award.status != "PROPOSED",
        chooses_level=False,
        awaited_label="quyết định",
    ),
)
"""The steps of the award procedure, in the order in which they are carried out."""


@dataclass(frozen=True, kw_only=True)
class AwardRow:
    """One row of a sheet: a unit, how far its awards are, and the fields of the act."""

    prefix: str
    """The prefix of the row's field names, such as `lines.3.`."""
    candidate: AwardCandidate
    award: AwardTold | None
    """The award that the row is about; None if somebody chooses it there, or it has no events."""
    award_code: str = ""
    """The code of the award or title that the row is about."""
    fields: Mapping[str, FormField]
    faults: tuple[str, ...]
    question: str | None = None
    """Why no award is prefilled, although the unit may be proposed."""


def page(
    step: AwardSheetStep, request: Request, ledger: Ledger, hat: Hat, place: dict[str, str]
) -> Response:
    """Return the sheet of a step, with the office's shared draft or else a new form.

    If the URL names an upload that the draft lacks, the page says that another draft exists.
    """
    form = shared_or_new_form(ledger, hat, step.act, place)
    if not form.id:
        query = request.query_params
        presets = {name: value for name, value in query.items() if value and name in _URL_PRESETS}
        form = form._replace(typed=with_values(form.typed, presets))
        form_data = with_letter(ledger, hat, form.typed, request.query_params)
        return draw(step, request, ledger, hat, form, form_data)
    for letter in letter_in(ledger, hat, request.query_params):
        if not has_letter(ledger, form, letter):
            return render(
                request, "desk/other_draft.html", Page("Còn một bản nháp khác"), hat=hat,
                names=names_in_season(ledger, place["season"], None, None), form=form,
                letter=letter, cited=dict(form.typed).get("document.printed"),
            )  # fmt: skip
    return draw(step, request, ledger, hat, form, stored_form_data(ledger, form))


def draw(
    step: AwardSheetStep,
    request: Request,
    ledger: Ledger,
    hat: Hat,
    form: Form,
    form_data: FormInput,
) -> Response:
    """Return the sheet as far as it is filled in, with what is wrong."""
    season = form.place["season"]
    cluster = form.place.get("cluster")
    action = ACTIONS[step.act]
    names = names_in_season(ledger, season, None, None)
    choices = Choices(ledger, hat.actor, action, form.place)
    register = award_register(ledger, season)
    unit_candidates = candidates(ledger, season, cluster, register)
    rows = list(_rows(step, hat, form, unit_candidates, choices, form_data))
    if not step.chooses_level:
        rows = _rows_of_authority(ledger, rows, form_data)
    proposes_by_rank = step.act == _PROPOSE and has_places(choices.rules)
    usual_lead = _PREFILLED_BY_RANK if proposes_by_rank else step.lead
    fields = draw_fields(
        action.body, form_data, choices=choices, only=action.body.model_fields.keys() - {"lines"}
    )
    by_cluster: dict[str, list[AwardRow]] = {}
    for row in rows:
        by_cluster.setdefault(row.candidate.cluster, []).append(row)
    awaiting_units = {
        row.candidate.unit for row in rows if _is_awaited(step, row, choices, form_data)
    }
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
        lead=_PICK if form_data.value(UPWARD_PARAMETER) else usual_lead,
        steps=[
            (other, _link(hat, other, form.place))
            for other in STEPS
            if hat.may(other.act)
            and (other is step or _is_required(other, register, choices.rules))
        ],
        answer=register,
        structure=[quota for quota in register.structure if cluster in {None, quota.cluster}],
        by_cluster=by_cluster,
        ahead=len(awaiting_units),
        breaching=len(
            {award.unit for row in rows for award in row.candidate.awards if award.faults}
        ),
        fields=fields,
        wrong=[*_faults(fields, rows, form_data, names)],
        chosen=_count_rows_to_record(form, rows, form_data),
        columns={
            name: words.label
            for name, field in _line_model(step.act).model_fields.items()
            if name not in {"unit", "level"} and (words := caption_of(field))
        },
        guiding=hat.offer(ledger, "guidance.issue", season=form.place["season"]),
        filling=[
            *_pass_on_buttons(step, hat, rows, choices),
            *_grant_buttons(step, rows, choices.rules),
        ],
        kept_until=kept_until(ledger, form),
        **sharing_state(ledger, form),
    )


def _rows_of_authority(
    ledger: Ledger, rows: list[AwardRow], form_data: FormInput
) -> list[AwardRow]:
    """Narrow a sheet that is entered for one authority to its awards, and rows with input."""
    body = form_data.value(_ON_BEHALF_OF)
    kind = kind_of_body(ledger, body) if body else None
    if not kind or kind.value not in _AUTHORITIES.values():
        return rows
    authority_rows = {
        row.prefix for row in rows if row.award and row.award.granted_by == kind.value
    }
    return [row for row in rows if row.prefix in authority_rows or form_data.is_filled(row.prefix)]


def _is_awaited(
    step: AwardSheetStep, row: AwardRow, choices: Choices, form_data: FormInput
) -> bool:
    """Return whether a row still needs this step, as every row of the decision sheet does.

    On other sheets it does if a new sheet would prefill its award or ask about it.
    """
    presets = _prefill_row(form_data, row.prefix, step, row.candidate, row.award_code, choices)
    return not step.chooses_level or bool(row.question or presets.value(f"{row.prefix}level"))


def _is_required(step: AwardSheetStep, register: AwardRegister, rules: Regulation) -> bool:
    """Return whether the season needs a step; the sheet links only to those that it does."""
    if step.act == "cluster.receive-files":
        return asks_for_files(register, rules)
    return step.rule_step is None or any(_award_needs(step, code, rules) for code in rules.rank)


def _award_needs(step: AwardSheetStep, level: str, rules: Regulation) -> bool:
    """Return whether the regulation makes an award pass through a step."""
    return step.rule_step is None or step.rule_step in steps_for_award(rules, level)


def _rows(
    step: AwardSheetStep,
    hat: Hat,
    form: Form,
    unit_candidates: Sequence[AwardCandidate],
    choices: Choices,
    form_data: FormInput,
) -> Iterator[AwardRow]:
    """Yield each unit's main award and title rows; for decisions, its undecided proposals."""
    line = _line_model(step.act)
    field_names = line.model_fields.keys() - {"unit"}
    prefix_for = _row_prefixes(form_data, unit_candidates)
    for candidate in unit_candidates:
        for award_code, award in _row_awards(step, hat, candidate, choices.rules).items():
            row_prefix = prefix_for(award_code, candidate.unit)
            proposes_main_award = (
                step.act == _PROPOSE
                and award_code == _MAIN_AWARD
                and not form_data.value(UPWARD_PARAMETER)
            )
            # If the unit's rank earns more than would be prefilled, the row asks instead.
            question = candidate.question(choices.rules) if proposes_main_award else None
            row_data = form_data
            if not (form.id or question):
                row_data = _prefill_row(form_data, row_prefix, step, candidate, award_code, choices)
            fields = {
                field.name.removeprefix(row_prefix): _as_cell(field)
                for field in draw_fields(line, row_data, row_prefix, choices, only=field_names)
            }
            if award and not step.chooses_level:
                fields["level"] = replace(fields["level"], kind="hidden", value=award.level)
            faults = tuple(form_data.faults.get(row_prefix.removesuffix("."), ()))
            yield AwardRow(
                prefix=row_prefix, candidate=candidate, award=award, award_code=award_code,
                fields=fields, faults=faults, question=question,
            )  # fmt: skip


def _row_prefixes(form_data: FormInput, unit_candidates: Sequence[AwardCandidate]) -> RowPrefixes:
    """Return a function from (award code, unit) to a row's prefix; saved rows keep theirs."""
    prefixes = (f"lines.{number}." for number in form_data.row_numbers("lines"))
    saved_rows = {
        (form_data.value(prefix + ABOUT), form_data.value(f"{prefix}unit")): prefix
        for prefix in prefixes
    }
    return RowPrefixes(saved_rows, [candidate.unit for candidate in unit_candidates])


def _row_awards(
    step: AwardSheetStep, hat: Hat, candidate: AwardCandidate, rules: Regulation
) -> dict[str, AwardTold | None]:
    """Return the awards for which a unit gets a row, by code; None if there is none to show yet."""
    if step.chooses_level:
        return {_MAIN_AWARD: None, **_titles_awaiting(step, hat, candidate, rules)}
    # An authority sees the undecided proposals that it grants itself; other roles see them all.
    authority = _AUTHORITIES.get(hat.actor.role)
    return {
        award.level: award
        for award in candidate.awards
        if not step.is_done(award) and award.granted_by and authority in {None, award.granted_by}
    }


def _titles_awaiting(
    step: AwardSheetStep, hat: Hat, candidate: AwardCandidate, rules: Regulation
) -> dict[str, AwardTold | None]:
    """Return a unit's titles that still need this step, by code; None for one without events."""
    titles = [award for award in candidate.awards if award.beside]
    awaiting: dict[str, AwardTold | None] = {}
    if _can_pass_upward(step, hat):
        awaiting = {title.level: title for title in titles if title.goes_upward}
    nominated_codes = [title.level for title in titles if title.status == "NOMINATED"]
    codes_earned_by_rank = [code for code in candidate.levels_by_rank if code in rules.titles]
    awards_by_level = {award.level: award for award in candidate.awards}
    for code in (*nominated_codes, *codes_earned_by_rank):
        title = awards_by_level.get(code)
        if _award_needs(step, code, rules) and not (title and _is_past_step(title, step)):
            awaiting[code] = title
    return awaiting


def _can_pass_upward(step: AwardSheetStep, hat: Hat) -> bool:
    """Return whether this role can use this sheet to pass proposals on to a higher authority."""
    return step.act == _PROPOSE and hat.actor.role is not Role.COUNCIL


def _is_past_step(award: AwardTold, step: AwardSheetStep) -> bool:
    """Return whether the step is recorded for an award, or an authority has decided on it."""
    return step.is_done(award) or bool(award.authority)


def _prefill_row(
    form_data: FormInput,
    prefix: str,
    step: AwardSheetStep,
    candidate: AwardCandidate,
    award_code: str,
    choices: Choices,
) -> FormInput:
    """Return the initial values of the row about `award_code`: a title, or `_MAIN_AWARD`."""
    if not step.chooses_level:
        return form_data
    if form_data.value(UPWARD_PARAMETER):  # the sheet was opened to pass proposals upward
        for award in candidate.awards:
            is_in_row = award_code == (award.level if award.beside else _MAIN_AWARD)
            if award.goes_upward and is_in_row and award.level not in candidate.lost_levels:
                return FormInput([(f"{prefix}level", award.level)])
        return FormInput([])
    inputs = []
    level = _suggested_level(step, candidate, award_code, choices.rules)
    if level and _may_prefill(step, candidate, level, choices.rules):
        inputs.append((f"{prefix}level", level))
    if "items" in _line_model(step.act).model_fields:  # tick every paper that a file must contain
        inputs += [(f"{prefix}items", item.code) for item in choices.guidance.items]
    return FormInput(inputs)


def _suggested_level(
    step: AwardSheetStep, candidate: AwardCandidate, award_code: str, rules: Regulation
) -> str | None:
    """Return the award that the unit's nomination, rank and eligibility suggest for a row."""
    if award_code == _MAIN_AWARD:
        if level := candidate.suggested_award(rules):
            return level
        # Steps before the proposal need not wait for the verdict: a file may precede the rating.
        is_verdict_pending = candidate.verdict and candidate.verdict.headline == "PENDING"
        return candidate.nominated if is_verdict_pending and step.act != _PROPOSE else None
    if award_code in candidate.levels_by_rank:
        return award_code
    return next(award.allowed_now for award in candidate.awards if award.level == award_code)


def _may_prefill(
    step: AwardSheetStep, candidate: AwardCandidate, level: str, rules: Regulation
) -> bool:
    """Return whether a unit's award needs this step, and has been neither lost nor ruled out."""
    if not _award_needs(step, level, rules) or level in candidate.lost_levels:
        return False
    awards = [award for award in candidate.awards if award.level == level]
    if step.act == _PROPOSE and any(award.ballot_met is False for award in awards):
        return False  # the council does not propose what it voted down
    return not any(_is_past_step(award, step) for award in awards)


def _as_cell(field: FormField) -> FormField:
    """Return a field for a table cell, in which radio buttons become a drop-down list."""
    return replace(field, kind="select") if field.kind == "radio" else field


def _count_rows_to_record(form: Form, rows: Sequence[AwardRow], form_data: FormInput) -> int:
    """Count the filled-in rows of a saved draft, or a new sheet's rows with a preset award."""
    if form.id:
        return sum(form_data.is_filled(row.prefix) for row in rows)
    level_fields = (row.fields["level"] for row in rows)
    return sum(field.kind != "hidden" and bool(field.value) for field in level_fields)


def _grant_buttons(
    step: AwardSheetStep, rows: Sequence[AwardRow], rules: Regulation
) -> Iterator[tuple[str, str]]:
    """Yield (label, value) of a button per deciding authority, to fill empty rows as granted."""
    if step.chooses_level:
        return
    by_grantor: dict[Grantor, list[AwardRow]] = {}
    for row in rows:
        by_grantor.setdefault(rules.grantor(row.award_code), []).append(row)
    has_several = len(by_grantor) > 1
    district_first = sorted(by_grantor, key=lambda grantor: grantor != "DISTRICT")
    for grantor in district_first:
        grantor_note = f" do {rules.grantor_name(grantor)} quyết định" if has_several else ""
        selector = _row_selector(by_grantor[grantor]) if has_several else ""
        yield (
            f"Chọn «tặng» cho mọi dòng còn trống{grantor_note}",
            f"{FILL}lines{selector}:outcome:GRANTED",
        )


def _pass_on_buttons(
    step: AwardSheetStep, hat: Hat, rows: Sequence[AwardRow], choices: Choices
) -> Iterator[tuple[str, str]]:
    """Yield (label, value) of a button per award level that has proposals to pass upward.

    It fills in that level for the units concerned. Titles get no button.
    """
    if not _can_pass_upward(step, hat):
        return
    rules = choices.rules
    for level in (code for code in awards_granted_above(rules) if code not in rules.titles):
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
    if row.award_code != _MAIN_AWARD or award.level != level or not award.goes_upward:
        return False
    return level not in row.candidate.lost_levels


def _row_selector(rows: Sequence[AwardRow]) -> str:
    """Return the part of a fill button's value that limits it to these rows, such as `@0,3`."""
    return "@" + ",".join(row.prefix.split(".")[1] for row in rows)


def _faults(
    fields: Sequence[FormField],
    rows: Sequence[AwardRow],
    form_data: FormInput,
    names: Mapping[str, str],
) -> Iterator[tuple[str, str]]:
    """Yield (field id, message) for every validation error; the id is empty for a general one."""
    for field in walk_fields(fields):
        yield from ((field.name, f"{field.label}: {says}") for says in field.faults)
    reported_faults: set[str] = set()
    for row in rows:
        unit = called(row.candidate.unit, names)
        for field in walk_fields([*row.fields.values()]):
            yield from ((field.name, f"{unit}, {field.label}: {says}") for says in field.faults)
            reported_faults.update(field.faults)
        yield from ((f"u-{row.prefix}", f"{unit}: {says}") for says in row.faults)
        reported_faults.update(row.faults)
    for says in faults_outside_fields(fields, form_data):
        if says not in reported_faults:
            yield "", says


def _line_model(act: str) -> type[BaseModel]:
    """Return the model of one item in the `lines` of a command's request body."""
    lines = bare_type(ACTIONS[act].body.model_fields["lines"].annotation)
    item: type[BaseModel] = bare_type(get_args(lines)[0])
    return item


def _link(hat: Hat, step: AwardSheetStep, place: Mapping[str, str]) -> str:
    """Return the address of another step: for the same cluster, if one is known."""
    parameters = {
        name: code for name, code in place.items() if name in ACTIONS[step.act].parameters
    }
    return hat.form_url(step.act, **parameters)


def _register_step(step: AwardSheetStep) -> None:
    """Register the route of a step, and its sheet as the form of the step's command."""

    def of_season(
        request: Request, ledger: CurrentLedger, hat: CurrentHat, season: Code
    ) -> Response:
        return page(step, request, ledger, hat, {"season": season})

    def of_cluster(
        request: Request, ledger: CurrentLedger, hat: CurrentHat, season: Code, cluster: Code
    ) -> Response:
        return page(step, request, ledger, hat, {"season": season, "cluster": cluster})

    serve: Callable[..., Any] = of_cluster if "{cluster}" in step.path else of_season
    router.get(step.path, name=step.act)(serve)
    SHEETS[step.act] = ActSheet(step.path, partial(draw, step))


for _step in STEPS:
    _register_step(_step)
