"""Query: which facts behind a unit's verdict need checking (căn cứ cần đối chiếu)? See ADR 66.

Such a fact is a "ground". It is reported if it conflicts with another, was entered out of date
order, cites a recalled document, or belongs to another year. For example, two different party
ratings cover one unit. The verdict still follows the stored events. Each conflict names the
commands ("acts") that resolve it.

A "mark" is a read-model row that points to a stream which may hold a conflict for a unit. An
"inversion" is an event that overwrote a value set by later-dated events.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Literal

from ledger.aggregates.conduct import Conduct
from ledger.aggregates.criteria import CriteriaSetIssued
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.matter import Matters
from ledger.aggregates.paper import Noted, PaperRegister, fate_of, same_paper
from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.party_rating import PartyRating, PartyRatingRecorded
from ledger.aggregates.reprimand import ReprimandBatch
from ledger.aggregates.scorecard import SelfScoreSubmitted
from ledger.aggregates.season import Season
from ledger.english.phrases import phrase
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.bilingual import both, join_messages, prefer_english
from ledger.kernel.events import AnyRecorded, standing
from ledger.projections.cluster_result import OF_A_UNIT
from ledger.projections.eligibility import (
    NOTHING_KNOWN,
    KnownFacts,
    RatingFact,
    StreamFacts,
    facts_by_unit,
    said_in,
)
from ledger.projections.history import units_of
from ledger.projections.inversions import Inversion, inversions
from ledger.projections.marks import EVERY, MARK, MARKING, Periods, periods_in, still_open
from ledger.projections.projection import in_memory, kind_of
from ledger.questions.answer import documents_of
from ledger.questions.inspecting.papers import noted_in
from ledger.questions.plain_words import plainly
from ledger.questions.quotations import event_quoted
from ledger.rulebook.binding import years_later
from ledger.rulebook.regulation import PARTY_LEVELS

ConflictCode = Literal[
    "OUT_OF_ORDER", "RATING_CONFLICT", "RECALLED_GROUND", "OTHER_YEAR", "OPEN_FROM_EARLIER_YEAR"
]
_Read = Callable[[], Reckoning]
_VOID = "event.declare-error"
# Remedies, for the `way` of `_conflict`: the advice, then the commands that resolve the conflict.
_CERTIFY = (
    phrase("Hãy ghi «Xác nhận xếp loại áp dụng cho đơn vị khác»"),
    "party-rating.certify-coverage",
)
_TAKE_BACK = phrase("Hãy sửa hoặc bỏ việc ghi nhầm ở «Sửa sai»"), _VOID
_SET_LINE = (
    phrase("Hãy ghi lại điểm đúng của tiêu chí, kể cả khi giữ nguyên"),
    "scorecard.adjust",
    "scorecard.determine",
)
_RATE_ANEW = phrase("Hãy bỏ xếp loại đó ở «Sửa sai», rồi ghi lại cho những đơn vị còn lại"), _VOID
_CANCEL = phrase("Hãy ghi «Hủy xếp loại tổ chức đảng» theo văn bản thu hồi"), "party-rating.cancel"
_WITHDRAW = phrase("Hãy dùng «Ghi nhận thu hồi văn bản phê bình, nhắc nhở»"), "reprimand.withdraw"
_STATE_ANEW = phrase("Hãy bỏ việc đó ở «Sửa sai», hoặc sửa theo văn bản còn hiệu lực"), _VOID


@dataclass(frozen=True, kw_only=True)
class GroundConflict:
    """What is unsettled about a ground, since a day. `says` ends with what to do about it.

    `ended_by` are the acts that do so. The first of `positions` is the entry to act on.
    """

    code: ConflictCode
    says: str
    ended_by: tuple[str, ...]
    positions: tuple[int, ...]
    arose_on: date


def ground_conflicts(
    get_reckoning: _Read, season: str, unit: str, known_facts: KnownFacts
) -> tuple[GroundConflict, ...]:
    """Return a unit's open conflicts. Events are read only if its facts and marks call for it."""
    facts = [said_in(text) for text, _ in known_facts.facts]
    ratings = [fact.rating for fact in facts if fact.rating]
    first, last = next((fact.days for fact in facts if fact.days), (date.min, date.max))
    conflicts, covering, has_recalls = (
        [*_other_year_conflicts(get_reckoning, facts, first, last)],
        {},
        False,
    )
    for source, periods in sorted(known_facts.marks):
        kind, _, code = source.partition("/")
        if kind == PartyOrganisation.stream_kind:
            covering[code] = periods_in(periods)
        elif kind == PaperRegister.stream_kind:
            has_recalls |= code == season or first <= periods_in(periods)[0][1]
        elif code.partition("/")[0] == season:
            conflicts += _stream_conflicts(get_reckoning(), source, unit)
        else:
            conflicts += _left_open(get_reckoning(), source, season)
    conflicts += _rating_conflicts(get_reckoning, season, unit, ratings, covering)
    if has_recalls:
        rated_bodies = (rating.organisation for rating in ratings)
        conflicts += _recall_conflicts(
            get_reckoning(), season, unit, (*sorted({*covering, *rated_bodies}),)
        )
    return (*dict.fromkeys(conflicts),)


