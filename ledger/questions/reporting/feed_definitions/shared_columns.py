"""Columns and SQL snippets shared by several feeds (tables that other systems copy).

`text` and `number` declare a column by its name and Vietnamese description («Tên …» is "name of",
«Mã …» is "code of"). A season is one year's competition, run by a council. Its units compete in
clusters, and each is scored on a scorecard, under one version of a criteria set.
"""

from typing import Any

from ledger.kernel import patterns as re
from ledger.kernel.actors import Role
from ledger.questions.reporting.feed_definitions.declaration import (
    FeedColumn,
    NameLookup,
    number,
    text,
)
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.total_line import TOTAL_LINE, TOTAL_NAME
from ledger.rulebook.unitemised import REST_SUFFIX, rest_name, rest_of

_NUMBER_AND_SYMBOL = re.compile(
    r"\b\d+[a-z]?(?:/\d{4})?(?:-\w+)?"  # the serial number: 77, 12a/2024 or 05-HD
    r"/[^\W\d][\w&]*(?:[-/.][\w&]+)*"  # the symbol, such as /QĐ-UBND; a date has a digit here
)
_SCORERS = {
    "SELF": "đơn vị tự chấm",  # the unit scores itself
    "HEAD": "cụm, khối trưởng",  # the cluster's head
    "STANDING_BODY": "Thường trực Hội đồng TĐKT",  # the council's secretariat
}


def name_column(code: str, meaning: str, naming: NameLookup | None = None) -> FeedColumn:
    """Declare the column `<code>_name`, with the display name of the value in the column `code`.

    `naming` looks it up in a regulation. Without it, the names that `code` declares are used.
    """
    return FeedColumn(f"{code}_name", "text", meaning, name_source=(code, naming))


def role_name(rules: Regulation, code: str) -> str:
    """Return what a regulation calls a role."""
    return Role(code).called(rules.names)


def party_rating_name(rules: Regulation, code: Any) -> str:  # noqa: ANN401 — a code of a Literal
    """Return what a regulation calls a party rating."""
    return rules.party_names[code]


def scorer_name_sql(code: str) -> str:
    """Return SQL for a scorer's name: from `_SCORERS`, or of the organisation joined as `b`."""
    cases = " ".join(f"when '{key}' then '{name}'" for key, name in _SCORERS.items())
    return f"case {code} {cases} else b.name end as scored_by_name"


def criterion_name_sql(code: str) -> str:
    """Return SQL for the name of a scorecard's line; the query joins its criterion as `c`.

    A line may also be the total, or a "rest": a group's points that are not itemised by criterion.
    A rest's code is its group's code plus a suffix of two characters: `II._` for the group `II`.
    """
    # `rest_name` puts a group's code into a text that becomes an SQL string. So end that string,
    # concatenate the code without its suffix, and begin the string again.
    spliced_group_code = f"' || left({code}, -2) || '"
    return (
        f"case when {code} = '{TOTAL_LINE}' then '{TOTAL_NAME}'"
        f" when {code} = '{rest_of(TOTAL_LINE)}' then '{rest_name(TOTAL_LINE)}'"
        f" when right({code}, 2) = '{REST_SUFFIX}' then '{rest_name(spliced_group_code)}'"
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
    match_in_title = _NUMBER_AND_SYMBOL.search(title or "")
    match = match_in_title or _NUMBER_AND_SYMBOL.search(f"{serial}/{symbol or ''}")
    return match[0] if match else None


SEASON_COLUMNS = (
    text("season_name", "Tên năm thi đua"),
    text("council_code", "Mã hội đồng của năm thi đua"),
    text("council_name", "Tên hội đồng"),
)
UNIT_NAME = text("unit_name", "Tên mới nhất của đơn vị")
CLUSTER_NAME = text("cluster_name", "Tên mới nhất của cụm, khối")
UNIT_COLUMNS = (
    UNIT_NAME,
    text("cluster", "Mã cụm, khối sau cùng của đơn vị trong năm thi đua"),
    CLUSTER_NAME,
    *SEASON_COLUMNS,
)
SET_NAME = text("criteria_set_name", "Tên bộ tiêu chí: cụm, khối và nhóm")
CRITERIA_SET_COLUMNS = (
    text("criteria_set", "Mã bộ tiêu chí mà phiếu được chấm theo; duy nhất trong một năm thi đua"),
    SET_NAME,
    number("criteria_version", "Lần ban hành của bộ tiêu chí mà phiếu được chấm theo"),
)
CRITERION_NAME = text("criterion_name", "Tên tiêu chí")
TYPE_NAME = name_column("type", "Tên cách chấm")
SCORER_NAME = text("scored_by_name", "Tên bên chấm tiêu chí")
LAYER_NAME = name_column("layer", "Tên lớp điểm")
DOCUMENT_NUMBER = text("document_number", "Số và ký hiệu của văn bản; trống nếu văn bản không ghi")


OBJECTED_BY = text("objected_by", "Mã những nơi phản đối việc đã ghi; trống nếu không ai phản đối")
AUTHOR_COLUMNS = (
    text("author", "Mã nơi làm việc này, dù tự ghi hay được ghi thay"),
    text("author_name", "Tên nơi làm việc này"),
    text("author_role", "Mã vai trò của nơi làm; trống nếu việc ghi thay không nêu vai trò", Role),
    name_column("author_role", "Tên vai trò của nơi làm", role_name),
)
