"""Matching of criteria between two versions of a criteria table.

Inserting a row shifts the codes after it, so that I.2 may become I.3. Criteria are therefore
matched by name first.
"""

from collections import Counter
from collections.abc import Mapping

Titles = Mapping[str, tuple[str, str]]
"""The name of each criterion and that of the heading above it, by code."""


def successor_codes(old_titles: Titles, new_titles: Titles) -> dict[str, str]:
    """Map the criterion codes in an old version of a table to those in the new version.

    Match by unique name and heading, then by unique name, then by the same code if no other
    criterion has been matched to it. Criteria without a match are omitted.
    """
    matches: dict[str, str] = {}
    for parts in (2, 1):  # compare name and heading, then the name alone
        old = {code: title[:parts] for code, title in old_titles.items() if code not in matches}
        new = {
            code: title[:parts]
            for code, title in new_titles.items()
            if code not in matches.values()
        }
        before, after = Counter(old.values()), Counter(new.values())
        codes = {title: code for code, title in new.items()}
        matches |= {
            code: codes[title] for code, title in old.items() if before[title] == after[title] == 1
        }
    unmatched_codes = new_titles.keys() - matches.values()
    return {code: code for code in old_titles if code in unmatched_codes} | matches
