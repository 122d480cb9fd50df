"""The facts shown on the form of a council's vote on an award (bỏ phiếu đề nghị khen thưởng)."""

from collections.abc import Mapping
from typing import NamedTuple

from ledger.desk.forms.form_fields import FormInput
from ledger.kernel.values import parse_position
from ledger.ledger import Ledger
from ledger.questions.awarding.award_candidates import AwardCandidate, candidates
from ledger.questions.awarding.award_register import award_register
from ledger.rulebook.ballots import votes_needed
from ledger.rulebook.regulation import Regulation

AWARD_BALLOT = "award.record-ballot"


class BallotPreview(NamedTuple):
    """What the ballot form shows: the award, the votes needed, and the listed units.

    A field is None while the input that it depends on is empty.
    """

    level: str | None
    members: int | None
    votes_needed: int | None
    candidates: Mapping[str, AwardCandidate]
    breaches: Mapping[str, list[str]]
    """Maps each message about a rule violation to the units whose nomination has it."""


def ballot_preview(
    ledger: Ledger, season: str, rules: Regulation, form_data: FormInput
) -> BallotPreview:
    """Return what the ledger knows about the ballot that a form is filled in for."""
    level = form_data.value("level") if form_data.value("level") in rules.rank else None
    members = parse_position(form_data.value("members").strip())
    units = {form_data.value(f"results.{n}.unit") for n in form_data.row_numbers("results")}
    all_candidates = (
        candidates(ledger, season, None, award_register(ledger, season)) if units else ()
    )
    nominees = {row.unit: row for row in all_candidates if row.unit in units}
    breaches: dict[str, list[str]] = {}
    awards = (award for row in nominees.values() for award in row.awards if award.level == level)
    for award in awards:
        drop_notes = [f"Suy tôn đã dừng lại vì {award.dropped}"] if award.dropped else []
        for says in (*drop_notes, *(breach.says for breach in award.faults)):
            breaches.setdefault(says, []).append(award.unit)
    threshold = votes_needed(level, members, rules) if level and members else None
    return BallotPreview(level, members, threshold, nominees, breaches)
