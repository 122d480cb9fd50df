"""Acts on a season (năm thi đua): opened, put under a regulation, closed."""

from typing import Annotated

from ledger.acts.act import Desk, act
from ledger.acts.lookups import new
from ledger.acts.needed import Reason
from ledger.acts.rights import STANDING_BODY
from ledger.aggregates.season import EndsOn, KindOfSeason, RegulationCode, Season, StartsOn
from ledger.fields import NEW_CODE, Called
from ledger.journal.journal import Receipt
from ledger.refusals import Refused, Unknown
from ledger.rulebook.validity import ending
from ledger.terms import CouncilCode, Document, FromDay, Name, SeasonCode
from ledger.values import Code

SEASON = "season/{season}"


@act(
    "season.open",
    "seasons",
    says="Mở năm thi đua",
    about="council.standing-body",
    may=(STANDING_BODY,),
    names=("council",),
    looks_ahead=True,
    then=("season.adopt-regulation",),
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
) -> Receipt:
    """Open a season under a council; its code is unique among all councils."""
    return desk.decide(
        Season,
        SEASON.format(season=code),
        new(
            lambda s: s.open(name, kind=kind, starts_on=starts_on, ends_on=ends_on, council=council)
        ),
    )


@act(
    "season.adopt-regulation",
    "seasons/{season}/regulations",
    says="Áp dụng quy định cho năm thi đua",
    about="council.standing-body",
    may=(STANDING_BODY,),
    stream=SEASON,
    looks_ahead=True,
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
    try:
        rules = desk.ledger.regulations.by_id(regulation)
    except Unknown as unknown:
        raise Refused(unknown.says, field="regulation") from None
    return desk.decide(
        Season,
        SEASON.format(season=season),
        lambda s: s.adopt(
            rules.id,
            digest=rules.digest,
            from_day=from_day,
            document=document,
            valid_from=rules.valid_from,
            ended=ending(rules),
            title=None if rules.is_shipped else rules.title,
        ),
    )


@act(
    "season.close",
    "seasons/{season}/closings",
    says="Kết thúc năm thi đua",
    about="council.standing-body",
    may=(STANDING_BODY,),
    stream=SEASON,
    locks=(
        "Sau khi kết thúc, không ai mở rà soát, chấm hay điều chỉnh điểm của năm thi đua này "
        "được nữa."
    ),
)
def close(
    desk: Desk, season: SeasonCode, *, reason: Reason = None, document: Document | None = None
) -> Receipt:
    """Close a season: clusters no longer score in it, but late facts and decisions still count."""
    return desk.decide(
        Season,
        SEASON.format(season=season),
        lambda s: s.close(reason=reason, document=document),
    )
