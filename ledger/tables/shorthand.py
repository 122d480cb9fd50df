"""How offices write «as above», «none» and several things in one cell (lối viết tắt)."""

from unicodedata import normalize

from ledger.kernel import patterns as re
from ledger.tables.files.sheets import Cell

_DITTO = re.compile(
    r"(?i)[-–—_.( ]*(?:n[./]? ?t|(?:nh[uư]|giống) (?:dòng )?tr[eê]n|[\"“”〃″]+|''|//)[-–—_.) ]*"
)
_NONE = re.compile(
    r"(?i)[-–—_.…/( ]*(?:(?:0|ko?|n/a|(?:kh[oô]ng|ch[uư]a)"
    r"(?: (?:c[oó]|[dđ][uư][oợ]c|đạt|xét|đề nghị|khen|th[uư][oở]ng|danh hiệu))*)[.) ]*)?"
)
_BULLET = r"(?:[-–+•*]|\d[.)] )"
AWARD_BEGINS = (
    "cờ |bằng khen|giấy khen|huân chương|danh hiệu|tập thể l|ttlđ|đơn vị (?:quyết|tiên|văn)"
)


def is_ditto(cell: Cell) -> bool:
    """Return whether a cell says «as above».

    >>> [is_ditto(cell) for cell in ("-nt-", "Như trên", '"', "-//-", "-", 1)]
    [True, True, True, True, False, False]
    """
    return isinstance(cell, str) and bool(_DITTO.fullmatch(normalize("NFC", cell.strip())))


def says_none(text: str) -> bool:
    """Return whether a cell is blank, or says that there is nothing.

    >>> [says_none(text) for text in ("", "–", "Chưa có.", "Không hoàn thành")]
    [True, True, True, False]
    """
    return bool(_NONE.fullmatch(normalize("NFC", " ".join(text.split()))))


def split_items(text: str, begins: str, always: str = ";") -> list[str]:
    r"""Split a cell into items. Commas, «và» and line breaks split only before a `begins` match.

    >>> split_items("- Bằng khen của Bộ Văn hóa,\nThể thao và Du lịch\n- Giấy khen", AWARD_BEGINS)
    ['Bằng khen của Bộ Văn hóa, Thể thao và Du lịch', 'Giấy khen']
    """
    between = rf"(?i){always}|(?:^|\n) ?{_BULLET}|(?:[,;.\n/+&]|\svà\s| [-–] )\s?(?={begins})"
    parts = re.split(between, re.sub(" +", " ", normalize("NFC", text)))
    return [" ".join(part.split()).strip(",;") for part in parts if not says_none(part)]
