"""Short names for charts and grids: without what the names of a group have in common."""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence

from ledger.kernel import patterns as re

_NUMBERED = re.compile(r"(Cụm|Khối) (?:thi đua )?(?:số )?(\d+|[IVX]+)\b(?=$|[,:(]| [-(])")
_CLUSTER = re.compile(r"(?:Cụm|Khối) (?:thi đua (?:các )?|các )(?:trường (?=[A-ZĐ]))?(.+)")
_KINDS = frozenset({"Ban", "Phòng", "Phường", "Sở", "Thôn", "Trạm", "Trường", "Xã"})
"""Words that say what a unit is, though they are written like a part of its name."""


def short_names(codes: Iterable[str], names: Mapping[str, str]) -> dict[str, str]:
    """Return a short name for each of some units or clusters that are shown together, by code.

    Those that could be taken for each other keep their whole names.

    >>> short_names("AB", {"A": "UBND phường An Bình", "B": "UBND phường An Hòa"})
    {'A': 'An Bình', 'B': 'An Hòa'}
    >>> short_names("AB", {"A": "Cụm thi đua số 6, các xã", "B": "Khối thi đua các phòng, ban"})
    {'A': 'Cụm 6', 'B': 'Phòng, ban'}
    """
    full_names = {code: names.get(code, code) for code in codes}
    short: dict[str, str] = {}
    units: dict[str, list[str]] = {}
    clusters: dict[str, list[str]] = {}
    for code, name in full_names.items():
        if number_match := _NUMBERED.match(name):
            short[code] = f"{number_match[1]} {number_match[2]}"
        elif cluster := _CLUSTER.match(name):
            clusters[code] = (cluster[1][0].upper() + cluster[1][1:]).split()
        elif name.startswith(("Cụm ", "Khối ")):
            short[code] = name
        else:
            units[code] = name.split()
    start = _shared_kind(list(units.values()))
    short |= {code: " ".join(words[start:]) for code, words in units.items()}
    end = _shared_place(list(clusters.values()))
    short |= {code: " ".join(words[: len(words) - end]) for code, words in clusters.items()}
    uses = Counter(short.values())
    return {
        code: short[code] if uses[short[code]] == 1 else name for code, name in full_names.items()
    }


def _shared_kind(names: Sequence[Sequence[str]]) -> int:
    """Count the leading words, such as «UBND phường», that all names share before a proper name."""
    shared_count = 0
    for count in range(1, min(map(len, names)) if len(names) > 1 else 0):
        word = names[0][count - 1]
        if any(name[count - 1] != word for name in names):
            break
        # A kind ends in a lower-case word («phường»), an acronym («UBND»), or one of `_KINDS`.
        ends_kind = word.islower() or word.isupper() or (count == 1 and word in _KINDS)
        if ends_kind and all(name[count][0].isupper() and len(name[count]) > 1 for name in names):
            shared_count = count
    return shared_count


def _shared_place(names: Sequence[Sequence[str]]) -> int:
    """Return how many last words all names share, if they are the name of a place."""
    shared_count = 0
    for count in range(1, min(map(len, names)) if len(names) > 1 else 0):
        word = names[0][-count]
        if not word.istitle() or any(name[-count] != word for name in names):
            break
        # Do not cut right after a word for commune, ward, province or city: it needs its name.
        if not any(name[-count - 1] in {"xã", "phường", "tỉnh", "phố"} for name in names):
            shared_count = count
    return shared_count
