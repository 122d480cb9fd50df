"""What forms ask about reprimands: an amount, whose points a step moves, and for which units.

The fields offer the papers of the unit concerned, and stay out of sight if it has none.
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
_KNOWN = "batch batch_season unit criterion"
"""What the desk fills into the row of a paper; the row counts once its box is ticked."""
_WITHDRAWING = {"code": "Văn bản bị thu hồi", "document": "Văn bản thu hồi"}
_ASKS = "Điểm đổi theo văn bản phê bình, nhắc nhở nào?"
_MEANS = "Hạ điểm là trừ theo văn bản đó; nâng điểm là trả lại điểm đã trừ."


def with_reprimands(
    fields: Sequence[FormField], filled: Filled, choices: Choices
) -> tuple[FormField, ...]:
    """Return the fields of an act's form, with those about reprimands fitted to its place."""
    if {"amount", "points"} <= {field.name for field in fields}:
        return tuple(_by_amount(fields, filled, choices))
    if choices.act == "reprimand.withdraw":
        return tuple(_for_units(fields, choices))
    fitted = [
        replace(
            field,
            rows=tuple(
                row._replace(
                    fields=_fitted(row.fields, f"{field.name}.{row.number}.", filled, choices)
                )
                for row in field.rows
            ),
        )
        for field in fields
    ]
    return _fitted(fitted, "", filled, choices)


