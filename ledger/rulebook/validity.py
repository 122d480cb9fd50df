"""Validity (thời gian áp dụng): the last day of a regulation, and the one that follows it.

A regulation may name its last day itself. Otherwise it is in force until the day on which its legal
basis ended, as recorded in `validity.toml`. It can still be adopted for later days, and every
verdict under it then says so.
"""

import tomllib
from collections.abc import Mapping
from datetime import date, timedelta
from functools import cache
from importlib.resources import files
from typing import NamedTuple

from ledger.kernel.bilingual import both
from ledger.kernel.values import Text, Value, fold_accents, viet_day
from ledger.rulebook.regulation import SHIPPED, Regulation, regulation


class RegulationEnd(Value):
    """A regulation no longer in force: its last day, the reason, the source, and its successor."""

    regulation: Text
    last_day: date
    because: Text | None = None
    source: Text | None = None
    instead: Text | None = None


class _Endings(Value):
    ended: tuple[RegulationEnd, ...]


class OutOfDate(NamedTuple):
    """A regulation that is out of force: since which day, and why.

    `replaced_by` is the regulation in force now; None if none is known. Regulations shipped with
    the program are named by their ids, and those that an office issued by their titles.
    """

    regulation: str
    since: date
    because: str | None
    replaced_by: str | None

    def words(self) -> str:
        """Return what is out of date, since when, and what is in force now."""
        reason = f" vì {self.because}" if self.because else ""
        successor = (
            f"the ledger has {self.replaced_by}" if self.replaced_by else "the ledger has none"
        )
        return both(
            f"Quy định {self.regulation} không còn áp dụng từ ngày {viet_day(self.since)}{reason}; "
            f"{describe_replacement(self.replaced_by)}",
            f"Regulation {self.regulation} has not been in force since {self.since}; "
            f"{successor} to follow it",
        )


def describe_replacement(instead: str | None) -> str:
    """Describe in Vietnamese the replacing regulation; an unofficial one is only a reference.

    >>> describe_replacement("sau-2025-07")
    'chưa có văn bản thay thế; sổ cái chỉ có bản dựng tham khảo sau-2025-07'
    """
    if instead is None:
        return "chưa có quy định thay thế trong sổ cái"
    if instead in SHIPPED and regulation(instead).construction:
        return f"chưa có văn bản thay thế; sổ cái chỉ có bản dựng tham khảo {instead}"
    return f"nay áp dụng quy định {instead}"


@cache
def _endings() -> Mapping[str, RegulationEnd]:
    raw = files(__package__).joinpath("validity.toml").read_text(encoding="utf-8")
    return {row.regulation: row for row in _Endings(**tomllib.loads(raw)).ended}


def regulation_end(rules: Regulation, successor: Regulation | None = None) -> RegulationEnd | None:
    """Return when a regulation ends; None if it names no last day and none is known.

    An issued regulation ends at the latest when the `successor` that replaces it begins.

    >>> str(regulation_end(regulation("ha-dong-2024")).last_day)
    '2025-06-30'
    """
    if successor is not None:
        last = min(successor.valid_from - timedelta(days=1), rules.valid_to or date.max)
        return RegulationEnd(regulation=rules.id, last_day=last, instead=successor.id)
    listed_ending = _endings().get(rules.id)
    if rules.valid_to is None or (listed_ending and listed_ending.last_day <= rules.valid_to):
        return listed_ending
    # A construction is a shipped stand-in for a successor whose official text was not found.
    constructions = {name: regulation(name).construction for name in SHIPPED}
    follows = (name for name, c in constructions.items() if c and c.follows == rules.id)
    return RegulationEnd(regulation=rules.id, last_day=rules.valid_to, instead=next(follows, None))


def out_of_date(
    rules: Regulation, day: date, successor: Regulation | None = None
) -> OutOfDate | None:
    """Return since when a regulation is out of force on a day; None: it is in force.

    >>> out_of_date(regulation(), date(2025, 6, 30))
    >>> out_of_date(regulation(), date(2025, 7, 1)).replaced_by
    'sau-2025-07'
    """
    end = regulation_end(rules, successor)
    if end is None or day <= end.last_day:
        return None
    since = end.last_day + timedelta(days=1)
    if rules.is_shipped:
        return OutOfDate(rules.id, since, end.because, end.instead)
    instead = successor.name_distinct_from(rules) if successor else end.instead
    return OutOfDate(f"«{rules.title}»", since, end.because, instead)


def status_on(rules: Regulation, day: date | None, successor: Regulation | None = None) -> str:
    """Return the status of a regulation, which also says if it is not in force on a day.

    >>> status_on(regulation(), date(2025, 1, 1))
    'theo văn bản'
    >>> status_on(regulation(), date(2026, 1, 1)).startswith("theo văn bản; không còn áp dụng từ")
    True
    """
    expiry = out_of_date(rules, day, successor) if day else None
    if expiry is None:
        return rules.status
    now = f"; {describe_replacement(expiry.replaced_by)}" if expiry.replaced_by else ""
    return f"{rules.status}; không còn áp dụng từ ngày {viet_day(expiry.since)}{now}"


def newer_law_warnings(rules: Regulation) -> list[str]:
    """Return a sentence for each law that is newer than one which a regulation rests on.

    >>> newer_law_warnings(regulation("sau-2025-07"))[0][:51]
    'Sau văn bản 06/2022/QH15 đã có Luật số 06/2026/QH16'
    """
    source = rules.paper or rules.construction
    bases = fold_accents(" ".join(source.legal_bases if source else ()))
    raw = files(__package__).joinpath("newer_law.toml").read_text(encoding="utf-8")
    sentences = []
    for law in tomllib.loads(raw)["laws"]:
        older = [number for number in law["older"] if fold_accents(number) in bases]
        if not older or fold_accents(law["number"]) in bases:
            continue
        if rules.valid_to is None or law["since"] <= rules.valid_to:
            sentences.append(
                f"Sau văn bản {', '.join(older)} đã có {law['name']}, áp dụng từ ngày "
                f"{viet_day(law['since'])}: hãy đối chiếu lại căn cứ."
            )
    return sentences
