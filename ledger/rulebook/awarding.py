"""Find where the steps towards a unit's award (trình tự khen thưởng) broke the rules.

The usual steps are nomination by the unit's cluster, an award file (dossier), a check of the legal
standards, publication, the council's ballot, the proposal and the grant. For example, a flag that
was proposed without a recorded ballot gives NO_BALLOT.

Decisions made outside the ledger are recorded even if they break the rules (R-26). The function
`contradictions` names each broken rule with its clause. It never prevents a command.
"""

from collections.abc import Collection, Iterable
from typing import Literal, NamedTuple, get_args

from ledger.english.phrases import phrase
from ledger.kernel.topics import ClauseAbout, clause_about
from ledger.rulebook.regulation import AwardRule, Regulation, Step, regulation

STANDARD = clause_about("award.standards")
CONDITION = clause_about("award.conditions")
QUOTA_CLAUSE = clause_about("award.quota")
FILE_CLAUSE = clause_about("award.file")
PROPOSAL = clause_about("award.propose")
NOMINATION = clause_about("award.nominate")


ContradictionCode = Literal[
    "AGAINST_RULES",
    "NO_STANDARDS",
    "STANDARDS_UNMET",
    "NO_BALLOT",
    "BALLOT_UNMET",
    "NOT_PUBLISHED",
    "NOT_NOMINATED",
    "NOT_PROPOSED",
    "OVER_QUOTA",
    "NO_FILE",
    "FILE_INCOMPLETE",
    "FILE_RETURNED",
    "FILE_LATE",
    "NEEDS_TITLE",
    "NOT_IN_REGULATION",
    "CLUSTER_BALLOT_UNMET",
    "OUTSIDE_PLACES",
]

STEP_NAMES: dict[str, str] = {
    "NOT_NOMINATED": phrase("suy tôn"),
    "NO_FILE": phrase("hồ sơ"),
    "NO_STANDARDS": phrase("thẩm định tiêu chuẩn"),
    "NOT_PUBLISHED": phrase("công khai"),
    "NO_BALLOT": phrase("Hội đồng bỏ phiếu"),
    "NOT_PROPOSED": phrase("trình khen"),
}
"""Maps the code for a missing step to its name, for steps that an office may leave unrecorded."""


class AwardCase(NamedTuple):
    """The progress of one unit towards one award (`level`).

    `granted` is true for a grant that is not cancelled. `against_rules` holds the positions of
    commands that went against the eligibility verdict. A fact is None if nothing was recorded
    about it. `asks_for_file` is true if the annual guidance names documents or a deadline.
    `units_over_quota` is the number of units by which the cluster exceeds this award's quota.

    `lowered` means that the unit was nominated for a higher award and downgraded to this one
    (B.III.1.2-3), and `proposed_higher` that it was also proposed for that higher one.
    `was_nominated` means that its proposal or grant followed a nomination, which still counts
    although the unit is now nominated for another award.
    """

    level: str
    nominated: bool = False
    proposed: bool = False
    granted: bool = False
    against_rules: tuple[int, ...] = ()
    standards_met: bool | None = None
    ballot_met: bool | None = None
    published: bool = False
    asks_for_file: bool = False
    file: Literal["COMPLETE", "INCOMPLETE", "RETURNED"] | None = None
    file_late: bool = False
    units_over_quota: int = 0
    lowered: bool = False
    proposed_higher: bool = False
    voided_positions: tuple[int, ...] = ()
    """The positions of events that those verdicts depended on, and that were voided since."""
    proposed_awards: frozenset[str] = frozenset()
    granted_awards: frozenset[str] = frozenset()
    """The awards of the same year that the unit is proposed for, and those that it was granted."""
    cluster_ballot_met: bool | None = None
    no_slot_reason: str | None = None
    """Why the unit's place in its cluster does not give it this award, in Vietnamese."""
    unrecorded_steps: Collection[str] = ()
    """The codes of the steps that the ledger has for no unit of the cluster."""
    was_nominated: bool = False


class Contradiction(NamedTuple):
    """A broken rule, its clause, and a Vietnamese message (`says`) with its translation."""

    code: ContradictionCode
    clause: str | None
    says: str
    positions: tuple[int, ...] = ()
    serious: bool = True
    """False if it only reports a step that the ledger has for no unit of the cluster."""


