"""Compare the awards that a summary table proposes with its totals, and with rules if given.

A summary table is an office's spreadsheet with a row for each unit. Without rules, the check finds
units that were passed over: they scored more than a unit that is proposed for a higher award. With
rules, it also checks thresholds, grades and quotas.

A form is a class of award, such as a flag or a certificate. An award's quota in one cluster is its
`number` of "places", and the units that rank high enough to get one are `inside`. A row's merit is
the figure by which it is ranked. `row.words[name]` is a cell's (column index, text).
"""

from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import date
from decimal import Decimal
from functools import cache
from hashlib import sha256
from typing import NamedTuple

from ledger.importing.summary_check.findings import (
    CellFindingKind,
    CheckedSummary,
    RelationEvidence,
    format_exact,
)
from ledger.importing.summary_check.ranks import by_cluster, by_sheet, group_rows, list_names
from ledger.importing.summary_check.sums import scale_in
from ledger.kernel import patterns as re
from ledger.kernel.refusals import Invalid
from ledger.rulebook.case import Facts
from ledger.rulebook.construction import SourcePaper
from ledger.rulebook.placing import Entrant, Placing, fill_places, places_among
from ledger.rulebook.quota import Candidate, places
from ledger.rulebook.regulation import AwardRule, ClauseText, Regulation, ScaleRule
from ledger.tables.answers import Answers
from ledger.tables.cells import BadCell, points
from ledger.tables.faults import printable_excerpt
from ledger.tables.headings import normalised_text
from ledger.tables.proposals import award_named
from ledger.tables.shorthand import AWARD_BEGINS, split_items
from ledger.tables.summary.rows import SummaryRow

TYPED_RULES_ID = "moc-da-go"
"""The id of an ad hoc regulation that is built from thresholds which the user typed in."""
_FORMS = [
    re.compile(rf"\b(?:{form})\b")
    for form in ("huân chương", "cờ|co thi dua", "bằng khen|bang khen|bk", "giấy khen|giay khen|gk")
]
"""Patterns for the forms of award, highest first, whoever grants them. Used without rules."""
# A note that is empty, or only names the unit as head or deputy, and so explains nothing.
_NO_REASON = re.compile("(?:don vi )?(?:(?:cum|khoi) (?:truong|pho))?")


class TypedAward(NamedTuple):
    """An award with its least total, and how many units of a cluster may get it."""

    name: str
    threshold: Decimal | None = None
    places: int | None = None


def typed_award(name: str, threshold: str = "", number: str = "") -> TypedAward:
    """Parse an award that the user typed. Raises Invalid, naming every part that is unreadable."""
    faults = [] if name.strip() else ["chưa ghi tên mức khen thưởng"]
    least = None
    try:
        least = points(threshold, Answers(decimal=",")) if threshold.strip() else None
    except BadCell:
        faults.append(
            f"mốc điểm «{printable_excerpt(threshold)}» không phải là số như 90 hoặc 92,5"
        )
    number = number.strip()
    if not re.fullmatch("[0-9]{0,4}", number):
        faults.append(f"số lượng «{printable_excerpt(number)}» không phải là số như 2")
    if faults:
        raise Invalid("; ".join(faults))
    return TypedAward(" ".join(name.split()), least, int(number) if number else None)


def typed_rules(awards: Iterable[TypedAward]) -> Regulation:
    """Return rules that have only these awards, the one with the highest threshold first."""
    ladder = sorted(awards, key=lambda award: -(award.threshold or 0))
    rungs = (AwardRule(clause="1", code=f"A{n}", **a._asdict()) for n, a in enumerate(ladder))
    return Regulation(
        id=TYPED_RULES_ID, title="các mốc đã gõ", valid_from=date.min, awards=tuple(rungs),
        paper=SourcePaper(issuer="", symbol="", year=date.min.year, subject=""),
        scale=ScaleRule(clause="1", total="CRITERIA"), clauses=(ClauseText(id="1"),),
        digest=sha256(repr(ladder).encode()).hexdigest(),
    )  # fmt: skip


