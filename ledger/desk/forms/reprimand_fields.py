"""Build the form fields that link a change of points to the reprimands that cause it.

A paper here is a reprimand: a document that criticises or reminds a unit. Applying it
deducts points from a criterion (a line), and it then «holds» those points. When it is
withdrawn, a reversal gives them back. A form that lowers or raises points therefore asks
which reprimand the change is for. The fields offer the unit's reprimands, and are hidden if
it has none.

`reprimands` cites reprimands in rows, `cited_numbers` by document number. `withdrawals` cites
withdrawals by journal position, and `for_other` says that a raise has another reason. Reprimands
arrive in batches. `choices` is the form's view of the ledger. `begins` is the prefix of the field
names in a row, such as `lines.0.`, and is empty for the form itself. A paper's `lines` give its
cost by criterion, where `most` is the upper bound of the points that it holds.
"""

from collections.abc import Container, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from pydantic import BaseModel

from ledger.aggregates.reprimand import ReprimandKind, batch_label
from ledger.desk.forms.choices import ChoiceGroup, Choices
from ledger.desk.forms.form_fields import PREFILLED_MARKER, FormField, FormInput
from ledger.kernel.code_names import names_of
from ledger.kernel.values import numbers_cited, viet_day, viet_whole
from ledger.projections.reprimand_account import LineCost
from ledger.questions.plain_words import reword_plainly
from ledger.questions.scoring.reprimand_states import ReprimandTold

_REPRIMAND_FIELDS = frozenset({"reprimands", "withdrawals", "for_other", "cited_numbers"})
_LEADING_FIELDS = frozenset({"criterion", "batch", "document", "withdrawal", "amount", "points"})
_PRESET_FIELDS = "batch batch_season unit criterion"
"""The fields that the server prefills in a paper's row; the row counts once its box is ticked."""
_WITHDRAWING = {"code": "Văn bản bị thu hồi", "document": "Văn bản thu hồi"}
_QUESTION = "Điểm đổi theo văn bản phê bình, nhắc nhở nào?"
_QUESTION_HINT = "Hạ điểm là trừ theo văn bản đó; nâng điểm là trả lại điểm đã trừ."


def with_reprimands(
    fields: Sequence[FormField], form_input: FormInput, choices: Choices
) -> tuple[FormField, ...]:
    """Return a command's form fields, with those about reprimands adapted to the unit."""
    if {"amount", "points"} <= {field.name for field in fields}:
        return tuple(_amount_fields(fields, form_input, choices))
    if choices.act == "reprimand.withdraw":
        return tuple(_withdrawal_fields(fields, choices))
    fitted_fields = []
    for field in fields:
        rows = []
        for row in field.rows:
            prefix = f"{field.name}.{row.number}."
            row_fields = _fit_paper_fields(row.fields, prefix, form_input, choices)
            rows.append(row._replace(fields=row_fields))
        fitted_fields.append(replace(field, rows=tuple(rows)))
    return _fit_paper_fields(fitted_fields, "", form_input, choices)


