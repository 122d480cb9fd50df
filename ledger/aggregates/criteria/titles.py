"""Matching of criteria between two versions of a criteria table.

Inserting a row shifts the codes after it, so that I.2 may become I.3. Criteria are therefore
matched by name first.
"""

from collections import Counter
from collections.abc import Mapping

Titles = Mapping[str, tuple[str, str]]
"""The name of each criterion and that of the heading above it, by code."""


def successors(then: Titles, now: Titles) -> dict[str, str]:
    """Map criterion codes in an old version of a table (`then`) to those in the new one (`now`).

    Match by unique name and heading, then by unique name, then by the same code if no other
    criterion has been matched to it. Criteria without a match are omitted.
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