def check_awards(summary: CheckedSummary) -> None:
    """Find the awards that pass over a better unit, in its cluster or else in the whole table."""
    rows = [*summary.totals]
    clusters = group_rows(rows, by_cluster)
    findings = [finding for group in clusters for finding in _find_passed_over(summary, group)]
    if summary.is_ranked_overall:
        overall = [
            finding
            for group in group_rows(rows, by_sheet)
            for finding in _find_passed_over(summary, group)
        ]
        # If every cluster has awards, compare across clusters only if that finds no more faults.
        is_shared_out = all(any(row.text_in("award") for row in group) for group in clusters)
        if not is_shared_out or _count_faults(overall) <= _count_faults(findings):
            findings = overall
    first_by_row = {finding.row: finding for finding in reversed(findings)}
    for row, kind, says in first_by_row.values():
        column, _ = row.words["award"]
        question = "Có phải ô trống là không được đề nghị không?"
        # If the file may hide merged cells, ask the user whether a blank cell means "no award".
        grounds = RelationEvidence(
            is_stated=kind != "PASSED_OVER" or not row.table.sheet.marks.hides_merges
        )
        if summary.confirm_relation(
            grounds, row.table, column, "ô đề nghị để trống có thể là ô gộp", question
        ):
            summary.add_finding(kind, row, column, says)


class _Finding(NamedTuple):
    row: SummaryRow
    kind: CellFindingKind
    says: str


def _count_faults(findings: Iterable[_Finding]) -> int:
    return len({finding.row for finding in findings if finding.kind != "TIE"})


def _find_passed_over(summary: CheckedSummary, rows: Sequence[SummaryRow]) -> Iterator[_Finding]:
    """Yield a finding for each unit that is proposed for an award ahead of a better or equal one.

    If N units hold a form of award or a higher one, they should be the N best.
    """
    forms = {row: _form_rank(row.text_in("award")) for row in rows if row.text_in("award")}
    keys = {row: str(n) for n, row in enumerate(rows)}
    totals, merits = summary.totals, summary.merits

    def order(row: SummaryRow) -> Decimal:
        return -merits[row]

    # An unrecognised award counts only in the last round, which compares any award with none.
    unrecognised_form = len(_FORMS)
    for form in sorted({*forms.values(), unrecognised_form}):
        holders = [row for row, own_form in forms.items() if own_form <= form]
        others = [row for row in rows if row not in forms or form < forms[row] < unrecognised_form]
        others.sort(key=order)
        contest = [Candidate(keys[row], merits[row]) for row in (*holders, *others)]
        inside = {*places(contest, len(holders)).inside}
        without_reason = [
            row for row in others if _NO_REASON.fullmatch(normalised_text(row.text_in("reason")))
        ]
        for row in (row for row in holders if keys[row] not in inside):
            has = f"được đề nghị {row.text_in('award')} với {format_exact(totals[row])} điểm"
            # `others` is sorted best first, so the units that beat this row are a prefix of it.
            better = others[: bisect_left(others, order(row), key=order)]
            if passed_over := without_reason[: bisect_left(without_reason, order(row), key=order)]:
                lower = "chỉ được mức thấp hơn" if passed_over[0] in forms else "không được"
                says = f"{has}, trong khi {list_names(passed_over, totals)} {lower}"
                yield _Finding(row, "PASSED_OVER", says)
            elif better:  # each of them has a note that gives a reason
                note = f"ghi chú: «{better[0].text_in('reason')}»"
                says = f"{has}, thay cho {list_names(better, totals)}; {note}"
                yield _Finding(row, "EXPLAINED", says)
            elif equals := others[: bisect_right(others, order(row), key=order)]:
                yield _Finding(row, "TIE", f"{has}, bằng điểm {list_names(equals)} ở suất cuối")


def _form_rank(award: str) -> int:
    """Return an award's index in `_FORMS`, 0 being the highest; past the end if it is unknown."""
    return next((n for n, form in enumerate(_FORMS) if form.search(award.casefold())), len(_FORMS))


def check_rules(summary: CheckedSummary, rules: Regulation) -> None:
    """Find grades and awards that the rules forbid. Conditions that no table shows count as met."""
    names = {award.code: award.name for award in rules.awards}
    code_of = cache(lambda text: award_named(text, awards=names))
    gaps = dict.fromkeys(_uncheckable_requirements(rules))
    summary.scale = _scale(summary, rules)
    for rows in group_rows(summary.totals, by_cluster):
        entrants = {
            row: Entrant(str(index), Facts("", summary.totals[row], scale=summary.scale))
            for index, row in enumerate(rows)
        }
        placing = fill_places([*entrants.values()], rules)
        _set_allowed(summary, entrants, placing, rules)
        proposals: dict[str | None, list[SummaryRow]] = {}
        for row in rows:
            for text in split_items(row.text_in("award"), AWARD_BEGINS):
                proposals.setdefault(code_of(text), []).append(row)
                if not code_of(text):
                    says = f"chưa soát được đề nghị «{text}», vì quy định không có mức nào như vậy"
                    summary.add_finding("UNMATCHED", row, row.words["award"][0], says)
        for code, slots in placing.awards.items():
            is_at_stake = code in proposals or slots.inside or slots.unnumbered
            if slots.number is None and is_at_stake:  # the quota is unknown, so it goes unchecked
                gaps[f"số lượng {names[code]}: chưa biết mỗi cụm, khối có mấy suất"] = None
            holders = {row: entrants[row] for row in proposals.get(code, ())}
            _check_award(summary, holders, code, placing, rules)
    summary.unchecked += gaps


