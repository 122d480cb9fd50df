"""Query: does the same matter cost a unit both points and an award (R-20)?

A reprimand costs points under the criteria. It lowers an award only if the council also finds a
shortcoming, and both may be right. The council sees the double effect before it decides. The
finding and the unit's eligibility show it permanently.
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
    """Return what a finding based on a reprimand would add to the points it has already cost.

    Unknown: there is no such season or unit, or no such document that names it.
    """
    listed = reprimands(ledger, season, unit=unit, as_of=as_of, valid_on=valid_on)
    asked = (batch_season or season, batch, document)
    paper = next((p for p in listed.papers if (p.season, p.batch, p.code) == asked), None)
    if paper is None:
        raise Unknown(both(
            f"đợt {batch} không có văn bản mang mã {document} nêu đơn vị {unit}",
            f"The batch {batch} has no paper with the code {document} that names the unit {unit}.",
        ))  # fmt: skip
    supposed = what_if(
        ledger,
        Scenario(
            season=season,
            decisions=(
                FindShortcoming(kind="FIND_SHORTCOMING", unit=unit, shortcoming=shortcoming),
            ),
            as_of=listed.as_of.position,
            valid_on=valid_on,
        ),
    )
    (case,) = [u for u in supposed.units if u.unit == unit]
    applied = paper.application if paper.points_most else None
    lost = paper.points_lost
    found = double_effects(ledger, season, unit, Cut(listed.as_of.position, valid_on))
    drawn = [at for at, cost in found.items() if applied and applied.position in cost]
    return DoubleEffect(
        as_of=listed.as_of,
        valid_on=valid_on,
        season=season,
        unit=unit,
        paper=paper,
        shortcoming=shortcoming,
        lost=lost,
        applications=(applied.position,) if applied else (),
        findings=tuple(drawn),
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
    """Return the double effect in one sentence."""
    least, lost = paper.points_least, paper.points_most
    cost = phrase(
        "{paper} chưa trừ điểm" if not lost
        else "{paper} đã trừ {most} điểm của đơn vị" if least == lost
        else "{paper} đã trừ từ {least} đến {most} điểm của đơn vị",
        paper=paper.document.printed, least=least, most=lost,
    )  # fmt: skip
    moved = [
        was.requested
        for was, would in zip(before.verdicts, after.verdicts, strict=True)
        if was.award != would.award
    ]
    far = (
        phrase("một mức khen thưởng")
        if after.regulation in SHIPPED
        else both("mức khen thưởng", "the award")
    )
    lowers = phrase("hạ thêm {award}" if lost else "hạ {award}", award=far)
    return phrase(
        "{cost}; kết luận {shortcoming} sẽ {effect}",
        cost=cost,
        shortcoming=phrase(SHORTCOMINGS[shortcoming]),
        effect=lowers if moved else phrase("không hạ thêm mức nào so với hiện nay"),
    )