def conflicts_in(
    reckoning: Reckoning, season: str, units: Collection[str]
) -> dict[str, tuple[GroundConflict, ...]]:
    """Return `ground_conflicts` for each of `units`, from events rather than read models."""
    unit_streams = [kind.stream_id(season, unit) for unit in units for kind in OF_A_UNIT]
    seasons = [
        Season.part(stream, "season") for stream in reckoning.streams(Season.stream_prefix())
    ]
    unit_streams += [
        kind.stream_id(code, unit)
        for code in seasons
        for unit in units
        for kind in (Conduct, Matters)
    ]
    naming = _streams_by_unit(reckoning, season)
    party = sorted({stream for unit in units for stream in naming.get(unit, ())} - {*naming[EVERY]})
    row_groups = (
        _shared_rows(reckoning, season, (*naming[EVERY],)),
        _shared_rows(reckoning, season, (*party,)),
        _rows(reckoning.histories([*dict.fromkeys(unit_streams)]), season),
    )
    conflicts = {}
    for unit in units:
        parts = [rows[key] for rows in row_groups for key in (EVERY, unit) if key in rows]
        facts, marks = [f for p in parts for f in p.facts], [m for p in parts for m in p.marks]
        known_facts = NOTHING_KNOWN._replace(facts=facts, marks=marks)
        conflicts[unit] = ground_conflicts(lambda: reckoning, season, unit, known_facts)
    return conflicts


@reckoned
def _streams_by_unit(reckoning: Reckoning, season: str) -> Mapping[str, Sequence[str]]:
    """Return by unit the party streams that name it; under `EVERY`, the streams for all units."""
    papers = reckoning.streams(PaperRegister.stream_prefix())
    naming = {EVERY: [Season.stream_id(season), Guidance.stream_id(season), *papers]}
    for prefix in (PartyRating.stream_prefix(season), PartyOrganisation.stream_prefix()):
        for stream, history in reckoning.below(prefix).items():
            unit_groups = [r.facts.concerns() for r in standing(history)]
            is_on_all = PartyRating.owns(stream) and not all(unit_groups)  # as its marks are
            for unit in {EVERY} if is_on_all else {unit for units in unit_groups for unit in units}:
                naming.setdefault(unit, []).append(stream)
    return naming


@reckoned
def _shared_rows(
    reckoning: Reckoning, season: str, streams: tuple[str, ...]
) -> Mapping[str, KnownFacts]:
    """Return `_rows` for streams that several units share, so that they are folded once."""
    return _rows(reckoning.histories(streams), season)


def _rows(histories: Mapping[str, Sequence[AnyRecorded]], season: str) -> dict[str, KnownFacts]:
    """Compute from histories the facts and marks that the read models would hold, by unit."""
    facts = facts_by_unit(histories, season)
    marks = defaultdict[str, list[tuple[str, str]]](list)
    for stream, history in histories.items():
        if history and (draft := MARKING.get(kind_of(stream))):
            for (unit, marked_season, _), (periods, _) in in_memory(draft, stream, history)[
                MARK.name
            ].items():
                marks[unit] += (
                    [(stream, periods)] if periods and marked_season in {season, EVERY} else []
                )
    return {u: NOTHING_KNOWN._replace(facts=facts[u], marks=marks[u]) for u in {*facts, *marks}}


