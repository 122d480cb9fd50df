"""A unit's result in Vietnamese sentences, for the terminal and for printed documents."""

from collections.abc import Mapping

from ledger.kernel.values import viet
from ledger.ledger import Ledger
from ledger.questions.awarding.unit_result import UnitResult
from ledger.questions.organising.directory import NamesView
from ledger.questions.plain_words import for_officials, sentence

_NAMED_RIVALS = 6


def result_sentences(ledger: Ledger, result: UnitResult, names: NamesView) -> Mapping[str, str]:
    """Return the answer without its steps, as paragraphs by their first words."""
    rules = ledger.regulations.by_id(result.regulation)
    facts = [f"đạt {viet(result.total)} điểm"] if result.total is not None else []
    facts += [f"đứng thứ {result.rank}"] if result.rank else []
    rivals = [f"{one.unit}, {viet(one.total)} điểm, {one.says}" for one in result.rivals]
    if more := len(rivals[:-_NAMED_RIVALS]):
        rivals = [f"{more} đơn vị điểm cao hơn các đơn vị sau", *rivals[more:]]
    paragraphs = {
        "Kết quả:": [
            f"Đơn vị {', '.join([*facts, result.says])}",
            f"Đơn vị {result.has}" if result.has not in result.says else "",
        ],
        "Điều chưa đạt:": [
            f"{one.says} ({'; '.join(map(rules.cited, one.clauses or (None,)))})"
            for one in result.misses
        ],
        "Việc chưa xong:": [f"{debt.says}: {debt.waits}" for debt in result.owed],
        "Lưu ý:": [*result.remarks, *result.open, *(one.says for one in result.conflicts)],
        "Các đơn vị cùng xét:": ["; ".join(rivals)],
    }
    return {
        lead: " ".join(sentence(for_officials(text, names)) for text in texts if text)
        for lead, texts in paragraphs.items()
        if any(texts)
    }