def _scale(summary: CheckedSummary, rules: Regulation) -> Decimal | None:
    """Return the regulation's scale, or the table's if that is at least double or at most half.

    A smaller difference is put down to bonus points.
    """
    table_scale, rule_scale = scale_in(summary.summary.rows[0].table), rules.scale.total
    if not isinstance(rule_scale, Decimal):
        return table_scale
    if not table_scale or rule_scale / 2 < table_scale < rule_scale * 2:
        return rule_scale
    says = (
        f"bảng có thang {format_exact(table_scale)}, quy định có thang {format_exact(rule_scale)}"
    )
    summary.assumptions.append(f"{says}; các mốc điểm được tính theo tỷ lệ")
    return table_scale


def _check_award(
    summary: CheckedSummary,
    holders: Mapping[SummaryRow, Entrant],
    code: str,
    placing: Placing,
    rules: Regulation,
) -> None:
    """Find the units proposed for an award that miss its conditions or exceed its quota."""
    number = placing.awards[code].number
    inside = {*places_among([*holders.values()], code, number, (), rules).inside}
    for row, entrant in holders.items():
        column, verdict = row.words["award"][0], placing.grounds[entrant.unit].verdict(code)
        for unmet in (finding for finding in verdict.findings if finding.effect == "UNMET"):
            clause = "" if rules.id == TYPED_RULES_ID else f" ({rules.citation(unmet.clause)})"
            summary.add_finding(
                "RULES", row, column, f"{unmet.says[0].lower()}{unmet.says[1:]}{clause}"
            )
        if entrant.unit not in inside:
            says = f"có {len(holders)} đề nghị {rules.award_name(code)}, quá {number} suất"
            summary.add_finding("RULES", row, column, says)


def _set_allowed(
    summary: CheckedSummary,
    entrants: Mapping[SummaryRow, Entrant],
    placing: Placing,
    rules: Regulation,
) -> None:
    """Store the grade and awards that the rules give each row; report a higher stated grade."""
    rows = {entrant.unit: row for row, entrant in entrants.items()}
    summary.allowed |= {row: [] for row in entrants}
    grades = {normalised_text(grade.name): n for n, grade in enumerate(rules.grades)}
    for unit, verdict in placing.grades.items():
        row, best = rows[unit], rules.grade_rank.get(verdict.highest or "", len(grades))
        top_grade = [grade.name for grade in rules.grades[best:][:1]]
        summary.allowed[row] += top_grade
        if grades.get(normalised_text(row.text_in("grade")), best) < best:
            says = f"xếp loại «{row.text_in('grade')}», nhưng theo quy định "
            says += f"chỉ đến «{top_grade[0]}»" if top_grade else "không được xếp loại"
            summary.add_finding("RULES", row, row.words["grade"][0], says)
    for code, slots in placing.awards.items():
        for unit in (*slots.inside, *slots.contending):
            tie = " (ngang điểm ở suất cuối)" if unit in slots.contending and slots.tied else ""
            summary.allowed[rows[unit]].append(rules.award_name(code) + tie)


def _uncheckable_requirements(rules: Regulation) -> Iterator[str]:
    """Yield a note for each requirement of the rules that a summary has no data to check."""
    conduct = rules.shortcomings, rules.discipline_forms, rules.prosecution
    requirements = {
        "xếp loại tổ chức đảng": rules.party_levels,
        "khuyết điểm, kỷ luật": any(conduct),
        "thanh tra, vụ việc chưa kết luận": rules.deferrals or rules.matters,
        "tỷ lệ phiếu bầu": any(a.ballot_percent or a.cluster_ballot_percent for a in rules.awards),
        "tiêu chí bị 0 điểm": any(grade.no_zero for grade in rules.grades),
        "các điều kiện khác của quy định": rules.conditions,
    }
    yield from (f"{label}: bảng không có" for label, is_asked in requirements.items() if is_asked)
