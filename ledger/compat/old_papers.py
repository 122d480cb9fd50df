"""Types that the printed papers had in earlier releases."""

from typing import NamedTuple


class CriteriaHeading(NamedTuple):
    """A heading of the criteria, and the width that a figure below it needs, in millimetres."""

    code: str
    name: str
    most: str
    width: float
