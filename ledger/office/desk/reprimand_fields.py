"""What forms ask about reprimands: an amount, whose points a step moves, and for which units.

The fields offer the papers of the unit concerned, and stay out of sight if it has none.
"""

from collections.abc import Container, Iterator, Mapping, Sequence
from dataclasses import replace

from ledger.kernel.values import numbers_cited, viet_whole
from ledger.office.desk.choices import ChoiceGroup, Choices
from ledger.office.desk.form_fields import GIVEN, Filled, FormField
from ledger.questions.scoring.reprimand_states import ReprimandView

_OF_PAPERS = frozenset({"reprimands", "withdrawals", "for_other", "cited_numbers"})
_FIRST = frozenset({"criterion", "batch", "document", "withdrawal", "amount", "points"})
_KNOWN = "batch batch_season unit criterion"
"""What the desk fills into the row of a paper; the row counts once its box is ticked."""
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
        yield from [("amount", viet_whole(n.lost)) for n in owed[at].lines if n.most][:1]


def whose_points(
    papers: Sequence[ReprimandView],
    filled: Filled,
    begins: str = "",
    *,
    criterion: str = "",
    lines: FormField | None = None,
    with_unit: bool = False,
    likely: Container[ReprimandView] = (),
) -> Iterator[FormField]:
    """Yield a box and an amount for each paper whose points a decision can take or give back.

    The decision sets `criterion`; else `lines` asks for it. The `likely` papers are ticked.
    """
    for n, paper in enumerate(_movable(papers)):
        row, held = (
            f"{begins}reprimands.{n}.",
            [line.criterion for line in paper.lines if line.most],
        )
        if criterion and held and criterion not in held:
            continue
        known = {
            GIVEN: _KNOWN, "batch": paper.batch, "batch_season": paper.season,
            "unit": paper.unit if with_unit else "",
            "criterion": criterion or (held[0] if len(held) == 1 else ""),
        }  # fmt: skip
        ticked = filled.value(f"{row}document") or (paper.code if paper in likely else "")
        does = f"Trả lại điểm theo {_said(paper)}" if held else f"Trừ theo {_said(paper)}"
        asked = [
            FormField(f"{row}document", "tick", does, value=ticked, values=(paper.code,)),
            FormField(
                f"{row}amount", "points", f"{'Trả lại' if held else 'Trừ'} bao nhiêu điểm?",
                "Bỏ trống nếu bằng cả mức thay đổi.", value=filled.value(f"{row}amount"),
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
    fields: Mapping[str, FormField], papers: Sequence[ReprimandView], criterion: str = ""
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
        elif field.name == "points" and field.value:
            yield replace(field, hint="", sometimes=True)
        elif field.name not in {"points", "included"}:
            yield field


def _for_units(fields: Sequence[FormField], choices: Choices) -> Iterator[FormField]:
    """Offer the units against which the chosen paper stands, if there is a choice."""
    code = next((field.value for field in fields if field.name == "code"), "")
    for field in sorted(fields, key=lambda one: one.name not in {"code", "units"}):
        if field.name != "units":
            yield replace(field, label="Văn bản bị thu hồi") if field.name == "code" else field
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


def _has_own_rows(filled: Filled, begins: str, papers: Sequence[ReprimandView]) -> bool:
    """Tell whether a form names papers in other rows than `whose_points` draws now."""
    batches = dict(enumerate(paper.batch for paper in _movable(papers)))
    rows = {n: f"{begins}reprimands.{n}." for n in filled.rows(f"{begins}reprimands")}
    return any(
        (filled.value(row + GIVEN), filled.value(f"{row}batch")) != (_KNOWN, batches.get(n))
        for n, row in rows.items()
        if filled.is_filled(row)
    )


def _by_number(field: FormField, papers: Sequence[ReprimandView], line: str) -> list[FormField]:
    """Return the choice of a paper for an act that cites it by its number."""
    names = {}
    for paper in (p for p in papers if p.state == "UNAPPLIED" or _holds(p, line)):
        ref = paper.document
        for number in numbers_cited(f"{ref.number or ''}/{ref.symbol or ''}; {ref.printed}")[:1]:
            names[number] = _said(paper)
    if field.value:
        names.setdefault(field.value, field.value)
    groups = (ChoiceGroup("", {"": "Không nêu", **names}),)
    asked = replace(field, kind="radio", label="Văn bản", hint=_MEANS, groups=groups, seldom=False)
    return [asked] if names else []


def _movable(papers: Sequence[ReprimandView]) -> list[ReprimandView]:
    """Return the papers that stand, and are yet to be applied or hold points."""
    return [p for p in papers if p.state == "UNAPPLIED" or (p.state == "APPLIED" and p.points_most)]


def _holds(paper: ReprimandView, criterion: str) -> bool:
    """Tell whether a paper may hold points of a line; without a criterion, of any."""
    return any(line.most and criterion in {"", line.criterion} for line in paper.lines)


def _unanswered(papers: Sequence[ReprimandView]) -> dict[str, ReprimandView]:
    return {str(p.withdrawal): p for p in papers if p.state == "WITHDRAWN_UNANSWERED"}


def _said(paper: ReprimandView, choices: Choices | None = None) -> str:
    """Return a paper with what it costs; with `choices`, also what its line has now."""
    figures = choices.figures if choices else {}
    now = [figures[n.criterion] for n in paper.lines if n.most and n.criterion in figures][:1]
    cost = f"đang {paper.cost}" if paper.points_most else "chưa áp dụng"
    has = "".join(f"; tiêu chí đang có {viet_whole(points)} điểm" for points in now)
    return f"{paper.document.printed} ({cost}{has})"
