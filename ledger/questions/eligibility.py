"""Query: the awards that a unit can be proposed for, and the grounds."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date

from ledger.aggregates.award import AWARDS, LADDER, Award
from ledger.aggregates.conduct import SHORTCOMINGS
from ledger.journal.journal import Cut
from ledger.ledger import AsOf, Ledger
from ledger.projections.eligibility import (
    KnownFacts,
    UnitCase,
    case,
    known_in_memory,
    known_now,
    streams_about,
    verdicts,
)
from ledger.questions import award_words
from ledger.questions.answer import Answer, Moment, cut_view, unknown_season
from ledger.questions.party_basis import PartyBases
from ledger.questions.reprimands import double_effects
from ledger.refusals import Unknown
from ledger.rulebook.eligibility import HEADLINES, LOWERING, CaseVerdict
from ledger.rulebook.regulation import AwardCode, RequestedAward
from ledger.rulebook.validity import status_on
from ledger.values import Points, Value, viet_day


@dataclass(frozen=True, kw_only=True)
class EligibilityFindingView:
    """A ground, an unmet condition, a cited exception or a hint, with the events it rests on."""

    rule: str | None
    clause: str | None
    ground: str
    effect: str
    says: str
    positions: tuple[int, ...] = ()
    double_effect: tuple[int, ...] = ()
    """Where a reprimand that the finding is drawn from had cost points already (R-20)."""


@dataclass(frozen=True, kw_only=True)
class VerdictView:
    """The verdict on one award."""

    requested: str
    headline: str
    award: str | None = None
    merit: str | None = None
    requested_met: bool
    provisional: bool
    findings: tuple[EligibilityFindingView, ...]


class UnderPrevious(Value):
    """What the regulation in force before would say, where it says something else.

    It is shown with the verdicts, so that a new regulation never changes a verdict unnoticed.
    """

    regulation: str
    since: date
    says: str
    verdicts: tuple[VerdictView, ...]


class Lowered(Value):
    """What a nominated unit is lowered to: it may be proposed for just that, and granted it.

    The verdict on that award alone would lower the unit once more; B.III.1.2-3 lowers it once.
    """

    nominated: str
    award: str
    clause: str | None
    says: str


def fits_lowered(verdict: VerdictView, lowered: Lowered | None) -> bool:
    """Return whether an award is at most the one to which a nominated unit was lowered."""
    if lowered is None or verdict.headline != "DOWNGRADED":
        return False
    levels: tuple[str, ...] = LADDER
    return levels.index(verdict.requested) >= levels.index(lowered.award)


def verdict_words(verdict: VerdictView, lowered: Lowered | None = None) -> str:
    """Return a verdict in plain Vietnamese, the same on pages and on the command line.

    `lowered`: the unit was nominated, and lowered once already (B.III.1.2-3).
    """
    said = HEADLINES[verdict.headline].capitalize()
    if fits_lowered(verdict, lowered):
        return "Được xét mức này, không hạ thêm"
    if verdict.award is None or verdict.requested_met:
        return said
    award = award_words.AWARDS[verdict.award]
    if verdict.headline == "ELIGIBLE":
        return f"Chưa đủ điều kiện; chỉ được xét {award}"
    missed = "Chưa đủ điều kiện; hạ" if verdict.merit != verdict.requested else "Hạ"
    return f"{missed} một mức, còn {award}"


class Eligibility(Answer):
    """A unit's verdicts on each award, and the figures they rest on.

    `regulation` is the one in force on `valid_on`, else at the season's end; `regulation_status`
    says whether it comes from a document or a construction of the ledger's.
    `party_basis` says, where there is no party rating, which organisation covers the unit, if one
    does, and what would be accepted.
    `lowered`: from what to what a unit that was nominated is lowered, which is once.
    """

    season: str
    unit: str
    points: Points | None = None
    layer: str | None = None
    party_rating: str | None = None
    party_basis: str | None = None
    regulation: str
    regulation_since: date | None = None
    regulation_status: str
    verdicts: tuple[VerdictView, ...]
    under_previous: UnderPrevious | None = None
    lowered: Lowered | None = None
    position: int


def eligibility(
    ledger: Ledger, season: str, unit: str, *, as_of: Moment = None, valid_on: date | None = None
) -> Eligibility:
    """Return a unit's eligibility.

    Unknown: nothing was recorded of the unit in the season by then.
    """
    if as_of is None and valid_on is None:
        known, at = _now(ledger, season, unit)
    else:
        cut, at = ledger.cut(as_of, valid_on)
        known = _known_at(ledger, season, unit, cut)
    if known is None:
        if not ledger.journal.history(f"season/{season}", Cut(at.position, valid_on)):
            raise unknown_season(ledger, season)
        raise Unknown(f"chưa ghi nhận gì về đơn vị {unit} trong năm thi đua {season}")
    return _judged(ledger, season, unit, known, at, PartyBases(ledger, season, _cut(at, valid_on)))


def eligibilities(
    ledger: Ledger,
    season: str,
    units: Sequence[str],
    *,
    as_of: Moment = None,
    valid_on: date | None = None,
) -> list[Eligibility]:
    """Return the eligibility of several units at one point in time, without those unknown then."""
    if as_of is not None or valid_on is not None:
        cut, at = ledger.cut(as_of, valid_on)
        known = {
            unit: found
            for unit in units
            if (found := _known_at(ledger, season, unit, cut)) is not None
        }
    else:
        with ledger.glancing() as connection:
            now = known_now(connection, season, units)
        known, at = now.known, AsOf(now.position, now.recorded_at)
    bases = PartyBases(ledger, season, _cut(at, valid_on))
    return [_judged(ledger, season, u, known[u], at, bases) for u in units if u in known]


def eligibilities_at(
    ledger: Ledger,
    season: str,
    units: Sequence[str],
    position: int,
    *,
    as_of: Moment = None,
    valid_on: date | None = None,
) -> list[Eligibility]:
    """Return the same for the position of another answer to the same `as_of` and `valid_on`.

    What holds now is found quickest; it is asked again if something was recorded in between.
    """
    found = eligibilities(ledger, season, units, as_of=as_of, valid_on=valid_on)
    if all(one.as_of.position == position for one in found):
        return found
    return eligibilities(ledger, season, units, as_of=position, valid_on=valid_on)


def _known_at(ledger: Ledger, season: str, unit: str, cut: Cut) -> KnownFacts | None:
    streams = streams_about(ledger.journal, season, unit, cut)
    return known_in_memory(ledger.journal.histories(streams, cut), season, unit)


def _cut(at: AsOf, valid_on: date | None) -> Cut:
    return Cut(at.position, valid_on)


def _judged(
    ledger: Ledger, season: str, unit: str, known: KnownFacts, at: AsOf, bases: PartyBases
) -> Eligibility:
    """Return the verdicts on what is known of a unit."""
    cut = bases.cut
    of = case(known, cut.valid_on)
    rules = ledger.regulations.by_id(of.regulation)
    found = tuple(verdicts(of, rules))
    cost = _cost(ledger, season, unit, found, cut)
    return Eligibility(
        as_of=cut_view(at),
        valid_on=cut.valid_on,
        season=season,
        unit=unit,
        points=of.facts.points,
        layer=of.layer,
        party_rating=of.facts.party_rating,
        party_basis=None if of.facts.party_rating else bases.of(unit),
        regulation=of.regulation,
        regulation_since=of.since,
        regulation_status=status_on(rules, of.day),
        position=of.position,
        verdicts=tuple(verdict_view(requested, v, cost) for requested, v in found),
        under_previous=_under_previous(ledger, of, found) if of.previous else None,
        lowered=_lowered(ledger, season, unit, found, cut),
    )


def _under_previous(
    ledger: Ledger, of: UnitCase, now: tuple[tuple[RequestedAward, CaseVerdict], ...]
) -> UnderPrevious | None:
    """Return the verdicts that differ under the previous regulation; None if none differs."""
    if of.previous is None or of.since is None:
        return None
    since, before = of.previous
    differ = [
        (requested, was)
        for requested, was in verdicts(of, ledger.regulations.by_id(before))
        if (requested, was._replace(regulation=of.regulation)) not in now
    ]
    if not differ:
        return None
    return UnderPrevious(
        regulation=before,
        since=since,
        says=f"Áp dụng quy định {of.regulation} từ ngày {viet_day(of.since)}; trước đó, từ ngày "
        f"{viet_day(since)}, áp dụng quy định {before} và kết quả xét theo quy định đó là khác",
        verdicts=tuple(verdict_view(requested, was) for requested, was in differ),
    )


def verdict_view(
    requested: str, verdict: CaseVerdict, cost: Mapping[int, tuple[int, ...]] | None = None
) -> VerdictView:
    """Return a verdict for an answer; `cost` is the result of `double_effects`, if it is shown."""
    return VerdictView(
        requested=requested,
        headline=verdict.headline,
        award=verdict.award,
        merit=verdict.merit,
        requested_met=verdict.requested_met,
        provisional=verdict.provisional,
        findings=tuple(
            [
                EligibilityFindingView(
                    rule=f.rule,
                    clause=f.clause,
                    ground=f.ground,
                    effect=f.effect,
                    says=f.says,
                    positions=f.positions,
                    double_effect=tuple(sorted({p for at in f.positions for p in cost.get(at, ())}))
                    if cost
                    else (),
                )
                for f in verdict.findings
            ]
        ),
    )


def _cost(
    ledger: Ledger,
    season: str,
    unit: str,
    found: Sequence[tuple[str, CaseVerdict]],
    cut: Cut,
) -> Mapping[int, tuple[int, ...]]:
    """Return where reprimands that findings are drawn from had cost points; asked if any lowers."""
    lowering = {
        p for _, v in found for f in v.findings if f.ground in SHORTCOMINGS for p in f.positions
    }
    return double_effects(ledger, season, unit, cut, lowering) if lowering else {}


def _lowered(
    ledger: Ledger,
    season: str,
    unit: str,
    found: Sequence[tuple[RequestedAward, CaseVerdict]],
    cut: Cut,
) -> Lowered | None:
    """Return to what a unit is lowered from its nomination; asked only where something lowers."""
    awards: dict[AwardCode, AwardCode | None] = {
        requested: v.award for requested, v in found if v.headline == "DOWNGRADED"
    }
    if not awards:
        return None
    stream = f"award/{season}/{unit}"
    history = ledger.journal.histories([stream], cut)[stream]
    first = Award.folded(stream, history).nominated_for
    award = awards.get(first) if first else None
    if first is None or award is None:
        return None
    rules = ledger.regulations.by_id(found[0][1].regulation)
    higher, lower = (
        AWARDS[code] if rules.is_shipped else rules.awards[rules.rank[code]].name
        for code in (first, award)
    )
    return Lowered(
        nominated=first,
        award=award,
        clause=rules.cite(LOWERING),
        says=f"Được suy tôn {higher}; xét điều kiện, hạ một mức còn {lower}: "
        f"đề nghị, tặng {lower} là đúng quy định, không hạ thêm lần nữa",
    )


def _now(ledger: Ledger, season: str, unit: str) -> tuple[KnownFacts | None, AsOf]:
    with ledger.glancing() as connection:
        now = known_now(connection, season, [unit])
    return now.known.get(unit), AsOf(now.position, now.recorded_at)