def describe_unrecorded_steps(codes: Collection[str], steps: dict[str, str] = STEP_NAMES) -> str:
    """Return the sentence that the ledger lacks some steps.

    >>> describe_unrecorded_steps({"NOT_PROPOSED", "NOT_NOMINATED"})
    'Chưa ghi nhận trong sổ: suy tôn, trình khen'
    """
    names = [name for code, name in steps.items() if code in codes]
    return phrase("Chưa ghi nhận trong sổ: {steps}", steps=names)


def steps_for_award(rules: Regulation, level: str) -> tuple[Step, ...]:
    """Return the steps that people are reminded of for an award.

    Under the shipped regulations a council is offered all of them for every award.
    """
    award = rules.award(level)
    if award is None:
        return ()
    return get_args(Step) if rules.is_shipped else award.before


def describe_voided_grounds(positions: Iterable[int]) -> str:
    """Return a message suffix that names a verdict's voided events; empty if there are none.

    >>> describe_voided_grounds([12])
    '; căn cứ ở sự kiện số 12 đã được tuyên bố ghi nhầm, nay không còn'
    """
    numbers = sorted(set(positions))
    text = phrase(
        "; căn cứ ở sự kiện số {numbers} đã được tuyên bố ghi nhầm, nay không còn", numbers=numbers
    )
    return text if numbers else ""


def contradictions(case: AwardCase, rules: Regulation | None = None) -> tuple[Contradiction, ...]:
    """Return what contradicts the rules in a case, in the order of the guidance (R-25, R-26).

    A step is missed only if the regulation puts it before the award.

    >>> [c.code for c in contradictions(AwardCase("CITY_FLAG", nominated=True, proposed=True))]
    ['NO_STANDARDS', 'NO_BALLOT', 'NOT_PUBLISHED']
    >>> contradictions(AwardCase("CITY_FLAG", nominated=True))
    ()
    """
    rules = rules or regulation()
    award = rules.award(case.level)
    breaches = []
    if award is None and not case.granted and (case.nominated or case.proposed):
        says = phrase("Quy định đang áp dụng không còn mức khen thưởng này")
        breaches.append(Contradiction("NOT_IN_REGULATION", CONDITION, says))
    if case.against_rules:
        says = phrase(
            "Kết quả xét điều kiện chưa cho mức này{void}",
            void=describe_voided_grounds(case.voided_positions),
        )
        breaches.append(Contradiction("AGAINST_RULES", CONDITION, says, case.against_rules))
    if case.proposed or case.granted:
        if award:
            breaches += [
                *_check_standards(case, award, rules),
                *_check_ballot(case, award),
                *_check_steps(case, award),
            ]
            breaches += _check_needed_titles(case, award, rules)
        breaches += _check_file(case)
    elif case.file_late:
        breaches.append(
            Contradiction("FILE_LATE", FILE_CLAUSE, phrase("Hồ sơ gửi muộn so với hướng dẫn"))
        )
    states_share = award and award.cluster_ballot_percent and not rules.is_shipped
    if states_share and case.nominated and case.cluster_ballot_met is False:
        says = phrase("Được suy tôn khi cụm, khối bỏ phiếu không đủ số phiếu đồng ý")
        breaches.append(Contradiction("CLUSTER_BALLOT_UNMET", NOMINATION, says))
    if case.units_over_quota and (case.nominated or case.proposed or case.granted):
        says = phrase(
            "Cụm, khối vượt {count} đơn vị so với số lượng được giao", count=case.units_over_quota
        )
        breaches.append(Contradiction("OVER_QUOTA", QUOTA_CLAUSE, says))
    if award and case.no_slot_reason and (case.nominated or case.proposed or case.granted):
        breaches.append(Contradiction("OUTSIDE_PLACES", award.clause, case.no_slot_reason))
    award_clause = award.clause if award and not rules.is_shipped else None
    return tuple(
        breach._replace(
            clause=_clause_to_cite(breach.clause, award_clause, rules),
            serious=breach.code not in case.unrecorded_steps,
        )
        for breach in breaches
    )


def _clause_to_cite(clause: str | None, award_clause: str | None, rules: Regulation) -> str | None:
    """Return the id of the clause to cite for a breach.

    `award_clause`, if given, stands in where the regulation has no clause on exactly this topic,
    except for breaches about the award file.
    """
    if award_clause and isinstance(clause, ClauseAbout) and clause is not FILE_CLAUSE:
        return rules.cite(clause) if rules.asks_for(clause.topic) else award_clause
    return rules.cite(clause)


