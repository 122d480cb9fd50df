"""The wizard for drafting a regulation: a start page, a page for each step, and the review.

A step groups several topics, and a topic is a set of rules with rows of entries (fields). A
«case» is a worked example with an expected result, which is run against the draft's rules.
A draft is a stored form of the command `regulation.issue`. Each save regenerates the
command's `text`, so the check page and the receipt are those of any other command.
"""

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.asking import Asked, page_router
from api.desk.forms.recording import Id, opened_form, send
from api.desk.forms.sent import Sent, SentForm
from api.desk.forms.sheets import SHEETS, ActSheet, action_for
from api.desk.hats import Hat, Worn
from api.desk.regulation_form.taking import (
    ASKED,
    ONLY_TAKEN,
    draw_taking,
    from_file,
    from_publication,
    is_taken,
)
from api.pages.regulations import file_of
from api.pages.rendering import Page, render
from ledger.acts.act import ACTIONS
from ledger.desk.drafts import forms, shared, uploads
from ledger.desk.drafts.forms import Form
from ledger.desk.forms.adoptions import regulations_named
from ledger.desk.forms.choices import ChoiceGroup, Choices
from ledger.desk.forms.fields import draw_fields, elsewhere, wrong_fields
from ledger.desk.forms.form_fields import Filled, FormField
from ledger.desk.regulation_drafts import short_way
from ledger.desk.regulation_drafts.draft import KEEP, LEFT_OUT, PASTED, Draft
from ledger.desk.regulation_drafts.entries import RuleEntry
from ledger.desk.regulation_drafts.outline import CITATION, STEPS, TOPICS, FormTopic, Step
from ledger.desk.regulation_drafts.written import TAKEN, UPLOADED, WrittenDraft
from ledger.kernel.refusals import Refused, Unknown
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now
from ledger.questions.organising.taking_over import offered_regulations, regulation_ids
from ledger.regulation_files.check import check
from ledger.regulation_files.copies import copy_of, examples
from ledger.regulation_files.summary import summary
from ledger.regulation_files.worked_cases import CaseOutcome
from ledger.rulebook.construction import paper_kind, with_symbol
from ledger.rulebook.regulation import BODIES, from_text

ACT = "regulation.issue"
_PATH = "/regulations"
_REVIEW = "review"
_TEXT = "text"
_GO = "go:"
"""Begins the value of a button that saves a step and opens another."""
_DRAWN_AS = {
    "minus": "points", "day_of_year": "line", "fraction": "line", "share": "line", "units": "lines",
    "unit_list": "line",
}  # fmt: skip
_QUOTED = 200
"""The most characters of a cited clause that a field's hint quotes."""

router = page_router(f"/desk/{{hat}}{_PATH}")


class DrawnRow(NamedTuple):
    """A topic's row with its fields. A case has an `outcome`, and a `keep` box if borrowed."""

    name: str
    title: str
    fields: Sequence[FormField]
    faults: Sequence[str]
    keep: FormField | None
    outcome: CaseOutcome | None


class DrawnTopic(NamedTuple):
    """A topic as a page shows it."""

    topic: FormTopic
    is_on: bool
    citation: FormField | None
    rows: Sequence[DrawnRow]
    faults: Sequence[str]


@router.get("")
def starts(request: Request, ledger: Asked, hat: Worn) -> Response:
    """Return what a regulation can be started from, and the drafts that wait."""
    return _starts(request, ledger, hat)


def _starts(request: Request, ledger: Ledger, hat: Hat, faults: Sequence[str] = ()) -> Response:
    action_for(hat, ACT)
    drafts = [
        form
        for form in shared.unfinished_drafts(ledger, hat.actor)
        if form.act == ACT and not is_taken(form.typed)
    ]
    return render(
        request,
        "desk/regulation_start.html",
        Page("Soạn quy định", trail=(("Quy định", _PATH),)),
        hat=hat,
        names=names_now(ledger),
        examples=[from_text(text) for text in examples().values()],
        published=offered_regulations(ledger, request.app.state.published),
        ready=short_way.examples_for_office(ledger),
        known=ledger.regulations.adoptable()[::-1],
        titles=regulations_named(ledger),
        drafts=[(form, Filled(form.typed).value("paper.0.title")) for form in drafts],
        faults=faults,
    )


