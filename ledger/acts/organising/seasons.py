"""Commands to open a season (năm thi đua, a year of competition), adopt its rules, and close it."""

from collections.abc import Callable
from dataclasses import replace
from typing import Annotated

from ledger.acts.act import Desk, act
from ledger.acts.lookups import on_new_stream
from ledger.acts.offering import Offering
from ledger.acts.required_fields import Reason
from ledger.acts.rights import STANDING_BODY
from ledger.aggregates.season import (
    EndsOn,
    KindOfSeason,
    RegulationAdopted,
    RegulationCode,
    Season,
    SeasonOpened,
    StartsOn,
)
from ledger.journal.journal import Receipt
from ledger.journal.regulations import Adoptable
from ledger.kernel.bilingual import both
from ledger.kernel.fields import NEW_CODE, Called
from ledger.kernel.refusals import Refused, Unknown
from ledger.kernel.terms import CouncilCode, Document, FromDay, Name, SeasonCode
from ledger.kernel.values import Code, viet_day

SEASON = Season.stream_template


@act(
    "season.open",
    "seasons",
    says="Mở năm thi đua",
    records="season.opened",
    about="council.standing-body",
    may=(STANDING_BODY,),
    names=("council",),
    looks_ahead=True,
    then=("season.adopt-regulation",),
    offer=Offering(creates=("season",)),
)
def open_season(
    desk: Desk,
    *,
    code: Annotated[
        Code, Called("Mã", "Mã mới của năm thi đua, thường là số năm.", "2025"), NEW_CODE
    ],
    name: Name,
    kind: KindOfSeason,
    starts_on: StartsOn,
    ends_on: EndsOn,
    council: CouncilCode,
    regulation: RegulationCode | None = None,
) -> Receipt:
    """Open a season under a council; its code is unique among all councils.

    With a regulation, the season adopts it in the same act, from the first day that both have.
    """
    stream = SEASON.format(season=code)
    opening: Callable[[Season], SeasonOpened] = on_new_stream(
        lambda s: s.open(name, kind=kind, starts_on=starts_on, ends_on=ends_on, council=council)
    )
    if regulation is None:
        return desk.decide(Season, stream, opening)
    adoptable = _require_adoptable(desk, regulation, council)

    def open_and_adopt(season: Season) -> list[SeasonOpened | RegulationAdopted]:
        opening_event = opening(season)
        first = max(starts_on, adoptable.rules.valid_from)
        if first > ends_on:
            says = both(
                f"quy định {regulation} chỉ dùng từ ngày {viet_day(first)}, sau năm thi đua này",
                f"The regulation {regulation} applies only from {first}, after this season.",
            )
            raise Refused(says, field="regulation")
        season = replace(season, name=name, starts_on=starts_on, ends_on=ends_on)
        return [opening_event, adoptable.adopted_by(season, first)]

    desk = replace(
        desk, mandate=replace(desk.mandate, regulation=regulation, rules=adoptable.rules)
    )
    return desk.decide(Season, stream, open_and_adopt, relies_on=adoptable.relies_on)


def _require_adoptable(desk: Desk, regulation: str, council: str | None) -> Adoptable:
    """Return a regulation that a council's season may adopt, or raise Refused."""
    try:
        return desk.ledger.regulations.to_adopt(regulation, council)
    except Unknown as unknown:
        raise Refused(unknown.says, field="regulation") from None


@act(
    "season.adopt-regulation",
    "seasons/{season}/regulations",
    says="Áp dụng quy định cho năm thi đua",
    records="season.regulation-adopted",
    about="council.standing-body",
    may=(STANDING_BODY,),
    stream=SEASON,
    looks_ahead=True,
    offer=Offering(until_closed=True),
)
def adopt(
    desk: Desk,
    season: SeasonCode,
    *,
    regulation: RegulationCode,
    from_day: FromDay,
    document: Document | None = None,
) -> Receipt:
    """Adopt the regulation that applies to the season from a date on."""
    adoptable = _require_adoptable(desk, regulation, desk.scope.council)
    return desk.on(Season, season).decide(
        lambda s: adoptable.adopted_by(s, from_day, document), relies_on=adoptable.relies_on
    )


@act(
    "season.close",
    "seasons/{season}/closings",
    says="Kết thúc năm thi đua",
    records="season.closed",
    about="council.standing-body",
    may=(STANDING_BODY,),
    stream=SEASON,
    locks=(
        "Sau khi kết thúc, không ai mở rà soát, chấm hay điều chỉnh điểm của năm thi đua này "
        "được nữa."
    ),
    offer=Offering(done_now=True, until_closed=True),
)
def close(
    desk: Desk, season: SeasonCode, *, reason: Reason = None, document: Document | None = None
) -> Receipt:
    """Close a season: clusters no longer score in it, but late facts and decisions still count."""
    return desk.on(Season, season).decide(lambda s: s.close(reason=reason, document=document))
