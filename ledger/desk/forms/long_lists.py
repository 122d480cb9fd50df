"""Headings for a list of choices that is too long to be read from top to bottom."""

from collections.abc import Callable, Iterator, Mapping

MAX_GROUP_SIZE = 40
"""The most choices that stand under one heading, or under none."""


def under_headings(
    names: Mapping[str, str], headings: Callable[[], Mapping[str, str]]
) -> Iterator[tuple[str, Mapping[str, str]]]:
    """Yield (heading, names by code) for each group of choices; a short list has no heading.

    `headings` returns the heading of each code. Groups come in the order of their first choices,
    and a group that is still too long is split into numbered parts.
    """
    if len(names) <= MAX_GROUP_SIZE:
        yield "", names
        return
    heading_of = headings()
    groups: dict[str, list[str]] = {}
    for code in names:
        groups.setdefault(heading_of.get(code) or "Khác", []).append(code)
    for heading, codes in groups.items():
        for part, start in enumerate(range(0, len(codes), MAX_GROUP_SIZE), 1):
            title = heading if len(codes) <= MAX_GROUP_SIZE else f"{heading}, phần {part}"
            yield title, {code: names[code] for code in codes[start : start + MAX_GROUP_SIZE]}
