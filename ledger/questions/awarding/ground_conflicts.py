"""Query: which facts behind a unit's verdict need checking (căn cứ cần đối chiếu)? See ADR 66.

Such a fact is a "ground". It is reported if it conflicts with another, was entered out of date
order, cites a recalled document, or belongs to another year. For example, two different party
ratings cover one unit. The verdict still follows the stored events. Each conflict names the
commands ("acts") that resolve it.

A "mark" is a read-model row that points to a stream which may hold a conflict for a unit. An
"inversion" is an event that overwrote a value set by later-dated events. A party rating is the
grade of a Party organisation. It counts for the units that this organisation covers (it is their
"home"), and for those to which a "certificate" extends it. A `Reckoning` reads the journal at one
point in time; `@reckoned` caches a function of it, and `standing` drops voided events.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Literal, NamedTuple

from ledger.aggregates.conduct import Conduct
from ledger.aggregates.criteria import CriteriaSetIssued
from ledger.aggregates.document_register import (
    PaperRegister,
    RegisterEntry,
    invalidating_entry,
    is_same_document,
)
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.matter import Matters
from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.party_rating import PartyRating, PartyRatingRecorded
from ledger.aggregates.reprimand import ReprimandBatch
from ledger.aggregates.scorecard import SelfScoreSubmitted
from ledger.aggregates.season import Season
from ledger.english.phrases import phrase
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.bilingual import both, join_messages, prefer_english
from ledger.kernel.events import AnyRecorded, standing
from ledger.kernel.values import VIETNAM
from ledger.projections.cluster_result import UNIT_AGGREGATES
from ledger.projections.conflict_marks import (
    MARK,
    MARKING,
    WILDCARD,
    Periods,
    periods_in,
    unresolved_openings,
)
from ledger.projections.eligibility import (
    NOTHING_KNOWN,
    KnownFacts,
    RatingFact,
    StreamFacts,
    decode_stream_facts,
    facts_by_unit,
)
from ledger.projections.history import units_of
from ledger.projections.inversions import Inversion, inversions
from ledger.projections.projection import kind_of, rows_in_memory
from ledger.questions.answer import documents_of
from ledger.questions.inspecting.papers import document_changes_in
from ledger.questions.plain_words import reword_plainly
from ledger.questions.quotations import quote_event
from ledger.rulebook.binding import years_later
from ledger.rulebook.regulation import PARTY_LEVELS

ConflictCode = Literal[
    "OUT_OF_ORDER", "RATING_CONFLICT", "RECALLED_GROUND", "OTHER_YEAR", "OPEN_FROM_EARLIER_YEAR"
]
_GetReckoning = Callable[[], Reckoning]
_VOID = "event.declare-error"
# A remedy is the advice to the user, followed by the commands that resolve the conflict.
_CERTIFY_ADVICE = phrase("Hãy ghi «Xác nhận xếp loại áp dụng cho đơn vị khác»")
_CERTIFY_COMMAND = "party-rating.certify-coverage"
_CERTIFY = _CERTIFY_ADVICE, _CERTIFY_COMMAND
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
    get_reckoning: _GetReckoning, season: str, unit: str, known_facts: KnownFacts
) -> tuple[GroundConflict, ...]:
    """Return a unit's open conflicts. Events are read only if its facts and marks call for it."""
    facts = [decode_stream_facts(text) for text, _ in known_facts.facts]
    ratings = [fact.rating for fact in facts if fact.rating]
    # The first and the last day of the season.
    first, last = next((fact.days for fact in facts if fact.days), (date.min, date.max))
    conflicts = [*_other_year_conflicts(get_reckoning, facts, first, last)]
    covering = {}
    has_recalls = False
    for source, periods in sorted(known_facts.marks):
        kind, _, code = source.partition("/")
        if kind == PartyOrganisation.stream_kind:
            covering[code] = periods_in(periods)
        elif kind == PaperRegister.stream_kind:  # it records recalled and replaced documents
            has_recalls |= code == season or first <= periods_in(periods)[0][1]  # the period's end
        elif code.partition("/")[0] == season:
            conflicts += _stream_conflicts(get_reckoning(), source, unit)
        else:
            conflicts += _earlier_season_conflicts(get_reckoning(), source, season)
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
    unit_streams = [kind.stream_id(season, unit) for unit in units for kind in UNIT_AGGREGATES]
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
    party = sorted(
        {stream for unit in units for stream in naming.get(unit, ())} - {*naming[WILDCARD]}
    )
    row_groups = (
        _shared_facts_and_marks(reckoning, season, (*naming[WILDCARD],)),
        _shared_facts_and_marks(reckoning, season, (*party,)),
        _facts_and_marks(reckoning.histories([*dict.fromkeys(unit_streams)]), season),
    )
    conflicts = {}
    for unit in units:
        parts = [rows[key] for rows in row_groups for key in (WILDCARD, unit) if key in rows]
        facts = [fact for part in parts for fact in part.facts]
        marks = [mark for part in parts for mark in part.marks]
        known_facts = NOTHING_KNOWN._replace(facts=facts, marks=marks)
        conflicts[unit] = ground_conflicts(lambda: reckoning, season, unit, known_facts)
    return conflicts


