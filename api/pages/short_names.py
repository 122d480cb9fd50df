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
    whole = {code: names.get(code, code) for code in codes}
    short: dict[str, str] = {}
    units: dict[str, list[str]] = {}
    clusters: dict[str, list[str]] = {}
    for code, name in whole.items():
        if numbered := _NUMBERED.match(name):
            short[code] = f"{numbered[1]} {numbered[2]}"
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
    return {code: short[code] if uses[short[code]] == 1 else name for code, name in whole.items()}


def _shared_kind(names: Sequence[Sequence[str]]) -> int:
    """Return how many first words all names share before their proper names begin."""
    found = 0
    for n in range(1, min(map(len, names)) if len(names) > 1 else 0):
        word = names[0][n - 1]
        if any(name[n - 1] != word for name in names):
            break
        ends_kind = word.islower() or word.isupper() or (n == 1 and word in _KINDS)
        if ends_kind and all(name[n][0].isupper() and len(name[n]) > 1 for name in names):
            found = n
    return found


def _shared_place(names: Sequence[Sequence[str]]) -> int:
    """Return how many last words all names share, if they are the name of a place."""
    found = 0
    for n in range(1, min(map(len, names)) if len(names) > 1 else 0):
        word = names[0][-n]
        if not word.istitle() or any(name[-n] != word for name in names):
            break
        if not any(name[-n - 1] in {"xã", "phường", "tỉnh", "phố"} for name in names):
            found = n
    return found
