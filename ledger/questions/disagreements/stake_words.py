"""Short Vietnamese summaries of a disagreement's stake, for pages, agendas and documents.

The «stake» is the awards that depend on the decision. A «band» is a range of points with
the same winners, and a «supposition» is the best or worst outcome of the cluster's other
open disagreements.

The messages contain the codes of units and clusters; the caller replaces them by names.
"""

from decimal import Decimal

from ledger.questions.disagreements.hearing_sheet import HearingSheet
from ledger.questions.disagreements.stake import DisputeStake, Holding, StakeBand


def top_award(stake: DisputeStake, band: StakeBand) -> Holding:
    """Return who gets, in a band, the highest award that hangs on the decision."""
    return next(holding for holding in band.holdings if holding.award == stake.awards[0])


def rivals(stake: DisputeStake) -> list[str]:
    """Return the units that get the top award at stake in only some bands, the disputed first."""
    holdings = [top_award(stake, band) for case in stake.suppositions for band in case.bands]
    units = [unit for unit in stake.units if len({holding.has(unit) for holding in holdings}) > 1]
    return units[:1] if holdings[0].unlimited else units


def question_of(sheet: HearingSheet) -> str | None:
    """Return the question that the council really decides; None if no award hangs on it."""
    if not ((stake := sheet.stake).awards and stake.suppositions):
        return None
    award = top_award(stake, stake.suppositions[0].bands[0])
    units = rivals(stake)
    if not units[1:]:
        return f"{units[0]} có được xét {award.name} không?"
    subject = f"Suất {award.name}" if award.number else award.name[:1].upper() + award.name[1:]
    return f"{subject} về {', '.join(units[:-1])} hay {units[-1]}?"


def answer_of(sheet: HearingSheet) -> str:
    """Return the answer to `question_of`: the deciding score, and what it leaves out."""
    says = _tipping(sheet.stake) if sheet.stake.suppositions else ""
    if sheet.stake.awards and sheet.stake.unrated:
        says = f"{says} Tạm tính: đơn vị chưa có xếp loại tổ chức đảng.".lstrip()
    unknown = sum(claim.best is None for claim in sheet.stake.claims)
    return f"{says} Chưa tính {unknown} ý kiến không nêu điểm." if says and unknown else says


def _tipping(stake: DisputeStake) -> str:
    """Describe from which score the top award is certain, or that it depends on other claims.

    It says «không đổi» (unchanged) only if nothing changes in either supposition.
    """
    if not stake.awards:
        band = stake.suppositions[0].bands[-1]
        return f"{band.label.capitalize()}, kết quả xét của các đơn vị không đổi."
    unit = rivals(stake)[0]
    gets = [[b for b in s.bands if unit in top_award(stake, b).units] for s in stake.suppositions]
    if any(s.bands[-1] not in won for s, won in zip(stake.suppositions, gets, strict=True)):
        return (
            "Kết quả còn tùy các ý kiến khác đang chờ trong cụm, khối."
            if any(gets) and stake.claims
            else ""
        )
    sure = max((bands[0] for bands in gets), key=lambda band: band.lowest or Decimal(0))
    return f"{sure.label.capitalize()} thì {f'về {unit}' if rivals(stake)[1:] else 'được xét'}."


def at_figure(stake: DisputeStake, points: Decimal) -> str:
    """Describe who gets the top award at stake if `points` are decided; empty if there is none."""
    if not (stake.awards and stake.suppositions):
        return ""
    bands = (b for case in stake.suppositions for b in case.bands if b.highest is not None)
    matching = (b for b in bands if (b.lowest or 0) <= points <= (b.highest or 0))
    winners = {winner(stake, band) for band in matching}
    return winners.pop() if len(winners) == 1 else "tùy ý kiến khác"


def winner(stake: DisputeStake, band: StakeBand) -> str:
    """Return who gets the highest award at stake in a band."""
    holding = top_award(stake, band)
    units = rivals(stake)
    if any(unit in holding.tied for unit in units):
        return "bằng điểm"
    winners = [unit for unit in units if unit in holding.units]
    if winners and holding.unlimited:
        return "được xét"
    return f"về {', '.join(winners)}" if winners else "không ai được" if units[1:] else "không được"
