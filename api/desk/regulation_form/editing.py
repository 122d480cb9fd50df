"""The wizard for drafting a regulation: a start page, a page for each step, and the review.

A step groups several topics, and a topic is a set of rules with rows of entries (fields). A
«case» is a worked example with an expected result, which is run against the draft's rules.
A draft is a stored form of the command `regulation.issue`. Each save regenerates the
command's `text`, so the check page and the receipt are those of any other command. Its fields are
named `topic.row.entry`, such as `paper.0.title`; `draft.set(name)` without a value clears one. A
«borrowed» draft takes only the rules from an example or a built-in regulation. A «takeover» adopts
another office's file unchanged. `hat` is the user with the role in which they act.
"""

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.dependencies import CurrentLedger, page_router
from api.desk.forms.recording import Id, opened_form, send
from api.desk.forms.sheets import SHEETS, ActSheet, permitted_action
from api.desk.forms.submissions import Submission, SubmittedForm
from api.desk.hats import CurrentHat, Hat
from api.desk.regulation_form.takeover import (
    EDITABLE_FIELDS,
    TAKEOVER_FIELDS,
    draw_takeover,
    is_takeover,
    takeover_of_file,
    takeover_of_publication,
)
from api.pages.current_page import Page
from api.pages.regulations import regulation_download
from api.pages.rendering import render
from ledger.acts.act import ACTIONS
from ledger.desk.drafts import forms, shared, uploads
from ledger.desk.drafts.forms import Form
from ledger.desk.forms.adoptions import regulation_labels
from ledger.desk.forms.choices import ChoiceGroup, Choices
from ledger.desk.forms.fields import draw_fields, faults_outside_fields, fields_with_faults
from ledger.desk.forms.form_fields import FormField, FormInput
from ledger.desk.regulation_drafts import quick_start
from ledger.desk.regulation_drafts.draft import KEEP_CASE, LEFT_OUT, PASTED, Draft
from ledger.desk.regulation_drafts.entries import RuleEntry
from ledger.desk.regulation_drafts.generated_file import TAKEN_IDS, UPLOADED, GeneratedFile
from ledger.desk.regulation_drafts.outline import CITATION, STEPS, TOPICS, FormTopic, Step
from ledger.kernel.refusals import Refused, Unknown
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now
from ledger.questions.organising.regulation_takeover import offered_regulations, regulation_ids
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
_VISITED = "left"
"""The draft's field that lists the steps that the user has already tried to leave."""
_TOP_LEVEL = ""
"""The name of the row that stands for the top level of the regulation's file."""
_GO_TO_STEP = "go:"
"""Begins the value of a button that saves a step and opens another."""
_FIELD_KINDS = {
    "minus": "points", "day_of_year": "line", "fraction": "line", "share": "line", "units": "lines",
    "unit_list": "line",
}  # fmt: skip
_MAX_QUOTE_LENGTH = 200
"""The most characters of a cited clause that a field's hint quotes."""

router = page_router(f"/desk/{{hat}}{_PATH}")


class RowOnPage(NamedTuple):
    """A topic's row with its fields. A case has an `outcome`, and a `keep` box if borrowed."""

    name: str
    title: str
    fields: Sequence[FormField]
    faults: Sequence[str]
    keep: FormField | None
    outcome: CaseOutcome | None


class TopicOnPage(NamedTuple):
    """A topic as a page shows it."""

    topic: FormTopic
    is_on: bool
    citation: FormField | None
    rows: Sequence[RowOnPage]
    faults: Sequence[str]


@router.get("")
def starts(request: Request, ledger: CurrentLedger, hat: CurrentHat) -> Response:
    """Return what a regulation can be started from, and the drafts that wait."""
    return _start_page(request, ledger, hat)


def _start_page(request: Request, ledger: Ledger, hat: Hat, faults: Sequence[str] = ()) -> Response:
    permitted_action(hat, ACT)
    drafts = [
        form
        for form in shared.unfinished_drafts(ledger, hat.actor)
        if form.act == ACT and not is_takeover(form.typed)
    ]
    return render(
        request,
        "desk/regulation_start.html",
        Page("Soạn quy định", trail=(("Quy định", _PATH),)),
        hat=hat,
        names=names_now(ledger),
        examples=[from_text(text) for text in examples().values()],
        published=offered_regulations(ledger, request.app.state.published),
        ready=quick_start.examples_for_office(ledger),
        known=ledger.regulations.adoptable()[::-1],
        titles=regulation_labels(ledger),
        drafts=[(form, FormInput(form.typed).value("paper.0.title")) for form in drafts],
        faults=faults,
    )