def _check_standards(case: AwardCase, award: AwardRule, rules: Regulation) -> list[Contradiction]:
    """Find that the standards of the law are not recorded as met (B.III.1.1)."""
    if "STANDARDS" not in award.before or case.standards_met:
        return []
    law = phrase("Luật và Nghị định" if rules.is_shipped else "quy định")
    if case.standards_met is None:
        says = phrase("Chưa ghi nhận việc thẩm định tiêu chuẩn theo {law}", law=law)
        return [Contradiction("NO_STANDARDS", STANDARD, says)]
    says = phrase("Thẩm định thấy không đạt tiêu chuẩn theo {law}", law=law)
    return [Contradiction("STANDARDS_UNMET", STANDARD, says)]


def _check_ballot(case: AwardCase, award: AwardRule) -> list[Contradiction]:
    """Find that a ballot is lacking, or gave too few votes (B.III.1.1)."""
    law = f" ({award.ballot_law})" if award.ballot_law else ""
    if case.ballot_met is False:
        says = phrase("Hội đồng bỏ phiếu không đủ số phiếu đồng ý{law}", law=law)
        return [Contradiction("BALLOT_UNMET", STANDARD, says)]
    if case.ballot_met is None and "BALLOT" in award.before:
        says = phrase("Chưa ghi nhận Hội đồng bỏ phiếu{law}", law=law)
        return [Contradiction("NO_BALLOT", STANDARD, says)]
    return []


def _check_steps(case: AwardCase, award: AwardRule) -> list[Contradiction]:
    """Find steps that were left out: publication, nomination, proposal."""
    breaches = []
    if "PUBLISHED" in award.before and not case.published:
        law = f" ({award.publication_law})" if award.publication_law else ""
        says = phrase("Chưa ghi nhận việc công khai đơn vị được đề nghị{law}", law=law)
        breaches.append(Contradiction("NOT_PUBLISHED", STANDARD, says))
    if "NOMINATED" in award.before and not (case.nominated or case.lowered or case.was_nominated):
        says = phrase("Cụm, khối không suy tôn mức này")
        if "NOT_NOMINATED" in case.unrecorded_steps:
            says = phrase("Chưa ghi nhận việc cụm, khối suy tôn")
        breaches.append(Contradiction("NOT_NOMINATED", NOMINATION, says))
    if "PROPOSED" in award.before and case.granted and not (case.proposed or case.proposed_higher):
        says = phrase("Được tặng mà không có đề nghị đang có giá trị cho mức này")
        if "NOT_PROPOSED" in case.unrecorded_steps:
            says = phrase("Chưa ghi nhận việc trình khen")
        breaches.append(Contradiction("NOT_PROPOSED", PROPOSAL, says))
    return breaches


def _check_needed_titles(
    case: AwardCase, award: AwardRule, rules: Regulation
) -> list[Contradiction]:
    """Report required titles that the unit lacks; required grades are left to the verdict."""
    held_awards = (
        case.granted_awards if case.granted else case.granted_awards | case.proposed_awards
    )
    lacking = [rules.award_name(c) for c in award.needs if rules.award(c) and c not in held_awards]
    if not lacking:
        return []
    says = phrase(
        "Đơn vị chưa được tặng {titles} trong cùng năm" if case.granted
        else "Đơn vị chưa được đề nghị {titles} trong cùng năm",
        titles=[*map(phrase, lacking)] if rules.is_shipped else lacking,
    )  # fmt: skip
    return [Contradiction("NEEDS_TITLE", CONDITION, says)]


def _check_file(case: AwardCase) -> list[Contradiction]:
    """Find that a file is missing, incomplete, returned or late (B.III.3)."""
    breaches = []
    if case.file is None and case.asks_for_file:
        says = phrase(
            "Chưa ghi nhận hồ sơ theo hướng dẫn hằng năm" if "NO_FILE" in case.unrecorded_steps
            else "Chưa nhận hồ sơ theo hướng dẫn hằng năm"
        )  # fmt: skip
        breaches.append(Contradiction("NO_FILE", FILE_CLAUSE, says))
    if case.file == "INCOMPLETE":
        breaches.append(
            Contradiction("FILE_INCOMPLETE", FILE_CLAUSE, phrase("Hồ sơ chưa đủ theo hướng dẫn"))
        )
    if case.file == "RETURNED":
        breaches.append(Contradiction("FILE_RETURNED", FILE_CLAUSE, phrase("Hồ sơ đã bị trả lại")))
    if case.file_late:
        breaches.append(
            Contradiction("FILE_LATE", FILE_CLAUSE, phrase("Hồ sơ gửi muộn so với hướng dẫn"))
        )
    return breaches
