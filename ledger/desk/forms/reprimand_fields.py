"""Build the form fields that link a change of points to the reprimands that cause it.

A paper here is a reprimand: a document that criticises or reminds a unit. Applying it
deducts points from a criterion (a line), and it then «holds» those points. When it is
withdrawn, a reversal gives them back. A form that lowers or raises points therefore asks
which reprimand the change is for. The fields offer the unit's reprimands, and are hidden if
it has none.
"""

from collections.abc import Container, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from pydantic import BaseModel

from ledger.aggregates.reprimand import ReprimandKind, batch_named
from ledger.desk.forms.choices import ChoiceGroup, Choices
from ledger.desk.forms.form_fields import GIVEN, Filled, FormField
from ledger.kernel.code_names import names_of
from ledger.kernel.values import numbers_cited, viet_day, viet_whole
from ledger.projections.reprimand_account import LineCost
from ledger.questions.plain_words import plainly
from ledger.questions.scoring.reprimand_states import ReprimandTold

_OF_PAPERS = frozenset({"reprimands", "withdrawals", "for_other", "cited_numbers"})
_FIRST = frozenset({"criterion", "batch", "document", "withdrawal", "amount", "points"})
_PRESET_FIELDS = "batch batch_season unit criterion"
"""What the desk fills into the row of a paper; the row counts once its box is ticked."""
_WITHDRAWING = {"code": "Văn bản bị thu hồi", "document": "Văn bản thu hồi"}
_ASKS = "Điểm đổi theo văn bản phê bình, nhắc nhở nào?"
_MEANS = "Hạ điểm là trừ theo văn bản đó; nâng điểm là trả lại điểm đã trừ."


def with_reprimands(
    fields: Sequence[FormField], form_input: Filled, choices: Choices
) -> tuple[FormField, ...]:
    """Return the fields of an act's form, with those about reprimands fitted to its place."""
    if {"amount", "points"} <= {field.name for field in fields}:
        return tuple(_by_amount(fields, form_input, choices))
    if choices.act == "reprimand.withdraw":
        return tuple(_for_units(fields, choices))
    fitted_fields = [
        replace(
            field,
            rows=tuple(
                row._replace(
                    fields=_fit_paper_fields(
                        row.fields, f"{field.name}.{row.number}.", form_input, choices
                    )
                )
                for row in field.rows
            ),
        )
        for field in fields
    ]
    return _fit_paper_fields(fitted_fields, "", form_input, choices)


