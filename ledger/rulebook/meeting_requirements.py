"""Check whom a unit must send to a meeting (kỳ họp) of its cluster, and what it must cover.

A unit sends its leaders, its emulation staff (the section), or both. The official guidance asks for
both at the signing and year-end conferences (A.II.3.1.c-2, A.II.3.3.c-2). At the mid-year
conference it asks for every unit's section, and the leaders of the cluster's Head and of the host
(A.II.3.2.c-2). At the preparatory meeting it asks for every member's section, the Head itself being
there (B.II.4). An absence is reported as a finding.

Another regulation requires these only if it has a clause on that very topic. If no regulation is
passed, the functions follow the guidance.
"""

from collections.abc import Iterable
from typing import Literal

from ledger.kernel.code_names import name_codes
from ledger.kernel.topics import ClauseAbout, clause_about
from ledger.rulebook.regulation import Regulation

PARTICIPATION = clause_about("meeting.attendance")

DelegateKind = Literal["LEADER", "SECTION", "OTHER"]
"""Who of a unit came: lãnh đạo, bộ phận thường trực công tác TĐKT, người khác."""
VIET_DELEGATE_KIND: dict[DelegateKind, str] = {
    "LEADER": "lãnh đạo",
    "SECTION": "bộ phận TĐKT",
    "OTHER": "người khác",
}
name_codes(DelegateKind, VIET_DELEGATE_KIND)

AgendaItem = Literal[
    "PLEDGE_SIGNED",
    "MOVEMENT_LAUNCHED",
    "REGULATION_ADOPTED",
    "PROGRAMME_ROLLED_OUT",
    "MEASURES_AGREED",
    "HALF_YEAR_REVIEWED",
    "PLEDGE_REVIEWED",
    "EXPERIENCE_SHARED",
    "MODELS_PRAISED",
    "SECOND_HALF_PLANNED",
    "YEAR_ASSESSED",
    "AWARDS_DELIBERATED",
    "LEADERSHIP_INTRODUCED",
    "SCORES_AGREED",
    "THEME",
    "OTHER",
]
"""What a meeting covers (nội dung hội nghị)."""
VIET_ITEM: dict[AgendaItem, str] = {
    "PLEDGE_SIGNED": "ký kết giao ước thi đua",
    "MOVEMENT_LAUNCHED": "phát động phong trào thi đua",
    "REGULATION_ADOPTED": "thông qua quy chế hoạt động",
    "PROGRAMME_ROLLED_OUT": "triển khai chương trình, kế hoạch",
    "MEASURES_AGREED": "thống nhất biện pháp trong năm",
    "HALF_YEAR_REVIEWED": "sơ kết công tác thi đua, khen thưởng 6 tháng đầu năm",
    "PLEDGE_REVIEWED": "sơ kết việc thực hiện giao ước thi đua",
    "EXPERIENCE_SHARED": "trao đổi kinh nghiệm chuyên môn, nghiệp vụ",
    "MODELS_PRAISED": "giới thiệu, biểu dương mô hình, điển hình tiên tiến",
    "SECOND_HALF_PLANNED": "thống nhất biện pháp 6 tháng cuối năm",
    "YEAR_ASSESSED": "đánh giá hoạt động của cụm, khối trong năm",
    "AWARDS_DELIBERATED": "bình xét, suy tôn, đề xuất khen thưởng",
    "LEADERSHIP_INTRODUCED": "giới thiệu cụm, khối trưởng và cụm, khối phó năm sau",
    "SCORES_AGREED": "thống nhất kết quả chấm điểm",
    "THEME": "nội dung chuyên đề",
    "OTHER": "nội dung khác",
}
name_codes(AgendaItem, VIET_ITEM)

DELEGATE_CLAUSES = {
    "SIGNING": clause_about("meeting.signing-units"),
    "MIDYEAR": clause_about("meeting.midyear-units"),
    "YEAREND": clause_about("meeting.yearend-units"),
    "PREPARATORY": clause_about("score.agree"),
}
"""The clause that says whom the units send to each kind of meeting."""

