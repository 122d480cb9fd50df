"""Each kind of signal has both languages. `conftest.py` checks the sentences that tests raise."""

from importlib import import_module
from pkgutil import iter_modules

import pytest

from ledger.english import english
from ledger.inspection import signals
from ledger.inspection.signals.override_effects import EFFECT_KINDS
from ledger.inspection.signals.view import SignalKind
from ledger.kernel.bilingual import english_of

MODULES = [import_module(f"{signals.__name__}.{m.name}") for m in iter_modules(signals.__path__)]
KINDS = {kind for m in MODULES for kind in vars(m).values() if isinstance(kind, SignalKind)}


@pytest.mark.parametrize("kind", sorted(KINDS), ids=lambda kind: kind.code)
def test_a_kind_has_an_english_title_and_innocent_explanation(kind):
    for text in (kind.title, kind.rule_out):
        assert english_of(text)
        assert english_of(text).isascii()


@pytest.mark.parametrize("name", EFFECT_KINDS.values(), ids=EFFECT_KINDS)
def test_each_effect_of_an_override_has_an_english_name(name):
    assert english(name).isascii()
