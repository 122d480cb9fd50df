"""Track which units lead a cluster as Head and Deputy (cụm, khối trưởng, phó), and when.

A.I.2: «Nhiệm kỳ hoạt động của Cụm, khối trưởng, Cụm, khối phó là 01 năm.» Under A.II.3.3.b next
year's leaders are introduced while this year's still have to finish their paperwork. So in our
interpretation (R-31) a term belongs to a season. Terms of one season never overlap, but terms of
two seasons may. A unit whose term merely expired still handles that season's business; one whose
term was ended early does not.
"""

from collections.abc import Collection
from dataclasses import dataclass, field
from datetime import date
from typing import Annotated, Literal, NamedTuple

from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.kernel.code_names import name_codes
from ledger.kernel.fields import Called
from ledger.kernel.refusals import Refused
from ledger.kernel.topics import clause_about
from ledger.kernel.values import viet_day
from ledger.rulebook.binding import Binding, Bindings

LEADERSHIP = clause_about("cluster.leadership")

Leads = Literal["HEAD", "DEPUTY"]
VIET_LEADS: dict[Leads, str] = {"HEAD": "cụm, khối trưởng", "DEPUTY": "cụm, khối phó"}
name_codes(Leads, VIET_LEADS)
LeadingRole = Annotated[Leads, Called("Vai trò", "Cụm, khối trưởng hay cụm, khối phó.")]


_BOTH = re.compile(r"([Cc])ụm(?: (?:trưởng|phó))?, [Kk]hối (trưởng|phó)")


def leaders_called(text: str, kind: str) -> str:
    """Return a text with the leaders called as in a cluster (CUM) or a block (KHOI).

    >>> leaders_called("Cụm trưởng, Khối trưởng; cụm, khối phó", "KHOI")
    'Khối trưởng; khối phó'
    >>> leaders_called("Cụm, khối trưởng", "CUM"), leaders_called("Cụm, khối trưởng", "")
    ('Cụm trưởng', 'Cụm, khối trưởng')
    """
    if not kind:
        return text
    word = "khối" if kind == "KHOI" else "cụm"
    return _BOTH.sub(lambda m: f"{word.capitalize() if m[1] == 'C' else word} {m[2]}", text)


class Leader(NamedTuple):
    """A unit in a role, for one season or for none in particular."""

    unit: str
    role: Leads
    season: str | None = None


@dataclass(frozen=True, slots=True)
class Leadership:
    """All terms of a cluster's Heads and Deputies."""

    terms: Bindings[Leader] = field(default_factory=Bindings)

    def holder(
        self, role: Leads, on: date, season: str | None, roster: Collection[str]
    ) -> str | None:
        """Return the unit that holds `role` on a day, for `season` if given; None if vacant.

        Without a season, the latest term that covers the day counts. With one, a term for that
        season also counts after it expired, unless it was ended or another followed (R-31). A
        current term counts only if its unit is in `roster`, the cluster's members.
        """
        begun_terms = [
            term for term in self.terms if term.what.role == role and term.from_day <= on
        ]
        season_terms = [term for term in begun_terms if term.what.season == season]
        if season is not None and season_terms:
            last = max(season_terms, key=lambda term: term.from_day)
            leads = last.what.unit in roster if last.covers(on) else not last.ended
            return last.what.unit if leads else None
        if season is not None:
            begun_terms = [term for term in begun_terms if term.what.season is None]
        current = [term for term in begun_terms if term.covers(on) and term.what.unit in roster]
        return max(current, key=lambda term: term.from_day).what.unit if current else None

    def with_term(self, leader: Leader, from_day: date, to_day: date) -> Leadership:
        """Return a copy with one more term."""
        return Leadership(self.terms.with_binding(leader, from_day, to_day))

    def with_end_on(self, leader: Leader, to_day: date) -> Leadership:
        """Return a copy with a term ended early."""
        return Leadership(self.terms.with_end_on(leader, to_day))

    def must_be_free(self, leader: Leader, from_day: date, to_day: date) -> None:
        """Refuse a term that overlaps another of the same role, or of the same unit.

        Terms of two different seasons may overlap; a term without a season conflicts with any.
        """
        for term in self.terms:
            seasons = {leader.season, term.what.season}
            apart = len(seasons) > 1 and None not in seasons
            if apart or not term.overlaps(from_day, to_day):
                continue
            if term.what.role == leader.role:
                raise Refused(
                    both(
                        f"đơn vị {term.what.unit} đang làm "
                        f"{VIET_LEADS[leader.role]} {term.days()}; "
                        "phải kết thúc nhiệm kỳ đó trước, hoặc làm việc «Thay "
                        "cụm trưởng, cụm phó giữa "
                        "nhiệm kỳ»",
                        f"{term.what.unit} holds this office in that period. End its term first.",
                    ),
                    under=LEADERSHIP,
                    field="from_day",
                )
            if term.what.unit == leader.unit:
                raise Refused(
                    both(
                        f"đơn vị {leader.unit} đang làm "
                        f"{VIET_LEADS[term.what.role]} {term.days()}, "
                        "không kiêm cả trưởng và phó",
                        f"{leader.unit} cannot be both head and deputy.",
                    ),
                    under=LEADERSHIP,
                    field="unit",
                )

    def running_term(
        self, role: Leads, on: date, season: str | None = None, unit: str | None = None
    ) -> Binding[Leader]:
        """Return the one term of a role that runs on beyond a day; Refused when none or two do."""
        terms = [
            term
            for term in self.terms
            if term.what.role == role and term.covers(on) and term.to_day != on
        ]
        if unit is not None:
            terms = [term for term in terms if term.what.unit == unit]
        if season is not None:
            terms = [term for term in terms if term.what.season == season]
        if len(terms) > 1:
            raise Refused(
                f"ngày {viet_day(on)} có hai nhiệm kỳ {VIET_LEADS[role]} của hai năm thi đua; "
                "phải nêu năm thi đua",
                under=LEADERSHIP,
                field="season",
            )
        if not terms:
            holder_name = f"đơn vị {unit}" if unit else "cụm, khối"
            raise Refused(
                f"ngày {viet_day(on)} {holder_name} không có nhiệm kỳ {VIET_LEADS[role]} "
                "nào còn hiệu lực để kết thúc",
                under=LEADERSHIP,
                field="unit",
            )
        return terms[0]

    def running_terms_of(self, unit: str, on: date) -> tuple[Binding[Leader], ...]:
        """Return the unit's terms that run on beyond a day."""
        return tuple(
            term
            for term in self.terms
            if term.what.unit == unit and term.covers(on) and term.to_day != on
        )
