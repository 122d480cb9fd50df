"""Query: search units, clusters, persons, documents and more by words of their name or number.

People type half a name or a document's number, often without diacritics. Whole words are
tried first, and prefixes only if nothing matches; otherwise «mẫu b» would find every «ban».
At a past point in time, only what an event had named by then is found.

The search uses PostgreSQL's text search, because the embedded server has no `pg_trgm`. So it
finds neither a misspelt word nor the middle of a word. Documents ("papers") are found through
the read model of events: nearly every event cites one, and a second row for each would slow
down rebuilds.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from itertools import takewhile
from operator import itemgetter
from typing import Any

from psycopg import Connection

from ledger.journal.beside.names import persons_named
from ledger.journal.journal import Cut
from ledger.kernel import patterns as re
from ledger.kernel.events import STREAMS
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import fold_marks, position_written
from ledger.ledger import Ledger
from ledger.projections.papers import papers_of
from ledger.projections.search import NAMED, abbreviate, words_of
from ledger.projections.versions import FactVersions, mistaken
from ledger.questions.answer import Answer, Moment, cut_view
from ledger.questions.organising.directory import names_over_time
from ledger.questions.organising.persons import NOBODY, Seer

KINDS = ("unit", "cluster", "leader", "body", "council", "person", "dispute", "paper", "criterion")
"""What can be found by its words, in the order of the answer."""
REASON = "reason"
"""An extra kind of hit, if no document matches: an event whose reason cites that number."""
SHOWN = 12
"""The most hits of one kind in a result; to see others, the user must refine the search."""
_LOOKED_AT = 1_000
_COMPARED = 100
"""For each kind, the most matching rows that are read, and the most distinct hits that are ranked.

A word as common as «ủy ban» is in nearly all documents.
"""
MOST_WORDS, MOST_LETTERS = 12, 1_000
"""Further words of a search are ignored; a longer search is refused."""
_EVENT = re.compile(r"(?:su kien|so|#|[.:]|\s)*(\d+)")

_FOUND = f"""
    select kind, code, season, of, says, max(at_position) as at
      from (select kind, code, season, case when kind <> 'criterion' then of end as of, says,
                   at_position
              from reading.findable f
             where words @@ %s::tsquery and at_position <= %s limit {_LOOKED_AT}) found
     group by kind, code, season, of, says order by length(says), at desc limit {_COMPARED}
"""  # noqa: S608 — constants
_WORDS_OF = (
    "coalesce((select string_agg(b.words::text, ' ') from reading.findable b"
    " where b.code = {} and b.kind in {}), '')::tsvector"
)
_FOUND_WITH_BODY = f"""
    select kind, code, season, of, says, max(at_position) as at from reading.findable f
     where words @@ %s::tsquery and at_position <= %s
       and words || {_WORDS_OF.format("f.of", "('unit', 'body', 'council')")}
                 || {_WORDS_OF.format("f.code", "('cluster')")} @@ %s::tsquery
     group by kind, code, season, of, says order by at desc limit {_COMPARED}
"""  # noqa: S608 — likewise
"""Persons, leaders and disagreements are also found by the names of their units and clusters."""
_PAPERS_FOUND = f"""
    select max(at_position)
      from (select words, at_position from reading.event
             where words @@ %s::tsquery and at_position <= %s limit {_LOOKED_AT}) found
     group by words order by length(words), 1 desc limit {_COMPARED}
"""  # noqa: S608 — likewise
"""One event for each set of documents in which the words are."""
_IN_TEXTS = f"""
    select position from ledger.erasable where position <= %s and convert_from(body, 'UTF8') ~ %s
     order by 1 desc limit {_LOOKED_AT}
"""  # noqa: S608 — likewise
"""Reasons can be erased, so no read model has their words."""
_NUMBER = re.compile(r"[0-9]+[a-z]?")
_AFTER_NUMBER = frozenset({"ngay", "cua", "ve", "nam"})
"""Words that end a document's number and symbol in a search: "dated", "of", "about", "year"."""
_OF_BODIES = frozenset({"person", "leader", "dispute"})
_SEASONS = """
    select code, array_agg(season order by starts_on desc) from (
        select unit as code, season from reading.score where unit = any(%(codes)s)
        union select m.cluster, s.season from reading.member m join reading.season s
            on m.from_day <= s.ends_on and coalesce(m.to_day, s.starts_on) >= s.starts_on
         where m.cluster = any(%(codes)s)) known join reading.season using (season)
     group by code
"""


@dataclass(frozen=True, kw_only=True)
class Hit:
    """Something that was found: its code, the text in which the words are, and the event with it.

    `season` is that of the thing, or for units and clusters the last one with their figures. `of`
    is the code of the unit or body that it belongs to; `name` is a person's, for those who may see
    it. `is_void`: the event was declared an error.
    """

    kind: str
    code: str
    season: str | None = None
    of: str | None = None
    says: str
    at: int
    name: str | None = None
    is_void: bool = False
    seasons: tuple[str, ...] = ()
    """All in which a unit or cluster has figures, the latest first."""