@router.post("")
def start(
    request: Request, ledger: CurrentLedger, hat: CurrentHat, sent: SubmittedForm
) -> Response:
    """Begin a draft blank, from an example, from a regulation of the ledger, or from a file.

    A published regulation, or a file that comes with its digest, is taken over instead.
    """
    permitted_action(hat, ACT)
    if sent.controls.keys() & {"_take", "_digest"}:
        return _take_over(request, ledger, hat, sent)
    known_titles = regulation_labels(ledger)
    buttons = sent.controls
    step = STEPS[0].name
    if "_blank" in buttons:
        draft = quick_start.blank_draft(ledger, known_titles)
    elif buttons.get("_ready") in examples():  # an example, prefilled with the office's names
        draft = quick_start.draft_from_example(ledger, buttons["_ready"], known_titles)
    elif buttons.get("_unwritten") in examples():  # for an office that has no written regulation
        draft = quick_start.draft_without_paper(ledger, buttons["_unwritten"], known_titles)
        step = _REVIEW
    elif source := buttons.get("_from") or buttons.get("_correct"):
        draft = _draft_from(ledger, source, known_titles, corrects="_correct" in buttons)
    elif sent.files:
        return _start_from_file(request, ledger, hat, sent.files[0].body, known_titles)
    else:
        return _start_page(request, ledger, hat, ["chưa chọn tệp"])
    return _redirect(hat, _store_draft(ledger, hat, draft), step)


def _start_from_file(
    request: Request, ledger: Ledger, hat: Hat, content: bytes, known_titles: Mapping[str, str]
) -> Response:
    """Begin a draft from an upload: an example at the first step, any other file at the review."""
    report = check(content)
    # A case whose result is not what it `expect`s does not prevent starting a draft.
    blocking_faults = [fault for fault in report.faults if fault.path[2:] != ("expect",)]
    if report.rules is None or blocking_faults:
        return _start_page(request, ledger, hat, [*map(str, report.faults)])
    is_example = bool(report.rules.paper and report.rules.paper.example)
    draft = Draft.of(report.text, known_titles, borrowed=is_example)
    if is_example:
        return _redirect(hat, _store_draft(ledger, hat, draft), STEPS[0].name)
    # If its ids can stay, the upload is issued byte for byte for as long as nothing is edited.
    tables = GeneratedFile(draft).tables
    if (tables["id"], tables.get("replaces")) == (report.rules.id, report.rules.replaces):
        draft.set(UPLOADED, GeneratedFile(draft).text, report.text)
    return _redirect(hat, _store_draft(ledger, hat, draft), _REVIEW)


def _take_over(request: Request, ledger: Ledger, hat: Hat, submission: Submission) -> Response:
    if "_take" in submission.controls:
        inputs = takeover_of_publication(request, ledger, submission.controls["_take"])
    else:
        inputs, faults = takeover_of_file(ledger, submission)
        if faults:
            return _start_page(request, ledger, hat, faults)
    return _redirect(
        hat, forms.save_form(ledger, by=hat.actor, act=ACT, place={}, typed=inputs), _REVIEW
    )


def _draft_from(
    ledger: Ledger, source: str, known_titles: Mapping[str, str], *, corrects: bool
) -> Draft:
    """Return a draft copied from an example or regulation, as its correction or as a new one.

    Examples and built-in regulations are always borrowed, whatever `corrects` says. A new draft
    from any other regulation does not inherit the document's number and dates.
    """
    if source in examples():
        return Draft.of(examples()[source], known_titles, borrowed=True)
    rules = ledger.regulations.by_id(source)
    if rules.is_shipped:  # built into the program, so its file is generated from its rules
        return Draft.of(copy_of(rules, None, source), known_titles, borrowed=True)
    is_example = bool(rules.paper and rules.paper.example)
    draft = Draft.of(ledger.regulations.text(source), known_titles, borrowed=is_example)
    if source in ledger.regulations.imported_ids():  # its text names the other office's bodies
        for body in BODIES:
            draft.set(f"names.0.{body}", rules.names.get(body, ""))
    draft.set("paper.0.replaces", source if corrects else "")
    if not corrects:
        for name in ("paper.number", "paper.date", "paper.year", "valid_from", "valid_to"):
            draft.set(f"paper.0.{name}")
        # Nor has it been compared with its document yet; that day has no field in the form.
        draft.keep_unedited(_TOP_LEVEL, draft.unedited_table(_TOP_LEVEL) | {"checked_on": None})
    return draft