def returned(choices: Choices, asked: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield for a new reversal the withdrawal that it answers, and what that paper holds."""
    owed = _unanswered(choices.reprimands_of(choices.one_unit))
    at = asked.get("withdrawal") or (next(iter(owed)) if len(owed) == 1 else "")
    if at in owed and "points" not in asked:
        yield "withdrawal", at
        yield from [("amount", viet_whole(n.lost)) for n in _to_return(owed[at])][:1]


def whose_points(
    papers: Sequence[ReprimandTold],
    filled: Filled,
    begins: str = "",
    *,
    criterion: str = "",
    lines: FormField | None = None,
    with_unit: bool = False,
    likely: Container[ReprimandTold] = (),
) -> Iterator[FormField]:
    """Yield a box and an amount for each paper whose points a decision can take or give back.

    The decision sets `criterion`; else `lines` asks for it. The `likely` papers are ticked.
    """
    for n, paper in enumerate(_movable(papers)):
        row = f"{begins}reprimands.{n}."
        held = [line.criterion for line in paper.lines if line.most]
        if criterion and held and criterion not in held:
            continue
        known = {
            GIVEN: _KNOWN, "batch": paper.batch, "batch_season": paper.season,
            "unit": paper.unit if with_unit else "",
            "criterion": criterion or (held[0] if len(held) == 1 else ""),
        }  # fmt: skip
        ticked = filled.value(f"{row}document") or (paper.code if paper in likely else "")
        does = "Trả lại, hoặc trừ thêm" if held else "Trừ"
        asked = [
            FormField(
                f"{row}document", "tick", f"{does} theo {_said(paper)}", value=ticked,
                values=(paper.code,),
            ),
            FormField(
                f"{row}amount", "points", f"{does} bao nhiêu điểm?",
                "Bỏ trống nếu điểm chỉ đổi vì văn bản này.", value=filled.value(f"{row}amount"),
                sometimes=True,
            ),
        ]  # fmt: skip
        if lines and not known["criterion"]:
            name, hint = f"{row}criterion", "Chỉ cần chọn khi đổi điểm nhiều tiêu chí."
            asked.append(replace(lines, name=name, hint=hint, value=filled.value(name)))
        yield from (FormField(row + name, "hidden", "", value=v) for name, v in known.items() if v)
        yield from (replace(one, faults=tuple(filled.faults.get(one.name, ()))) for one in asked)


def asked_together(parts: Sequence[FormField], begins: str = "") -> tuple[FormField, ...]:
    """Return some fields under the one question that they answer; nothing if there are none."""
    asks = FormField(f"{begins}reprimands", "record", _ASKS, parts=tuple(parts), sometimes=True)
    return (asks,) if parts else ()


def of_raise(
    fields: Mapping[str, FormField], papers: Sequence[ReprimandTold], criterion: str = ""
) -> Iterator[FormField]:
    """Yield the other answers for a raise: a paper that was withdrawn, or none of them."""
    holding = [p for p in papers if _holds(p, criterion)]
    if field := fields.get("withdrawals"):
        owed = {at: _said(paper) for at, paper in _unanswered(holding).items()}
        if names := {at: field.choices.get(at, at) for at in field.values} | owed:
            yield replace(field, kind="checks", hint="", groups=(ChoiceGroup("", names),))
    if holding or fields["for_other"].value == "1":
        yield replace(fields["for_other"], hint="Các văn bản vẫn bị trừ điểm như cũ.")


def ticked_in_vain(filled: Filled) -> dict[str, list[str]]:
    """Return a fault for each paper that is ticked, without an amount, beside a kept figure."""
    says = "điểm không đổi; hãy bỏ dấu văn bản này, hoặc ghi số điểm đã trừ theo nó"
    rows = (f"reprimands.{n}." for n in filled.rows("reprimands"))
    return {
        f"{row}document": [says]
        for row in rows
        if filled.value(row + GIVEN) == _KNOWN and filled.value(f"{row}document")
        if not filled.value(f"{row}amount").strip()
    }


def has_ticks(filled: Filled) -> bool:
    """Return whether a form offers papers by the boxes of `whose_points`."""
    return any(_KNOWN in values for values in filled.typed.values())


def with_whole_cuts(body: BaseModel, choices: Choices) -> BaseModel:
    """Return a decision in which the lone applied paper of a cut line takes the whole cut.

    The act takes more points for an applied paper only if their amount is stated.
    """
    given = dict(body)
    lines = given.get("effects") or given.get("lines") or ()

    def unit_of(row: Any) -> str:  # noqa: ANN401 — a line or a paper of any of these acts
        return str(getattr(row, "unit", choices.one_unit))

    def stated(cited: Any, among: Sequence[Any], lines: Sequence[Any]) -> Any:  # noqa: ANN401
        if cited.amount is not None or not lines:
            return cited
        unit = getattr(cited, "unit", unit_of(lines[0]))
        place = cited.batch_season or choices.season, cited.batch, cited.document
        papers = [p for p in choices.reprimands_of(unit) if (p.season, p.batch, p.code) == place]
        changed_lines = (
            line for line in lines if unit_of(line) == unit and line.seen not in {None, line.points}
        )
        moved = [
            line
            for line in changed_lines
            if cited.criterion in {None, line.criterion}
            if any(_holds(paper, line.criterion) for paper in papers)
        ]
        if len(moved) != 1 or (cut := moved[0].seen - moved[0].points) < 0:
            return cited
        code = moved[0].criterion
        beside = [
            c for c in among if getattr(c, "unit", unit) == unit and c.criterion in {None, code}
        ]
        whole = cited.model_copy(update={"amount": cut, "criterion": code})
        return whole if len(beside) == 1 else cited

    def filled_in(row: Any, lines: Sequence[Any]) -> Any:  # noqa: ANN401 — a body, or its line
        papers = tuple(stated(one, row.reprimands, lines) for one in row.reprimands)
        return row.model_copy(update={"reprimands": papers}) if papers else row

    if "reprimands" in given:
        whole: BaseModel = filled_in(body, lines)
        return whole
    return body.model_copy(update={"lines": tuple(filled_in(line, [line]) for line in lines)})


def _by_amount(
    fields: Sequence[FormField], filled: Filled, choices: Choices
) -> Iterator[FormField]:
    """Ask for the amount. The line's points show only if a table or an address has given them."""
    for field in sorted(fields, key=lambda one: one.name not in _FIRST):
        if field.name == "amount":
            hint = field.hint.partition(" Bắt buộc")[0]
            yield replace(field, required=not filled.value("points"), hint=hint)
            yield from (one for one in fields if one.name == "included")
        elif field.name == "withdrawal":
            owed = _unanswered(choices.reprimands_of(choices.one_unit))
            names = {at: _said(paper, choices) for at, paper in owed.items()}
            if chosen := filled.value(field.name):
                names.setdefault(chosen, field.choices.get(chosen, chosen))
            groups = (ChoiceGroup("", names),)
            asked = replace(field, kind="radio", label="Văn bản bị thu hồi", groups=groups)
            yield asked if names else field
        elif field.name == "document" and field.groups:
            yield replace(field, groups=tuple(_of_unit(field.groups, choices)) or field.groups)
        elif field.name == "points" and field.value:
            yield replace(field, hint="", sometimes=True)
        elif field.name not in {"points", "included"}:
            yield field


def _of_unit(batches: Sequence[ChoiceGroup], choices: Choices) -> Iterator[ChoiceGroup]:
    """Yield of some batches the papers that name the unit, each with its kind, day and state."""
    papers = [p for p in choices.reprimands_of(choices.one_unit) if p.season == choices.season]
    for batch in batches if choices.one_unit else ():
        own = [p for p in papers if batch.heading.partition(" ")[2] == batch_named(p.batch)]
        if own:
            yield batch._replace(names={paper.code: _described(paper) for paper in own})


def _described(paper: ReprimandTold) -> str:
    printed, day = paper.document.printed, paper.document.date
    dated = f" ngày {viet_day(day)}" if day and viet_day(day) not in printed else ""
    return f"{printed} ({names_of(ReprimandKind)[paper.kind]}{dated}; {paper.standing})"


def _for_units(fields: Sequence[FormField], choices: Choices) -> Iterator[FormField]:
    """Offer the units against which the chosen paper stands, if there is a choice."""
    code = next((field.value for field in fields if field.name == "code"), "")
    for field in sorted(fields, key=lambda one: one.name not in {"code", "units"}):
        if field.name != "units":
            yield replace(field, label=_WITHDRAWING.get(field.name, field.label))
        elif len(units := choices.still_named(code)) > 1 or field.filled:
            names = choices.named_in_season(*dict.fromkeys([*units, *field.values]))
            yield replace(field, groups=(ChoiceGroup("", names),), sometimes=True)


def _fitted(
    fields: Sequence[FormField], begins: str, filled: Filled, choices: Choices
) -> tuple[FormField, ...]:
    """Return the fields of a form or row; one that can raise a line asks whose points return."""
    named = {field.name.removeprefix(begins): field for field in fields}
    if "for_other" not in named:
        return tuple(fields)
    unit, criterion = filled.value(f"{begins}unit"), filled.value(f"{begins}criterion")
    effects = [filled.value(f"effects.{n}.unit") for n in filled.rows("effects")]
    papers = choices.reprimands_of(unit or choices.one_unit, *effects)
    own = {name: field for name, field in named.items() if name in _OF_PAPERS}
    is_chosen = bool(unit or choices.one_unit)
    # The criterion of a row without a title can be changed without drawing the form anew.
    line = criterion if not begins or named["criterion"].kind == "hidden" else ""
    parts = [*of_raise(own, papers, line)]
    rows = own.get("reprimands")
    if rows is None:
        cited = own.pop("cited_numbers", None)
        parts[:0] = _by_number(cited, papers if is_chosen else (), line) if cited else ()
    else:
        own.pop("cited_numbers", None)  # it also cites papers that no batch has brought
        is_free = _has_own_rows(filled, begins, papers) or (begins and not (is_chosen and parts))
        if not is_free:
            lines = FormField("", "select", "Tiêu chí", groups=choices.of("criterion"))
            parts[:0] = whose_points(
                papers, filled, begins, criterion=line, lines=None if begins else lines,
                with_unit="effects" in named,
            )  # fmt: skip
        elif _movable(papers) or rows.filled:
            del own["reprimands"]
    gone = {begins + name for name in (*own, *(["cited_numbers"] if rows is None else []))}
    kept = [field for field in fields if field.name not in gone]
    if begins and not is_chosen:
        return (*kept, *(replace(part, seldom=True) for part in parts))
    after = {begins + name for name in ("points", "lines", "effects")}
    at = max((n for n, field in enumerate(kept, 1) if field.name in after), default=len(kept))
    at = len(kept) if begins else at
    return (*kept[:at], *asked_together(parts, f"{begins}whose-"), *kept[at:])


def _has_own_rows(filled: Filled, begins: str, papers: Sequence[ReprimandTold]) -> bool:
    """Return whether a form names papers in other rows than `whose_points` draws now."""
    batches = dict(enumerate(paper.batch for paper in _movable(papers)))
    rows = {n: f"{begins}reprimands.{n}." for n in filled.rows(f"{begins}reprimands")}
    return any(
        (filled.value(row + GIVEN), filled.value(f"{row}batch")) != (_KNOWN, batches.get(n))
        for n, row in rows.items()
        if filled.is_filled(row)
    )


def _by_number(field: FormField, papers: Sequence[ReprimandTold], line: str) -> list[FormField]:
    """Return the choice of a paper for an act that cites it by its number."""
    names = {}
    for paper in (p for p in papers if p.state == "UNAPPLIED" or _holds(p, line)):
        ref = paper.document
        for number in numbers_cited(f"{ref.number or ''}/{ref.symbol or ''}; {ref.printed}")[:1]:
            names[number] = _said(paper)
    if field.value:
        names.setdefault(field.value, field.value)
    groups = (ChoiceGroup("", {"": "Không nêu", **names}),)
    label = "Văn bản phê bình, nhắc nhở"
    asked = replace(field, kind="radio", label=label, hint=_MEANS, groups=groups, seldom=False)
    return [asked] if names else []


def _movable(papers: Sequence[ReprimandTold]) -> list[ReprimandTold]:
    """Return the papers that stand, and are yet to be applied or hold points."""
    return [p for p in papers if p.state == "UNAPPLIED" or (p.state == "APPLIED" and p.points_most)]


def _holds(paper: ReprimandTold, criterion: str) -> bool:
    """Return whether a paper may hold points of a line; without a criterion, of any."""
    return any(line.most and criterion in {"", line.criterion} for line in paper.lines)


def _unanswered(papers: Sequence[ReprimandTold]) -> dict[str, ReprimandTold]:
    return {str(p.withdrawal): p for p in papers if p.state == "WITHDRAWN_UNANSWERED"}


def _to_return(paper: ReprimandTold) -> list[LineCost]:
    """Return the lines that a withdrawn paper still owes, in the order in which it owes them."""
    return [line for code in paper.owed for line in paper.lines if line.criterion == code]


def _said(paper: ReprimandTold, choices: Choices | None = None) -> str:
    """Return a paper with what it costs; with `choices`, also what its line has now."""
    figures = choices.figures if choices else {}
    now = [figures[n.criterion] for n in _to_return(paper) if n.criterion in figures][:1]
    cost = f"đang {paper.cost}" if paper.points_most else "chưa áp dụng"
    has = f"; tiêu chí {choices.has} {viet_whole(now[0])} điểm" if choices and now else ""
    return f"{paper.document.printed} ({plainly(cost)}{has})"
