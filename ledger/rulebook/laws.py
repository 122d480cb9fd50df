"""The full citation of a law that a regulation names without its date, from `laws.toml`."""

import tomllib
from datetime import date
from functools import cache
from importlib.resources import files
from typing import Any

from ledger.kernel import patterns as re
from ledger.kernel.values import fold_accents
from ledger.rulebook.regulation import Regulation

_LAW_NAME = re.compile(
    r"(?:can cu )?(?P<name>\D*?) ?(?:(?:nam )?(?P<year>\d{4})|(?:so )?(?P<number>\d+/\d{4}/\S+))?"
    r"(?: cua (?:chinh phu|quoc hoi))?"
)
_STATE_LAW = re.compile(r"(can cu )?(luat|bo luat|phap lenh|nghi dinh|thong tu|\d+/\d{4}/)")
_DAY = re.compile(r"\d+[/.-]\d+[/.-]\d{4}|thang \d+ nam \d{4}")


def full_citation(basis: str, day: date) -> str | None:
    """Expand a law's short name; None if the law is unknown or `basis` says more than its name.

    A name without a number, with or without its year, matches only a law in force by `day`.

    >>> full_citation("Căn cứ Luật số 06/2022/QH15;", date(2026, 1, 1))
    'Luật Thi đua, khen thưởng ngày 15 tháng 6 năm 2022'
    """
    match = _LAW_NAME.fullmatch(_plain(basis))
    if match is None:
        return None
    for law in reversed(_laws()):
        number, year = _plain(law["number"]), law["number"].split("/")[1]
        in_force = "since" in law and law["since"] <= day
        by_name = match["name"] == _plain(law["name"]) and match["year"] in {None, year}
        is_meant = (match["number"] == number) if match["number"] else (by_name and in_force)
        if is_meant:
            return str(law["cited"])
    return None


def undated_laws(rules: Regulation) -> list[str]:
    """Return a sentence for each law among a regulation's bases that papers cite without a date."""
    return [
        f"Căn cứ «{basis}» chưa có ngày ban hành: hãy ghi thêm, để văn bản lập từ sổ dẫn đủ."
        for basis in (rules.paper.legal_bases if rules.paper else ())
        if _is_undated_law(basis)
    ]


def _is_undated_law(basis: str) -> bool:
    """Return whether a basis names a law whose date neither it nor `laws.toml` gives."""
    plain = _plain(basis)
    if not _STATE_LAW.match(plain):
        return False
    return not (_DAY.search(plain) or full_citation(basis, date.max))


def _plain(text: str) -> str:
    return " ".join(fold_accents(text).replace(",", " ").split()).rstrip(" ;.")


@cache
def _laws() -> list[dict[str, Any]]:
    raw = files(__package__).joinpath("laws.toml").read_text(encoding="utf-8")
    return [*tomllib.loads(raw)["laws"]]
