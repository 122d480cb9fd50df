"""What the council has before it when it votes on an award (bỏ phiếu đề nghị khen thưởng)."""

from collections.abc import Mapping
from typing import NamedTuple

from ledger.desk.forms.form_fields import Filled
from ledger.kernel.values import position_written
from ledger.ledger import Ledger
from ledger.questions.awarding.award_candidates import AwardCandidate, candidates
from ledger.questions.awarding.award_register import award_register
from ledger.rulebook.ballots import votes_needed
from ledger.rulebook.regulation import Regulation

AWARD_BALLOT = "award.record-ballot"


class BallotAhead(NamedTuple):
    """The award, the votes that it needs, and the units on the form; None where not filled in."""

    level: str | None
    members: int | None
    needed: int | None
    candidates: Mapping[str, AwardCandidate]
    breaches: Mapping[str, list[str]]
    """The units, by what is against the rules in their nomination for this award."""


def ballot_ahead(ledger: Ledger, season: str, rules: Regulation, filled: Filled) -> BallotAhead:
    """Return what the ledger knows about the ballot that a form is filled in for."""
    level = filled.value("level") if filled.value("level") in rules.rank else None
    members = position_written(filled.value("members").strip())
    units = {filled.value(f"results.{n}.unit") for n in filled.rows("results")}
    known = candidates(ledger, season, None, award_register(ledger, season)) if units else ()
    listed = {one.unit: one for one in known if one.unit in units}
    breaches: dict[str, list[str]] = {}
    for award in (a for one in listed.values() for a in one.awards if a.level == level):
        ended = [f"Suy tôn đã dừng lại vì {award.dropped}"] if award.dropped else []
        for says in (*ended, *(breach.says for breach in award.faults)):
            breaches.setdefault(says, []).append(award.unit)
    needed = votes_needed(level, members, rules) if level and members else None
    return BallotAhead(level, members, needed, listed, breaches)
