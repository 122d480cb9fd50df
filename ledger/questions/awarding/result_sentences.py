"""A unit's result in Vietnamese sentences, for the terminal and for printed documents."""

from collections.abc import Mapping

from ledger.kernel.values import viet
from ledger.ledger import Ledger
from ledger.questions.awarding.unit_result import UnitResult
from ledger.questions.organising.directory import NamesView
from ledger.questions.plain_words import reword_for_officials, sentence

_NAMED_RIVALS = 6


def result_sentences(ledger: Ledger, result: UnitResult, names: NamesView) -> Mapping[str, str]:
    """Return a result's paragraphs, keyed by their headings; the timeline is left out."""
    rules = ledger.regulations.by_id(result.regulation)
    facts = [f"đạt {viet(result.total)} điểm"] if result.total is not None else []
    facts += [f"đứng thứ {result.rank}"] if result.rank else []
    rivals = [f"{rival.unit}, {viet(rival.total)} điểm, {rival.says}" for rival in result.rivals]
    if unnamed_count := len(rivals[:-_NAMED_RIVALS]):
        rivals = [f"{unnamed_count} đơn vị điểm cao hơn các đơn vị sau", *rivals[unnamed_count:]]
    paragraphs = {
        "Kết quả:": [
            f"Đơn vị {', '.join([*facts, result.says])}",
            f"Đơn vị {result.has}" if result.has not in result.says else "",
        ],
        "Điều chưa đạt:": [
            f"{miss.says} ({'; '.join(map(rules.citation, miss.clauses or (None,)))})"
            for miss in result.misses
        ],
        "Việc chưa xong:": [f"{debt.says}: {debt.waiting_text}" for debt in result.owed],
        "Lưu ý:": [
            *result.remarks,
            *result.open,
            *(conflict.says for conflict in result.conflicts),
        ],
        "Các đơn vị cùng xét:": ["; ".join(rivals)],
    }
    return {
        lead: " ".join(sentence(reword_for_officials(text, names)) for text in texts if text)
        for lead, texts in paragraphs.items()
        if any(texts)
    }