@router.get("/{id}/file")
def download(ledger: CurrentLedger, hat: CurrentHat, id: Id) -> Response:  # noqa: A002
    """Return the file that would be issued."""
    output = GeneratedFile(Draft(_form(ledger, hat, id).typed, regulation_labels(ledger)))
    if output.faults:
        raise Refused("bản nháp còn chỗ phải sửa; sửa xong mới tải được tệp")
    return regulation_download(output.tables["id"], output.text)


@router.get(f"/{{id}}/{_REVIEW}")
def review(request: Request, ledger: CurrentLedger, hat: CurrentHat, id: Id) -> Response:  # noqa: A002
    """Return what the ledger makes of a draft, or everything that is wrong with it."""
    form = _form(ledger, hat, id)
    if form.recorded is not None:
        return RedirectResponse(hat.link(f"/forms/{form.id}"), 303)
    return draw(
        request, ledger, hat, form, FormInput(form.typed, files=uploads.list_uploads(ledger, form))
    )


@router.post(f"/{{id}}/{_REVIEW}")
def issue(
    request: Request,
    ledger: CurrentLedger,
    hat: CurrentHat,
    id: Id,  # noqa: A002
    sent: SubmittedForm,
) -> Response:
    """Store the signed paper with a draft, and lead to the act's check page."""
    form = _form(ledger, hat, id)
    if form.recorded is not None:
        return RedirectResponse(hat.link(f"/forms/{form.id}"), 303)
    inputs = _inputs_to_issue(ledger, form, sent)
    buttons = {**sent.controls, "_form": form.id, "_do": "check"}
    check_page = send(request, ledger, hat, ACT, sent._replace(typed=inputs, controls=buttons))
    removes_attachment = "_remove" in buttons
    return _redirect(hat, form, _REVIEW, "#issue") if removes_attachment else check_page


def _inputs_to_issue(ledger: Ledger, form: Form, submission: Submission) -> list[tuple[str, str]]:
    """Return a draft's fields, with those that the review page may edit as they were submitted."""
    takes_over = is_takeover(form.typed)
    editable = (
        EDITABLE_FIELDS
        if takes_over
        else ACTIONS[ACT].body.model_fields.keys() - {_TEXT, *TAKEOVER_FIELDS}
    )
    inputs = [(name, value) for name, value in form.typed if _first_part(name) not in editable]
    inputs += [(name, value) for name, value in submission.typed if _first_part(name) in editable]
    if takes_over:
        return inputs  # the other office's text stays as it is
    draft = Draft(inputs, regulation_labels(ledger))
    _write_text(ledger, draft)
    return [*draft.as_fields]


def draw(request: Request, ledger: Ledger, hat: Hat, form: Form, form_data: FormInput) -> Response:
    """Return the review page; `form_data` has what the act finds wrong."""
    if is_takeover(form.typed):
        return draw_takeover(request, ledger, hat, form, form_data)
    draft = Draft(form.typed, regulation_labels(ledger))
    output = GeneratedFile(draft)
    proposed_values = {name: [value] for name, value in _signed_paper(draft).items()}
    form_data.typed = proposed_values | form_data.typed
    is_unwritten = bool(output.tables.get("paper", {}).get("unwritten"))
    fields = _command_fields(ledger, hat, form_data, has_document=not is_unwritten)
    errors_with_links = [
        (f"#{field.name}", f"{field.label}: {says}")
        for _, field in fields_with_faults(fields)
        for says in field.faults
    ]
    if not output.faults:  # otherwise `text` was left empty, and the command complains of that
        errors_with_links += [("", says) for says in faults_outside_fields(fields, form_data)]
    for name, says in _describe_faults(draft, output.faults):
        step = _step_of_field(name)
        url = hat.link(f"{_PATH}/{form.id}/{step.name}") + f"?faults#{name}" if step else ""
        errors_with_links.append((url, says))
    rules = output.check_result.rules
    return _page(
        request, ledger, hat, form, "desk/regulation_review.html", "Xem lại và ban hành",
        at=_REVIEW,
        to_mend=output.faults,
        wrong=errors_with_links,
        written=output,
        is_unwritten=is_unwritten,
        is_short=bool(draft.value(quick_start.SHORT)),  # its steps lead straight to the review
        offered=quick_start.missing_topics(draft),
        sections=summary(rules) if rules and output.has_all_rules else (),
        left_out=_count_borrowed_cases_left_out(draft, output),
        fields=fields,
    )  # fmt: skip