OBSERVER_CLAUSES = {
    "SIGNING": clause_about("meeting.signing-council"),
    "MIDYEAR": clause_about("meeting.midyear-council"),
    "YEAREND": clause_about("meeting.yearend-council"),
}
"""The clause by which the member of the council that follows the cluster comes."""

AGENDA_CLAUSES = {
    "SIGNING": clause_about("meeting.signing-content"),
    "MIDYEAR": clause_about("meeting.midyear-content"),
    "YEAREND": clause_about("meeting.yearend-content"),
}
"""The clause that says what each conference covers."""

_ITEMS: dict[str, tuple[AgendaItem, ...]] = {
    "SIGNING": (
        "PLEDGE_SIGNED",
        "MOVEMENT_LAUNCHED",
        "REGULATION_ADOPTED",
        "PROGRAMME_ROLLED_OUT",
        "MEASURES_AGREED",
    ),
    "MIDYEAR": (
        "HALF_YEAR_REVIEWED",
        "PLEDGE_REVIEWED",
        "EXPERIENCE_SHARED",
        "MODELS_PRAISED",
        "SECOND_HALF_PLANNED",
    ),
    "YEAREND": ("YEAR_ASSESSED", "AWARDS_DELIBERATED", "LEADERSHIP_INTRODUCED"),
}


def _is_required(clause: str | None, rules: Regulation | None) -> bool:
    return isinstance(clause, ClauseAbout) and (rules is None or rules.asks_for(clause.topic))


def names_delegates(meeting: str, rules: Regulation | None) -> bool:
    """Return whether the regulation says whom the units send to a kind of meeting.

    A clause on agreeing scores does so only together with one on attendance.
    """
    return _is_required(DELEGATE_CLAUSES.get(meeting), rules) and (
        meeting != "PREPARATORY" or _is_required(PARTICIPATION, rules)
    )


def missing_delegates(
    meeting: str,
    unit: str,
    came: Iterable[str],
    *,
    head: str | None,
    host: str | None,
    rules: Regulation | None = None,
) -> tuple[DelegateKind, ...]:
    """Return whom else a unit should have sent.

    By A.II.3.1.c-2, A.II.3.2.c-2, A.II.3.3.c-2 and B.II.4.
    `meeting` is the kind of meeting. Nobody is missing where the guidance does not say who comes.

    >>> missing_delegates("MIDYEAR", "PX01", ["SECTION"], head="PX02", host=None)
    ()
    >>> missing_delegates("MIDYEAR", "PX02", ["SECTION"], head="PX02", host=None)
    ('LEADER',)
    """
    if not names_delegates(meeting, rules):
        return ()
    required_parts: tuple[DelegateKind, ...] = ()
    if meeting in {"SIGNING", "YEAREND"} or (meeting == "MIDYEAR" and unit in {head, host}):
        required_parts = ("LEADER", "SECTION")
    elif meeting == "MIDYEAR" or (meeting == "PREPARATORY" and unit != head):
        required_parts = ("SECTION",)
    present_parts = set(came)
    return tuple(part for part in required_parts if part not in present_parts)


def observer_clause(meeting: str, rules: Regulation | None = None) -> str | None:
    """Return the clause that asks for the council's member who follows the cluster; None: none.

    A.II.3.1.c-1, A.II.3.2.c-1 and A.II.3.3.c-1 ask for one at the three conferences.
    """
    clause = OBSERVER_CLAUSES.get(meeting)
    if not _is_required(clause, rules):
        return None
    return rules.cite(clause) if rules else clause


def missing_agenda_items(
    meeting: str, agenda: Iterable[AgendaItem], rules: Regulation | None = None
) -> tuple[AgendaItem, ...]:
    """Return what a conference had to cover and was not recorded to have covered.

    By A.II.3.1.b, A.II.3.2.b and A.II.3.3.b.

    >>> missing_agenda_items("YEAREND", ["YEAR_ASSESSED", "AWARDS_DELIBERATED"])
    ('LEADERSHIP_INTRODUCED',)
    """
    if not _is_required(AGENDA_CLAUSES.get(meeting), rules):
        return ()
    covered_items = set(agenda)
    return tuple(item for item in _ITEMS.get(meeting, ()) if item not in covered_items)