@reckoned
def _streams_by_unit(reckoning: Reckoning, season: str) -> Mapping[str, Sequence[str]]:
    """Return by unit the party streams that name it.

    Under `WILDCARD` are the streams for all units: the season, its guidance, the document
    registers, and ratings with an event that names no unit.
    """
    papers = reckoning.streams(PaperRegister.stream_prefix())
    naming = {WILDCARD: [Season.stream_id(season), Guidance.stream_id(season), *papers]}
    for prefix in (PartyRating.stream_prefix(season), PartyOrganisation.stream_prefix()):
        for stream, history in reckoning.below(prefix).items():
            unit_groups = [r.facts.concerns() for r in standing(history)]
            is_on_all = PartyRating.owns(stream) and not all(unit_groups)  # as its marks are
            for unit in (
                {WILDCARD} if is_on_all else {unit for units in unit_groups for unit in units}
            ):
                naming.setdefault(unit, []).append(stream)
    return naming


@reckoned
def _shared_facts_and_marks(
    reckoning: Reckoning, season: str, streams: tuple[str, ...]
) -> Mapping[str, KnownFacts]:
    """Cache `_facts_and_marks` for streams that several units share, to fold them only once."""
    return _facts_and_marks(reckoning.histories(streams), season)


def _facts_and_marks(
    histories: Mapping[str, Sequence[AnyRecorded]], season: str
) -> dict[str, KnownFacts]:
    """Compute from histories the facts and marks that the read models would hold, by unit."""
    facts = facts_by_unit(histories, season)
    marks = defaultdict[str, list[tuple[str, str]]](list)
    for stream, history in histories.items():
        if history and (draft := MARKING.get(kind_of(stream))):
            mark_rows = rows_in_memory(draft, stream, history)[MARK.name]
            for (unit, marked_season, _), (periods, _) in mark_rows.items():
                is_in_season = periods and marked_season in {season, WILDCARD}
                marks[unit] += [(stream, periods)] if is_in_season else []
    return {u: NOTHING_KNOWN._replace(facts=facts[u], marks=marks[u]) for u in {*facts, *marks}}


def quote_with_position(recorded: AnyRecorded) -> str:
    """Return an event's sentence with its number."""
    event = quote_event(recorded.facts)
    words = both(reword_plainly(event), prefer_english(event))
    return phrase("«{words}» (sự kiện số {event})", words=words, event=recorded.position)


def _conflict(
    code: ConflictCode, says: str, remedy: tuple[str, ...], *events: AnyRecorded
) -> GroundConflict:
    """Build a conflict, which arose on the day of the latest of `events`."""
    advice, *commands = remedy
    return GroundConflict(
        code=code, says=join_messages(". ", [says, advice]), ended_by=tuple(commands),
        positions=(*dict.fromkeys(r.position for r in events),),
        arose_on=max(min(r.on, r.recorded_at.astimezone(VIETNAM).date()) for r in events),
    )  # fmt: skip


def _valid_events(reckoning: Reckoning, *streams: str) -> list[AnyRecorded]:
    return [r for history in reckoning.histories(streams).values() for r in standing(history)]


# Out of order