@router.post("")
def start(request: Request, ledger: Asked, hat: Worn, sent: SentForm) -> Response:
    """Begin a draft blank, from an example, from a regulation of the ledger, or from a file.

    A published regulation, or a file that comes with its digest, is taken over instead.
    """
    action_for(hat, ACT)
    if sent.own.keys() & {"_take", "_digest"}:
        return _take_over(request, ledger, hat, sent)
    known_titles, buttons = regulations_named(ledger), sent.own
    step = STEPS[0].name
    if "_blank" in buttons:
        draft = short_way.blank_draft(ledger, known_titles)
    elif buttons.get("_ready") in examples():
        draft = short_way.ready_draft(ledger, buttons["_ready"], known_titles)
    elif buttons.get("_unwritten") in examples():
        draft, step = (
            short_way.unwritten_draft(ledger, buttons["_unwritten"], known_titles),
            _REVIEW,
        )
    elif source := buttons.get("_from") or buttons.get("_correct"):
        draft = _draft_from(ledger, source, known_titles, corrects="_correct" in buttons)
    elif not sent.files:
        return _starts(request, ledger, hat, ["chưa chọn tệp"])
    else:
        report = check(sent.files[0].body)
        faults = [fault for fault in report.faults if fault.path[2:] != ("expect",)]
        if report.rules is None or faults:
            return _starts(request, ledger, hat, [*map(str, report.faults)])
        is_example = bool(report.rules.paper and report.rules.paper.example)
        draft = Draft.of(report.text, known_titles, borrowed=is_example)
        if not is_example:
            step = _REVIEW
            tables = WrittenDraft(draft).tables
            if (tables["id"], tables.get("replaces")) == (report.rules.id, report.rules.replaces):
                draft.set(UPLOADED, WrittenDraft(draft).text, report.text)
    return _redirect(hat, _store_draft(ledger, hat, draft), step)


def _take_over(request: Request, ledger: Ledger, hat: Hat, submission: Sent) -> Response:
    if "_take" in submission.own:
        inputs = from_publication(request, ledger, submission.own["_take"])
    else:
        inputs, faults = from_file(ledger, submission)
        if faults:
            return _starts(request, ledger, hat, faults)
    return _redirect(
        hat, forms.keep(ledger, by=hat.actor, act=ACT, place={}, typed=inputs), _REVIEW
    )


def _draft_from(
    ledger: Ledger, source: str, known_titles: Mapping[str, str], *, corrects: bool
) -> Draft:
    """Return a draft copied from an example or regulation, as its correction or as a new one.

    A new one does not inherit the document's number and dates.
    """
    if source in examples():
        return Draft.of(examples()[source], known_titles, borrowed=True)
    rules = ledger.regulations.by_id(source)
    if rules.is_shipped:
        return Draft.of(copy_of(rules, None, source), known_titles, borrowed=True)
    is_example = bool(rules.paper and rules.paper.example)
    draft = Draft.of(ledger.regulations.text(source), known_titles, borrowed=is_example)
    if source in ledger.regulations.taken_over():
        for body in BODIES:
            draft.set(f"names.0.{body}", rules.names.get(body, ""))
    draft.set("paper.0.replaces", source if corrects else "")
    if not corrects:
        for name in ("paper.number", "paper.date", "paper.year", "valid_from", "valid_to"):
            draft.set(f"paper.0.{name}")
        draft.keep_rest("", draft.rest("") | {"checked_on": None})
    return draft


@router.get("/{id}/file")
def download(ledger: Asked, hat: Worn, id: Id) -> Response:  # noqa: A002
    """Return the file that would be issued."""
    output = WrittenDraft(Draft(_form(ledger, hat, id).typed, regulations_named(ledger)))
    if output.faults:
        raise Refused("bản nháp còn chỗ phải sửa; sửa xong mới tải được tệp")
    return file_of(output.tables["id"], output.text)


@router.get(f"/{{id}}/{_REVIEW}")
def review(request: Request, ledger: Asked, hat: Worn, id: Id) -> Response:  # noqa: A002
    """Return what the ledger makes of a draft, or everything that is wrong with it."""
    form = _form(ledger, hat, id)
    if form.recorded is not None:
        return RedirectResponse(hat.link(f"/forms/{form.id}"), 303)
    return draw(
        request, ledger, hat, form, Filled(form.typed, files=uploads.list_uploads(ledger, form))
    )


