"""Events of a cluster (cụm, khối thi đua): a group of similar units that compete together.

The commands, and the order in which the events can happen, are in `cluster.py`.

Class variables describe each event to generic code, such as corrections (see `Event`). `identity`
names the fields that identify its subject, and `sets` the values that a later event can overwrite.
`rests_on` lists the earlier events that it depends on; voiding one of its `steps` voids it too.
"""

from datetime import date

from ledger.aggregates.cluster.terms import (
    VIET_KIND,
    DelegatedAct,
    DelegatedScope,
    DelegationAt,
    DeputyUnit,
    HeadUnit,
    KindOfCluster,
    MemberMoves,
)
from ledger.kernel.dependence import AT_ITS_MEETING, mentions, steps
from ledger.kernel.events import Event, StatedText
from ledger.kernel.terms import (
    CouncilCode,
    Document,
    FromDay,
    MeetingNamed,
    Name,
    NameBefore,
    SeasonCode,
    ToDay,
    UnitCode,
)
from ledger.kernel.values import DocumentRef, citation_suffix, meeting_suffix, viet_day
from ledger.rulebook.binding import Binding, viet_days
from ledger.rulebook.leadership import VIET_LEADS, Leader, LeadingRole


class ClusterEstablished(
    Event, topic="cluster.established.v1", about="cluster.members", called="thành lập cụm, khối"
):
    """The City set up a cluster of similar units, under the direction of a council (A.I.1)."""

    named_from = "from_day"
    identity = ()
    sets = ()
    rests_on = ()
    registers = True
    begins = True
    known_by_name = True

    name: Name
    kind: KindOfCluster
    council: CouncilCode
    from_day: FromDay
    document: Document

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        kind = VIET_KIND[self.kind]
        name_has_kind = self.name.casefold().startswith(kind.casefold())
        full_name = self.name if name_has_kind else f"{kind} thi đua {self.name}"
        return (
            f"Thành lập {full_name} "
            f"từ ngày {viet_day(self.from_day)}, thuộc Hội đồng {self.council}, "
            f"theo {self.document.printed}"
        )


class ClusterRenamed(
    Event, topic="cluster.renamed.v1", about="cluster.members", called="đổi tên cụm, khối"
):
    """The cluster was renamed, effective from a date."""

    named_from = "from_day"
    identity = ()
    sets = ()
    rests_on = ()

    before: NameBefore
    name: Name
    from_day: FromDay
    document: Document

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Đổi tên {self.before} thành {self.name} từ ngày {viet_day(self.from_day)}, "
            f"theo {self.document.printed}"
        )


