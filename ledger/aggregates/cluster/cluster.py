"""Commands on a cluster (cụm, khối thi đua): a group of similar units that compete together.

Who may act for a cluster depends on the date, so memberships, terms and delegations are all dated.

    ClusterEstablished -> ClusterRenamed* -> ClusterDissolved
      MemberAdmitted -> MemberLeft               only by a document of the City (A.I.1)
      LeadershipIntroduced                       at the year-end session, for the next year
      LeadershipAssigned -> LeadershipEnded      a unit leads, for one year (A.I.2)
      DelegationGranted -> DelegationEnded       the Deputy acts for the Head (A.II.2.2)

The Head and the Deputy (cụm, khối trưởng; cụm, khối phó) are units. The person who issues a command
acts on their behalf. A term belongs to a season: last year's Head stays in charge of last year's
season until it is closed, while the new Head already leads the next (R-31,
`ledger.rulebook.leadership`). Dissolving is final.
Stream: `cluster/<code>`.
"""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date

from ledger.aggregates.cluster.events import (
    ClusterDissolved,
    ClusterEstablished,
    ClusterRenamed,
    DelegationEnded,
    DelegationGranted,
    LeadershipAssigned,
    LeadershipEnded,
    LeadershipIntroduced,
    MemberAdmitted,
    MemberLeft,
    ended_early,
)
from ledger.aggregates.cluster.roster import Roster
from ledger.aggregates.cluster.terms import ClusterKind, MemberMove
from ledger.kernel.actors import must_not_be_the_citys
from ledger.kernel.bilingual import both
from ledger.kernel.refusals import Faults, Refused, Unjustified, WrongStage
from ledger.kernel.topics import clause_about
from ledger.kernel.values import ONE_DAY, DocumentRef, viet_day
from ledger.rulebook.binding import in_order, years_later
from ledger.rulebook.delegation import DELEGATION, in_writing
from ledger.rulebook.leadership import LEADERSHIP, VIET_LEADS, Leader, Leads
from ledger.rulebook.quorum import too_few

CITY_DECIDES = clause_about("cluster.members")
COLLECTIVE = clause_about("cluster.quorum")

NAMING = (ClusterEstablished, ClusterRenamed)