@router.post(f"/{{id}}/{_REVIEW}")
def issue(request: Request, ledger: Asked, hat: Worn, id: Id, sent: SentForm) -> Response:  # noqa: A002
    """Store the signed paper with a draft, and lead to the act's check page."""
    form = _form(ledger, hat, id)
    if form.recorded is not None:
        return RedirectResponse(hat.link(f"/forms/{form.id}"), 303)
    takes = is_taken(form.typed)
    editable = ASKED if takes else ACTIONS[ACT].body.model_fields.keys() - {_TEXT, *ONLY_TAKEN}
    inputs = [(name, value) for name, value in form.typed if name.partition(".")[0] not in editable]
    inputs += [(name, value) for name, value in sent.typed if name.partition(".")[0] in editable]
    if not takes:
        draft = Draft(inputs, regulations_named(ledger))
        _write_text(ledger, draft)
        inputs = [*draft.typed]
    buttons = {**sent.own, "_form": form.id, "_do": "check"}
    answer = send(request, ledger, hat, ACT, sent._replace(typed=inputs, own=buttons))
    return _redirect(hat, form, _REVIEW, "#issue") if "_remove" in buttons else answer


def draw(request: Request, ledger: Ledger, hat: Hat, form: Form, form_data: Filled) -> Response:
    """Return the review page; `form_data` has what the act finds wrong."""
    if is_taken(form.typed):
        return draw_taking(request, ledger, hat, form, form_data)
    draft, action = Draft(form.typed, regulations_named(ledger)), ACTIONS[ACT]
    output = WrittenDraft(draft)
    form_data.typed = {n: [says] for n, says in _signed_paper(draft).items()} | form_data.typed
    choices = Choices(ledger, hat.actor, action, {})
    hidden_fields = {_TEXT} if len(choices.names("council")) > 1 else {_TEXT, "council"}
    is_unwritten = bool(output.tables.get("paper", {}).get("unwritten"))
    hidden_fields |= {"document"} if is_unwritten else set()
    shown_fields = action.body.model_fields.keys() - hidden_fields - ONLY_TAKEN
    fields = draw_fields(action.body, form_data, choices=choices, only=shown_fields)
    wrong = [
        (f"#{field.name}", f"{field.label}: {says}")
        for _, field in wrong_fields(fields)
        for says in field.faults
    ]
    wrong += [("", says) for says in elsewhere(fields, form_data) if not output.faults]
    for name, says in _describe_faults(draft, output.faults):
        step = _step_with(name)
        url = hat.link(f"{_PATH}/{form.id}/{step.name}") + f"?faults#{name}" if step else ""
        wrong.append((url, says))
    rules = output.checked.rules
    cases = (row for topic in TOPICS.values() if topic.marked_by for row in draft.rows(topic))
    return _page(
        request, ledger, hat, form, "desk/regulation_review.html", "Xem lại và ban hành",
        at=_REVIEW,
        to_mend=output.faults,
        wrong=wrong,
        written=output,
        is_unwritten=is_unwritten,
        is_short=bool(draft.value(short_way.SHORT)),
        offered=short_way.missing_topics(draft),
        sections=summary(rules) if rules and output.is_read else (),
        left_out=sum(bool(draft.value(f"{row}.borrowed")) for row in {*cases} - {*output.cases}),
        fields=fields,
    )  # fmt: skip


def _signed_paper(draft: Draft) -> dict[str, str]:
    """Return the command's `document.*` values, derived from the draft's own number and date."""
    parts = ("issuer", "number", "symbol", "date")
    issuer, number, symbol, day = (draft.value(f"paper.0.paper.{part}") for part in parts)
    kind = paper_kind(symbol)
    citation = f"{kind} số {with_symbol(number, symbol)}{f' ngày {day}' if day else ''}"
    values = {"document.printed": citation, "document.issuer": issuer, "document.date": day}
    return values if number else dict.fromkeys(values, "")


@router.get("/{id}/{name}")
def step_page(request: Request, ledger: Asked, hat: Worn, id: Id, name: str) -> Response:  # noqa: A002
    """Return a step of a draft; its faults show once somebody has tried to leave it.

    `?with=` names a topic that is drawn as applying.
    """
    form = _form(ledger, hat, id)
    step = _step(name)
    if form.recorded is not None or is_taken(form.typed):
        return RedirectResponse(hat.link(f"/forms/{form.id}"), 303)
    draft = Draft(form.typed, regulations_named(ledger))
    output = WrittenDraft(draft)
    visited_steps = STEPS if "faults" in request.query_params else map(_step, draft.values("left"))
    topics = {topic.name for visited_step in visited_steps for topic in visited_step.topics}
    to_mend = {n: says for n, says in output.faults.items() if n.partition(".")[0] in topics}
    faults = {n: says for n, says in to_mend.items() if _step_with(n) is step}
    for topic_name in TOPICS.keys() & request.query_params.getlist("with"):
        draft.set(f"{topic_name}.on", "1")
    outcomes = _outcomes(draft) if step.topics[0].marked_by else {}
    return _page(
        request, ledger, hat, form, "desk/regulation_step.html", step.title,
        at=step.name,
        to_mend=to_mend,
        wrong=[*_describe_faults(draft, faults)],
        topics=[_draw_topic(draft, output, topic, faults, outcomes) for topic in step.topics],
        left_out=draft.values(LEFT_OUT),
        pasted=FormField(
            PASTED, "area", "Dán toàn bộ văn bản vào đây", value=draft.value(PASTED),
            faults=tuple(faults.get(PASTED, ())),
        ),
    )  # fmt: skip