class ClusterDissolved(
    Event,
    topic="cluster.dissolved.v1",
    about="cluster.members",
    called="giải thể, sáp nhập cụm, khối",
):
    """The City dissolved the cluster; `to_day` was its last day.

    `moves` are the members that go to other clusters by the same decision, from the next day on.
    """

    identity = ()
    sets = ()
    rests_on = ()

    to_day: ToDay
    document: Document
    moves: MemberMoves | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        units: dict[str, list[str]] = {}
        for move in self.moves or ():
            units.setdefault(move.cluster, []).append(move.unit)
        transfers = "; ".join(
            f"{', '.join(codes)} chuyển sang {cluster}" for cluster, codes in units.items()
        )
        return (
            f"Giải thể cụm, khối thi đua sau ngày {viet_day(self.to_day)}, "
            f"theo {self.document.printed}{f'; thành viên {transfers}' if transfers else ''}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the codes of the units that the dissolution transfers to other clusters."""
        return tuple(move.unit for move in self.moves or ())


class MemberAdmitted(
    Event,
    topic="cluster.member-admitted.v1",
    about="cluster.members",
    called="đơn vị vào cụm, khối",
):
    """A unit became a member, by a document of the City.

    `to_day` is None while no last day is known.
    """

    identity = ("unit",)
    sets = ()
    rests_on = (mentions("cluster.member-left"),)

    unit: UnitCode
    from_day: FromDay
    to_day: ToDay | None = None
    document: Document

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Đơn vị {self.unit} là thành viên {viet_days(self.from_day, self.to_day)}, "
            f"theo {self.document.printed}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the code of the admitted unit, so that the event appears in its history."""
        return (self.unit,)


class MemberLeft(
    Event, topic="cluster.member-left.v1", about="cluster.members", called="đơn vị rời cụm, khối"
):
    """A unit ceased to be a member, by a document of the City; `to_day` was its last day."""

    identity = ("unit",)
    sets = ()
    rests_on = (*steps("cluster.member-admitted"),)

    unit: UnitCode
    to_day: ToDay
    document: Document

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Đơn vị {self.unit} thôi là thành viên sau ngày {viet_day(self.to_day)}, "
            f"theo {self.document.printed}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the code of the unit that left, so that the event appears in its history."""
        return (self.unit,)


class LeadershipIntroduced(
    Event,
    topic="cluster.leadership-introduced.v1",
    about="meeting.yearend",
    called="giới thiệu cụm, khối trưởng, phó",
):
    """The members put a unit forward as Head or Deputy for a coming season (A.II.3.3.b)."""

    identity = ("unit", "role", "season")
    sets = ()
    rests_on = (AT_ITS_MEETING, *steps("cluster.member-admitted"))
    asked_as = (("season", "for_season"),)

    unit: UnitCode
    role: LeadingRole
    season: SeasonCode
    meeting: MeetingNamed | None = None
    document: Document | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        at_meeting = meeting_suffix(self.meeting)
        return (
            f"Giới thiệu đơn vị {self.unit} làm {VIET_LEADS[self.role]} "
            f"cho năm thi đua {self.season}{at_meeting}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the code of the candidate unit, so that the event appears in its history."""
        return (self.unit,)


class LeadershipAssigned(
    Event,
    topic="cluster.leadership-assigned.v1",
    about="cluster.leadership",
    called="phân công cụm, khối trưởng, phó",
):
    """A unit was appointed Head or Deputy for a term (nhiệm kỳ), usually tied to one season."""

    identity = ("unit", "role", "season")
    sets = ()
    rests_on = (
        *steps("cluster.member-admitted"),
        mentions("cluster.leadership-ended", same=(("role", "role"),)),
    )

    unit: UnitCode
    role: LeadingRole
    from_day: FromDay
    to_day: ToDay
    season: SeasonCode | None = None
    document: Document | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        season = f" cho năm thi đua {self.season}" if self.season else ""
        return (
            f"Phân công đơn vị {self.unit} làm {VIET_LEADS[self.role]}{season}, "
            f"{viet_days(self.from_day, self.to_day)}{citation_suffix(self.document)}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the code of the appointed unit, so that the event appears in its history."""
        return (self.unit,)


class LeadershipEnded(
    Event,
    topic="cluster.leadership-ended.v1",
    about="cluster.leadership",
    called="thôi làm cụm, khối trưởng, phó",
):
    """A unit ceased to be Head or Deputy before its term ended; its past actions stay valid."""

    identity = ("unit", "role")
    sets = ()
    rests_on = (*steps("cluster.leadership-assigned"),)

    unit: UnitCode
    role: LeadingRole
    to_day: ToDay
    season: SeasonCode | None = None
    document: Document | None = None
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        season = f" của năm thi đua {self.season}" if self.season else ""
        return (
            f"Đơn vị {self.unit} thôi làm {VIET_LEADS[self.role]}{season} "
            f"sau ngày {viet_day(self.to_day)}{citation_suffix(self.document)}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the code of the outgoing unit, so that the event appears in its history."""
        return (self.unit,)


class DelegationGranted(
    Event,
    topic="cluster.delegation-granted.v1",
    about="cluster.delegation",
    called="ủy quyền cho cấp phó",
):
    """The Head authorised the Deputy (ủy quyền) to handle some matters for a time (A.II.2.2).

    `acts` lists the only commands that the Deputy may issue for the Head. None means all of the
    Head's commands within `scope`.
    """

    identity = ("deputy", "season", "scope")
    sets = ()
    rests_on = ()

    head: HeadUnit
    deputy: DeputyUnit
    scope: DelegatedScope
    from_day: FromDay
    to_day: ToDay
    season: SeasonCode | None = None
    document: Document
    acts: tuple[DelegatedAct, ...] | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        season = f" về năm thi đua {self.season}" if self.season else ""
        return (
            f"Đơn vị {self.head} ủy quyền cho đơn vị {self.deputy}{season} "
            f"{viet_days(self.from_day, self.to_day)}, theo {self.document.printed}: {self.scope}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the Head's and Deputy's unit codes, so that the event is in both histories."""
        return (self.head, self.deputy)


class DelegationEnded(
    Event,
    topic="cluster.delegation-ended.v1",
    about="cluster.delegation",
    called="kết thúc ủy quyền",
):
    """A delegation was ended; `delegation` is the position of the event that granted it."""

    identity = ("delegation",)
    sets = ()
    rests_on = ()

    delegation: DelegationAt
    head: HeadUnit
    deputy: DeputyUnit
    to_day: ToDay
    document: Document | None = None
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Đơn vị {self.head} chấm dứt ủy quyền cho đơn vị {self.deputy} "
            f"sau ngày {viet_day(self.to_day)} (ủy quyền tại sự kiện số {self.delegation})"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the Head's and Deputy's unit codes, so that the event is in both histories."""
        return (self.head, self.deputy)


def early_term_ending(
    term: Binding[Leader], to_day: date, reason: str, document: DocumentRef | None
) -> LeadershipEnded:
    """Build the event that ends a Head's or Deputy's term early, with `to_day` as its last day."""
    return LeadershipEnded(
        unit=term.what.unit,
        role=term.what.role,
        to_day=to_day,
        season=term.what.season,
        document=document,
        reason=reason,
    )
