"""Tariffs (mức trừ điểm): what a reprimand, a discipline or a late report costs.

The ledger only proposes these points; a person applies them. Each function returns the row of the
regulation that applies, or None where the matter costs nothing.
"""

from decimal import Decimal

from ledger.rulebook.regulation import DISCIPLINES, DisciplineForm, Regulation, Tariff

REPORT_DUTIES = frozenset({"MODELS", "SELF_SCORE", "REPORT_HALF_YEAR", "REPORT_YEAR"})
"""The duties whose lateness is that of a report."""
TARIFF_LINE = "TRU-QD"
"""The code of the criterion that a regulation adds for deductions; a unit's table may omit it."""
TARIFF_NAME = "Điểm trừ theo quy định"
_WEIGHT = {None: -1} | {form: weight for weight, form in enumerate(DISCIPLINES)}
"""The severity of each form of discipline; a row without a form ranks below all."""


def reprimand_tariff(rules: Regulation, kind: str = "PHE_BINH") -> Tariff | None:
    """Return the tariff for one written reprimand, or for a reminder (`kind` NHAC_NHO).

    A reminder without a row of its own costs as much as a reprimand.
    """
    rows = {row.on: row for row in reversed(rules.tariffs)}
    return (rows.get("REMINDER") if kind == "NHAC_NHO" else None) or rows.get("REPRIMAND")


def reprimand_price(rules: Regulation, kind: str) -> Decimal:
    """Return the points, not negative, that a reprimand or a reminder costs; 0 without a tariff."""
    tariff = reprimand_tariff(rules, kind)
    return abs(tariff.points) if tariff else Decimal(0)


def discipline_tariff(
    rules: Regulation, form: DisciplineForm, *, leader: bool, chief: bool = False
) -> Tariff | None:
    """Return the tariff for one disciplinary measure, or None.

    `chief` means that the person is the unit's chief or a deputy. A form of discipline without
    a row uses that of the next lighter form, and a row without a form covers every form. If
    rows for several categories of staff apply, the largest deduction counts.
    """
    covers_person = {"ANYONE": True, "LEADERS": leader or chief, "CHIEFS": chief}
    rows = [r for r in rules.tariffs if r.on == "DISCIPLINE" and _WEIGHT[r.form] <= _WEIGHT[form]]
    rows.sort(key=lambda row: _WEIGHT[row.form])
    heaviest_by_category = {row.who: row for row in rows if covers_person[row.who]}
    return max(heaviest_by_category.values(), key=lambda row: abs(row.points), default=None)


def late_report_tariff(rules: Regulation, days: int) -> Tariff | None:
    """Return the tariff for one report that is so many days late."""
    rows = [r for r in rules.tariffs if r.on == "LATE_REPORT" and max(r.from_days or 1, 1) <= days]
    return max(rows, key=lambda row: row.from_days or 1, default=None)


def tariff_line_name(rules: Regulation) -> str | None:
    """Return the name of the line that takes tariffs off the total; None if there can be none."""
    if not (rules.tariffs and "penalty" in {*rules.scale.leaf_types} & {*rules.scale.outside}):
        return None
    clauses = dict.fromkeys(rules.citation(row.clause) for row in rules.tariffs)
    return f"{TARIFF_NAME} ({', '.join(clauses)})"