def _command_fields(
    ledger: Ledger, hat: Hat, form_data: FormInput, *, has_document: bool
) -> Sequence[FormField]:
    """Return those fields of the command itself that the review page asks for."""
    action = ACTIONS[ACT]
    choices = Choices(ledger, hat.actor, action, {})
    hidden_fields = {_TEXT, *TAKEOVER_FIELDS}
    if len(choices.names("council")) <= 1:  # nothing to choose
        hidden_fields.add("council")
    if not has_document:
        hidden_fields.add("document")
    shown_fields = action.body.model_fields.keys() - hidden_fields
    return draw_fields(action.body, form_data, choices=choices, only=shown_fields)


def _count_borrowed_cases_left_out(draft: Draft, output: GeneratedFile) -> int:
    cases = {row for topic in TOPICS.values() if _holds_cases(topic) for row in draft.rows(topic)}
    return sum(bool(draft.value(f"{row}.borrowed")) for row in cases - {*output.cases})


def _holds_cases(topic: FormTopic) -> bool:
    return bool(topic.marked_by)  # only the topics of cases have this marker


def _signed_paper(draft: Draft) -> dict[str, str]:
    """Return the command's `document.*` values, derived from the draft's own number and date."""
    parts = ("issuer", "number", "symbol", "date")
    issuer, number, symbol, day = (draft.value(f"paper.0.paper.{part}") for part in parts)
    kind = paper_kind(symbol)
    citation = f"{kind} số {with_symbol(number, symbol)}{f' ngày {day}' if day else ''}"
    values = {"document.printed": citation, "document.issuer": issuer, "document.date": day}
    return values if number else dict.fromkeys(values, "")


@router.get("/{id}/{name}")
def step_page(
    request: Request,
    ledger: CurrentLedger,
    hat: CurrentHat,
    id: Id,  # noqa: A002
    name: str,
) -> Response:
    """Return a step of a draft; its faults show once somebody has tried to leave it.

    `?with=` names a topic that is drawn as applying.
    """
    form = _form(ledger, hat, id)
    step = _step(name)
    if form.recorded is not None or is_takeover(form.typed):
        return RedirectResponse(hat.link(f"/forms/{form.id}"), 303)
    draft = Draft(form.typed, regulation_labels(ledger))
    output = GeneratedFile(draft)
    shows_all_faults = "faults" in request.query_params
    visited_steps = STEPS if shows_all_faults else map(_step, draft.values(_VISITED))
    visited_topics = {topic.name for visited_step in visited_steps for topic in visited_step.topics}
    to_mend = {
        field: says for field, says in output.faults.items() if _first_part(field) in visited_topics
    }
    faults = {field: says for field, says in to_mend.items() if _step_of_field(field) is step}
    for topic_name in TOPICS.keys() & request.query_params.getlist("with"):
        draft.set(f"{topic_name}.on", "1")
    outcomes = _outcomes(draft) if _holds_cases(step.topics[0]) else {}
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
def save(
    ledger: CurrentLedger,
    hat: CurrentHat,
    id: Id,  # noqa: A002
    name: str,
    sent: SubmittedForm,
) -> Response:
    """Store a step, do what its button says, and lead on."""
    form = _form(ledger, hat, id)
    step = _step(name)
    if form.recorded is not None or is_takeover(form.typed):
        return RedirectResponse(hat.link(f"/forms/{form.id}"), 303)
    draft = Draft(form.typed, regulation_labels(ledger))
    button = sent.controls.get("_do", "save")
    old_citation = _signed_paper(draft)
    draft.apply_page(step, sent.typed)
    if old_citation != _signed_paper(draft):
        for field in old_citation:
            draft.set(field)  # clear it, so that the review proposes it anew
    # Any button but "save" splits the pasted text of the regulation into clauses.
    splits_text = button != "save" and bool(draft.value(PASTED)) and _step_of_field(PASTED) is step
    if splits_text:
        draft.split_pasted()
    anchor = draft.apply_button(button)  # some buttons add, remove or move a row
    is_jump = button.startswith(_GO_TO_STEP)
    if splits_text or is_jump or button == "next":
        _leave_step(draft, step, skips_the_rest=button == _GO_TO_STEP + _REVIEW)
    form = _store_draft(ledger, hat, draft, form.id)
    jump_target = button.removeprefix(_GO_TO_STEP)
    if is_jump and jump_target in {*(other.name for other in STEPS), _REVIEW}:
        return _redirect(hat, form, jump_target)
    # "Next" stays on the page if it has new clauses or errors to show.
    if button == "next" and not splits_text and not _has_faults(draft, step):
        next_step = quick_start.next_step(draft, step)
        return _redirect(hat, form, next_step.name if next_step else _REVIEW)
    return _redirect(hat, form, step.name, f"#{anchor}" if anchor else "")


