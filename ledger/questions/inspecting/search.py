"""Query: search units, clusters, persons, documents and more by words of their name or number.

People type half a name or a document's number, often without diacritics. Whole words are
tried first, and prefixes only if nothing matches; otherwise «mẫu b» would find every «ban».
At a past point in time, only what an event had named by then is found.

The search uses PostgreSQL's text search, because the embedded server has no `pg_trgm`. So it
finds neither a misspelt word nor the middle of a word. Documents ("papers") are found through
the read model of events: nearly every event cites one, and a second row for each would slow
down rebuilds.

All else is in `reading.findable`: `says` is an entity's display text, `of` the code of its owner,
and `words` its search vector, which includes its kind as a word such as `=unit`. A "body" is an
organisation, a "leader" a cluster's head or deputy, and a `cut` a point in the journal.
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
from ledger.kernel.values import fold_accents, parse_position
from ledger.ledger import Ledger
from ledger.projections.cited_documents import papers_of
from ledger.projections.search import NAMED_STREAM_KINDS, abbreviate, words_of
from ledger.projections.versions import FactVersions, mistaken_positions
from ledger.questions.answer import Answer, Moment, cut_view
from ledger.questions.organising.directory import names_over_time
from ledger.questions.organising.persons import NOBODY, NameAccess

KINDS = ("unit", "cluster", "leader", "body", "council", "person", "dispute", "paper", "criterion")
"""What can be found by its words, in the order of the answer."""
REASON = "reason"
"""An extra kind of hit, if no document matches: an event whose reason cites that number."""
MAX_HITS_SHOWN = 12
"""The most hits of one kind in a result; to see others, the user must refine the search."""
_MAX_ROWS_READ = 1_000
_MAX_HITS_RANKED = 100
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
             where words @@ %s::tsquery and at_position <= %s limit {_MAX_ROWS_READ}) found
     group by kind, code, season, of, says order by length(says), at desc limit {_MAX_HITS_RANKED}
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
     group by kind, code, season, of, says order by at desc limit {_MAX_HITS_RANKED}
"""  # noqa: S608 — likewise
"""Persons, leaders and disagreements are also found by the names of their units and clusters."""
_PAPERS_FOUND = f"""
    select max(at_position)
      from (select words, at_position from reading.event
             where words @@ %s::tsquery and at_position <= %s limit {_MAX_ROWS_READ}) found
     group by words order by length(words), 1 desc limit {_MAX_HITS_RANKED}
"""  # noqa: S608 — likewise
"""One event for each set of documents in which the words are."""
_IN_TEXTS = f"""
    select position from ledger.erasable where position <= %s and convert_from(body, 'UTF8') ~ %s
     order by 1 desc limit {_MAX_ROWS_READ}
"""  # noqa: S608 — likewise
"""Reasons can be erased, so no read model has their words."""
_NUMBER = re.compile(r"[0-9]+[a-z]?")
_AFTER_NUMBER = frozenset({"ngay", "cua", "ve", "nam"})
"""Words that end a document's number and symbol in a search: "dated", "of", "about", "year"."""
_KINDS_FOUND_BY_BODY = frozenset({"person", "leader", "dispute"})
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


def search(
    ledger: Ledger, asked: str, *, as_of: Moment = None, to: NameAccess = NOBODY
) -> SearchResult:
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
        reason_hits = (
            [] if hits_by_kind["paper"] else _citations_in_reasons(ledger, connection, words, cut)
        )
        if not (reason_hits or any(hits_by_kind.values())):
            by_prefix = True
            hits_by_kind = _find_hits(ledger, connection, words, cut.position, by_prefix=True)
    hits_by_kind |= {
        kind: _drop_misspelt_hits(ledger, hits_by_kind[kind], as_of) for kind in NAMED_STREAM_KINDS
    }
    hits = [_closest(kind, hits_by_kind[kind], asked) for kind in KINDS if hits_by_kind[kind]]
    hits = _complete_hits(ledger, hits, cut)
    if reason_hits:
        hits.append(_first_hits(REASON, reason_hits))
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
        kind_word = f"'={kind}'"
        if kind in _KINDS_FOUND_BY_BODY:
            rows = connection.execute(_FOUND_WITH_BODY, (kind_word, upto, tsquery))
        else:
            rows = connection.execute(_FOUND, (f"{kind_word} & {tsquery}", upto))
        hits_by_kind[kind] = [
            Hit(kind=kind, code=code, season=season or None, of=owner, says=says, at=position)
            for _, code, season, owner, says, position in rows
        ]
    return hits_by_kind


