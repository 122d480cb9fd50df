"""The check of the largest regulation that is accepted, against parsing its TOML alone."""

import tomllib
from collections.abc import Iterator

from bench.figures import Figure, in_turns
from ledger.regulation_files.check import check
from ledger.regulation_files.copies import examples

NAMES = ("regulation-check-against-parsing",)


def largest_file() -> str:
    """Return an example with 2,000 clauses and 500 worked cases."""
    ward, words = examples()["vi-du-phuong-2026"], "Điều này. " * 25
    case = ward[ward.index("[[cases]]") :].split("\n\n")[0] + "\n"
    more = range(2000 - ward.count("[[clauses]]"))
    clauses = "".join(f'[[clauses]]\nid = "x{n}"\ntext = "{words}"\n' for n in more)
    return f"{ward}\n{clauses}{case * 486}"


def figures(rounds: int) -> Iterator[Figure]:
    """Measure it; the bound is a second where parsing takes a sixth of one."""
    turns = in_turns(check, tomllib.loads, [[largest_file()]] * rounds)
    says = "soát tệp quy định lớn nhất, so với chỉ đọc TOML"
    yield Figure(
        name=NAMES[0], says=says, rounds=turns.ratios, bound=6.0, beside=turns.milliseconds()
    )