@router.post("/{id}/{name}")
def save(ledger: Asked, hat: Worn, id: Id, name: str, sent: SentForm) -> Response:  # noqa: A002
    """Store a step, do what its button says, and lead on."""
    form = _form(ledger, hat, id)
    step = _step(name)
    if form.recorded is not None or is_taken(form.typed):
        return RedirectResponse(hat.link(f"/forms/{form.id}"), 303)
    draft = Draft(form.typed, regulations_named(ledger))
    button = sent.own.get("_do", "save")
    paper = _signed_paper(draft)
    draft.take(step, sent.typed)
    for field in paper if paper != _signed_paper(draft) else ():
        draft.set(field)  # the review proposes it anew
    splits = button != "save" and bool(draft.value(PASTED)) and _step_with(PASTED) is step
    if splits:
        draft.split_pasted()
    place = draft.press(button)
    if splits or button == "next" or button.startswith(_GO):
        draft.set("left", *{*draft.values("left"), step.name})
        skipped_steps = [
            other
            for other in STEPS
            if button == _GO + _REVIEW and other.name not in draft.values("left")
        ]
        for other in (step, *skipped_steps):
            short_way.settle(draft, other)
    form = _store_draft(ledger, hat, draft, form.id)
    names = [*(other.name for other in STEPS), _REVIEW]
    if button.startswith(_GO) and button.removeprefix(_GO) in names:
        return _redirect(hat, form, button.removeprefix(_GO))
    if button == "next" and not splits and step not in map(_step_with, WrittenDraft(draft).faults):
        next_step = short_way.following(draft, step)
        return _redirect(hat, form, next_step.name if next_step else _REVIEW)
    return _redirect(hat, form, step.name, f"#{place}" if place else "")


def _draw_topic(
    draft: Draft,
    output: WrittenDraft,
    topic: FormTopic,
    faults: Mapping[str, Sequence[str]],
    outcomes: Mapping[str, CaseOutcome],
) -> DrawnTopic:
    """Return a topic with its fields, their values and faults."""

    def field(prefix: str, entry: RuleEntry) -> FormField:
        name = f"{prefix}.{entry.name}"
        groups, hint = _choice_groups(draft, entry, draft.values(name)), entry.hint
        if entry.at == CITATION.at and (wording := output.wording_of(draft.value(name))):
            hint = f"«{wording[:_QUOTED]}{'…' * (len(wording) > _QUOTED)}»"
        elif draft.value(name) in output.unquoted:
            hint = "Nguyên văn đã dán không có điều khoản này."
        return FormField(
            name, _DRAWN_AS.get(entry.kind, entry.kind), entry.label, hint,
            required=entry.required or entry.kind == "select" or entry.at == "total",
            value=draft.value(name), values=tuple(draft.values(name)), groups=groups,
            faults=tuple(faults.get(name, ())), seldom=entry.seldom,
        )  # fmt: skip

    rows = []
    for row in draft.rows(topic):
        fields = [field(row, entry) for entry in draft.entries(topic, row) if entry is not KEEP]
        rows.append(
            DrawnRow(
                row,
                _title(draft, topic, row),
                [cell for cell in fields if not cell.is_idle],
                faults.get(row, ()),
                field(row, KEEP) if KEEP in draft.entries(topic, row) else None,
                outcomes.get(row),
            )
        )
    citation = field(topic.name, CITATION) if topic.cited else None
    return DrawnTopic(topic, draft.is_on(topic), citation, rows, faults.get(topic.name, ()))


def _choice_groups(
    draft: Draft, entry: RuleEntry, selection: Sequence[str]
) -> tuple[ChoiceGroup, ...]:
    """Return a field's options, including a selected one that has since been removed."""
    names = {**draft.choices(entry.choices or {})}
    names |= {code: "(mục đã bỏ)" for code in selection if entry.choices and code not in names}
    if names and entry.kind == "select" and not entry.required:
        names = {"": entry.blank, **names}
    return (ChoiceGroup("", names),) if names else ()


