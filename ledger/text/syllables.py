"""Distinguish Vietnamese words (âm tiết) from what a wrong code page or font made of them."""

import unicodedata

from ledger.kernel import patterns as re

_ONSET = r"(?:ngh|ng|nh|kh|gh|gi|ch|ph|th|tr|qu|[bcdđghklmnprstvx])?"
_RIMES = """
a ac ach ai am an ang anh ao ap at au ay ăc ăm ăn ăng ăp ăt âc âm ân âng âp ât âu ây
e ec em en eng eo ep et ê êch êm ên ênh êp êt êu
i ia ich im in inh ip it iu iêc iêm iên iêng iêp iêt iêu
o oa oac oach oai oam oan oang oanh oao oap oat oay oăc oăm oăn oăng oăt oc oe oen oeo oet oi om on
ong ooc oong op ot ô ôc ôi ôm ôn ông ôp ôt ơ ơi ơm ơn ơp ơt
u ua uân uâng uât uây uc uê uêch uênh ui um un ung uơ uôc uôi uôm uôn uông uôt up ut uy uya uych
uyên uyêt uynh uyp uyt uyu ư ưa ưc ưi ưm ưn ưng ươc ươi ươm ươn ương ươp ươt ươu ưt ưu
y yêm yên yêng yêt yêu ych ynh yt
"""
_SYLLABLE = re.compile(f"{_ONSET}(?:{'|'.join(sorted(_RIMES.split(), key=len, reverse=True))})")
_WORD = re.compile(r"[^\W\d_]+")
_TONES = {ord(mark): None for mark in "\u0300\u0301\u0303\u0309\u0323"}


def is_syllable(word: str) -> bool:
    """Return whether a word can be Vietnamese.

    >>> [word for word in ("phường", "Mẫu", "NGUYỄN", "quyết", "MÉu", "phÆ") if is_syllable(word)]
    ['phường', 'Mẫu', 'NGUYỄN', 'quyết']
    """
    if not (word.islower() or word.isupper() or word.istitle()):
        return False
    plain = unicodedata.normalize("NFD", word.lower()).translate(_TONES)
    return _SYLLABLE.fullmatch(unicodedata.normalize("NFC", plain)) is not None


def count_accented_words(text: str) -> tuple[int, int]:
    """Return how many words with other letters than A–Z can be Vietnamese, and how many cannot.

    >>> count_accented_words("UBND phường Mẫu"), count_accented_words("UBND phêng MÉu")
    ((2, 0), (0, 2))
    """
    words = [w for w in _WORD.findall(unicodedata.normalize("NFC", text)) if not w.isascii()]
    good = sum(map(is_syllable, words))
    return good, len(words) - good
