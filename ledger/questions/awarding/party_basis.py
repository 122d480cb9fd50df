"""Party ratings: whom they cover, why a unit has none yet, and what would do instead (R-18).

An award may require a yearly rating of the Party organisation that covers the unit. Coverage is
recorded as spans of days, whose `what` is the unit's code.
"""

from datetime import date
from functools import cached_property

from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.season import Season
from ledger.english.phrases import phrase
from ledger.journal.journal import Cut
from ledger.kernel.bilingual import both, join_messages
from ledger.ledger import Ledger
from ledger.rulebook.eligibility import PARTY_CONDITION
from ledger.rulebook.regulation import Regulation, regulation

ACCEPTED_PARTY_EVIDENCE = phrase(
    "cần có kết quả xếp loại tổ chức đảng của đơn vị; hoặc văn bản của cấp ủy có thẩm quyền "
    "xác nhận tổ chức đảng khác bao gồm đơn vị, hay xếp loại của tổ chức đó áp dụng cho "
    "đơn vị; hoặc quyết định của Hội đồng thay điều kiện này"
)


class MissingRatingExplainer:
    """The party organisations of a season at a point in time, read once for any number of units."""

    def __init__(self, ledger: Ledger, season: str, cut: Cut) -> None:
        """Take the season and the point in time; nothing is read yet."""
        self._ledger, self._season, self.cut = ledger, season, cut

    def explain(self, unit: str, rules: Regulation | None = None) -> str:
        """Explain why a unit has no party rating, and what would be accepted instead.

        The message lists the party organisations that covered the unit in the season, if any.
        """
        year, organisations = self._season_and_organisations
        rules = rules or regulation()
        clause = rules.cite(PARTY_CONDITION)
        requirement = ACCEPTED_PARTY_EVIDENCE
        if clause:
            citation = both(clause if rules.is_shipped else rules.citation(clause), clause)
            requirement = phrase(
                "{accepted} ({clause})", accepted=ACCEPTED_PARTY_EVIDENCE, clause=citation
            )
        first, last = year.starts_on, year.ends_on
        covering = []
        for organisation in organisations:
            for span in organisation.coverages:
                if span.what != unit or not (first is None or span.overlaps(first, last)):
                    continue
                english_end = f" to {span.to_day}" if span.to_day else ""
                english_days = f"from {span.from_day}{english_end}"
                covering.append(
                    phrase(
                        "{organisation} bao gồm đơn vị {days}",
                        organisation=organisation.name,
                        days=both(span.days(), english_days),
                    )
                )
        if not covering:
            return phrase(
                "Chưa ghi nhận tổ chức đảng nào bao gồm đơn vị trong năm; {accepted}",
                accepted=requirement,
            )
        return phrase(
            "Chưa có xếp loại nào tính cho đơn vị trong năm: {covering}; {accepted}",
            covering=join_messages("; ", covering),
            accepted=requirement,
        )

    @cached_property
    def _season_and_organisations(self) -> tuple[Season, list[PartyOrganisation]]:
        if self.cut.valid_on:
            return self._read()
        key = ("party organisations", self._season)
        return self._ledger.cache.cached_result(key, self._read, at=self.cut.position)

    def _read(self) -> tuple[Season, list[PartyOrganisation]]:
        of_season = Season.stream_id(self._season)
        histories = self._ledger.journal.below(
            of_season, PartyOrganisation.stream_prefix(), until=self.cut
        )
        year = Season.folded(of_season, histories.get(of_season, ()))
        return year, [
            PartyOrganisation.folded(stream, history)
            for stream, history in histories.items()
            if stream.startswith("party")
        ]


def units_covered(ledger: Ledger, organisation: str | None, on: date) -> set[str]:
    """Return the units that follow the rating of a party organisation on a day."""
    return {*ledger.state(PartyOrganisation, organisation).units(on)}


def has_party_ratings(ledger: Ledger, season: str) -> bool:
    """Return whether any party organisation is rated in a season."""
    return any(state.rating for state in ledger.states(PartyRating, season).values())
