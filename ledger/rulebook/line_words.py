"""How pages, papers and commands name a scorecard's lines, without the ledger's own codes."""

from collections.abc import Container, Mapping

from ledger.rulebook.tariffs import TARIFF_LINE
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.unitemised import REST_NAME, REST_SUFFIX, group_named

UNITEMISED = REST_NAME.lower()
ITEMISES = {"1": "Đã tính rồi: giữ nguyên điểm chung", "0": "Thay đổi mới: điểm chung đổi theo"}
"""The answers that forms offer for the field `itemises`."""


def line_called(code: str, groups: Container[str]) -> str:
    """Return a criterion, a group or the total as a sentence names it."""
    if code == TOTAL_LINE or code in groups:
        return group_named(code)
    return "dòng điểm trừ" if code == TARIFF_LINE else f"tiêu chí {code}"


def group_of_rest(code: str) -> str | None:
    """Return the group whose difference a derived line holds; None for any other line."""
    return code.removesuffix(REST_SUFFIX) if code.endswith(REST_SUFFIX) else None


def code_shown(code: str) -> str:
    """Return a line's code for a column of codes; that of the total or a derived line is blank."""
    return "" if code == TOTAL_LINE or group_of_rest(code) else code


def rest_name(group: str) -> str:
    """Return the name of the line that holds a group's difference to its criteria.

    >>> rest_name("II")
    'Mục II: chưa chia theo tiêu chí'
    """
    named = group_named(group)
    return f"{named[0].upper()}{named[1:]}: {UNITEMISED}"


def stated_name(group: str, names: Mapping[str, str]) -> str:
    """Return the name of a figure that a document states for a whole group, or for the total."""
    return f"{'Tổng điểm' if group == TOTAL_LINE else names.get(group, '')} ({UNITEMISED})"


def itemises_question(group: str, rest: str) -> str:
    """Ask whether a change is part of a group's difference; `rest` is that, with its sign."""
    return f"{rest_name(group)} ({rest} điểm). Thay đổi này đã tính trong đó chưa?"
