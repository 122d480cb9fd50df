"""Detect whether a decision rewards the year's work, or a campaign (đợt, chuyên đề).

Campaigns can have any name. So besides some typical words, every merit that is not described in
the usual words of a year's end is a reason to ask a person. For example, in «thành tích trong tuyển
quân» (merit in army recruitment), «tuyển quân» remains after the `_USUAL` words are removed.

The patterns match lower-case Vietnamese without diacritics or punctuation.
"""

from collections.abc import Iterable, Sequence
from functools import lru_cache
from typing import NamedTuple

from ledger.kernel import patterns as re
from ledger.tables.headings import normalised_text

# "Thematic", "ad hoc", "emulation drive", "peak or special emulation", "by drive".
_CAMPAIGN_WORDS = r"chuyen de|dot xuat|dot thi dua|thi dua (?:cao diem|dac biet)|theo dot"
_CAMPAIGN = re.compile(rf"\b(?:{_CAMPAIGN_WORDS})\b")
# Those words for a campaign, plus contests, anniversaries and periods other than a year.
_OCCASION = re.compile(
    rf"\b(?:{_CAMPAIGN_WORDS}|dot cao diem|thang (?:cao diem|hanh dong)|chien dich"
    r"|(?:hoi|cuoc) thi(?! dua)"
    r"|ky niem|chao mung|nhan dip|so ket|giai doan|nhiem ky|(?:0?6|sau|0?9) thang|hoc ky"
    r"|tong ket \d+ nam|quy (?:i{1,3}|iv|[1-4]))\b"
)
_YEAR = re.compile(r"\bnam(?: hoc| thi dua| cong tac)? 20\d\d\b")
_DAY = re.compile(r"\bngay \d+ (?:thang )?\d+ (?:nam )?20\d\d")
# The merit runs from a word such as "achievement" to a word such as "of" or "for" (`_WHOSE`).
_MERIT = re.compile(r"\b(?:thanh tich|phong trao|cong tac|thuc hien|tong ket|dat giai)\b.*")
_WHOSE = re.compile(r"\b(?:cua|thuoc|tren dia ban|cho|doi voi|kem theo|co ten|cum|khoi)\b.*")
_USUAL = re.compile(
    r"\b(?:thanh tich|xuat sac|tieu bieu|toan dien|dan dau|phong trao|thi dua|yeu nuoc|khen thuong"
    r"|cong tac|thuc hien|hoan thanh|nhiem vu|tong ket|phat trien|kinh te|xa hoi|quoc phong|an ninh"
    r"|chinh tri|ke hoach|chi tieu|giao uoc|hoat dong|(?:dam bao|bao dam)|duoc giao|hang nam"
    r"|nhu sau|sau day|tap the|ca nhan|don vi|trong|cac|tot|va|ve|da|gom|sau|\d+)\b"
)
_SUBJECT_LINE = re.compile(r"(?:ve viec|v v|danh sach|khen thuong|tang|cong nhan)\b")
_GRANTING_VERB = re.compile(r"\b(?:tang|khen thuong|cong nhan)\b")
# A line about legal grounds, the distribution list, prize money or who carries the decision out.
_FORMALITY = re.compile(r"(?:can cu|theo|xet|noi nhan)\b|.*\b(?:tien thuong|trich tu|thi hanh)\b")


class Occasion(NamedTuple):
    """The reason that a decision gives for the award in one row."""

    cause: str = ""
    """The text that suggests a campaign or special occasion; empty if there is none."""
    names_year: bool = False


def occasion(cells: Sequence[str], above: Sequence[str], paper: Sequence[str]) -> Occasion:
    """Return what a row is rewarded for, from its cells, the lines above it and the whole text.

    >>> occasion([], [], ["Về việc khen thưởng thành tích công tác năm 2024"])
    Occasion(cause='', names_year=True)
    >>> occasion([], ["Tặng Giấy khen vì có thành tích trong tuyển quân năm 2024"], []).cause[:4]
    'Tặng'
    """
    campaign_cell = next((cell for cell in cells if _CAMPAIGN.search(normalised_text(cell))), "")
    if campaign_cell:
        return Occasion(cause=campaign_cell)
    return _occasion_in_lines(tuple(above), tuple(paper))


@lru_cache(maxsize=16)  # the rows of a list have the same lines above them
def _occasion_in_lines(above: tuple[str, ...], paper: tuple[str, ...]) -> Occasion:
    subject_lines = [line for line in paper if _SUBJECT_LINE.match(normalised_text(line))]
    lines = [*above, *subject_lines]
    # One decision may grant yearly and campaign awards in different articles. So its articles are
    # consulted only if the lines above the row do not already name a year.
    if not _names_year(above):
        lines += filter(_grants_award, paper)
    cause = next(filter(_suggests_campaign, lines), "")
    return Occasion(cause, names_year=_names_year(lines))


def _grants_award(line: str) -> bool:
    text = normalised_text(line)
    return bool(_GRANTING_VERB.search(text)) and not _FORMALITY.match(text)


def _names_year(lines: Iterable[str]) -> bool:
    """Return whether a line names a year («năm 2024») other than as part of a date."""
    return any(_YEAR.search(_DAY.sub("", normalised_text(line))) for line in lines)


def _suggests_campaign(line: str) -> bool:
    """Return whether a line names a special occasion, or a merit in unusual words."""
    bare_line = line.replace("(", " ").replace(")", " ")  # normalising drops words in brackets
    text = _DAY.sub("", normalised_text(bare_line))
    return _has_unusual_merit(text) or bool(_OCCASION.search(text))


def _has_unusual_merit(text: str) -> bool:
    """Return whether words remain of the stated merit once the usual ones are removed."""
    before_year, *_ = _YEAR.split(text)
    if not (merit_onwards := _MERIT.search(before_year)):
        return False
    merit = _WHOSE.sub("", merit_onwards.group())
    return bool(_USUAL.sub("", merit).strip())
