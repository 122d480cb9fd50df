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
The City is the authority above the council; codes such as A.I.1 cite clauses of the regulation.
`Faults` collects errors, also those raised within `faults.at()`; `faults.refuse()` raises them all.
An error names the clause (`under`) and the request's `field`. Its message is in Vietnamese, or in
`both` languages.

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
    early_term_ending,
)
from ledger.aggregates.cluster.roster import Roster
from ledger.aggregates.cluster.terms import ClusterKind, MemberMove
from ledger.kernel.actors import refuse_city_code
from ledger.kernel.bilingual import both
from ledger.kernel.refusals import Faults, Refused, Unjustified, WrongStage
from ledger.kernel.topics import clause_about
from ledger.kernel.values import ONE_DAY, DocumentRef, viet_day
from ledger.rulebook.binding import require_days_in_order, years_later
from ledger.rulebook.delegation import DELEGATION, require_written_delegation
from ledger.rulebook.leadership import LEADERSHIP, VIET_LEADS, Leader, Leads
from ledger.rulebook.quorum import describe_missed_quorum

MEMBERSHIP_CLAUSE = clause_about("cluster.members")
QUORUM_CLAUSE = clause_about("cluster.quorum")

NAMING_EVENTS = (ClusterEstablished, ClusterRenamed)