def out_of_order_conflict(inversion: Inversion) -> GroundConflict:
    """Return the conflict for an event that overwrote the value of a later-dated one."""
    older, later, (day, its_day) = inversion.older, inversion.later[-1], inversion.days
    says = phrase(
        "Việc ngày {day} được ghi sau, nên sổ tính theo {older}, dù đã có việc ngày {later_day}: "
        "{later}",
        day=day, older=quote_with_position(older), later_day=its_day,
        later=quote_with_position(later),
    )  # fmt: skip
    advice = phrase("Hãy bỏ hoặc sửa việc cũ ở «Sửa sai», hoặc ghi lại việc mới với ngày hôm nay")
    value_kind, *_ = inversion.thing  # "line" for a criterion's points
    remedy = _SET_LINE if value_kind == "line" else (advice, _VOID)
    return _conflict("OUT_OF_ORDER", says, remedy, older, later)


def criteria_version_conflicts(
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
    if not (used_issue and used_issue.dated and due):
        return
    issue_in_force = due[-1]
    if issue_in_force.facts.criteria == used_issue.facts.criteria:
        return
    says = phrase(
        "{unit} chấm ngày {day} theo bộ tiêu chí ngày {used}, nhưng khi đó áp dụng bộ tiêu chí "
        "ngày {due}",
        unit=units_of(self_score)[0], day=self_score.on, used=used_issue.on, due=issue_in_force.on,
    )  # fmt: skip
    advice = phrase("Hãy sửa ngày ghi nhầm ở «Sửa sai», hoặc chấm lại theo đúng bộ tiêu chí")
    yield _conflict("OUT_OF_ORDER", says, (advice, _VOID), self_score, used_issue, issue_in_force)


def _stream_conflicts(reckoning: Reckoning, stream: str, unit: str) -> Iterator[GroundConflict]:
    """Yield a stream's unresolved inversions, and a conflict if a new rating dropped the unit.

    The latter applies if a certificate had extended the earlier rating to that unit.
    """
    valid = _valid_events(reckoning, stream)
    for inversion in inversions(valid):
        units = {u for r in (inversion.older, *inversion.later) for u in units_of(r)}
        if not inversion.ended_by and (unit in units or not units):
            yield out_of_order_conflict(inversion)
    if PartyRating.owns(stream):
        state = PartyRating.folded(stream, valid)
        if state.rating and unit in state.uncovered_certified_units:
            certificate, rating = reckoning.events_at(
                [state.certified[unit], state.rating.positions[0]]
            )
            says = phrase(
                "{rating} không nêu {unit}, dù trước đó đã có {certificate}",
                rating=quote_with_position(rating), unit=unit,
                certificate=quote_with_position(certificate),
            )  # fmt: skip
            advice = phrase(
                "{certify} lần nữa, hoặc bỏ xác nhận cũ ở «Sửa sai»", certify=_CERTIFY_ADVICE
            )
            remedy = advice, _CERTIFY_COMMAND, _VOID
            yield _conflict("RATING_CONFLICT", says, remedy, certificate, rating)


# Party ratings


def _rating_conflicts(
    get_reckoning: _GetReckoning,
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
        is_rated_by_sole_home = homes == [rating.organisation]
        is_certified_without_home = not homes and rating.certificate
        if not (is_rated_by_sole_home or is_certified_without_home):
            yield _coverage_conflict(get_reckoning(), unit, rating, [*covering])
    if ratings[1:] and len({(fact.level, fact.rated_by == "OTHER") for fact in ratings}) > 1:
        yield _differing_ratings_conflict(get_reckoning(), unit, ratings)
    rated_bodies = [fact.organisation for fact in ratings]
    for organisation in covering:
        if organisation not in rated_bodies:
            yield from _omitted_unit_conflicts(get_reckoning(), season, organisation, unit)


def _organisation_name(reckoning: Reckoning, organisation: str) -> str:
    return reckoning.state(PartyOrganisation, organisation, undated=True).name or organisation


def _rating_event(reckoning: Reckoning, rating: RatingFact) -> AnyRecorded:
    """Return the event by which a rating counts for its unit."""
    return reckoning.events_at([rating.certificate or rating.positions[0]])[0]


def _coverage_conflict(
    reckoning: Reckoning, unit: str, rating: RatingFact, others: Sequence[str]
) -> GroundConflict:
    """Return the conflict for a rating whose organisation was not the unit's only home."""
    states = [reckoning.state(PartyOrganisation, code) for code in others]
    home = next((state.name for state in states if unit in state.units(rating.as_of)), None)
    says = phrase(
        "Xếp loại «{rating}» của {organisation} đang tính cho {unit}, nhưng ngày {day} đơn vị "
        "{home}",
        rating=phrase(PARTY_LEVELS[rating.level]),
        organisation=_organisation_name(reckoning, rating.organisation),
        unit=unit, day=rating.as_of,
        home=phrase("thuộc {home}" if home else "không thuộc tổ chức đảng này", home=home),
    )  # fmt: skip
    moves = (r for state in states for r in state.past if unit in r.facts.concerns())
    remedy = _TAKE_BACK if rating.certificate else _RATE_ANEW
    return _conflict("RATING_CONFLICT", says, remedy, _rating_event(reckoning, rating), *moves)


def _differing_ratings_conflict(
    reckoning: Reckoning, unit: str, ratings: Sequence[RatingFact]
) -> GroundConflict:
    by_precedence = sorted(ratings, key=RatingFact.precedence, reverse=True)
    counted_text, *others = (
        phrase(
            "«{rating}» của {organisation}",
            rating=phrase(PARTY_LEVELS[fact.level]),
            organisation=_organisation_name(reckoning, fact.organisation),
        )
        for fact in by_precedence
    )
    says = phrase(
        "{unit} có xếp loại khác nhau: sổ tính {counted}, {others}",
        unit=unit, counted=counted_text,
        others=[phrase("không tính {rating}", rating=rating) for rating in others],
    )  # fmt: skip
    remedy = phrase("Hãy bỏ xếp loại hoặc xác nhận không đúng ở «Sửa sai»"), _VOID
    # Certificates come first, since the first event is the one to act on.
    entries = (
        _rating_event(reckoning, fact)
        for fact in sorted(by_precedence, key=lambda fact: not fact.certificate)
    )
    latest = reckoning.events_at([fact.positions[-1] for fact in by_precedence])
    return _conflict("RATING_CONFLICT", says, remedy, *entries, *latest)


def _omitted_unit_conflicts(
    reckoning: Reckoning, season: str, organisation: str, unit: str
) -> Iterator[GroundConflict]:
    """Yield a conflict if a rating omits a unit whose coverage was entered after the rating."""
    if (rating := reckoning.state(PartyRating, season, organisation).rating) is None:
        return
    home = reckoning.state(PartyOrganisation, organisation)
    [rating_event] = reckoning.events_at(rating.positions[:1])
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
    get_reckoning: _GetReckoning, facts: Sequence[StreamFacts], first: date, last: date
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
        [event] = get_reckoning().events_at([position])
        says = phrase(
            "Sổ đang tính một việc ngoài năm thi đua, của ngày {day}: {event}",
            day=day,
            event=quote_with_position(event),
        )
        yield _conflict("OTHER_YEAR", says, _TAKE_BACK, event)


def _earlier_season_conflicts(
    reckoning: Reckoning, stream: str, season: str
) -> Iterator[GroundConflict]:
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
    if not since:
        return
    for opening in unresolved_openings(_valid_events(reckoning, stream)):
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
            advice = phrase(
                "Hãy ghi kết luận, khắc phục ở năm đó, hoặc ghi việc này vào năm đang xét "
                "với ngày bắt đầu {day}",
                day=day,
            )
            act = "conduct.open-inspection" if Conduct.owns(stream) else "matter.open"
            events = opening, years[season].past[0]
            yield _conflict("OPEN_FROM_EARLIER_YEAR", says, (advice, act), *events)


# Recalled documents


class _Ground(NamedTuple):
    """An event that determines one of a unit's facts; `sets_points` if that is a criterion's."""

    event: AnyRecorded
    sets_points: bool


@reckoned
def _recall_conflicts(
    reckoning: Reckoning, season: str, unit: str, organisations: tuple[str, ...]
) -> tuple[GroundConflict, ...]:
    """Return conflicts for reprimands and facts that still count on a recalled document.

    A replaced document counts as recalled.
    """
    citing = defaultdict[RegisterEntry, list[_Ground]](list)
    for ground in _events_in_force(reckoning, season, unit, organisations):
        for recall in _unheeded_recalls(reckoning, season, ground.event):
            citing[recall].append(ground)
    conflicts = []
    for recall, batch, code in _recalled_reprimands(reckoning, season):
        # Ask to withdraw the reprimand, which makes its points owed, not to reset each criterion.
        if unit in batch.documents[code].units:
            deductions = [ground.event for ground in citing[recall] if ground.sets_points]
            citing[recall] = [ground for ground in citing[recall] if not ground.sets_points]
            if not batch.withdrawal_position(code, unit):
                says = phrase(
                    "{fate}, nhưng vẫn còn trong danh sách phê bình, nhắc nhở {unit}",
                    fate=_describe_recall(recall),
                    unit=unit,
                )
                events = batch.past[0], *deductions, *reckoning.events_at([recall.position])
                conflicts.append(_conflict("RECALLED_GROUND", says, _WITHDRAW, *events))
    for recall, grounds in citing.items():
        conflicts += (_recalled_ground_conflict(reckoning, recall, ground) for ground in grounds)
    return (*conflicts,)


def _unheeded_recalls(
    reckoning: Reckoning, season: str, event: AnyRecorded
) -> Iterator[RegisterEntry]:
    """Yield the recalls of an event's documents, unless it also cites the recalling document."""
    documents = [*documents_of(event.facts), *filter(None, [event.source])]
    for document in documents:
        recall = invalidating_entry(document, document_changes_in(reckoning), season)
        if recall and not any(is_same_document(paper, recall.by) for paper in documents):
            yield recall


def _recalled_ground_conflict(
    reckoning: Reckoning, recall: RegisterEntry, ground: _Ground
) -> GroundConflict:
    event = ground.event
    says = phrase(
        "{fate}, nhưng sổ vẫn tính {event}",
        fate=_describe_recall(recall),
        event=quote_with_position(event),
    )
    if ground.sets_points:
        remedy: tuple[str, ...] = _SET_LINE
    elif type(event.facts) is PartyRatingRecorded and recall.fate == "RECALLED":
        remedy = _CANCEL
    else:
        remedy = _STATE_ANEW
    events = event, *reckoning.events_at([recall.position])
    return _conflict("RECALLED_GROUND", says, remedy, *events)


def _describe_recall(recall: RegisterEntry) -> str:
    fate = f"{recall.document.printed} was {recall.fate.lower()} by {recall.by.printed}"
    return both(recall.words(), fate)


@reckoned
def _recalled_reprimands(
    reckoning: Reckoning, season: str
) -> list[tuple[RegisterEntry, ReprimandBatch, str]]:
    """Return (recall, batch, document code) for the office's recalled reprimands.

    Only documents dated within the season count.
    """
    year = reckoning.state(Season, season, undated=True)
    recalls = []
    for batch in reckoning.states(ReprimandBatch).values():
        for code, paper in batch.documents.items():
            day = paper.document.date
            if not (paper.issued_by_district and day and year.clamp_date(day) == day):
                continue
            if recall := invalidating_entry(paper.document, document_changes_in(reckoning), season):
                recalls.append((recall, batch, code))
    return recalls


def _events_in_force(
    reckoning: Reckoning, season: str, unit: str, organisations: Sequence[str]
) -> list[_Ground]:
    """Return the events that currently determine a unit's facts: the last on each value or case."""
    streams = [kind.stream_id(season, unit) for kind in UNIT_AGGREGATES] + [
        Guidance.stream_id(season)
    ]
    streams += [PartyRating.stream_id(season, code) for code in organisations]
    last: dict[tuple[object, ...], AnyRecorded] = {}
    streams += map(PartyOrganisation.stream_id, organisations)
    for event in _valid_events(reckoning, *streams):
        # An event class declares in `sets` the values that it sets, each under a key (`thing`).
        sets = [
            setter
            for setter in event.facts.sets
            if not (setter.adds or setter.cancelled_by or setter.name == "closure")
        ]
        things = [thing for setter in sets for thing, _ in setter.values(event.facts)]
        if not things and {"code", "unit", "units"} & {*event.facts.identity}:
            _stream, _topic, *identity_values = event.subject
            things = [("case", *identity_values)]
        last |= {(*thing, event.stream): event for thing in things}
    return [
        _Ground(event, sets_points=value_kind == "line")
        for (value_kind, *_), event in last.items()
        if unit in (units_of(event) or [unit])  # an event that names no unit is about all
    ]
