"""Headings for a list of choices that is too long to be read from top to bottom."""

from collections.abc import Callable, Iterator, Mapping

LONGEST = 40
"""The most choices that stand under one heading, or under none."""


def under_headings(
    names: Mapping[str, str], headings: Callable[[], Mapping[str, str]]
) -> Iterator[tuple[str, Mapping[str, str]]]:
    """Yield choices by heading, in the order of their first ones; a short list stays as it is.

    `headings` returns the heading of each code. What is still too long goes on in further parts.
    """
    if len(names) <= LONGEST:
        yield "", names
        return
    heading_of = headings()
    groups: dict[str, list[str]] = {}
    for code in names:
        groups.setdefault(heading_of.get(code) or "Khác", []).append(code)
    for heading, codes in groups.items():
        for part, start in enumerate(range(0, len(codes), LONGEST), 1):
            title = heading if len(codes) <= LONGEST else f"{heading}, phần {part}"
            yield title, {code: names[code] for code in codes[start : start + LONGEST]}