def quote_with_position(recorded: AnyRecorded) -> str:
    """Return an event's sentence with its number."""
    event = event_quoted(recorded.facts)
    words = both(plainly(event), prefer_english(event))
    return phrase("«{words}» (sự kiện số {event})", words=words, event=recorded.position)


def _conflict(
    code: ConflictCode, says: str, way: tuple[str, ...], *events: AnyRecorded
) -> GroundConflict:
    """Build a conflict; `way` is the advice on resolving it, then the commands that do so."""
    return GroundConflict(
        code=code, says=join_messages(". ", [says, way[0]]), ended_by=way[1:],
        positions=(*dict.fromkeys(r.position for r in events),),
        arose_on=max(min(r.on, r.recorded_at.date()) for r in events),
    )  # fmt: skip


def _valid_events(reckoning: Reckoning, *streams: str) -> list[AnyRecorded]:
    return [r for history in reckoning.histories(streams).values() for r in standing(history)]


# Out of order


def out_of_order(inversion: Inversion) -> GroundConflict:
    """Return the conflict for an event that overwrote the value of a later-dated one."""
    older, later, (day, its_day) = inversion.older, inversion.later[-1], inversion.days
    says = phrase(
        "Việc ngày {day} được ghi sau, nên sổ tính theo {older}, dù đã có việc ngày {later_day}: "
        "{later}",
        day=day, older=quote_with_position(older), later_day=its_day,
        later=quote_with_position(later),
    )  # fmt: skip
    way = (
        phrase("Hãy bỏ hoặc sửa việc cũ ở «Sửa sai», hoặc ghi lại việc mới với ngày hôm nay"),
        _VOID,
    )
    return _conflict(
        "OUT_OF_ORDER", says, _SET_LINE if inversion.thing[0] == "line" else way, older, later
    )


def on_other_criteria(
    reckoning: Reckoning, card: Sequence[AnyRecorded]
) -> Iterator[GroundConflict]:
    """Yield a conflict if a self-score used other criteria than those in force on its date."""
    self_score = next(
        (event for event in reversed(card) if type(event.facts) is SelfScoreSubmitted), None
    )
    if self_score is None or not self_score.dated:
        return
    issues = [
        event
        for event in _valid_events(reckoning, self_score.facts.criteria)
        if type(event.facts) is CriteriaSetIssued
    ]
    used_issue = next(
        (event for event in issues if event.facts.version == self_score.facts.criteria_version),
        None,
    )
    dated_issues = [event for event in issues if event.dated]
    due = [
        event
        for event in dated_issues
        if event.on < self_score.on or (event is used_issue and event.on == self_score.on)
    ]
    if (
        used_issue
        and used_issue.dated
        and due
        and due[-1].facts.criteria != used_issue.facts.criteria
    ):
        says = phrase(
            "{unit} chấm ngày {day} theo bộ tiêu chí ngày {used}, nhưng khi đó áp dụng bộ tiêu chí "
            "ngày {due}",
            unit=units_of(self_score)[0], day=self_score.on, used=used_issue.on, due=due[-1].on,
        )  # fmt: skip
        way = (
            phrase("Hãy sửa ngày ghi nhầm ở «Sửa sai», hoặc bỏ rồi ghi lại theo thứ tự ngày"),
            _VOID,
        )
        yield _conflict("OUT_OF_ORDER", says, way, self_score, used_issue, due[-1])


