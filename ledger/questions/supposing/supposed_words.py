"""The answer of a what-if in one or two sentences, with which pages and the terminal begin."""

from ledger.journal.regulations import Regulations
from ledger.kernel.values import viet
from ledger.questions.supposing.what_if import Supposition, UnitSupposed
from ledger.rulebook.regulation import Regulation


def changed_units(answer: Supposition, regulations: Regulations) -> list[UnitSupposed]:
    """Return the units whose total, rank or a conclusion would differ; the highest award first."""

    def weight(unit: UnitSupposed) -> tuple[int, bool]:
        rules = regulations.by_id(unit.after.regulation)
        ranks = {**rules.rank, **rules.grade_rank}
        highest = min((ranks.get(code, 0) for code in unit.shift.at_stake), default=len(ranks))
        return highest, unit.before.figure == unit.after.figure

    differing = (u for u in answer.units if u.reads_otherwise or u.before.figure != u.after.figure)
    return sorted(differing, key=weight)


def supposition_said(answer: Supposition, regulations: Regulations) -> list[str]:
    """Return in Vietnamese what happens to the unit most affected, and to its rival for an award.

    Units are named by their codes, and the sentences have no full stop.
    """
    units = changed_units(answer, regulations)
    if not units:
        return ["Tổng điểm, thứ hạng và kết luận về các đơn vị vẫn như hiện nay"]
    rivals = [unit for unit in units[1:] if unit.shift.at_stake]
    return [_unit_said(unit, regulations) for unit in (units[0], *rivals[:1])]


def _unit_said(unit: UnitSupposed, regulations: Regulations) -> str:
    shift, now, supposed = unit.shift, unit.before.figure, unit.after.figure
    parts = []
    if supposed != now:
        instead = "" if now is None else f" thay vì {viet(now)}"
        parts.append("chưa có điểm" if supposed is None else f"có {viet(supposed)} điểm{instead}")
    if shift.rank and shift.rank != shift.rank_before:
        parts.append(f"đứng thứ {shift.rank}")
    rules, other = (regulations.by_id(side.regulation) for side in (unit.before, unit.after))
    if awards := _awards_said(unit, rules, other):
        return f"{unit.unit} {', '.join([*parts, *awards])}"
    conclusions = (
        f"{name}: {would[0].lower()}{would[1:]}"
        for name, was, would in unit.in_words()
        if was != would and not (unit.after.place and would == unit.after.place.says)
    )
    rest = next(conclusions, "khen thưởng, xếp loại không đổi")
    return f"{unit.unit} {', '.join(parts)}; {rest}" if parts else f"{unit.unit}, {rest}"


def _awards_said(unit: UnitSupposed, rules: Regulation, other: Regulation) -> list[str]:
    """Return the awards and the grade that a unit would win, lose or be tied for."""
    shift, now, supposed = unit.shift, unit.shift.before, unit.shift.after
    gains = ", ".join(map(other.award_label, shift.gains))
    lost = (code for code in (*shift.loses, *now.tied) if code not in supposed.reach)
    loses = ", ".join(map(rules.award_label, lost))
    said = []
    if gains:
        said.append(f"được xét {gains}{loses and f' thay vì {loses}'}")
    elif loses:
        said.append(f"không còn được xét {loses}")
    if tied := [code for code in supposed.tied if code not in now.tied]:
        said.append(f"ngang điểm ở suất cuối {other.award_label(tied[0])}")
    if supposed.grade != now.grade:
        said += (f"đạt loại «{g.name}»" for g in other.grades if g.code == supposed.grade)
    return said
