"""The full-text search index of units, bodies, clusters, councils, people, disputes and criteria.

Each event adds a row for each entity that it names, such as a unit under its new name. Documents
are searched through the read model of events instead. The index holds no erasable personal data, so
a person is found by code and role, never by name.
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
from ledger.kernel.values import fold_accents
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
"""`n` numbers an event's rows. `of` is the unit, body or cluster that the entity belongs to.

`says` is the display text. `words` also holds the entity's kind, such as `=unit`.
"""

NAMED_STREAM_KINDS = frozenset({"unit", "body", "cluster", "council"})
"""The kinds of streams whose entities have a name and are identified by a single code."""
_WORD = re.compile(r"[^\W_]+")
_WORD_LENGTH = 64
_ABBREVIATIONS = {
    "uy ban nhan dan": "ubnd", "hoi dong nhan dan": "hdnd", "thi dua khen thuong": "tdkt",
    "mat tran to quoc": "mttq", "quyet dinh": "qd", "cong van": "cv", "bien ban": "bb",
    "to trinh": "ttr", "bao cao": "bc", "thong bao": "tb", "ke hoach": "kh", "huong dan": "hd",
}  # fmt: skip
"""Abbreviations that offices use in names and in document symbols."""


class SearchEntity(NamedTuple):
    """A searchable entity that an event names."""

    kind: str
    code: str
    season: str
    owner: str | None
    says: str
    extra_terms: str = ""
    """Additional search terms, which are not displayed."""


def words_of(text: str) -> list[str]:
    """Split text into search terms: lower case, without accents or leading zeros.

    >>> words_of("Số 05/QĐ-UBND")
    ['so', '5', 'qd', 'ubnd']
    """
    return [word.lstrip("0") or word for word in _WORD.findall(fold_accents(text[:_LONGEST]))]


_LONGEST = 1_000
"""How many characters of a text are indexed. A document's subject can be a whole paragraph."""


@lru_cache(maxsize=1_024)  # clusters and seasons have much the same criteria
def search_vector(text: str, *marks: str) -> str:
    """Return a PostgreSQL tsvector literal of a text's words, their abbreviations and `marks`.

    `marks` are extra tokens, such as `=unit`, which are added unchanged.
    """
    words = words_of(text)
    terms = {*marks, *(word[:_WORD_LENGTH] for word in (*words, *abbreviate(words)))}
    return " ".join(f"'{word}'" for word in sorted(terms, key=str.encode))


def abbreviate(words: list[str]) -> list[str]:
    """Replace common administrative phrases in a list of words with their abbreviations.

    >>> abbreviate(["quyet", "dinh", "5"])
    ['qd', '5']
    """
    text = f" {' '.join(words)} "
    for long, short in _ABBREVIATIONS.items():
        text = text.replace(f" {long} ", f" {short} ")
    return text.split()


class SearchDraft(RowBuilder):
    """Builds the search index rows for one stream; `path` is the stream's id, split at "/"."""

    tables: ClassVar[tuple[Table, ...]] = (FINDABLE,)
    append_only = True

    def fold(self, recorded: AnyRecorded) -> None:
        """Add a search index row for each entity that the event names."""
        facts, position = recorded.facts, recorded.position
        find_entities = _ENTITY_FINDERS.get(type(facts))
        if self.path[0] in NAMED_STREAM_KINDS and facts.__dict__.get("name"):
            find_entities = _stream_entity
        for index, entity in enumerate(find_entities(self.path, facts) if find_entities else ()):
            self.rows[FINDABLE.name][position, index] = [
                entity.kind, entity.code, entity.season, entity.owner, entity.says,
                search_vector(f"{entity.says} {entity.extra_terms}", f"={entity.kind}"), position,
            ]  # fmt: skip


def _stream_entity(path: Sequence[str], facts: Any) -> Iterator[SearchEntity]:  # noqa: ANN401 — with a name
    kind, code, *_ = path
    yield SearchEntity(kind, code, "", None, facts.name, code)


def _person(path: Sequence[str], facts: RoleGranted) -> Iterator[SearchEntity]:
    yield SearchEntity("person", path[1], "", facts.body, facts.role.viet, path[1])


def _leader(path: Sequence[str], facts: LeadershipAssigned) -> Iterator[SearchEntity]:
    says, code = names_of(Leads)[facts.role], path[1]
    also = f"{says.replace(',', '')} {says.replace('khối', '')} {code}"
    yield SearchEntity("leader", code, facts.season or "", facts.unit, says.capitalize(), also)


def _dispute(path: Sequence[str], facts: DisagreementRaised) -> Iterator[SearchEntity]:
    _, season, code = path
    unit = facts.matter.unit or facts.matter.raised_by
    description = names_of(DisputeKind)[facts.matter.kind]
    description += f", tiêu chí {facts.matter.criterion}" if facts.matter.criterion else ""
    yield SearchEntity("dispute", code, season, unit, description, f"{code} ý kiến khác nhau")


def _criteria(path: Sequence[str], facts: CriteriaSetIssued) -> Iterator[SearchEntity]:
    for row in facts.criteria:
        yield SearchEntity("criterion", row.code, path[1], path[2], row.name, row.code)


_ENTITY_FINDERS: dict[type[Event], Callable[[Sequence[str], Any], Iterator[SearchEntity]]] = {
    RoleGranted: _person,
    LeadershipAssigned: _leader,
    DisagreementRaised: _dispute,
    CriteriaSetIssued: _criteria,
}
"""For each event class, the function that yields its searchable entities."""
_OTHERS = ("role", "dispute", "criteria")
"""Stream kinds outside `NAMED_STREAM_KINDS` that hold events listed in `_ENTITY_FINDERS`."""


SEARCH = Projection(
    "search", (FINDABLE,), dict.fromkeys([*NAMED_STREAM_KINDS, *_OTHERS], SearchDraft)
)