def _stream_conflicts(reckoning: Reckoning, stream: str, unit: str) -> Iterator[GroundConflict]:
    """Yield a stream's unresolved inversions, and a conflict if a new rating dropped the unit.

    The latter applies if a certificate had extended the earlier rating to that unit.
    """
    valid = _valid_events(reckoning, stream)
    for inversion in inversions(valid):
        units = {u for r in (inversion.older, *inversion.later) for u in units_of(r)}
        if not inversion.ended_by and (unit in units or not units):
            yield out_of_order(inversion)
    if PartyRating.owns(stream):
        state = PartyRating.folded(stream, valid)
        if state.rating and unit in state.dropped:
            certificate, rating = reckoning.chosen(
                [state.certified[unit], state.rating.positions[0]]
            )
            says = phrase(
                "{rating} không nêu {unit}, dù trước đó đã có {certificate}",
                rating=quote_with_position(rating), unit=unit,
                certificate=quote_with_position(certificate),
            )  # fmt: skip
            advice = phrase(
                "{certify} lần nữa, hoặc bỏ xác nhận cũ ở «Sửa sai»", certify=_CERTIFY[0]
            )
            way = advice, _CERTIFY[1], _VOID
            yield _conflict("RATING_CONFLICT", says, way, certificate, rating)


# Party ratings


def _rating_conflicts(
    get_reckoning: _Read,
    season: str,
    unit: str,
    ratings: Sequence[RatingFact],
    covering: Mapping[str, Periods],
) -> Iterator[GroundConflict]:
    """Yield conflicts among a unit's party ratings, or with its party organisations.

    `covering` has the periods in which each organisation covered the unit.
    """
    for rating in ratings:
        homes = [o for o, periods in covering.items() for a, b in periods if a <= rating.as_of <= b]
        if homes != [rating.organisation] and (homes or not rating.certificate):
            yield _coverage_conflict(get_reckoning(), unit, rating, [*covering])
    if ratings[1:] and len({(fact.level, fact.rated_by == "OTHER") for fact in ratings}) > 1:
        yield _two_ratings(get_reckoning(), unit, ratings)
    rated_bodies = [fact.organisation for fact in ratings]
    for organisation in covering:
        if organisation not in rated_bodies:
            yield from _left_out(get_reckoning(), season, organisation, unit)


def _name(reckoning: Reckoning, organisation: str) -> str:
    return reckoning.state(PartyOrganisation, organisation, undated=True).name or organisation


def _entry(reckoning: Reckoning, rating: RatingFact) -> AnyRecorded:
    """Return the event by which a rating counts for its unit."""
    return reckoning.chosen([rating.certificate or rating.positions[0]])[0]


def _coverage_conflict(
    reckoning: Reckoning, unit: str, rating: RatingFact, others: Sequence[str]
) -> GroundConflict:
    """Return the conflict for a rating whose organisation did not cover the unit on its date."""
    states = [reckoning.state(PartyOrganisation, code) for code in others]
    home = next((state.name for state in states if unit in state.units(rating.as_of)), None)
    says = phrase(
        "Xếp loại «{rating}» của {organisation} đang tính cho {unit}, nhưng ngày {day} đơn vị "
        "{home}",
        rating=phrase(PARTY_LEVELS[rating.level]),
        organisation=_name(reckoning, rating.organisation),
        unit=unit, day=rating.as_of,
        home=phrase("thuộc {home}" if home else "không thuộc tổ chức đảng này", home=home),
    )  # fmt: skip
    moves = (r for state in states for r in state.past if unit in r.facts.concerns())
    way = _TAKE_BACK if rating.certificate else _RATE_ANEW
    return _conflict("RATING_CONFLICT", says, way, _entry(reckoning, rating), *moves)


def _two_ratings(reckoning: Reckoning, unit: str, ratings: Sequence[RatingFact]) -> GroundConflict:
    by_precedence = sorted(ratings, key=RatingFact.precedence, reverse=True)
    counted_text, *others = (
        phrase(
            "«{rating}» của {organisation}",
            rating=phrase(PARTY_LEVELS[fact.level]),
            organisation=_name(reckoning, fact.organisation),
        )
        for fact in by_precedence
    )
    says = phrase(
        "{unit} có xếp loại khác nhau: sổ tính {counted}, {others}",
        unit=unit, counted=counted_text,
        others=[phrase("không tính {rating}", rating=rating) for rating in others],
    )  # fmt: skip
    way = phrase("Hãy bỏ xếp loại hoặc xác nhận không đúng ở «Sửa sai»"), _VOID
    entries = (
        _entry(reckoning, fact)
        for fact in sorted(by_precedence, key=lambda fact: not fact.certificate)
    )
    latest = reckoning.chosen([fact.positions[-1] for fact in by_precedence])
    return _conflict("RATING_CONFLICT", says, way, *entries, *latest)


