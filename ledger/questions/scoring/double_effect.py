"""Query: does the same reprimand cost a unit both points and an award?

A reprimand (`paper`) is a document that criticises a unit, and its "application" is the event that
deducts points for it. It lowers an award only if the council also records a "finding" of a
shortcoming (interpretation R-20 of the regulation). Both may be justified, so this query lets the
council see the double effect before it decides. The finding and the unit's eligibility show it
permanently. `before` and `after` are the unit's award verdicts without and with the finding.
"""

from datetime import date
from typing import Literal

from pydantic import SkipValidation

from ledger.aggregates.conduct import SHORTCOMINGS
from ledger.english.phrases import phrase
from ledger.journal.journal import Cut
from ledger.kernel.bilingual import both
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import Points
from ledger.ledger import Ledger
from ledger.questions.answer import Answer, Moment
from ledger.questions.scoring.reprimand_states import ReprimandTold
from ledger.questions.scoring.reprimands import double_effects, reprimands
from ledger.questions.supposing.scenario import FindShortcoming, Scenario
from ledger.questions.supposing.what_if import Case, what_if
from ledger.rulebook.regulation import SHIPPED

Shortcoming = Literal["LIMITATION", "PUBLIC_INDIGNATION"]


class DoubleEffect(Answer):
    """What a document cost a unit already, and what a finding drawn from it would do besides.

    `lost`: what it cost, 0 once it was given back. `findings` are the positions of findings drawn
    from it already. Nothing was recorded.
    """

    season: str
    unit: str
    paper: ReprimandTold
    shortcoming: Shortcoming
    lost: Points
    applications: tuple[int, ...] = ()
    findings: tuple[int, ...] = ()
    before: Case
    after: Case
    says: SkipValidation[str]


def double_effect(  # noqa: PLR0913 — each is a parameter of the question
    ledger: Ledger,
    season: str,
    unit: str,
    batch: str,
    document: str,
    *,
    batch_season: str | None = None,
    shortcoming: Shortcoming = "LIMITATION",
    as_of: Moment = None,
    valid_on: date | None = None,
) -> DoubleEffect:
    """Simulate a finding based on a reprimand, and return its effect beside the points lost.

    Raises `Unknown` if there is no such season or unit, or no such reprimand that names the unit.
    """
    listing = reprimands(ledger, season, unit=unit, as_of=as_of, valid_on=valid_on)
    key = (batch_season or season, batch, document)
    paper = next((p for p in listing.papers if (p.season, p.batch, p.code) == key), None)
    if paper is None:
        raise Unknown(both(
            f"đợt {batch} không có văn bản mang mã {document} nêu đơn vị {unit}",
            f"The batch {batch} has no paper with the code {document} that names the unit {unit}.",
        ))  # fmt: skip
    outcome = what_if(
        ledger,
        Scenario(
            season=season,
            decisions=(
                FindShortcoming(kind="FIND_SHORTCOMING", unit=unit, shortcoming=shortcoming),
            ),
            as_of=listing.as_of.position,
            valid_on=valid_on,
        ),
    )
    (case,) = [compared_unit for compared_unit in outcome.units if compared_unit.unit == unit]
    # A reprimand's cost can be uncertain: it lies between `points_least` and `points_most`.
    # Its application is left out if it certainly costs nothing now.
    application = paper.application if paper.points_most else None
    cut = Cut(listing.as_of.position, valid_on)
    # The recorded findings that cite this reprimand already. Both are identified by position.
    findings = [
        finding
        for finding, cited_deductions in double_effects(ledger, season, unit, cut).items()
        if application and application.position in cited_deductions
    ]
    return DoubleEffect(
        as_of=listing.as_of,
        valid_on=valid_on,
        season=season,
        unit=unit,
        paper=paper,
        shortcoming=shortcoming,
        lost=paper.points_lost,
        applications=(application.position,) if application else (),
        findings=tuple(findings),
        before=case.before,
        after=case.after,
        says=_says(paper, shortcoming, case.before, case.after),
    )


def _says(
    paper: ReprimandTold,
    shortcoming: Shortcoming,
    before: Case,
    after: Case,
) -> str:
    """Return the double effect in one Vietnamese sentence.

    For example: "Document 12 has cost the unit 2 points; a finding of … will also lower the award".
    Otherwise it "has cost no points yet", or the finding "will lower no award beyond today's".
    """
    least, most = paper.points_least, paper.points_most
    cost = phrase(
        "{paper} chưa trừ điểm" if not most
        else "{paper} đã trừ {most} điểm của đơn vị" if least == most
        else "{paper} đã trừ từ {least} đến {most} điểm của đơn vị",
        paper=paper.document.printed, least=least, most=most,
    )  # fmt: skip
    awards_that_change = [
        old.requested
        for old, new in zip(before.verdicts, after.verdicts, strict=True)
        if old.award != new.award
    ]
    # A built-in (`SHIPPED`) regulation lowers the award "by one level". For others, say no amount.
    award_name = (
        phrase("một mức khen thưởng")
        if after.regulation in SHIPPED
        else both("mức khen thưởng", "the award")
    )
    lowers = phrase("hạ thêm {award}" if most else "hạ {award}", award=award_name)
    return phrase(
        "{cost}; kết luận {shortcoming} sẽ {effect}",
        cost=cost,
        shortcoming=phrase(SHORTCOMINGS[shortcoming]),
        effect=lowers if awards_that_change else phrase("không hạ thêm mức nào so với hiện nay"),
    )