def reversal_defaults(choices: Choices, url_fields: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield the prefilled fields of a new reversal: the withdrawal, and the points to return."""
    withdrawn_papers = _awaiting_reversal(choices.reprimands_of(choices.one_unit))
    position = url_fields.get("withdrawal") or (
        next(iter(withdrawn_papers)) if len(withdrawn_papers) == 1 else ""
    )
    if position in withdrawn_papers and "points" not in url_fields:
        yield "withdrawal", position
        yield from [
            ("amount", viet_whole(line.lost)) for line in _to_return(withdrawn_papers[position])
        ][:1]


def whose_points(
    papers: Sequence[ReprimandTold],
    form_input: Filled,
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
    for index, paper in enumerate(_movable(papers)):
        row = f"{begins}reprimands.{index}."
        held_criteria = [line.criterion for line in paper.lines if line.most]
        if criterion and held_criteria and criterion not in held_criteria:
            continue
        presets = {
            GIVEN: _PRESET_FIELDS, "batch": paper.batch, "batch_season": paper.season,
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


def asked_together(parts: Sequence[FormField], begins: str = "") -> tuple[FormField, ...]:
    """Group fields under the question «which reprimand changes the points?»; () if no fields."""
    asks = FormField(f"{begins}reprimands", "record", _ASKS, parts=tuple(parts), sometimes=True)
    return (asks,) if parts else ()


def of_raise(
    fields: Mapping[str, FormField], papers: Sequence[ReprimandTold], criterion: str = ""
) -> Iterator[FormField]:
    """Yield the other explanations for raising points: a withdrawn reprimand, or no reprimand."""
    holding = [p for p in papers if _holds(p, criterion)]
    if field := fields.get("withdrawals"):
        withdrawn_labels = {
            position: _label_with_cost(paper)
            for position, paper in _awaiting_reversal(holding).items()
        }
        if (
            names := {position: field.choices.get(position, position) for position in field.values}
            | withdrawn_labels
        ):
            yield replace(field, kind="checks", hint="", groups=(ChoiceGroup("", names),))
    if holding or fields["for_other"].value == "1":
        yield replace(fields["for_other"], hint="Các văn bản vẫn bị trừ điểm như cũ.")


def ticked_in_vain(form_input: Filled) -> dict[str, list[str]]:
    """Return an error for each reprimand ticked without an amount, for unchanged points."""
    says = "điểm không đổi; hãy bỏ dấu văn bản này, hoặc ghi số điểm đã trừ theo nó"
    rows = (f"reprimands.{n}." for n in form_input.rows("reprimands"))
    return {
        f"{row}document": [says]
        for row in rows
        if form_input.value(row + GIVEN) == _PRESET_FIELDS and form_input.value(f"{row}document")
        if not form_input.value(f"{row}amount").strip()
    }


def has_ticks(form_input: Filled) -> bool:
    """Return whether a form offers papers by the boxes of `whose_points`."""
    return any(_PRESET_FIELDS in values for values in form_input.typed.values())


def with_whole_cuts(body: BaseModel, choices: Choices) -> BaseModel:
    """Return the request with a blank reprimand amount set to its criterion's whole deduction.

    This applies if the reprimand already holds points there and is the only one cited for
    that criterion. The command deducts more for an applied reprimand only if the amount is
    stated.
    """
    values = dict(body)
    lines = values.get("effects") or values.get("lines") or ()

    def unit_of(row: Any) -> str:  # noqa: ANN401 — a line or a paper of any of these acts
        return str(getattr(row, "unit", choices.one_unit))

    def with_amount(citation: Any, citations: Sequence[Any], lines: Sequence[Any]) -> Any:  # noqa: ANN401
        if citation.amount is not None or not lines:
            return citation
        unit = getattr(citation, "unit", unit_of(lines[0]))
        place = citation.batch_season or choices.season, citation.batch, citation.document
        papers = [p for p in choices.reprimands_of(unit) if (p.season, p.batch, p.code) == place]
        changed_lines = (
            line for line in lines if unit_of(line) == unit and line.seen not in {None, line.points}
        )
        paper_lines = [
            line
            for line in changed_lines
            if citation.criterion in {None, line.criterion}
            if any(_holds(paper, line.criterion) for paper in papers)
        ]
        if len(paper_lines) != 1 or (cut := paper_lines[0].seen - paper_lines[0].points) < 0:
            return citation
        code = paper_lines[0].criterion
        rivals = [
            other
            for other in citations
            if getattr(other, "unit", unit) == unit and other.criterion in {None, code}
        ]
        full_citation = citation.model_copy(update={"amount": cut, "criterion": code})
        return full_citation if len(rivals) == 1 else citation

    def filled_in(row: Any, lines: Sequence[Any]) -> Any:  # noqa: ANN401 — a body, or its line
        papers = tuple(with_amount(citation, row.reprimands, lines) for citation in row.reprimands)
        return row.model_copy(update={"reprimands": papers}) if papers else row

    if "reprimands" in values:
        new_body: BaseModel = filled_in(body, lines)
        return new_body
    return body.model_copy(update={"lines": tuple(filled_in(line, [line]) for line in lines)})


def _by_amount(
    fields: Sequence[FormField], form_input: Filled, choices: Choices
) -> Iterator[FormField]:
    """Yield the fields so that they ask for an amount; `points` shows only if it is prefilled."""
    for field in sorted(fields, key=lambda field: field.name not in _FIRST):
        if field.name == "amount":
            hint = field.hint.partition(" Bắt buộc")[0]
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
            yield replace(field, groups=tuple(_of_unit(field.groups, choices)) or field.groups)
        elif field.name == "points" and field.value:
            yield replace(field, hint="", sometimes=True)
        elif field.name not in {"points", "included"}:
            yield field


def _of_unit(batches: Sequence[ChoiceGroup], choices: Choices) -> Iterator[ChoiceGroup]:
    """Yield the batches reduced to the unit's reprimands, labelled with kind, day and state."""
    papers = [p for p in choices.reprimands_of(choices.one_unit) if p.season == choices.season]
    for batch in batches if choices.one_unit else ():
        in_batch = [p for p in papers if batch.heading.partition(" ")[2] == batch_named(p.batch)]
        if in_batch:
            yield batch._replace(names={paper.code: _label_with_state(paper) for paper in in_batch})


def _label_with_state(paper: ReprimandTold) -> str:
    paper_line, day = paper.document.printed, paper.document.date
    day_suffix = f" ngày {viet_day(day)}" if day and viet_day(day) not in paper_line else ""
    return f"{paper_line} ({names_of(ReprimandKind)[paper.kind]}{day_suffix}; {paper.standing})"


def _for_units(fields: Sequence[FormField], choices: Choices) -> Iterator[FormField]:
    """Yield a withdrawal's fields; ask for units only if the reprimand names several."""
    code = next((field.value for field in fields if field.name == "code"), "")
    for field in sorted(fields, key=lambda field: field.name not in {"code", "units"}):
        if field.name != "units":
            yield replace(field, label=_WITHDRAWING.get(field.name, field.label))
        elif len(units := choices.still_named(code)) > 1 or field.filled:
            names = choices.named_in_season(*dict.fromkeys([*units, *field.values]))
            yield replace(field, groups=(ChoiceGroup("", names),), sometimes=True)


def _fit_paper_fields(
    fields: Sequence[FormField], begins: str, form_input: Filled, choices: Choices
) -> tuple[FormField, ...]:
    """Return a form's or row's fields; if it can raise points, ask which reprimand that is for."""
    by_name = {field.name.removeprefix(begins): field for field in fields}
    if "for_other" not in by_name:
        return tuple(fields)
    unit, criterion = form_input.value(f"{begins}unit"), form_input.value(f"{begins}criterion")
    effects = [form_input.value(f"effects.{n}.unit") for n in form_input.rows("effects")]
    papers = choices.reprimands_of(unit or choices.one_unit, *effects)
    paper_fields = {name: field for name, field in by_name.items() if name in _OF_PAPERS}
    is_chosen = bool(unit or choices.one_unit)
    # The criterion of a row without a title can be changed without drawing the form anew.
    line = criterion if not begins or by_name["criterion"].kind == "hidden" else ""
    parts = [*of_raise(paper_fields, papers, line)]
    rows = paper_fields.get("reprimands")
    if rows is None:
        number_field = paper_fields.pop("cited_numbers", None)
        parts[:0] = (
            _by_number(number_field, papers if is_chosen else (), line) if number_field else ()
        )
    else:
        paper_fields.pop("cited_numbers", None)  # it also cites papers that no batch has brought
        is_free = _has_own_rows(form_input, begins, papers) or (
            begins and not (is_chosen and parts)
        )
        if not is_free:
            lines = FormField("", "select", "Tiêu chí", groups=choices.of("criterion"))
            parts[:0] = whose_points(
                papers, form_input, begins, criterion=line, lines=None if begins else lines,
                with_unit="effects" in by_name,
            )  # fmt: skip
        elif _movable(papers) or rows.filled:
            del paper_fields["reprimands"]
    replaced_names = {
        begins + name for name in (*paper_fields, *(["cited_numbers"] if rows is None else []))
    }
    other_fields = [field for field in fields if field.name not in replaced_names]
    if begins and not is_chosen:
        return (*other_fields, *(replace(part, seldom=True) for part in parts))
    after = {begins + name for name in ("points", "lines", "effects")}
    index = max(
        (n for n, field in enumerate(other_fields, 1) if field.name in after),
        default=len(other_fields),
    )
    index = len(other_fields) if begins else index
    return (*other_fields[:index], *asked_together(parts, f"{begins}whose-"), *other_fields[index:])


def _has_own_rows(form_input: Filled, begins: str, papers: Sequence[ReprimandTold]) -> bool:
    """Return whether a form names papers in other rows than `whose_points` draws now."""
    batches = dict(enumerate(paper.batch for paper in _movable(papers)))
    rows = {
        number: f"{begins}reprimands.{number}." for number in form_input.rows(f"{begins}reprimands")
    }
    return any(
        (form_input.value(row + GIVEN), form_input.value(f"{row}batch"))
        != (_PRESET_FIELDS, batches.get(number))
        for number, row in rows.items()
        if form_input.is_filled(row)
    )


def _by_number(field: FormField, papers: Sequence[ReprimandTold], line: str) -> list[FormField]:
    """Return the choice of a paper for an act that cites it by its number."""
    names = {}
    for paper in (p for p in papers if p.state == "UNAPPLIED" or _holds(p, line)):
        ref = paper.document
        for number in numbers_cited(f"{ref.number or ''}/{ref.symbol or ''}; {ref.printed}")[:1]:
            names[number] = _label_with_cost(paper)
    if field.value:
        names.setdefault(field.value, field.value)
    groups = (ChoiceGroup("", {"": "Không nêu", **names}),)
    label = "Văn bản phê bình, nhắc nhở"
    radio = replace(field, kind="radio", label=label, hint=_MEANS, groups=groups, seldom=False)
    return [radio] if names else []


def _movable(papers: Sequence[ReprimandTold]) -> list[ReprimandTold]:
    """Return the reprimands in force that are not applied yet, or still hold deducted points."""
    return [p for p in papers if p.state == "UNAPPLIED" or (p.state == "APPLIED" and p.points_most)]


def _holds(paper: ReprimandTold, criterion: str) -> bool:
    """Return whether a paper may hold points of a line; without a criterion, of any."""
    return any(line.most and criterion in {"", line.criterion} for line in paper.lines)


def _awaiting_reversal(papers: Sequence[ReprimandTold]) -> dict[str, ReprimandTold]:
    """Return the withdrawn papers that await a reversal, by the withdrawal's position."""
    return {str(p.withdrawal): p for p in papers if p.state == "WITHDRAWN_UNANSWERED"}


def _to_return(paper: ReprimandTold) -> list[LineCost]:
    """Return the deductions still to be given back for a withdrawn reprimand, in order."""
    return [line for code in paper.owed for line in paper.lines if line.criterion == code]


def _label_with_cost(paper: ReprimandTold, choices: Choices | None = None) -> str:
    """Return a paper with what it costs; with `choices`, also what its line has now."""
    figures = choices.figures if choices else {}
    now = [figures[n.criterion] for n in _to_return(paper) if n.criterion in figures][:1]
    cost = f"đang {paper.cost}" if paper.points_most else "chưa áp dụng"
    has = f"; tiêu chí {choices.has} {viet_whole(now[0])} điểm" if choices and now else ""
    return f"{paper.document.printed} ({plainly(cost)}{has})"