def _title(draft: Draft, topic: FormTopic, row: str) -> str:
    """Return a row's title: the value of its first entry, or else its ordinal number."""
    first = topic.entries[0]
    title = draft.usual_name(topic, row) if first.choices else draft.value(f"{row}.{first.name}")
    number = draft.rows(topic).index(row) + 1
    return title or f"{topic.row} thứ {'nhất' if number == 1 else number}"


def _outcomes(draft: Draft) -> dict[str, CaseOutcome]:
    """Return, by row, each case's result under the draft's rules, also for cases not kept."""
    output = WrittenDraft(draft, all_cases=True)
    by_row: dict[str, CaseOutcome] = {}
    for says in {*output.cases.values()}:
        rows = [row for row, words in output.cases.items() if words == says]
        outcomes = [outcome for outcome in output.checked.cases if outcome.says == says]
        if len(rows) == len(outcomes):  # else it is not known which of them could not be run
            by_row |= dict(zip(rows, outcomes, strict=True))
    return by_row


def _describe_faults(
    draft: Draft, faults: Mapping[str, Sequence[str]]
) -> Iterator[tuple[str, str]]:
    """Yield (field name, message) for each error, prefixed with «topic › row › field»."""
    order = {name: n for n, name in enumerate(TOPICS)}
    for name in sorted(faults, key=lambda name: order.get(name.partition(".")[0], -1)):
        trail = []
        if topic := TOPICS.get(name.partition(".")[0]):
            row = ".".join(name.split(".")[:2])
            labels = {f"{row}.{entry.name}": entry.label for entry in draft.entries(topic, row)}
            labels[f"{topic.name}.{CITATION.at}"] = CITATION.label
            is_listed = topic.row and row in draft.rows(topic)
            trail = [
                topic.title,
                _title(draft, topic, row)[:60] if is_listed else "",
                labels.get(name),
            ]
        for says in faults[name]:
            yield name, ": ".join(filter(None, [" › ".join(filter(None, trail)), says]))


def _page(
    request: Request, ledger: Ledger, hat: Hat, form: Form, template: str, title: str,
    *, to_mend: Mapping[str, Sequence[str]], **context: object,
) -> Response:  # fmt: skip
    wrong_steps = [*map(_step_with, to_mend)]
    asked_steps = short_way.steps_asked(Draft(form.typed, {}))
    steps = {step.name: (step.name, step.title, wrong_steps.count(step)) for step in STEPS}
    return render(
        request,
        template,
        Page(f"Soạn quy định: {title}", trail=(("Quy định", _PATH),)),
        status=200,
        hat=hat,
        names=names_now(ledger),
        form=form,
        title=title,
        base=hat.link(f"{_PATH}/{form.id}"),
        steps=[*(steps.pop(step.name) for step in asked_steps), (_REVIEW, "Xem lại, ban hành", 0)],
        other_steps=[*steps.values()],
        **context,
    )


def _step(name: str) -> Step:
    for step in STEPS:
        if step.name == name:
            return step
    raise Unknown(f"việc soạn quy định không có trang «{name[:40]}»")


def _step_with(field: str) -> Step | None:
    topic = field.partition(".")[0]
    return next((step for step in STEPS if any(t.name == topic for t in step.topics)), None)


def _form(ledger: Ledger, hat: Hat, id: str) -> Form:  # noqa: A002 — the word that fits
    form = opened_form(ledger, hat, id)
    if form.act != ACT:
        raise Unknown("phiếu việc này không phải là bản nháp của một quy định")
    return form


def _write_text(ledger: Ledger, draft: Draft) -> None:
    """Regenerate the command's `text`; it is empty if the draft has errors, to prevent issuing."""
    draft.set(TAKEN, *regulation_ids(ledger))
    output = WrittenDraft(draft)
    draft.set(_TEXT, "" if output.faults else output.text)


def _store_draft(ledger: Ledger, hat: Hat, draft: Draft, id: str | None = None) -> Form:  # noqa: A002
    _write_text(ledger, draft)
    return forms.keep(ledger, by=hat.actor, act=ACT, place={}, typed=draft.typed, id=id)


def _redirect(hat: Hat, form: Form, step: str, suffix: str = "") -> Response:
    return RedirectResponse(hat.link(f"{_PATH}/{form.id}/{step}") + suffix, 303)


SHEETS[ACT] = ActSheet(_PATH, draw, verbatim=(_TEXT,))
