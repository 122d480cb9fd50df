"""The signal SAME_FILE: two or three units cite the same file as self-score evidence.

A file that more units cite is taken to be a shared table. A reprimand is ignored for the units
that it names.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from itertools import combinations, product

from ledger.aggregates.document_register import is_same_document
from ledger.english.phrases import phrase
from ledger.inspection.signals.self_scores import ComparableSelfScore
from ledger.inspection.signals.view import SignalKind, SignalView
from ledger.kernel.values import DocumentRef, fold_accents
from ledger.projections.day_order import day_keys

SAME_FILE = SignalKind(
    "SAME_FILE",
    phrase("Một tệp, nhiều đơn vị dùng"),
    phrase("Việc các đơn vị làm chung; gửi nhầm tệp."),
    rests_on="FACT",
)
_MOST_UNITS = 3
_KEY_DIGITS = 16
"""How many hex digits of the file's hash go into the signal's key."""


def same_file_signals(scores: Sequence[ComparableSelfScore]) -> Iterator[SignalView]:
    """Yield one signal for each such file; strong if two units cite it as different documents.

    The unit that sent it last comes first.
    """
    by_code = {unit.code: unit for unit in scores}
    citing: dict[str, dict[str, list[DocumentRef]]] = defaultdict(dict)
    keys = day_keys(unit.self_score for unit in scores)
    for unit in sorted(scores, key=lambda unit: keys[unit.self_score.position], reverse=True):
        for line in unit.self_score.facts.lines:
            for document in line.evidence:
                if document.file and document.file not in unit.reprimands:
                    citing[document.file].setdefault(unit.code, []).append(document)
    for file, by_unit in citing.items():
        if not 1 < len(by_unit) <= _MOST_UNITS:
            continue
        units = [by_code[code] for code in by_unit]
        differ = not all(_is_same_citation(*two) for two in combinations(by_unit.values(), 2))
        titles = [*dict.fromkeys(f"«{papers[0].printed}»" for papers in by_unit.values())]
        citation = phrase(
            "dưới tên khác nhau: {titles}" if differ else "là {title}",
            titles=titles,
            title=titles[0],
        )
        yield SAME_FILE.signal(
            phrase(
                "Cùng một tệp là minh chứng của {units} và {last}, {how}.",
                units=[unit.name for unit in units[:-1]],
                last=units[-1].name,
                how=citation,
            ),
            cluster=units[0].cluster,
            units=[*by_unit],
            about=[file[:_KEY_DIGITS]],
            positions=(unit.self_score.position for unit in units),
            strong=differ,
        )


def _is_same_citation(first: Sequence[DocumentRef], second: Sequence[DocumentRef]) -> bool:
    """Return whether two units cite a file as the same document, or under the same title."""
    return any(
        is_same_document(paper, other)
        or fold_accents(paper.printed).split() == fold_accents(other.printed).split()
        for paper, other in product(first, second)
    )