def _leave_step(draft: Draft, step: Step, *, skips_the_rest: bool) -> None:
    """Mark a step as visited, and switch its topics on or off by what was filled in.

    With `skips_the_rest`, the topics of all unvisited steps are switched too.
    """
    draft.set(_VISITED, *{*draft.values(_VISITED), step.name})
    finished_steps = [step]
    if skips_the_rest:
        finished_steps += [other for other in STEPS if other.name not in draft.values(_VISITED)]
    for finished_step in finished_steps:
        quick_start.switch_topics_by_input(draft, finished_step)


def _has_faults(draft: Draft, step: Step) -> bool:
    return step in map(_step_of_field, GeneratedFile(draft).faults)


def _draw_topic(
    draft: Draft,
    output: GeneratedFile,
    topic: FormTopic,
    faults: Mapping[str, Sequence[str]],
    outcomes: Mapping[str, CaseOutcome],
) -> TopicOnPage:
    """Return a topic with its fields, their values and faults."""

    def field(prefix: str, entry: RuleEntry) -> FormField:
        name = f"{prefix}.{entry.name}"
        groups = _choice_groups(draft, entry, draft.values(name))
        hint = _hint(entry, draft.value(name), output)
        is_full_marks = entry.at == "total"  # `at` is the entry's key in the regulation's file
        return FormField(
            name, _FIELD_KINDS.get(entry.kind, entry.kind), entry.label, hint,
            required=entry.required or entry.kind == "select" or is_full_marks,
            value=draft.value(name), values=tuple(draft.values(name)), groups=groups,
            faults=tuple(faults.get(name, ())), seldom=entry.seldom,
        )  # fmt: skip

    rows = []
    for row in draft.rows(topic):
        fields = [
            field(row, entry) for entry in draft.entries(topic, row) if entry is not KEEP_CASE
        ]
        rows.append(
            RowOnPage(
                row,
                _title(draft, topic, row),
                [cell for cell in fields if not cell.is_idle],  # idle: a list without options
                faults.get(row, ()),
                field(row, KEEP_CASE) if KEEP_CASE in draft.entries(topic, row) else None,
                outcomes.get(row),
            )
        )
    citation = field(topic.name, CITATION) if topic.cited else None
    return TopicOnPage(topic, draft.is_on(topic), citation, rows, faults.get(topic.name, ()))


def _hint(entry: RuleEntry, value: str, output: GeneratedFile) -> str:
    """Return a field's hint; for a citation of a clause, that clause's pasted wording."""
    if entry.at == CITATION.at and (wording := output.wording_of(value)):
        ellipsis = "…" if len(wording) > _MAX_QUOTE_LENGTH else ""
        return f"«{wording[:_MAX_QUOTE_LENGTH]}{ellipsis}»"
    if value in output.unquoted:
        return "Nguyên văn đã dán không có điều khoản này."  # no such clause was pasted
    return entry.hint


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
    """Return a row's title: its first entry's value or usual name, else its ordinal number."""
    first = topic.entries[0]
    title = draft.usual_name(topic, row) if first.choices else draft.value(f"{row}.{first.name}")
    number = draft.rows(topic).index(row) + 1
    return title or f"{topic.row} thứ {'nhất' if number == 1 else number}"