def _drop_misspelt_hits(ledger: Ledger, hits: list[Hit], as_of: Moment) -> list[Hit]:
    """Drop each hit on a misspelt name if the same thing was also found by a correct name.

    A name counts as misspelt if it is in the search index, but not in the thing's name history.
    """
    if len({hit.code for hit in hits}) == len(hits):  # nothing was found under two names
        return hits
    names = names_over_time(ledger, as_of, valid_on=None)
    real_names = set(names.items())
    for code, history in names.name_histories.items():
        real_names.update((code, name) for _, name in history.rows)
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
    # `paper.words` is a tsvector in text form, so omitting the closing quote matches a prefix.
    lexemes = [f"'{word}" if by_prefix else f"'{word}'" for word in words]
    return [
        Hit(kind="paper", code=code, says=paper.document.printed, at=recorded.position)
        for recorded in ledger.journal.events_at(positions)
        for code, paper in papers_of(recorded.facts, recorded.source).items()
        if all(lexeme in paper.words for lexeme in lexemes)
    ]


def _citations_in_reasons(
    ledger: Ledger, connection: Connection[Any], words: Sequence[str], cut: Cut
) -> list[Hit]:
    """Return the events whose reasons cite the first number among some words, the latest first."""
    number_index = next((n for n, word in enumerate(words) if _NUMBER.fullmatch(word)), None)
    if number_index is None:
        return []
    number = words[number_index]
    # A document's symbol follows its number: «QĐ-UBND» in «77/QĐ-UBND».
    symbol_words = {*takewhile(lambda word: word not in _AFTER_NUMBER, words[number_index + 1 :])}
    # Matches a citation such as «77/QĐ-UBND», or one without a symbol such as «công văn số 77».
    citing = re.compile(
        rf"(?i)(?<![\w/])0*{number} ?(?:/ ?|-)(?:\d{{4}}/)?[^\W\d][\w/&-]*"
        rf"|\b(?:văn bản|công văn|quyết định|thông báo)(?: số)? 0*{number}\b(?! ?[/-])"
    )
    rows_with_number = connection.execute(_IN_TEXTS, (cut.position, f"[^0-9]0*{number}[^0-9]"))
    citations = []
    for recorded in ledger.journal.events_at([position for (position,) in rows_with_number])[::-1]:
        payload = vars(recorded.facts)
        reason = payload.get("reason") or payload.get("reasons") or ""
        matches = (text for text in citing.findall(reason) if symbol_words <= {*words_of(text)})
        if citation := next(matches, None):
            citations.append((recorded, citation))
    shown_streams = {recorded.stream for recorded, _ in citations[:MAX_HITS_SHOWN]}
    void = _void_positions(ledger, shown_streams, cut)
    return [
        Hit(kind=REASON, code=str(position), says=citation, at=position, is_void=position in void)
        for position, citation in ((recorded.position, text) for recorded, text in citations)
    ]


def _void_positions(ledger: Ledger, streams: Iterable[str], cut: Cut) -> frozenset[int]:
    """Return the positions of the events in `streams` that were voided as wrong."""
    histories = ledger.journal.histories([*streams], cut)
    return frozenset[int]().union(*map(mistaken_positions, histories.values()))


