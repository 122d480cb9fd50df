"""Commands on issued documents ("papers"): replaced, corrected or recalled, but never edited.

The emulation guidance has no clause for this; it is governed by the decree NĐ 30/2020 Đ.18.3.
"""

from typing import Annotated

from ledger.acts.act import Desk, act
from ledger.acts.lookups import check_registered_units
from ledger.acts.required_fields import Needed, Reason
from ledger.acts.rights import CITY, COUNCIL, DISTRICT, FOR_ITSELF_OR_ANYBODY, OFFICE
from ledger.aggregates.document_register import (
    Correction,
    FormOfPaper,
    PaperForm,
    PaperRegister,
    Recall,
    Replacement,
)
from ledger.journal.journal import Receipt
from ledger.kernel.fields import Called
from ledger.kernel.terms import Document, SeasonCode, UnitCode

PAPERS = PaperRegister.stream_template
OF_SEASON = "seasons/{season}/papers"
ISSUERS = (CITY, DISTRICT, COUNCIL, OFFICE, FOR_ITSELF_OR_ANYBODY)


@act(
    "paper.replace",
    OF_SEASON + "/replacements",
    says="Ghi nhận văn bản được thay thế",
    records="paper.replaced",
    may=ISSUERS,
    stream=PAPERS,
)
def replace(
    desk: Desk,
    season: SeasonCode,
    *,
    document: Document,
    form: FormOfPaper,
    replacement: Annotated[Replacement | None, Needed("phải dẫn văn bản thay thế")] = None,
    replacement_form: Annotated[
        PaperForm, Called("Hình thức thay thế", "Phải tương đương với văn bản được thay.")
    ],
    units: tuple[UnitCode, ...] = (),
    reason: Reason = None,
) -> Receipt:
    """Record that a document was replaced by another of equivalent form."""
    _check_units(desk, units)
    return desk.on(PaperRegister, season).decide(
        lambda papers: papers.replace_paper(
            document,
            replacement,
            form=form,
            replacement_form=replacement_form,
            units=units,
            reason=reason,
        )
    )


@act(
    "paper.correct",
    OF_SEASON + "/corrections",
    says="Ghi nhận văn bản được đính chính bằng công văn",
    records="paper.corrected",
    may=ISSUERS,
    stream=PAPERS,
)
def correct(
    desk: Desk,
    season: SeasonCode,
    *,
    document: Document,
    letter: Annotated[Correction | None, Needed("phải dẫn công văn đính chính")] = None,
    units: tuple[UnitCode, ...] = (),
    reason: Reason = None,
) -> Receipt:
    """Record that a document was corrected by an official letter."""
    _check_units(desk, units)
    return desk.on(PaperRegister, season).decide(
        lambda papers: papers.correct(document, letter, units=units, reason=reason)
    )


@act(
    "paper.recall",
    OF_SEASON + "/recalls",
    says="Ghi nhận văn bản bị thu hồi",
    records="paper.recalled",
    may=ISSUERS,
    stream=PAPERS,
)
def recall(
    desk: Desk,
    season: SeasonCode,
    *,
    document: Document,
    recall: Annotated[Recall | None, Needed("phải dẫn văn bản thu hồi")] = None,
    units: tuple[UnitCode, ...] = (),
    reason: Reason = None,
) -> Receipt:
    """Record that a document was recalled."""
    _check_units(desk, units)
    return desk.on(PaperRegister, season).decide(
        lambda papers: papers.recall(document, recall, units=units, reason=reason)
    )


def _check_units(desk: Desk, units: tuple[str, ...]) -> None:
    desk.faults.check_unique(units, field="units")
    check_registered_units(desk, units, "units")