@dataclass(frozen=True, kw_only=True)
class Hits:
    """The things of one kind, the closest first, and whether there are more."""

    kind: str
    found: tuple[Hit, ...]
    more: bool


class SearchResult(Answer):
    """What was found for some words, by kind.

    `begun` says that nothing has all the words, so that words which begin like them counted too.
    """

    asked: str
    begun: bool = False
    event: Hit | None = None
    hits: tuple[Hits, ...] = ()


def search(ledger: Ledger, asked: str, *, as_of: Moment = None, to: Seer = NOBODY) -> SearchResult:
    """Return what is found by words, without regard to marks, capitals and their order.

    Names of persons are searched only for callers who may see them. Only what was recorded by the
    point in time is found.
    """
    cut, moment = ledger.cut(as_of)
    words = abbreviate(words_of(asked))[:MOST_WORDS]
    answer = SearchResult(as_of=cut_view(moment), asked=asked)
    if not words:
        return answer
    with ledger.glancing() as connection:
        by_prefix = False
        hits_by_kind = _find_hits(ledger, connection, words, cut.position, by_prefix=False)
        hits_by_kind["person"] += _persons_named(connection, words, to)
        reason_hits = [] if hits_by_kind["paper"] else _in_reasons(ledger, connection, words, cut)
        if not (reason_hits or any(hits_by_kind.values())):
            by_prefix, hits_by_kind = (
                True,
                _find_hits(ledger, connection, words, cut.position, by_prefix=True),
            )
    hits_by_kind |= {kind: _rightly_spelt(ledger, hits_by_kind[kind], as_of) for kind in NAMED}
    hits = [_closest(kind, hits_by_kind[kind], asked) for kind in KINDS if hits_by_kind[kind]]
    hits = _complete_hits(ledger, hits, cut)
    if reason_hits:
        hits.append(
            Hits(kind=REASON, found=tuple(reason_hits[:SHOWN]), more=len(reason_hits) > SHOWN)
        )
    return answer.model_copy(
        update={
            "begun": by_prefix,
            "event": _event(ledger, asked, cut.position),
            "hits": tuple(hits),
        }
    )


def _find_hits(
    ledger: Ledger, connection: Connection[Any], words: Sequence[str], upto: int, *, by_prefix: bool
) -> dict[str, list[Hit]]:
    tsquery = " & ".join(f"'{word}'{':*' if by_prefix else ''}" for word in words)
    hits_by_kind = {}
    for kind in KINDS:
        if kind == "paper":
            rows = connection.execute(_PAPERS_FOUND, (tsquery, upto))
            hits_by_kind[kind] = _papers(
                ledger, [position for (position,) in rows], words, by_prefix=by_prefix
            )
            continue
        if kind in _OF_BODIES:
            rows = connection.execute(_FOUND_WITH_BODY, (f"'={kind}'", upto, tsquery))
        else:
            rows = connection.execute(_FOUND, (f"'={kind}' & {tsquery}", upto))
        hits_by_kind[kind] = [
            Hit(kind=kind, code=code, season=season or None, of=owner, says=says, at=position)
            for _, code, season, owner, says, position in rows
        ]
    return hits_by_kind


def _rightly_spelt(ledger: Ledger, hits: list[Hit], as_of: Moment) -> list[Hit]:
    """Drop each hit on a misspelt name if the same thing was also found by a correct name."""
    if len({hit.code for hit in hits}) == len(hits):
        return hits
    names = names_over_time(ledger, as_of, None)
    real_names = {
        *names.items(),
        *((code, name) for code, bindings in names.borne.items() for _, name in bindings.rows),
    }
    well_spelt_codes = {hit.code for hit in hits if (hit.code, hit.says) in real_names}
    return [
        hit
        for hit in hits
        if hit.code not in well_spelt_codes or (hit.code, hit.says) in real_names
    ]


def _papers(
    ledger: Ledger, positions: Sequence[int], words: Sequence[str], *, by_prefix: bool
) -> list[Hit]:
    """Return the documents with these words among those that events name."""
    lexemes = [f"'{word}" if by_prefix else f"'{word}'" for word in words]
    return [
        Hit(kind="paper", code=code, says=paper.document.printed, at=recorded.position)
        for recorded in ledger.journal.chosen(positions)
        for code, paper in papers_of(recorded.facts, recorded.source).items()
        if all(lexeme in paper.words for lexeme in lexemes)
    ]