def _persons_named(
    connection: Connection[Any], words: Sequence[str], viewer: NameAccess
) -> list[Hit]:
    """Return the persons with these words in their names, among those the viewer may see."""
    if viewer == NOBODY:
        return []
    councils = None if viewer.all_councils else sorted(viewer.councils)
    return [
        Hit(kind="person", code=person, of=council, says="", at=0, name=name)
        for council, person, name in persons_named(connection, words, councils)
    ]


def _closest(kind: str, rows: Iterable[Hit], query: str) -> Hits:
    """Return the best `MAX_HITS_SHOWN` hits of a kind, ranked by `_distance`.

    A document written in several ways appears once, and so does a unit with several names.
    Leaders that match every word hide the others: without diacritics, «cụm trưởng» (head) would
    also find deputies from a school («trường»).
    """
    words = words_of(query)
    by_distance = sorted(((_distance(hit, words), hit) for hit in rows), key=itemgetter(0))
    ranking = [hit for _, hit in by_distance]
    if kind == "leader":
        full_matches = [hit for (missing_words, *_), hit in by_distance if missing_words == 0]
        ranking = full_matches or ranking
    # Going from worst to best lets each thing's best hit overwrite its others.
    best_hits = {(hit.code, hit.season, hit.of): hit for hit in reversed(ranking)}
    return _first_hits(kind, list(reversed(best_hits.values())))


def _first_hits(kind: str, hits: Sequence[Hit]) -> Hits:
    return Hits(kind=kind, found=tuple(hits[:MAX_HITS_SHOWN]), more=len(hits) > MAX_HITS_SHOWN)


def _distance(hit: Hit, query_words: Sequence[str]) -> tuple[int, bool, int, int]:
    """Return a hit's sort key: missing words, words out of order, length of its text, age."""
    words = words_of(f"{hit.code} {hit.says}")
    missing_words = sum(word not in words for word in query_words)
    lacks_exact_phrase = f" {' '.join(query_words)} " not in f" {' '.join(words)} "
    return missing_words, lacks_exact_phrase, len(hit.says), -hit.at


def _complete_hits(ledger: Ledger, hits: Sequence[Hits], cut: Cut) -> list[Hits]:
    """Return hits with the void ones marked; units and clusters get their last scored season."""
    all_hits = [hit for of_kind in hits for hit in of_kind.found]
    codes = [hit.code for hit in all_hits if hit.season is None]
    seasons_by_code = dict(ledger.rows(_SEASONS, {"codes": codes}))
    void = _void_positions(ledger, {stream for hit in all_hits if (stream := _stream(hit))}, cut)

    def complete(hit: Hit) -> Hit:
        # A document is not void just because one event that cites it is.
        is_void = hit.at in void and hit.kind != "paper"
        seasons = () if hit.season else tuple(seasons_by_code.get(hit.code, ()))
        season = hit.season or next(iter(seasons), None)
        return replace(hit, season=season, is_void=is_void, seasons=seasons)

    return [replace(of_kind, found=tuple(map(complete, of_kind.found))) for of_kind in hits]


def _stream(hit: Hit) -> str | None:
    """Return the stream of what was found; None for a paper or criterion, which many may name."""
    stream_kind = {"leader": "cluster", "person": "role"}.get(hit.kind, hit.kind)
    if hit.kind == "paper" or not (aggregate := STREAMS.get(stream_kind)):
        return None
    season = (hit.season,) if hit.kind == "dispute" else ()  # only a dispute's id has the season
    return aggregate.stream_id(*season, hit.code)


def _event(ledger: Ledger, query: str, upto: int) -> Hit | None:
    """Return the event whose number was asked for: «1283», «số 1283» or «sự kiện số 1283»."""
    match = _EVENT.fullmatch(fold_accents(query).strip())
    position = parse_position(match[1]) if match else None
    if position is None or not 0 < position <= upto:
        return None
    try:
        says = FactVersions((), ledger.journal).says(ledger.journal.at(position))
    except Unknown:
        return None
    return Hit(kind="event", code=str(position), says=says, at=position)
