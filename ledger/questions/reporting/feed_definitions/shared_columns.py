"""Columns that several feeds have, and what their codes are called under a regulation."""

from typing import Any

from ledger.kernel import patterns as re
from ledger.kernel.actors import Role
from ledger.questions.reporting.feed_definitions.declaration import FeedColumn, Naming, number, text
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.total_line import TOTAL_LINE, TOTAL_NAME
from ledger.rulebook.unitemised import REST_SUFFIX, rest_name, rest_of

_NUMBER = re.compile(r"\b\d+[a-z]?(?:/\d{4})?(?:-\w+)?/[^\W\d][\w&]*(?:[-/.][\w&]+)*")
_SCORERS = {
    "SELF": "đơn vị tự chấm",
    "HEAD": "cụm, khối trưởng",
    "STANDING_BODY": "Thường trực Hội đồng TĐKT",
}


def name_of(code: str, meaning: str, naming: Naming | None = None) -> FeedColumn:
    """Return the column with the name of the code in another column.

    Without `naming`, it is the name that the other column declares.
    """
    return FeedColumn(f"{code}_name", "text", meaning, names=(code, naming))


def role_name(rules: Regulation, code: str) -> str:
    """Return what a regulation calls a role."""
    return Role(code).called(rules.names)


def party_rating_name(rules: Regulation, code: Any) -> str:  # noqa: ANN401 — a code of a Literal
    """Return what a regulation calls a party rating."""
    return rules.party_names[code]


def scorer(code: str) -> str:
    """Return the SQL for the name of who scores a criterion; a body is joined as `b`."""
    cases = " ".join(f"when '{key}' then '{name}'" for key, name in _SCORERS.items())
    return f"case {code} {cases} else b.name end as scored_by_name"


def criterion_name(code: str) -> str:
    """Return the SQL for the name of any line of a scorecard; its criterion is joined as `c`."""
    of_group = rest_name(f"' || left({code}, -2) || '")
    return (
        f"case when {code} = '{TOTAL_LINE}' then '{TOTAL_NAME}'"
        f" when {code} = '{rest_of(TOTAL_LINE)}' then '{rest_name(TOTAL_LINE)}'"
        f" when right({code}, 2) = '{REST_SUFFIX}' then '{of_group}'"
        " else c.name end as criterion_name"
    )


def document_number(
    title: str | None, serial: str | None = None, symbol: str | None = None
) -> str | None:
    """Return a document's number and symbol, without the free text around them.

    >>> document_number("Quyết định số 77/QĐ-UBND ngày 05/12/2024 về ông A")
    '77/QĐ-UBND'
    >>> document_number("Hướng dẫn 05-HD/VPTW."), document_number("Biên bản ngày 05/12/2024")
    ('05-HD/VPTW', None)
    >>> document_number("Công văn", "12", "UBND-VP")
    '12/UBND-VP'
    """
    match = _NUMBER.search(title or "") or _NUMBER.search(f"{serial}/{symbol or ''}")
    return match[0] if match else None


OF_SEASON = (
    text("season_name", "Tên năm thi đua"),
    text("council_code", "Mã hội đồng của năm thi đua"),
    text("council_name", "Tên hội đồng"),
)
UNIT_NAME = text("unit_name", "Tên mới nhất của đơn vị")
CLUSTER_NAME = text("cluster_name", "Tên mới nhất của cụm, khối")
OF_UNIT = (
    UNIT_NAME,
    text("cluster", "Mã cụm, khối sau cùng của đơn vị trong năm thi đua"),
    CLUSTER_NAME,
    *OF_SEASON,
)
SET_NAME = text("criteria_set_name", "Tên bộ tiêu chí: cụm, khối và nhóm")
OF_SET = (
    text("criteria_set", "Mã bộ tiêu chí mà phiếu được chấm theo; duy nhất trong một năm thi đua"),
    SET_NAME,
    number("criteria_version", "Lần ban hành của bộ tiêu chí mà phiếu được chấm theo"),
)
CRITERION_NAME = text("criterion_name", "Tên tiêu chí")
TYPE_NAME = name_of("type", "Tên cách chấm")
SCORER_NAME = text("scored_by_name", "Tên bên chấm tiêu chí")
LAYER_NAME = name_of("layer", "Tên lớp điểm")
DOCUMENT_NUMBER = text("document_number", "Số và ký hiệu của văn bản; trống nếu văn bản không ghi")


OBJECTED_BY = text("objected_by", "Mã những nơi phản đối việc đã ghi; trống nếu không ai phản đối")
OF_AUTHOR = (
    text("author", "Mã nơi làm việc này, dù tự ghi hay được ghi thay"),
    text("author_name", "Tên nơi làm việc này"),
    text("author_role", "Mã vai trò của nơi làm; trống nếu việc ghi thay không nêu vai trò", Role),
    name_of("author_role", "Tên vai trò của nơi làm", role_name),
)