@dataclass(frozen=True, kw_only=True)
class Cluster(Roster, kind="cluster", key=("cluster",), called="cụm, khối {0}"):
    """The cluster aggregate, which adds the commands to the state in `Roster`."""

    # The City's decisions

    def establish(
        self,
        name: str,
        *,
        kind: ClusterKind,
        council: str,
        from_day: date,
        document: DocumentRef | None,
    ) -> ClusterEstablished:
        """Establish the cluster, citing the City's decision.

        Raises Refused if its code was ever used or is reserved for the City, or without `document`.
        """
        faults = Faults(CITY_DECIDES)
        says = both(
            f"mã {self.code(1)} đã là của {self.names.last}, không dùng lại được",
            f"The code {self.code(1)} is already taken.",
        )
        if faults.check(self.from_day is None, says, field="code"):
            with faults.at():
                must_not_be_the_citys(self.code(1), under=CITY_DECIDES)
        paper = _cited_decision(document, "thành lập cụm, khối", faults)
        faults.refuse()
        return ClusterEstablished(
            name=name,
            kind=kind,
            council=council,
            from_day=from_day,
            document=paper,
        )

    def establish_earlier(
        self, name: str, *, from_day: date, document: DocumentRef
    ) -> ClusterEstablished:
        """Move the cluster's start back to `from_day`, under the name that it had then.

        This allows an earlier year to be imported after a later one. Raises Refused unless the
        cluster is already recorded with a later start.
        """
        if self.from_day is None or self.from_day <= from_day:
            raise Refused(
                f"sổ cái đã có cụm, khối {self.code(1)} vào ngày {viet_day(from_day)}",
                under=CITY_DECIDES,
                field="from_day",
            )
        return ClusterEstablished(
            name=name,
            kind="KHOI" if self.kind == "KHOI" else "CUM",
            council=self.council,
            from_day=from_day,
            document=document,
        )

    def rename(self, name: str, *, from_day: date, document: DocumentRef | None) -> ClusterRenamed:
        """Rename the cluster from `from_day` on, citing the authority's decision."""
        self._require_existing(from_day)
        faults = Faults(CITY_DECIDES)
        with faults.at():
            naming = (r for r in reversed(self.past) if isinstance(r.facts, NAMING))
            named_at = next((r.position for r in naming), None)
            self.names.must_move(name, from_day, under=CITY_DECIDES, named_at=named_at)
        paper = _cited_decision(document, "đổi tên cụm, khối", faults)
        faults.refuse()
        return ClusterRenamed(
            before=self.names.last,
            name=name,
            from_day=from_day,
            document=paper,
        )

    def dissolve(
        self, *, to_day: date, document: DocumentRef | None, moves: Sequence[MemberMove] = ()
    ) -> tuple[ClusterDissolved | LeadershipEnded, ...]:
        """Dissolve the cluster for good after `to_day`, and end its Head's and Deputy's terms.

        `moves` lists the members that the same decision transfers to other clusters. Raises Refused
        if such a unit is not a member on `to_day`, or without `document`. Raises WrongStage if the
        cluster does not exist on that day or is already dissolved.
        """
        self._require_existing(to_day)
        if self.to_day is not None:
            raise WrongStage(
                both("cụm, khối đã giải thể", "The cluster is already dissolved."),
                under=CITY_DECIDES,
                field="to_day",
            )
        members = self.roster(to_day)
        faults = Faults(CITY_DECIDES)
        for index, move in enumerate(moves):
            faults.check(
                move.unit in members,
                f"ngày {viet_day(to_day)} {move.unit} không phải là thành viên của "
                f"{self.names.last} để chuyển sang cụm, khối khác",
                path=("moves", index),
            )
        paper = _cited_decision(document, "giải thể cụm, khối", faults)
        faults.refuse()
        return (
            ClusterDissolved(to_day=to_day, document=paper, moves=tuple(moves) or None),
            *(
                ended_early(term, to_day, "cụm, khối giải thể", paper)
                for unit in members
                for term in self.leadership.of(unit, to_day)
            ),
        )

    def admit(
        self,
        unit: str,
        *,
        from_day: date,
        document: DocumentRef | None,
        to_day: date | None = None,
        elsewhere: str | None = None,
    ) -> MemberAdmitted:
        """Admit a unit as a member of the cluster, citing the authority's decision.

        `elsewhere` is another cluster that the unit belongs to during the period, if any. Raises
        Refused if the period overlaps a membership here or elsewhere.
        """
        self._require_existing(from_day)
        faults = Faults(CITY_DECIDES)
        with faults.at():
            in_order(from_day, to_day, under=CITY_DECIDES)
            self._require_no_membership(unit, from_day, to_day, elsewhere)
        paper = _cited_decision(document, "thêm thành viên", faults)
        faults.refuse()
        return MemberAdmitted(
            unit=unit,
            from_day=from_day,
            to_day=to_day,
            document=paper,
        )

    def leave(
        self, unit: str, *, to_day: date, document: DocumentRef | None
    ) -> tuple[MemberLeft | LeadershipEnded, ...]:
        """End a unit's membership after `to_day`, along with its terms as Head or Deputy.

        Raises Refused if the unit has no membership to end on that day, or without `document`.
        """
        faults = Faults(CITY_DECIDES)
        faults.check(
            self.memberships.running(unit, to_day),
            both(
                f"ngày {viet_day(to_day)} đơn vị {unit} không đang là thành viên để rời cụm, khối",
                f"{unit} is not a member on {to_day}.",
            ),
            field="to_day",
        )
        paper = _cited_decision(document, "cho thành viên rời cụm, khối", faults)
        faults.refuse()
        return (
            MemberLeft(unit=unit, to_day=to_day, document=paper),
            *(
                ended_early(term, to_day, "đơn vị thôi là thành viên của cụm, khối", paper)
                for term in self.leadership.of(unit, to_day)
            ),
        )

    # Head and Deputy

    def introduce(
        self,
        unit: str,
        role: Leads,
        *,
        season: str,
        on: date,
        quorate: bool = True,
        meeting: str | None = None,
        document: DocumentRef | None = None,
        quorum_of: tuple[int, int] | None = None,
    ) -> LeadershipIntroduced:
        """Record that a meeting put a member forward as Head or Deputy for a coming season.

        This does not appoint the unit; `assign` does. `quorum_of` is the required attendance, as a
        fraction, for the error message. Raises Refused if the unit is not a member on the date
        `on`, is already the candidate for the other role, or the meeting had no quorum.
        """
        faults = Faults(LEADERSHIP)
        with faults.at():
            self._require_member(unit, on)
        introductions = [r for r in self.past if isinstance(r.facts, LeadershipIntroduced)]
        latest = {r.facts.role: r for r in introductions if r.facts.season == season}
        for other_role, earlier in latest.items():
            faults.check(
                other_role == role or earlier.facts.unit != unit,
                f"đơn vị {unit} đã được giới thiệu làm {VIET_LEADS[other_role]} năm {season} "
                f"(sự kiện số {earlier.position}), không kiêm cả trưởng và phó",
                field="unit",
            )
        faults.check(
            quorate,
            f"cuộc họp {too_few(quorum_of)} nên không giới thiệu {VIET_LEADS[role]} được",
            under=COLLECTIVE,
            field="meeting",
        )
        faults.refuse()
        return LeadershipIntroduced(
            unit=unit, role=role, season=season, meeting=meeting, document=document
        )

    def assign(
        self,
        unit: str,
        role: Leads,
        *,
        from_day: date,
        to_day: date | None = None,
        season: str | None = None,
        document: DocumentRef | None = None,
        term_years: int | None = 1,
    ) -> LeadershipAssigned:
        """Appoint a member as Head or Deputy, until `to_day` or else for `term_years` (A.I.2).

        A longer or shorter term than the regulation's is accepted and reported. The previous term
        for the same season must be ended first, by an earlier command or by using `hand_over`.
        Raises Refused if the unit is not a member, terms clash, or the term has no known end.
        """
        if to_day is None and term_years is None:
            raise Refused(
                both(
                    "quy định không đặt nhiệm kỳ; hãy ghi ngày cuối, hoặc năm thi đua",
                    "Give the last day of the term, or its season.",
                ),
                under=LEADERSHIP,
                field="to_day",
                code="required-here",
            )
        last = to_day or years_later(from_day, term_years or 0) - ONE_DAY
        faults = Faults(LEADERSHIP)
        with faults.at():
            self._require_member(unit, from_day)
        with faults.at():
            in_order(from_day, last, under=LEADERSHIP)
            self.leadership.must_be_free(Leader(unit, role, season), from_day, last)
        faults.refuse()
        return LeadershipAssigned(
            unit=unit, role=role, from_day=from_day, to_day=last, season=season, document=document
        )

    def hand_over(
        self,
        unit: str,
        role: Leads,
        *,
        from_day: date,
        reason: str | None,
        to_day: date | None = None,
        season: str | None = None,
        document: DocumentRef | None = None,
    ) -> tuple[LeadershipEnded, LeadershipAssigned]:
        """Replace the Head or Deputy in mid-term: end the current term and appoint `unit`.

        The old term ends on the day before `from_day`. Without `to_day`, the new term runs for the
        rest of the old one. Raises Refused if there is no term to take over, `unit` already holds
        it, or no reason is given.
        """
        eve = from_day - ONE_DAY
        old_term = self.leadership.running(role, eve, season)
        predecessor, _, season = old_term.what
        if predecessor == unit:
            raise Refused(
                f"đơn vị {unit} đang làm {VIET_LEADS[role]} {old_term.days()}, "
                "không tự thay chính mình",
                under=LEADERSHIP,
                field="unit",
            )
        faults = Faults(LEADERSHIP)
        with faults.at():
            ending = self.end_leadership(
                predecessor, role, to_day=eve, season=season, reason=reason, document=document
            )
        vacant_cluster = replace(self, leadership=self.leadership.cut(old_term.what, eve))
        last_day = to_day or old_term.to_day
        with faults.at():
            assignment = vacant_cluster.assign(
                unit, role, from_day=from_day, to_day=last_day, season=season, document=document
            )
        faults.refuse()
        return ending, assignment

    def end_leadership(
        self,
        unit: str,
        role: Leads,
        *,
        to_day: date,
        reason: str | None,
        season: str | None = None,
        document: DocumentRef | None = None,
    ) -> LeadershipEnded:
        """End a unit's term as Head or Deputy early, with `to_day` as its last day.

        Raises Refused unless exactly one matching term runs past that day, and Unjustified without
        a reason.
        """
        term = self.leadership.running(role, to_day, season, unit)
        if not reason:
            raise Unjustified(
                f"kết thúc sớm nhiệm kỳ {VIET_LEADS[role]} phải nêu lý do",
                under=LEADERSHIP,
                field="reason",
            )
        return ended_early(term, to_day, reason, document)

    def delegate(
        self,
        head: str,
        deputy: str,
        *,
        scope: str | None,
        from_day: date,
        to_day: date | None,
        document: DocumentRef | None,
        season: str | None = None,
        acts: Sequence[str] = (),
    ) -> DelegationGranted:
        """Authorise the Deputy to act for the Head within `scope`, for a limited period.

        `acts` restricts the delegation to the named commands. Raises Refused if either unit does
        not hold its role on `from_day`, or the scope, last day or written document is missing.
        """
        faults = Faults(DELEGATION)
        with faults.at():
            self._require_role(head, "HEAD", from_day, season)
        with faults.at():
            self._require_role(deputy, "DEPUTY", from_day, season)
        with faults.at():
            stated_scope, last_day, paper = in_writing(scope, from_day, to_day, document)
        faults.refuse()
        return DelegationGranted(
            head=head,
            deputy=deputy,
            scope=stated_scope,
            from_day=from_day,
            to_day=last_day,
            season=season,
            document=paper,
            acts=tuple(acts) or None,
        )

    def end_delegation(
        self,
        delegation: int,
        *,
        to_day: date,
        reason: str | None = None,
        document: DocumentRef | None = None,
    ) -> DelegationEnded:
        """End the Head's delegation to the Deputy early, with `to_day` as its last day.

        `delegation` is the position of the event that granted it. Raises Refused unless the
        delegation runs past that day.
        """
        grant = self.delegations.running(delegation, to_day)
        return DelegationEnded(
            delegation=delegation,
            head=grant.head,
            deputy=grant.deputy,
            to_day=to_day,
            document=document,
            reason=reason,
        )

    # Guards shared by the commands

    def _require_existing(self, on: date) -> None:
        """Raise WrongStage unless the cluster exists on the date `on`."""
        if self.from_day is None:
            raise WrongStage(
                both(
                    f"chưa có cụm, khối mang mã {self.code(1)}",
                    f"There is no cluster {self.code(1)}.",
                ),
                under=CITY_DECIDES,
                first_act="cluster.establish",
            )
        if on < self.from_day:
            says = f"cụm, khối thành lập từ ngày {viet_day(self.from_day)}"
            raise WrongStage(
                both(
                    f"{says}, ngày {viet_day(on)} chưa có",
                    f"The cluster exists only from {self.from_day}.",
                ),
                under=CITY_DECIDES,
            )
        if self.to_day is not None and on > self.to_day:
            says = both(
                f"cụm, khối đã giải thể sau ngày {viet_day(self.to_day)}",
                f"The cluster was dissolved after {self.to_day}.",
            )
            raise WrongStage(says, under=CITY_DECIDES)

    def _require_no_membership(
        self, unit: str, from_day: date, to_day: date | None, elsewhere: str | None
    ) -> None:
        """Raise Refused if the unit already belongs to this or another cluster in the period."""
        if clash := self.memberships.clash(unit, from_day, to_day):
            raise Refused(
                both(
                    f"đơn vị {unit} đã là thành viên {clash.days()}",
                    f"{unit} is already a member, since {clash.from_day}.",
                ),
                under=CITY_DECIDES,
                field="from_day",
            )
        if elsewhere:
            raise Refused(
                both(
                    f"đơn vị {unit} đang là thành viên của {elsewhere}; "
                    "một đơn vị chỉ thuộc một cụm, khối tại một thời điểm",
                    f"{unit} belongs to another cluster in this period; it must leave that one "
                    "first.",
                ),
                under=CITY_DECIDES,
                field="unit",
            )

    def _require_member(self, unit: str, on: date) -> None:
        """Raise Refused unless the unit is a member of the cluster on the date `on`."""
        if unit not in self.roster(on):
            raise Refused(
                both(
                    f"ngày {viet_day(on)} đơn vị {unit} không phải là thành viên của cụm, khối",
                    f"{unit} is not a member of the cluster on {on}.",
                ),
                under=LEADERSHIP,
                field="unit",
            )

    def _require_role(self, unit: str, role: Leads, on: date, season: str | None) -> None:
        """Raise Refused unless the unit holds the role (Head or Deputy) on the date `on`."""
        if self.holder(role, on, season) != unit:
            raise Refused(
                f"ngày {viet_day(on)} đơn vị {unit} không làm {VIET_LEADS[role]}",
                under=DELEGATION,
                field="deputy" if role == "DEPUTY" else "from_day",
            )


def _cited_decision(document: DocumentRef | None, act: str, faults: Faults) -> DocumentRef:
    """Return the authority's decision that a change to a cluster must cite.

    If it is missing, add an error to `faults`, with `act` as the command's name in the message.
    """
    says = f"{act} phải dẫn quyết định của cơ quan có thẩm quyền"
    return faults.basis(document, says, under=CITY_DECIDES, field="document")
