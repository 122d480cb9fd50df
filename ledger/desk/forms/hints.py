"""Hints under the labels of a form say only what the label does not.

The same texts describe fields in OpenAPI and on the command line, where they stand without a label
and must name the field.
"""

from ledger.kernel import patterns as re

_CLAUSE_ENDS = re.compile(r"[.;](?: |$)|, (?=ghi |nếu )")
_FILLER_WORDS = frozenset({"của", "việc", "này", "các", "những", "từng", "là", "mã", "tóm", "tắt"})
"""Filler words, ignored when a hint is compared with its label."""
_CONDITION_WORDS = frozenset({"hay", "hoặc", "nếu", "khi"})
"""Words for «or», «if» and «when»: a clause that adds one of them is kept."""


def trim_repeated_label(hint: str, label: str) -> str:
    """Return a hint without its first clause, if that only says the label again.

    >>> trim_repeated_label("Ngày gửi đi; bỏ trống là hôm nay.", "Ngày gửi")
    'Bỏ trống là hôm nay.'
    """
    first, *rest = _CLAUSE_ENDS.split(hint, maxsplit=1)
    clause_words, label_words = _words(first), _words(label)
    extra_words = {*clause_words} - {*label_words} - _FILLER_WORDS
    starts_with_label = re.match(
        rf"(mã của |tên )?{' '.join(label_words)}\b", " ".join(clause_words)
    )
    most_extra = 3 if starts_with_label else 1
    repeats_label = {*label_words} - _FILLER_WORDS <= {*clause_words}
    if not repeats_label or len(extra_words) > most_extra or extra_words & _CONDITION_WORDS:
        return hint
    remainder = "".join(rest)
    return remainder[:1].upper() + remainder[1:]


def _words(text: str) -> list[str]:
    return re.findall(r"\w+", text.lower())
