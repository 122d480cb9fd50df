"""Read model of the search: what can be found, by the words that name it.

Each event adds rows for the things that it names, such as a unit by its new name. Documents are
found through the read model of events. Nothing that may have to be erased is here, so a person is
found by code and role, never by name.
"""

from collections.abc import Callable, Iterator, Sequence
from functools import lru_cache
from typing import Any, ClassVar, NamedTuple

from ledger.aggregates.cluster import LeadershipAssigned
from ledger.aggregates.criteria import CriteriaSetIssued
from ledger.aggregates.dispute import DisagreementRaised
from ledger.aggregates.dispute.terms import DisputeKind
from ledger.aggregates.role_binding import RoleGranted
from ledger.kernel import patterns as re
from ledger.kernel.code_names import names_of
from ledger.kernel.events import AnyRecorded, Event
from ledger.kernel.values import fold_marks
from ledger.projections.projection import Projection, RowBuilder, Table
from ledger.rulebook.leadership import Leads

FINDABLE = Table(
    "findable",
    (
        ("at_position", "int8"),
        ("n", "int4"),
        ("kind", "text"),
        ("code", "text"),
        ("season", "text"),
        ("of", "text"),
        ("says", "text"),
        ("words", "tsvector"),
        ("position", "int8"),
    ),
    key=2,
    indexes=("code", "words"),
)
"""`n` counts the things that an event names. `of` is the unit, body or cluster that the thing
belongs to, `says` the text in which it is named. `words` also holds the kind, as `=unit`."""

NAMED = frozenset({"unit", "body", "cluster", "council"})
"""The kinds of streams whose things have names and one code."""
_WORD = re.compile(r"[^\W_]+")
_WORD_LENGTH = 64
_SHORT = {
    "uy ban nhan dan": "ubnd", "hoi dong nhan dan": "hdnd", "thi dua khen thuong": "tdkt",
    "mat tran to quoc": "mttq", "quyet dinh": "qd", "cong van": "cv", "bien ban": "bb",
    "to trinh": "ttr", "bao cao": "bc", "thong bao": "tb", "ke hoach": "kh", "huong dan": "hd",
}  # fmt: skip
"""What offices write short, in names and in the symbols of documents."""


class Named(NamedTuple):
    """One thing that an event names."""

    kind: str
    code: str
    season: str
    of: str | None
    says: str
    besides: str = ""
    """More words by which it is found."""


def words_of(text: str) -> list[str]:
    """Return the words of a text for searching: without marks, numbers without leading zeros.

    >>> words_of("Số 05/QĐ-UBND")
    ['so', '5', 'qd', 'ubnd']
    """
    return [word.lstrip("0") or word for word in _WORD.findall(fold_marks(text[:_LONGEST]))]


_LONGEST = 1_000
"""So much of a text is searched; a document's subject can be a whole paragraph."""


@lru_cache(maxsize=1_024)  # clusters and seasons have much the same criteria
def vector(text: str, *marks: str) -> str:
    """Return the words of a text, and marks, as PostgreSQL writes a text search vector."""
    words = words_of(text)
    found = {*marks, *(word[:_WORD_LENGTH] for word in (*words, *shortened(words)))}
    return " ".join(f"'{word}'" for word in sorted(found, key=str.encode))


def shortened(words: list[str]) -> list[str]:
    """Return words with those that offices write short in their short form.

    >>> shortened(["quyet", "dinh", "5"])
    ['qd', '5']
    """
    text = f" {' '.join(words)} "
    for long, short in _SHORT.items():
        text = text.replace(f" {long} ", f" {short} ")
    return text.split()


class SearchDraft(RowBuilder):
    """The rows of what the events of one stream name."""

    tables: ClassVar[tuple[Table, ...]] = (FINDABLE,)
    append_only = True

    def fold(self, recorded: AnyRecorded) -> None:
        """Add a row for each thing that the event names."""
        facts, position = recorded.facts, recorded.position
        name_things = _NAMING.get(type(facts))
        if self.path[0] in NAMED and facts.__dict__.get("name"):
            name_things = _the_stream
        for n, named in enumerate(name_things(self.path, facts) if name_things else ()):
            self.rows[FINDABLE.name][position, n] = [
                named.kind, named.code, named.season, named.of, named.says,
                vector(f"{named.says} {named.besides}", f"={named.kind}"), position,
            ]  # fmt: skip


def _the_stream(path: Sequence[str], e: Any) -> Iterator[Named]:  # noqa: ANN401 — with a name
    kind, code, *_ = path
    yield Named(kind, code, "", None, e.name, code)


def _person(path: Sequence[str], e: RoleGranted) -> Iterator[Named]:
    yield Named("person", path[1], "", e.body, e.role.viet, path[1])


def _leader(path: Sequence[str], e: LeadershipAssigned) -> Iterator[Named]:
    says, code = names_of(Leads)[e.role], path[1]
    also = f"{says.replace(',', '')} {says.replace('khối', '')} {code}"
    yield Named("leader", code, e.season or "", e.unit, says.capitalize(), also)


def _dispute(path: Sequence[str], e: DisagreementRaised) -> Iterator[Named]:
    _, season, code = path
    unit = e.matter.unit or e.matter.raised_by
    about = names_of(DisputeKind)[e.matter.kind]
    about += f", tiêu chí {e.matter.criterion}" if e.matter.criterion else ""
    yield Named("dispute", code, season, unit, about, f"{code} ý kiến khác nhau")


def _criteria(path: Sequence[str], e: CriteriaSetIssued) -> Iterator[Named]:
    for row in e.criteria:
        yield Named("criterion", row.code, path[1], path[2], row.name, row.code)


_NAMING: dict[type[Event], Callable[[Sequence[str], Any], Iterator[Named]]] = {
    RoleGranted: _person,
    LeadershipAssigned: _leader,
    DisagreementRaised: _dispute,
    CriteriaSetIssued: _criteria,
}
"""By the class of the event, what it names."""
_OTHERS = ("role", "dispute", "criteria")
"""The kinds of streams with these events, besides those that have names themselves."""


SEARCH = Projection("search", (FINDABLE,), dict.fromkeys([*NAMED, *_OTHERS], SearchDraft))
