"""Hints under the labels of a form say only what the label does not.

The same texts describe fields in OpenAPI and on the command line, where they stand without a label
and must name the field.
"""

from ledger.kernel import patterns as re

_CLAUSE_ENDS = re.compile(r"[.;](?: |$)|, (?=ghi |nếu )")
_EMPTY = frozenset({"của", "việc", "này", "các", "những", "từng", "là", "mã", "tóm", "tắt"})
"""Words that tell nothing."""
_CHOICE = frozenset({"hay", "hoặc", "nếu", "khi"})
"""Words by which even a short clause tells something."""


def beyond_label(hint: str, label: str) -> str:
    """Return a hint without its first clause, if that only says the label again.

    >>> beyond_label("Ngày gửi đi; bỏ trống là hôm nay.", "Ngày gửi")
    'Bỏ trống là hôm nay.'
    """
    first, *rest = _CLAUSE_ENDS.split(hint, maxsplit=1)
    said, named = _words(first), _words(label)
    added = {*said} - {*named} - _EMPTY
    begins = re.match(rf"(mã của |tên )?{' '.join(named)}\b", " ".join(said))
    few = 3 if begins else 1
    if not {*named} - _EMPTY <= {*said} or len(added) > few or added & _CHOICE:
        return hint
    left = "".join(rest)
    return left[:1].upper() + left[1:]


def _words(text: str) -> list[str]:
    return re.findall(r"\w+", text.lower())