def _outcomes(draft: Draft) -> dict[str, CaseOutcome]:
    """Return, by row, each case's result under the draft's rules, also for cases not kept."""
    output = GeneratedFile(draft, all_cases=True)
    by_row: dict[str, CaseOutcome] = {}
    # An outcome names its case only by description (`says`), which several rows may share.
    for description in {*output.cases.values()}:
        rows = [row for row, says in output.cases.items() if says == description]
        outcomes = [outcome for outcome in output.check_result.cases if outcome.says == description]
        if len(rows) == len(outcomes):  # else it is not known which of them could not be run
            by_row |= dict(zip(rows, outcomes, strict=True))
    return by_row


def _describe_faults(
    draft: Draft, faults: Mapping[str, Sequence[str]]
) -> Iterator[tuple[str, str]]:
    """Yield (field name, message) for each error, prefixed with «topic › row › field»."""
    topic_order = {name: index for index, name in enumerate(TOPICS)}
    for name in sorted(faults, key=lambda name: topic_order.get(_first_part(name), -1)):
        breadcrumb = _breadcrumb(draft, name)
        for says in faults[name]:
            yield name, ": ".join(filter(None, [breadcrumb, says]))


def _breadcrumb(draft: Draft, name: str) -> str:
    """Return «topic › row › field» for a field's name; "" if it belongs to no topic."""
    topic = TOPICS.get(_first_part(name))
    if topic is None:
        return ""
    row = ".".join(name.split(".")[:2])
    labels = {f"{row}.{entry.name}": entry.label for entry in draft.entries(topic, row)}
    labels[f"{topic.name}.{CITATION.at}"] = CITATION.label
    is_row_of_list = topic.row and row in draft.rows(topic)
    row_title = _title(draft, topic, row)[:60] if is_row_of_list else ""
    return " › ".join(filter(None, [topic.title, row_title, labels.get(name)]))


def _first_part(field: str) -> str:
    """Return a dotted name's first part: a topic, or a field of the command."""
    return field.partition(".")[0]


def _page(
    request: Request, ledger: Ledger, hat: Hat, form: Form, template: str, title: str,
    *, to_mend: Mapping[str, Sequence[str]], **context: object,
) -> Response:  # fmt: skip
    """Render a page of the wizard. Its menu has each step's name, title and number of errors."""
    wrong_steps = [*map(_step_of_field, to_mend)]
    asked_steps = quick_start.steps_asked(Draft(form.typed, {}))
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
        other_steps=[*steps.values()],  # the draft does not lead through these; they are offered
        **context,
    )


def _step(name: str) -> Step:
    for step in STEPS:
        if step.name == name:
            return step
    raise Unknown(f"việc soạn quy định không có trang «{name[:40]}»")


def _step_of_field(field: str) -> Step | None:
    topic = _first_part(field)
    return next((step for step in STEPS if any(t.name == topic for t in step.topics)), None)


def _form(ledger: Ledger, hat: Hat, id: str) -> Form:  # noqa: A002 — the word that fits
    form = opened_form(ledger, hat, id)
    if form.act != ACT:
        raise Unknown("phiếu việc này không phải là bản nháp của một quy định")
    return form


def _write_text(ledger: Ledger, draft: Draft) -> None:
    """Regenerate the command's `text`; it is empty if the draft has errors, to prevent issuing."""
    draft.set(TAKEN_IDS, *regulation_ids(ledger))
    output = GeneratedFile(draft)
    draft.set(_TEXT, "" if output.faults else output.text)


def _store_draft(ledger: Ledger, hat: Hat, draft: Draft, id: str | None = None) -> Form:  # noqa: A002
    _write_text(ledger, draft)
    return forms.save_form(ledger, by=hat.actor, act=ACT, place={}, typed=draft.as_fields, id=id)


def _redirect(hat: Hat, form: Form, step: str, suffix: str = "") -> Response:
    return RedirectResponse(hat.link(f"{_PATH}/{form.id}/{step}") + suffix, 303)


SHEETS[ACT] = ActSheet(_PATH, draw, verbatim=(_TEXT,))