@dataclass(frozen=True, kw_only=True)
class Cluster(Roster, kind="cluster", key=("cluster",), called="cụm, khối {0}"):
    """The cluster aggregate, which adds the commands to the state in `Roster`."""

    @property
    def _cluster_code(self) -> str:
        return self.part(self.stream, "cluster")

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
        faults = Faults(MEMBERSHIP_CLAUSE)
        says = both(
            f"mã {self._cluster_code} đã là của {self.names.last}, không dùng lại được",
            f"The code {self._cluster_code} is already taken.",
        )
        is_code_unused = self.from_day is None  # even a dissolved cluster keeps its first day
        if faults.check(is_code_unused, says, field="code"):
            with faults.at():
                refuse_city_code(self._cluster_code, under=MEMBERSHIP_CLAUSE)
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
                f"sổ cái đã có cụm, khối {self._cluster_code} vào ngày {viet_day(from_day)}",
                under=MEMBERSHIP_CLAUSE,
                field="from_day",
            )
        return ClusterEstablished(
            name=name,
            kind="KHOI" if self.kind == "KHOI" else "CUM",  # unchanged; narrows `str` to its type
            council=self.council,
            from_day=from_day,
            document=document,
        )

    def rename(self, name: str, *, from_day: date, document: DocumentRef | None) -> ClusterRenamed:
        """Rename the cluster from `from_day` on, citing the authority's decision."""
        self._require_existing(from_day)
        faults = Faults(MEMBERSHIP_CLAUSE)
        with faults.at():
            self.names.check_renaming(
                name, from_day, under=MEMBERSHIP_CLAUSE, named_at=self._last_naming_position()
            )
        paper = _cited_decision(document, "đổi tên cụm, khối", faults)
        faults.refuse()
        return ClusterRenamed(
            before=self.names.last,
            name=name,
            from_day=from_day,
            document=paper,
        )

    def _last_naming_position(self) -> int | None:
        """Return the latest naming event's position, for a refused renaming to point at."""
        namings = (event for event in reversed(self.past) if isinstance(event.facts, NAMING_EVENTS))
        return next((event.position for event in namings), None)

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
                under=MEMBERSHIP_CLAUSE,
                field="to_day",
            )
        members = self.roster(to_day)
        faults = Faults(MEMBERSHIP_CLAUSE)
        for index, move in enumerate(moves):
            faults.check(
                move.unit in members,
                f"ngày {viet_day(to_day)} {move.unit} không phải là thành viên của "
                f"{self.names.last} để chuyển sang cụm, khối khác",
                path=("moves", index),
            )
        paper = _cited_decision(document, "giải thể cụm, khối", faults)
        faults.refuse()
        dissolution = ClusterDissolved(to_day=to_day, document=paper, moves=tuple(moves) or None)
        reason = "cụm, khối giải thể"  # «the cluster is dissolved»
        return dissolution, *self._end_terms(members, to_day, reason, paper)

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
        faults = Faults(MEMBERSHIP_CLAUSE)
        with faults.at():
            require_days_in_order(from_day, to_day, under=MEMBERSHIP_CLAUSE)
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
        faults = Faults(MEMBERSHIP_CLAUSE)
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
        departure = MemberLeft(unit=unit, to_day=to_day, document=paper)
        reason = "đơn vị thôi là thành viên của cụm, khối"  # «the unit is no longer a member»
        return departure, *self._end_terms([unit], to_day, reason, paper)

    def _end_terms(
        self, units: Sequence[str], to_day: date, reason: str, document: DocumentRef
    ) -> list[LeadershipEnded]:
        """Return the events that end these units' terms as Head or Deputy on `to_day`."""
        return [
            early_term_ending(term, to_day, reason, document)
            for unit in units
            for term in self.leadership.running_terms_of(unit, to_day)
        ]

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
        self._check_not_candidate_for_other_role(unit, role, season, faults)
        faults.check(
            quorate,
            f"cuộc họp {describe_missed_quorum(quorum_of)} "
            f"nên không giới thiệu {VIET_LEADS[role]} được",
            under=QUORUM_CLAUSE,
            field="meeting",
        )
        faults.refuse()
        return LeadershipIntroduced(
            unit=unit, role=role, season=season, meeting=meeting, document=document
        )

    def _check_not_candidate_for_other_role(
        self, unit: str, role: Leads, season: str, faults: Faults
    ) -> None:
        """Add an error if the unit would be the season's candidate for both Head and Deputy."""
        # A later introduction for a role replaces the earlier one.
        latest_by_role = {
            event.facts.role: event
            for event in self.past
            if isinstance(event.facts, LeadershipIntroduced) and event.facts.season == season
        }
        for other_role, introduction in latest_by_role.items():
            would_hold_both = other_role != role and introduction.facts.unit == unit
            faults.check(
                not would_hold_both,
                f"đơn vị {unit} đã được giới thiệu làm {VIET_LEADS[other_role]} năm {season} "
                f"(sự kiện số {introduction.position}), không kiêm cả trưởng và phó",
                field="unit",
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
        # `or 0` is only for the type checker: without `to_day`, `term_years` is given.
        last_day = to_day or (years_later(from_day, term_years or 0) - ONE_DAY)
        faults = Faults(LEADERSHIP)
        with faults.at():
            self._require_member(unit, from_day)
        with faults.at():
            require_days_in_order(from_day, last_day, under=LEADERSHIP)
            self.leadership.must_be_free(Leader(unit, role, season), from_day, last_day)
        faults.refuse()
        return LeadershipAssigned(
            unit=unit, role=role, from_day=from_day, to_day=last_day, season=season,
            document=document,
        )  # fmt: skip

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
        old_term = self.leadership.running_term(role, eve, season)
        old_leader = old_term.what
        season = old_leader.season  # the caller may have left it out
        if old_leader.unit == unit:
            raise Refused(
                f"đơn vị {unit} đang làm {VIET_LEADS[role]} {old_term.days()}, "
                "không tự thay chính mình",
                under=LEADERSHIP,
                field="unit",
            )
        faults = Faults(LEADERSHIP)
        with faults.at():
            ending = self.end_leadership(
                old_leader.unit, role, to_day=eve, season=season, reason=reason, document=document
            )
        # Check the appointment as if the old term had ended, or the two would clash.
        vacant_cluster = replace(self, leadership=self.leadership.with_end_on(old_leader, eve))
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
        term = self.leadership.running_term(role, to_day, season, unit)
        if not reason:
            raise Unjustified(
                f"kết thúc sớm nhiệm kỳ {VIET_LEADS[role]} phải nêu lý do",
                under=LEADERSHIP,
                field="reason",
            )
        return early_term_ending(term, to_day, reason, document)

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
            stated_scope, last_day, paper = require_written_delegation(
                scope, from_day, to_day, document
            )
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
                    f"chưa có cụm, khối mang mã {self._cluster_code}",
                    f"There is no cluster {self._cluster_code}.",
                ),
                under=MEMBERSHIP_CLAUSE,
                first_act="cluster.establish",  # the command that must come first
            )
        if on < self.from_day:
            says = f"cụm, khối thành lập từ ngày {viet_day(self.from_day)}"
            raise WrongStage(
                both(
                    f"{says}, ngày {viet_day(on)} chưa có",
                    f"The cluster exists only from {self.from_day}.",
                ),
                under=MEMBERSHIP_CLAUSE,
            )
        if self.to_day is not None and on > self.to_day:
            says = both(
                f"cụm, khối đã giải thể sau ngày {viet_day(self.to_day)}",
                f"The cluster was dissolved after {self.to_day}.",
            )
            raise WrongStage(says, under=MEMBERSHIP_CLAUSE)

    def _require_no_membership(
        self, unit: str, from_day: date, to_day: date | None, elsewhere: str | None
    ) -> None:
        """Raise Refused if the unit already belongs to this or another cluster in the period."""
        if clash := self.memberships.overlapping(unit, from_day, to_day):
            raise Refused(
                both(
                    f"đơn vị {unit} đã là thành viên {clash.days()}",
                    f"{unit} is already a member, since {clash.from_day}.",
                ),
                under=MEMBERSHIP_CLAUSE,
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
                under=MEMBERSHIP_CLAUSE,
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
                # The Head is the request's author and has no field, so the date is blamed.
                field="deputy" if role == "DEPUTY" else "from_day",
            )


def _cited_decision(document: DocumentRef | None, command_name: str, faults: Faults) -> DocumentRef:
    """Return the authority's decision that a change to a cluster must cite.

    If it is missing, add the error «<command_name> must cite the competent authority's decision».
    """
    says = f"{command_name} phải dẫn quyết định của cơ quan có thẩm quyền"
    return faults.require_justification(document, says, under=MEMBERSHIP_CLAUSE, field="document")