def reversal_defaults(choices: Choices, url_fields: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield the prefilled fields of a new reversal: the withdrawal, and the points to return."""
    withdrawn_papers = _awaiting_reversal(choices.reprimands_of(choices.one_unit))
    position = url_fields.get("withdrawal") or (
        next(iter(withdrawn_papers)) if len(withdrawn_papers) == 1 else ""
    )
    if position in withdrawn_papers and "points" not in url_fields:
        yield "withdrawal", position
        if deductions := _to_return(withdrawn_papers[position]):
            yield "amount", viet_whole(deductions[0].lost)


def reprimand_checkboxes(
    papers: Sequence[ReprimandTold],
    form_input: FormInput,
    begins: str = "",
    *,
    criterion: str = "",
    lines: FormField | None = None,
    with_unit: bool = False,
    likely: Container[ReprimandTold] = (),
) -> Iterator[FormField]:
    """Yield a checkbox and an amount for each reprimand whose points can be deducted or returned.

    `criterion` is the one that the decision changes; without it, the field `lines` asks for
    it. The `likely` reprimands are ticked. `begins` is the prefix of the field names.
    """
    for index, paper in enumerate(_adjustable(papers)):
        row = f"{begins}reprimands.{index}."
        held_criteria = [line.criterion for line in paper.lines if line.most]
        if criterion and held_criteria and criterion not in held_criteria:
            continue
        presets = {
            PREFILLED_MARKER: _PRESET_FIELDS, "batch": paper.batch, "batch_season": paper.season,
            "unit": paper.unit if with_unit else "",
            "criterion": criterion or (held_criteria[0] if len(held_criteria) == 1 else ""),
        }  # fmt: skip
        ticked_code = form_input.value(f"{row}document") or (paper.code if paper in likely else "")
        verb = "Trả lại, hoặc trừ thêm" if held_criteria else "Trừ"
        inputs = [
            FormField(
                f"{row}document", "tick", f"{verb} theo {_label_with_cost(paper)}",
                value=ticked_code, values=(paper.code,),
            ),
            FormField(
                f"{row}amount", "points", f"{verb} bao nhiêu điểm?",
                "Bỏ trống nếu điểm chỉ đổi vì văn bản này.", value=form_input.value(f"{row}amount"),
                sometimes=True,
            ),
        ]  # fmt: skip
        if lines and not presets["criterion"]:
            name, hint = f"{row}criterion", "Chỉ cần chọn khi đổi điểm nhiều tiêu chí."
            inputs.append(replace(lines, name=name, hint=hint, value=form_input.value(name)))
        yield from (
            FormField(row + name, "hidden", "", value=text)
            for name, text in presets.items()
            if text
        )
        yield from (
            replace(field, faults=tuple(form_input.faults.get(field.name, ()))) for field in inputs
        )


def under_reprimand_question(parts: Sequence[FormField], begins: str = "") -> tuple[FormField, ...]:
    """Group fields under the question «which reprimand changes the points?»; () if no fields."""
    asks = FormField(f"{begins}reprimands", "record", _QUESTION, parts=tuple(parts), sometimes=True)
    return (asks,) if parts else ()


def raise_explanation_fields(
    fields: Mapping[str, FormField], papers: Sequence[ReprimandTold], criterion: str = ""
) -> Iterator[FormField]:
    """Yield the fields that explain a raise by a withdrawn reprimand, or by another reason."""
    holding = [p for p in papers if _holds_points(p, criterion)]
    if field := fields.get("withdrawals"):
        withdrawn_labels = {
            position: _label_with_cost(paper)
            for position, paper in _awaiting_reversal(holding).items()
        }
        names = {position: field.choices.get(position, position) for position in field.values}
        names |= withdrawn_labels
        if names:
            yield replace(field, kind="checks", hint="", groups=(ChoiceGroup("", names),))
    if holding or fields["for_other"].value == "1":
        yield replace(fields["for_other"], hint="Các văn bản vẫn bị trừ điểm như cũ.")


def errors_for_idle_ticks(form_input: FormInput) -> dict[str, list[str]]:
    """Return an error for each reprimand ticked without an amount, for unchanged points."""
    says = "điểm không đổi; hãy bỏ dấu văn bản này, hoặc ghi số điểm đã trừ theo nó"
    rows = (f"reprimands.{n}." for n in form_input.row_numbers("reprimands"))
    return {
        f"{row}document": [says]
        for row in rows
        if form_input.value(row + PREFILLED_MARKER) == _PRESET_FIELDS
        and form_input.value(f"{row}document")
        if not form_input.value(f"{row}amount").strip()
    }


def has_reprimand_checkboxes(form_input: FormInput) -> bool:
    """Return whether a form offers papers by the boxes of `reprimand_checkboxes`."""
    return any(_PRESET_FIELDS in values for values in form_input.typed.values())


def with_default_reprimand_amounts(body: BaseModel, choices: Choices) -> BaseModel:
    """Return the request with a blank reprimand amount set to its criterion's whole deduction.

    This applies if the reprimand already holds points there and is the only one cited for
    that criterion. The command deducts more for an applied reprimand only if the amount is
    stated.
    """
    values = dict(body)
    lines = values.get("effects") or values.get("lines") or ()

    def unit_of(row: Any) -> str:  # noqa: ANN401 — a line or a paper of any of these acts
        return str(getattr(row, "unit", choices.one_unit))

    def changed_lines_held_by(citation: Any, unit: str, lines: Sequence[Any]) -> list[Any]:  # noqa: ANN401
        """Return the unit's changed lines on which the cited reprimand already holds points."""
        cited_key = citation.batch_season or choices.season, citation.batch, citation.document
        unit_papers = choices.reprimands_of(unit)
        papers = [ref for ref in unit_papers if (ref.season, ref.batch, ref.code) == cited_key]
        # `seen` is the criterion's points before the change, and `points` those after it.
        changed_lines = (
            line for line in lines if unit_of(line) == unit and line.seen not in {None, line.points}
        )
        return [
            line
            for line in changed_lines
            if citation.criterion in {None, line.criterion}
            if any(_holds_points(paper, line.criterion) for paper in papers)
        ]

    def with_amount(citation: Any, citations: Sequence[Any], lines: Sequence[Any]) -> Any:  # noqa: ANN401
        if citation.amount is not None or not lines:
            return citation
        unit = getattr(citation, "unit", unit_of(lines[0]))
        held_lines = changed_lines_held_by(citation, unit, lines)
        if len(held_lines) != 1:
            return citation
        (line,) = held_lines
        if (deduction := line.seen - line.points) < 0:  # the points were raised
            return citation
        citations_of_line = [
            other
            for other in citations
            if getattr(other, "unit", unit) == unit and other.criterion in {None, line.criterion}
        ]
        if len(citations_of_line) != 1:
            return citation
        return citation.model_copy(update={"amount": deduction, "criterion": line.criterion})

    def filled_in(row: Any, lines: Sequence[Any]) -> Any:  # noqa: ANN401 — a body, or its line
        papers = tuple(with_amount(citation, row.reprimands, lines) for citation in row.reprimands)
        return row.model_copy(update={"reprimands": papers}) if papers else row

    if "reprimands" in values:
        new_body: BaseModel = filled_in(body, lines)
        return new_body
    return body.model_copy(update={"lines": tuple(filled_in(line, [line]) for line in lines)})


def _amount_fields(
    fields: Sequence[FormField], form_input: FormInput, choices: Choices
) -> Iterator[FormField]:
    """Yield the fields so that they ask for an amount; `points` shows only if it is prefilled."""
    for field in sorted(fields, key=lambda field: field.name not in _LEADING_FIELDS):
        if field.name == "amount":
            hint = field.hint.partition(" Bắt buộc")[0]  # without the sentence «Required if …»
            yield replace(field, required=not form_input.value("points"), hint=hint)
            yield from (other for other in fields if other.name == "included")
        elif field.name == "withdrawal":
            withdrawn_papers = _awaiting_reversal(choices.reprimands_of(choices.one_unit))
            names = {
                position: _label_with_cost(paper, choices)
                for position, paper in withdrawn_papers.items()
            }
            if selection := form_input.value(field.name):
                names.setdefault(selection, field.choices.get(selection, selection))
            groups = (ChoiceGroup("", names),)
            radio = replace(field, kind="radio", label="Văn bản bị thu hồi", groups=groups)
            yield radio if names else field
        elif field.name == "document" and field.groups:
            yield replace(
                field, groups=tuple(_batches_of_unit(field.groups, choices)) or field.groups
            )
        elif field.name == "points" and field.value:
            yield replace(field, hint="", sometimes=True)
        elif field.name not in {"points", "included"}:
            yield field


def _batches_of_unit(batches: Sequence[ChoiceGroup], choices: Choices) -> Iterator[ChoiceGroup]:
    """Yield the batches reduced to the unit's reprimands, labelled with kind, day and state."""
    papers = [p for p in choices.reprimands_of(choices.one_unit) if p.season == choices.season]
    for batch in batches if choices.one_unit else ():
        in_batch = [p for p in papers if batch.heading.partition(" ")[2] == batch_label(p.batch)]
        if in_batch:
            yield batch._replace(names={paper.code: _label_with_state(paper) for paper in in_batch})


def _label_with_state(paper: ReprimandTold) -> str:
    paper_line, day = paper.document.printed, paper.document.date
    day_suffix = f" ngày {viet_day(day)}" if day and viet_day(day) not in paper_line else ""
    return f"{paper_line} ({names_of(ReprimandKind)[paper.kind]}{day_suffix}; {paper.state_text})"


def _withdrawal_fields(fields: Sequence[FormField], choices: Choices) -> Iterator[FormField]:
    """Yield a withdrawal's fields; ask for units only if the reprimand names several."""
    code = next((field.value for field in fields if field.name == "code"), "")
    for field in sorted(fields, key=lambda field: field.name not in {"code", "units"}):
        if field.name != "units":
            yield replace(field, label=_WITHDRAWING.get(field.name, field.label))
        elif len(units := choices.units_still_reprimanded(code)) > 1 or field.has_input:
            names = choices.named_in_season(*dict.fromkeys([*units, *field.values]))
            yield replace(field, groups=(ChoiceGroup("", names),), sometimes=True)


def _fit_paper_fields(
    fields: Sequence[FormField], begins: str, form_input: FormInput, choices: Choices
) -> tuple[FormField, ...]:
    """Return a form's or row's fields; if it can raise points, ask which reprimand that is for."""
    by_name = {field.name.removeprefix(begins): field for field in fields}
    if "for_other" not in by_name:
        return tuple(fields)
    unit, criterion = form_input.value(f"{begins}unit"), form_input.value(f"{begins}criterion")
    effects = [form_input.value(f"effects.{n}.unit") for n in form_input.row_numbers("effects")]
    papers = choices.reprimands_of(unit or choices.one_unit, *effects)
    paper_fields = {name: field for name, field in by_name.items() if name in _REPRIMAND_FIELDS}
    has_unit = bool(unit or choices.one_unit)
    # The criterion of a row without a title can be changed without drawing the form anew.
    is_criterion_fixed = not begins or by_name["criterion"].kind == "hidden"
    fixed_criterion = criterion if is_criterion_fixed else ""
    answers = [*raise_explanation_fields(paper_fields, papers, fixed_criterion)]
    generic_rows = paper_fields.get("reprimands")
    if generic_rows is None:  # this command can cite a reprimand only by its number
        if number_field := paper_fields.get("cited_numbers"):
            unit_papers = papers if has_unit else ()
            answers = [*_cited_number_field(number_field, unit_papers, fixed_criterion), *answers]
    else:
        # Leave `cited_numbers` in the form: it also cites papers that no batch has brought.
        paper_fields.pop("cited_numbers", None)
        is_unsuited_row = begins and not (has_unit and answers)
        if not _has_own_rows(form_input, begins, papers) and not is_unsuited_row:
            criteria = FormField("", "select", "Tiêu chí", groups=choices.options("criterion"))
            checkboxes = reprimand_checkboxes(
                papers, form_input, begins, criterion=fixed_criterion,
                lines=None if begins else criteria, with_unit="effects" in by_name,
            )  # fmt: skip
            answers = [*checkboxes, *answers]
        elif _adjustable(papers) or generic_rows.has_input:
            del paper_fields["reprimands"]  # leave the generic rows in the form
    replaced_names = {begins + name for name in paper_fields}
    other_fields = [field for field in fields if field.name not in replaced_names]
    if begins and not has_unit:  # a row without a unit yet has them in its collapsed section
        return (*other_fields, *(replace(answer, seldom=True) for answer in answers))
    return _with_question_inserted(other_fields, answers, begins)


def _with_question_inserted(
    fields: Sequence[FormField], answers: Sequence[FormField], begins: str
) -> tuple[FormField, ...]:
    """Insert the question «which reprimand?»: last in a row, and in a form after the points."""
    index = len(fields)
    for number, field in enumerate(fields, 1):
        if not begins and field.name in {"points", "lines", "effects"}:
            index = number
    question = under_reprimand_question(answers, f"{begins}whose-")
    return (*fields[:index], *question, *fields[index:])


def _has_own_rows(form_input: FormInput, begins: str, papers: Sequence[ReprimandTold]) -> bool:
    """Return whether the input has reprimand rows that `reprimand_checkboxes` would not draw."""
    batches = dict(enumerate(paper.batch for paper in _adjustable(papers)))
    rows = {
        number: f"{begins}reprimands.{number}."
        for number in form_input.row_numbers(f"{begins}reprimands")
    }
    return any(
        (form_input.value(row + PREFILLED_MARKER), form_input.value(f"{row}batch"))
        != (_PRESET_FIELDS, batches.get(number))
        for number, row in rows.items()
        if form_input.is_filled(row)
    )


def _cited_number_field(
    field: FormField, papers: Sequence[ReprimandTold], line: str
) -> list[FormField]:
    """Return the choice of a paper for an act that cites it by its number."""
    names = {}
    for paper in (p for p in papers if p.state == "UNAPPLIED" or _holds_points(p, line)):
        ref = paper.document
        for number in numbers_cited(f"{ref.number or ''}/{ref.symbol or ''}; {ref.printed}")[:1]:
            names[number] = _label_with_cost(paper)
    if field.value:
        names.setdefault(field.value, field.value)
    groups = (ChoiceGroup("", {"": "Không nêu", **names}),)
    label = "Văn bản phê bình, nhắc nhở"
    radio = replace(
        field, kind="radio", label=label, hint=_QUESTION_HINT, groups=groups, seldom=False
    )
    return [radio] if names else []


def _adjustable(papers: Sequence[ReprimandTold]) -> list[ReprimandTold]:
    """Return the reprimands in force that are not applied yet, or still hold deducted points."""
    return [p for p in papers if p.state == "UNAPPLIED" or (p.state == "APPLIED" and p.points_most)]


def _holds_points(paper: ReprimandTold, criterion: str) -> bool:
    """Return whether a reprimand may hold points of `criterion`, or of any if that is ""."""
    return any(line.most and criterion in {"", line.criterion} for line in paper.lines)


def _awaiting_reversal(papers: Sequence[ReprimandTold]) -> dict[str, ReprimandTold]:
    """Return the withdrawn papers that await a reversal, by the withdrawal's position."""
    return {str(p.withdrawal): p for p in papers if p.state == "WITHDRAWN_UNANSWERED"}


def _to_return(paper: ReprimandTold) -> list[LineCost]:
    """Return the deductions still to be given back for a withdrawn reprimand, in order."""
    return [line for code in paper.owed for line in paper.lines if line.criterion == code]


def _label_with_cost(paper: ReprimandTold, choices: Choices | None = None) -> str:
    """Return a paper's label with its cost, or «chưa áp dụng» (not applied yet).

    With `choices`, add the present points of the first criterion that is owed points back.
    """
    points_by_criterion = choices.figures if choices else {}
    owed_criteria = [
        line.criterion for line in _to_return(paper) if line.criterion in points_by_criterion
    ]
    cost = f"đang {paper.cost_text}" if paper.points_most else "chưa áp dụng"
    points_note = ""
    if choices and owed_criteria:
        points = viet_whole(points_by_criterion[owed_criteria[0]])
        points_note = f"; tiêu chí {choices.current_points_words} {points} điểm"
    return f"{paper.document.printed} ({reword_plainly(cost)}{points_note})"