def _left_out(
    reckoning: Reckoning, season: str, organisation: str, unit: str
) -> Iterator[GroundConflict]:
    """Yield a conflict if a rating omits a unit whose coverage was entered after the rating."""
    if (rating := reckoning.state(PartyRating, season, organisation).rating) is None:
        return
    home = reckoning.state(PartyOrganisation, organisation)
    [rating_event] = reckoning.chosen(rating.positions[:1])
    home_at_rating = PartyOrganisation.folded(
        home.stream, [r for r in home.past if r.order < rating_event.order]
    )
    if unit in home.units(rating.as_of) and unit not in home_at_rating.units(rating.as_of):
        says = phrase(
            "Ngày {day} {unit} thuộc {home}, nhưng xếp loại «{rating}» của tổ chức này chưa tính "
            "cho đơn vị",
            day=rating.as_of, unit=unit, home=str(home.name),
            rating=phrase(PARTY_LEVELS[rating.level]),
        )  # fmt: skip
        moves = (r for r in home.past if unit in r.facts.concerns())
        yield _conflict("RATING_CONFLICT", says, _CERTIFY, rating_event, *moves)


# Other years


def _other_year_conflicts(
    get_reckoning: _Read, facts: Sequence[StreamFacts], first: date, last: date
) -> Iterator[GroundConflict]:
    """Yield ratings as of a day outside the season, and conduct from before it or long after it.

    Conduct counts until awards are decided, which is in the following year (R-20, R-23).
    """
    outside = {}
    for fact in facts:
        for position, since, until in fact.periods:
            if until < first or (since > last and since > years_later(last, 1)):
                outside[position] = until if until < first else since
        if fact.rating and not first <= fact.rating.as_of <= last:
            outside[fact.rating.positions[0]] = fact.rating.as_of
    for position, day in sorted(outside.items()):
        [event] = get_reckoning().chosen([position])
        says = phrase(
            "Sổ đang tính một việc ngoài năm thi đua, của ngày {day}: {event}",
            day=day,
            event=quote_with_position(event),
        )
        yield _conflict("OTHER_YEAR", says, _TAKE_BACK, event)


def _left_open(reckoning: Reckoning, stream: str, season: str) -> Iterator[GroundConflict]:
    """Yield conflicts for open inspections or cases of an earlier season, if not carried over."""
    kind, earlier_season, unit = stream.split("/")
    years = reckoning.states(Season, undated=True)
    starts = {code: year.starts_on for code, year in years.items() if year.starts_on}
    earlier_start, season_start = starts.get(earlier_season, date.max), starts.get(season, date.min)
    since = [
        f"{kind}/{code}/{unit}"
        for code, day in starts.items()
        if earlier_start < day <= season_start
    ]
    for opening in still_open(_valid_events(reckoning, stream)) if since else ():
        day = opening.facts.opened_on
        if not any(
            event.topic == opening.topic and event.facts.opened_on == day
            for event in _valid_events(reckoning, *since)
        ):
            says = phrase(
                "{season} chưa tính việc còn mở của {earlier}: {event}",
                season=years[season].name, earlier=years[earlier_season].name,
                event=quote_with_position(opening),
            )  # fmt: skip
            way = phrase(
                "Hãy ghi kết luận, khắc phục ở năm đó, hoặc ghi việc này vào năm đang xét "
                "với ngày bắt đầu {day}",
                day=day,
            )
            act = "conduct.open-inspection" if Conduct.owns(stream) else "matter.open"
            events = opening, years[season].past[0]
            yield _conflict("OPEN_FROM_EARLIER_YEAR", says, (way, act), *events)


# Recalled documents


