"""Short Vietnamese summaries of a disagreement's stake, for pages, agendas and documents.

A unit disputes its points, and the council must decide. The «stake» is the awards that depend on
that decision, the highest first. A «band» is a range of the disputed points with the same winners,
and a «holding» says who gets one award in a band. The cluster's other open disagreements are
«claims». Bands are computed for each «supposition»: that the claims all end at their best for the
disputed unit, or all at their worst.

So a summary asks "Does the award go to unit A or B?" and answers "From 7.51 points, to A."
The messages contain the codes of units and clusters; the caller replaces them by names.
"""

from decimal import Decimal

from ledger.questions.disagreements.hearing_sheet import HearingSheet
from ledger.questions.disagreements.stake import DisputeStake, Holding, StakeBand


def top_award(stake: DisputeStake, band: StakeBand) -> Holding:
    """Return who gets, in a band, the highest award that hangs on the decision."""
    return next(holding for holding in band.holdings if holding.award == stake.awards[0])


def rivals_at_stake(stake: DisputeStake) -> list[str]:
    """Return the units whose claim to the top award differs between bands, the disputed one first.

    If the award has no limit on places, units do not compete, so only the first is returned.
    """
    holdings = [top_award(stake, band) for case in stake.suppositions for band in case.bands]
    units = [
        unit
        for unit in stake.units
        if len({holding.win_and_tie_flags(unit) for holding in holdings}) > 1
    ]
    return units[:1] if holdings[0].unlimited else units


def stake_question(sheet: HearingSheet) -> str | None:
    """Return the question that the council really decides; None without awards or bands."""
    if not ((stake := sheet.stake).awards and stake.suppositions):
        return None
    award = top_award(stake, stake.suppositions[0].bands[0])
    units = rivals_at_stake(stake)
    if len(units) <= 1:  # "Is the unit considered for the award?"
        return f"{units[0]} có được xét {award.name} không?"
    # Ask to which unit the award goes, or its slot («suất») if it has a quota.
    subject = f"Suất {award.name}" if award.number else award.name[:1].upper() + award.name[1:]
    return f"{subject} về {', '.join(units[:-1])} hay {units[-1]}?"


def stake_answer(sheet: HearingSheet) -> str:
    """Return the answer to `stake_question`: the deciding score, followed by any caveats.

    The caveats are a missing party rating, and other claims left out because they name no points.
    """
    says = _describe_tipping_point(sheet.stake) if sheet.stake.suppositions else ""
    if sheet.stake.awards and sheet.stake.unrated:
        says = f"{says} Tạm tính: đơn vị chưa có xếp loại tổ chức đảng.".lstrip()
    unknown = sum(claim.best is None for claim in sheet.stake.claims)
    return f"{says} Chưa tính {unknown} ý kiến không nêu điểm." if says and unknown else says


def _describe_tipping_point(stake: DisputeStake) -> str:
    """Describe from which score the top award is certain, or that it depends on other claims.

    It says «không đổi» (unchanged) only if nothing changes in either supposition.
    """
    if not stake.awards:
        band = stake.suppositions[0].bands[-1]
        return f"{band.label.capitalize()}, kết quả xét của các đơn vị không đổi."
    unit = rivals_at_stake(stake)[0]
    winning_bands = [
        [band for band in supposition.bands if unit in top_award(stake, band).units]
        for supposition in stake.suppositions
    ]
    # If in some supposition even the highest band does not win, no score makes the award certain.
    cases = zip(stake.suppositions, winning_bands, strict=True)
    if any(case.bands[-1] not in bands for case, bands in cases):
        if any(winning_bands) and stake.claims:  # "It depends on the other pending claims."
            return "Kết quả còn tùy các ý kiến khác đang chờ trong cụm, khối."
        return ""
    first_wins = (bands[0] for bands in winning_bands)
    sure_band = max(first_wins, key=lambda band: band.lowest or Decimal(0))
    has_rivals = len(rivals_at_stake(stake)) > 1
    outcome = f"về {unit}" if has_rivals else "được xét"  # "goes to the unit", "is considered"
    return f"{sure_band.label.capitalize()} thì {outcome}."


def describe_winner_at(stake: DisputeStake, points: Decimal) -> str:
    """Describe who gets the top award at stake if `points` are decided; empty if there is none."""
    if not (stake.awards and stake.suppositions):
        return ""
    bands = (b for case in stake.suppositions for b in case.bands if b.highest is not None)
    matching = (b for b in bands if (b.lowest or 0) <= points <= (b.highest or 0))
    winners = {describe_winner(stake, band) for band in matching}
    return winners.pop() if len(winners) == 1 else "tùy ý kiến khác"  # "depends on other claims"


def describe_winner(stake: DisputeStake, band: StakeBand) -> str:
    """Return who gets the highest award at stake in a band."""
    holding = top_award(stake, band)
    units = rivals_at_stake(stake)
    if any(unit in holding.tied for unit in units):
        return "bằng điểm"  # "equal points"
    winners = [unit for unit in units if unit in holding.units]
    if winners and holding.unlimited:
        return "được xét"  # "is considered"
    if winners:
        return f"về {', '.join(winners)}"  # "goes to"
    return "không ai được" if len(units) > 1 else "không được"  # "nobody gets it", "does not"
