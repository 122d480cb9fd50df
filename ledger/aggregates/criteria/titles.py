"""A criterion is known by its name from one issue to the next: a new line shifts the codes."""

from collections import Counter
from collections.abc import Mapping

Titles = Mapping[str, tuple[str, str]]
"""The name of each criterion and that of the heading above it, by code."""


def successors(then: Titles, now: Titles) -> dict[str, str]:
    """Return the present code of each criterion that is still there.

    That is the only one with its name and heading, or else the only one with its name, or else the
    one with its code if no other criterion has become that.
    """
    found: dict[str, str] = {}
    for parts in (2, 1):
        old = {c: title[:parts] for c, title in then.items() if c not in found}
        new = {c: title[:parts] for c, title in now.items() if c not in found.values()}
        before, after = Counter(old.values()), Counter(new.values())
        codes = {title: code for code, title in new.items()}
        found |= {c: codes[title] for c, title in old.items() if before[title] == after[title] == 1}
    left = now.keys() - found.values()
    return {code: code for code in then if code in left} | found
