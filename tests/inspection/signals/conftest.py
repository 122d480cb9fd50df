"""Every signal that a test of this folder raises must have its English."""

import re

import pytest

from ledger.inspection.signals.view import SignalKind
from ledger.kernel.bilingual import english_of

_QUOTED = re.compile("«[^«»]*»")
_OUR_WORDS = re.compile(r"\b(?:điểm|được|không|nếu|Nếu|bị|đã|khi|sổ|suất|mốc|ghi)\b")


@pytest.fixture(autouse=True)
def signals_have_english(monkeypatch):
    """Check the sentence and the stake of each signal. Names and titles stay as they were typed."""
    seen = SignalKind.signal

    def checked(kind, says, **fields):
        signal = seen(kind, says, **fields)
        if english_of(kind.title):  # the others are made up by a test, or are pinned findings
            for text in filter(None, (signal.says, signal.at_stake, signal.supposes)):
                assert english_of(text), text
                assert not _OUR_WORDS.search(_QUOTED.sub("", english_of(text))), english_of(text)
        return signal

    monkeypatch.setattr(SignalKind, "signal", checked)