@reckoned
def _recall_conflicts(
    reckoning: Reckoning, season: str, unit: str, organisations: tuple[str, ...]
) -> tuple[GroundConflict, ...]:
    """Return conflicts for reprimands and facts that still count on a recalled document.

    A replaced document counts as recalled.
    """
    citing = defaultdict[Noted, list[tuple[object, AnyRecorded]]](list)
    for name, event in _in_force(reckoning, season, unit, organisations):
        documents = [*documents_of(event.facts), *filter(None, [event.source])]
        for recall in filter(
            None, (fate_of(paper, noted_in(reckoning), season) for paper in documents)
        ):
            if not any(same_paper(paper, recall.by) for paper in documents):
                citing[recall].append((name, event))
    conflicts = []
    for recall, batch, code in _recalled_reprimands(reckoning, season):
        if unit in batch.documents[code].units:  # its withdrawal makes the points owed
            cuts = [event for name, event in citing[recall] if name == "line"]
            citing[recall] = [ground for ground in citing[recall] if ground[0] != "line"]
            if not batch.withdrawal(code, unit):
                says = phrase(
                    "{fate}, nhưng vẫn còn trong danh sách phê bình, nhắc nhở {unit}",
                    fate=_fate(recall),
                    unit=unit,
                )
                events = batch.past[0], *cuts, *reckoning.chosen([recall.position])
                conflicts.append(_conflict("RECALLED_GROUND", says, _WITHDRAW, *events))
    for recall, grounds in citing.items():
        for name, event in grounds:
            says = phrase(
                "{fate}, nhưng sổ vẫn tính {event}",
                fate=_fate(recall),
                event=quote_with_position(event),
            )
            is_rating = type(event.facts) is PartyRatingRecorded and recall.fate == "RECALLED"
            way = _CANCEL if is_rating else _STATE_ANEW
            events = event, *reckoning.chosen([recall.position])
            conflicts.append(
                _conflict("RECALLED_GROUND", says, _SET_LINE if name == "line" else way, *events)
            )
    return (*conflicts,)


def _fate(recall: Noted) -> str:
    fate = f"{recall.document.printed} was {recall.fate.lower()} by {recall.by.printed}"
    return both(recall.words(), fate)


@reckoned
def _recalled_reprimands(
    reckoning: Reckoning, season: str
) -> list[tuple[Noted, ReprimandBatch, str]]:
    """Return (recall, batch, document code) for the season's recalled reprimands."""
    year = reckoning.state(Season, season, undated=True)
    recalls = []
    for batch in reckoning.states(ReprimandBatch).values():
        for code, paper in batch.documents.items():
            counts_in_season = (
                paper.issued_by_district
                and (day := paper.document.date)
                and year.within(day) == day
            )
            if counts_in_season and (
                recall := fate_of(paper.document, noted_in(reckoning), season)
            ):
                recalls.append((recall, batch, code))
    return recalls


def _in_force(
    reckoning: Reckoning, season: str, unit: str, organisations: Sequence[str]
) -> list[tuple[object, AnyRecorded]]:
    """Return the events that currently determine a unit's facts: the last on each value or case.

    Each comes with the kind of value, such as "line" for a criterion's points.
    """
    streams = [kind.stream_id(season, unit) for kind in OF_A_UNIT] + [Guidance.stream_id(season)]
    streams += [PartyRating.stream_id(season, code) for code in organisations]
    last: dict[tuple[object, ...], AnyRecorded] = {}
    for event in _valid_events(
        reckoning, *streams, *map(PartyOrganisation.stream_id, organisations)
    ):
        sets = [
            setter
            for setter in event.facts.sets
            if not (setter.adds or setter.until or setter.name == "closure")
        ]
        things = [thing for setter in sets for thing, _ in setter.values(event.facts)]
        if not things and {"code", "unit", "units"} & {*event.facts.identity}:
            things = [("case", *event.subject[2:])]
        last |= {(*thing, event.stream): event for thing in things}
    return [
        (thing[0], event) for thing, event in last.items() if unit in (units_of(event) or [unit])
    ]
