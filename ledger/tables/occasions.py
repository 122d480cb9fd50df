"""Detect whether a decision rewards the year's work, or a campaign (đợt, chuyên đề).

Campaigns can have any name. So besides some typical words, every merit that is not described in
the usual words of a year's end is a reason to ask a person.
"""

from collections.abc import Iterable, Sequence
from functools import lru_cache
from typing import NamedTuple

from ledger.kernel import patterns as re
from ledger.tables.headings import plain

_NAMED = r"chuyen de|dot xuat|dot thi dua|thi dua (?:cao diem|dac biet)|theo dot"
_CAMPAIGN = re.compile(rf"\b(?:{_NAMED})\b")
_OCCASION = re.compile(
    rf"\b(?:{_NAMED}|dot cao diem|thang (?:cao diem|hanh dong)|chien dich|(?:hoi|cuoc) thi(?! dua)"
    r"|ky niem|chao mung|nhan dip|so ket|giai doan|nhiem ky|(?:0?6|sau|0?9) thang|hoc ky"
    r"|tong ket \d+ nam|quy (?:i{1,3}|iv|[1-4]))\b"
)
_YEAR = re.compile(r"\bnam(?: hoc| thi dua| cong tac)? 20\d\d\b")
_DAY = re.compile(r"\bngay \d+ (?:thang )?\d+ (?:nam )?20\d\d")
_MERIT = re.compile(r"\b(?:thanh tich|phong trao|cong tac|thuc hien|tong ket|dat giai)\b.*")
_WHOSE = re.compile(r"\b(?:cua|thuoc|tren dia ban|cho|doi voi|kem theo|co ten|cum|khoi)\b.*")
_USUAL = re.compile(
    r"\b(?:thanh tich|xuat sac|tieu bieu|toan dien|dan dau|phong trao|thi dua|yeu nuoc|khen thuong"
    r"|cong tac|thuc hien|hoan thanh|nhiem vu|tong ket|phat trien|kinh te|xa hoi|quoc phong|an ninh"
    r"|chinh tri|ke hoach|chi tieu|giao uoc|hoat dong|(?:dam bao|bao dam)|duoc giao|hang nam"
    r"|nhu sau|sau day|tap the|ca nhan|don vi|trong|cac|tot|va|ve|da|gom|sau|\d+)\b"
)
_STATES = re.compile(r"(?:ve viec|v v|danh sach|khen thuong|tang|cong nhan)\b")
_GIVES = re.compile(r"\b(?:tang|khen thuong|cong nhan)\b")
_CITES = re.compile(r"(?:can cu|theo|xet|noi nhan)\b|.*\b(?:tien thuong|trich tu|thi hanh)\b")


class Occasion(NamedTuple):
    """The reason that a decision gives for the award in one row."""

    cause: str = ""
    """The text that suggests a campaign or special occasion; empty if there is none."""
    names_year: bool = False


def occasion(cells: Sequence[str], above: Sequence[str], paper: Sequence[str]) -> Occasion:
    """Return what a row is rewarded for, from its cells, the lines above it and its whole paper.

    >>> occasion([], [], ["Về việc khen thưởng thành tích công tác năm 2024"])
    Occasion(cause='', names_year=True)
    >>> occasion([], ["Tặng Giấy khen vì có thành tích trong tuyển quân năm 2024"], []).cause[:4]
    'Tặng'
    """
    campaign_cell = next((cell for cell in cells if _CAMPAIGN.search(plain(cell))), "")
    return Occasion(campaign_cell) if campaign_cell else _occasion_in_lines((*above,), (*paper,))


@lru_cache(maxsize=16)  # the rows of a list have the same lines above them
def _occasion_in_lines(above: tuple[str, ...], paper: tuple[str, ...]) -> Occasion:
    subject = [line for line in paper if _STATES.match(plain(line))]
    articles = [n for n in paper if _GIVES.search(plain(n)) and not _CITES.match(plain(n))]
    # Another article may be a campaign's, so skip articles if the row's own lines name a year.
    lines = [*above, *subject, *(() if _names_year(above) else articles)]
    return Occasion(next(filter(_gives_cause, lines), ""), _names_year(lines))


def _names_year(lines: Iterable[str]) -> bool:
    return any(_YEAR.search(_DAY.sub("", plain(line))) for line in lines)


def _gives_cause(line: str) -> bool:
    """Return whether a line names a special occasion, or a merit in unusual words."""
    text = _DAY.sub("", plain(line.replace("(", " ").replace(")", " ")))
    merit = _MERIT.search(_YEAR.split(text)[0])
    is_special = merit and _USUAL.sub("", _WHOSE.sub("", merit[0])).strip()
    return bool(is_special or _OCCASION.search(text))