def _in_reasons(
    ledger: Ledger, connection: Connection[Any], words: Sequence[str], cut: Cut
) -> list[Hit]:
    """Return the events whose reasons cite the first number among some words, the latest first."""
    number_index = next((n for n, word in enumerate(words) if _NUMBER.fullmatch(word)), None)
    if number_index is None:
        return []
    number, symbol = (
        words[number_index],
        {*takewhile(lambda w: w not in _AFTER_NUMBER, words[number_index + 1 :])},
    )
    citing = re.compile(
        rf"(?i)(?<![\w/])0*{number} ?(?:/ ?|-)(?:\d{{4}}/)?[^\W\d][\w/&-]*"
        rf"|\b(?:văn bản|công văn|quyết định|thông báo)(?: số)? 0*{number}\b(?! ?[/-])"
    )
    likely = connection.execute(_IN_TEXTS, (cut.position, f"[^0-9]0*{number}[^0-9]"))
    citations = []
    for recorded in ledger.journal.chosen([position for (position,) in likely])[::-1]:
        reason = vars(recorded.facts).get("reason") or vars(recorded.facts).get("reasons") or ""
        papers = (
            citation for citation in citing.findall(reason) if symbol <= {*words_of(citation)}
        )
        if paper := next(papers, None):
            citations.append((recorded, paper))
    histories = ledger.journal.histories([*{r.stream for r, _ in citations[:SHOWN]}], cut)
    void = frozenset[int]().union(*map(mistaken, histories.values()))
    return [
        Hit(kind=REASON, code=str(position), says=paper, at=position, is_void=position in void)
        for position, paper in ((r.position, paper) for r, paper in citations)
    ]


def _persons_named(connection: Connection[Any], words: Sequence[str], viewer: Seer) -> list[Hit]:
    """Return the persons with these words in their names, among those the viewer may see."""
    if viewer == NOBODY:
        return []
    councils = None if viewer.all_councils else sorted(viewer.councils)
    return [
        Hit(kind="person", code=person, of=council, says="", at=0, name=name)
        for council, person, name in persons_named(connection, words, councils)
    ]


def _closest(kind: str, rows: Iterable[Hit], query: str) -> Hits:
    """Return the best `SHOWN` hits of a kind, ranked by `_distance`.

    A document written in several ways appears once, and so does a unit with several names.
    Leaders that match every word hide the others: without diacritics, «cụm trưởng» (head) would
    also find deputies from a school («trường»).
    """
    words = words_of(query)
    ranking = sorted(((_distance(hit, words), hit) for hit in rows), key=itemgetter(0))
    if kind == "leader" and ranking and ranking[0][0][0] == 0:
        ranking = [(distance, hit) for distance, hit in ranking if distance[0] == 0]
    # Going from worst to best lets each thing's best hit overwrite its others.
    unique_hits = list(
        {(hit.code, hit.season, hit.of): hit for _, hit in reversed(ranking)}.values()
    )[::-1]
    return Hits(kind=kind, found=tuple(unique_hits[:SHOWN]), more=len(unique_hits) > SHOWN)


def _distance(hit: Hit, query_words: Sequence[str]) -> tuple[int, bool, int, int]:
    """Return a hit's sort key: missing words, words out of order, length of its text, age."""
    words = words_of(f"{hit.code} {hit.says}")
    missing = sum(word not in words for word in query_words)
    return (
        missing,
        f" {' '.join(query_words)} " not in f" {' '.join(words)} ",
        len(hit.says),
        -hit.at,
    )


def _complete_hits(ledger: Ledger, hits: Sequence[Hits], cut: Cut) -> list[Hits]:
    """Return hits with the void ones marked; units and clusters get their last scored season."""
    all_hits = [hit for of_kind in hits for hit in of_kind.found]
    codes = [hit.code for hit in all_hits if hit.season is None]
    seasons = dict(ledger.rows(_SEASONS, {"codes": codes}))
    histories = ledger.journal.histories([*{s for hit in all_hits if (s := _stream(hit))}], cut)
    void = frozenset[int]().union(*map(mistaken, histories.values()))

    def complete(hit: Hit) -> Hit:
        is_void = hit.at in void and hit.kind != "paper"
        years = () if hit.season else (*seasons.get(hit.code, ()),)
        season = hit.season or next(iter(years), None)
        return replace(hit, season=season, is_void=is_void, seasons=years)

    return [replace(of_kind, found=tuple(map(complete, of_kind.found))) for of_kind in hits]


def _stream(hit: Hit) -> str | None:
    """Return the stream of what was found; None for a paper or criterion, which many may name."""
    kind = STREAMS.get({"leader": "cluster", "person": "role", "paper": ""}.get(hit.kind, hit.kind))
    season = (hit.season,) if hit.kind == "dispute" else ()
    return kind.stream_id(*season, hit.code) if kind else None


def _event(ledger: Ledger, query: str, upto: int) -> Hit | None:
    """Return the event whose number was asked for: «1283», «số 1283» or «sự kiện số 1283»."""
    match = _EVENT.fullmatch(fold_marks(query).strip())
    position = position_written(match[1]) if match else None
    if position is None or not 0 < position <= upto:
        return None
    try:
        says = FactVersions((), ledger.journal).says(ledger.journal.at(position))
    except Unknown:
        return None
    return Hit(kind="event", code=str(position), says=says, at=position)
