"""Annual guidance (hướng dẫn hằng năm): a season's award quotas, required documents and deadline.

    AnnualGuidanceIssued+, QuotaTieDecided*

The 2024 rules leave the number and mix of awards (B.III.2), and the application files and their
dates (B.III.3), to guidance that the local government issues each year. A new issue replaces the
previous one completely, but findings about earlier actions remain.

A quota blocks nothing: units that exceed it are only marked. If no rule separates the units tied
for a quota's last slot, the council decides their order (R-25). Stream: `guidance/<season>`.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from typing import Annotated, Self

from pydantic import Field

from ledger.aggregates.award.wording import EventOnAwards, Wording
from ledger.kernel.dependence import AT_ITS_MEETING, steps
from ledger.kernel.events import AnyRecorded, State, StatedText
from ledger.kernel.fields import NEW_CODE, ORDERED, Called
from ledger.kernel.refusals import Faults
from ledger.kernel.setting import Sets
from ledger.kernel.terms import ClusterCode, Document, MeetingNamed, UnitCode
from ledger.kernel.topics import clause_about
from ledger.kernel.values import (
    Code,
    DocumentRef,
    EffectiveDay,
    Position,
    Text,
    Value,
    meeting_suffix,
    viet_day,
)
from ledger.rulebook.regulation import AwardLevel, Regulation

QUOTA_CLAUSE = clause_about("award.quota")
DOSSIER_CLAUSE = clause_about("award.file")
MIN_TIED_UNITS = 2


class Quota(Value):
    """How many units of a cluster may get an award of the given level."""

    cluster: ClusterCode
    level: AwardLevel
    number: Annotated[
        int, Called("Số lượng", "Số đơn vị của cụm, khối được khen.", 2), Field(ge=0, le=1_000)
    ]


class DossierItem(Value):
    """A document that an award application file (hồ sơ) must contain."""

    code: Annotated[Code, Called("Mã", "Mã ngắn đặt cho giấy tờ này.", "TO-TRINH"), NEW_CODE]
    name: Annotated[Text, Called("Tên", "Tên giấy tờ.", "Tờ trình đề nghị khen thưởng")]


Quotas = Annotated[
    tuple[Quota, ...],
    Called("Số lượng", "Số lượng khen thưởng của từng cụm, khối. Hãy nêu mọi mức mà văn bản có."),
]
DossierItems = Annotated[
    tuple[DossierItem, ...], Called("Thành phần hồ sơ", "Các giấy tờ mà hồ sơ phải có.")
]
DossierDeadline = Annotated[
    EffectiveDay, Called("Hạn gửi hồ sơ", "Ngày cuối cùng nhận hồ sơ đúng hạn.", "2024-12-20")
]
TiedUnits = Annotated[
    tuple[UnitCode, ...],
    Called("Đơn vị", "Mã các đơn vị ngang nhau, theo thứ tự được xét.", ["PA", "PB"]),
    ORDERED,
]


class AnnualGuidanceIssued(
    EventOnAwards,
    topic="guidance.issued.v1",
    about="award.quota",
    called="ban hành hướng dẫn hằng năm",
):
    """The local government issued its guidance on awards for the season.

    `replaces` is the position of the previous issue. `dossier_deadline` is the last day on which an
    application file counts as on time.
    """

    identity = ()
    sets = (Sets("guidance", to="quotas dossier_items dossier_deadline"),)
    rests_on = ()

    quotas: Quotas = ()
    dossier_items: DossierItems = ()
    dossier_deadline: DossierDeadline | None = None
    replaces: Annotated[Position | None, Called("Thay sự kiện")] = None
    document: Document

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        quotas = "; ".join(
            f"{quota.cluster} {quota.number} {self.display_names.award(quota.level)}"
            for quota in self.quotas
        )
        items = ", ".join(item.name for item in self.dossier_items)
        until = (
            f"; hồ sơ gửi chậm nhất ngày {viet_day(self.dossier_deadline)}"
            if self.dossier_deadline
            else ""
        )
        instead = f", thay hướng dẫn tại sự kiện số {self.replaces}" if self.replaces else ""
        return (
            f"{self.display_names.body('DISTRICT')} hướng dẫn khen thưởng trong năm{instead}, "
            f"theo {self.document.printed}. "
            f"Số lượng: {quotas or 'không nêu'}; hồ sơ gồm: {items or 'không nêu'}{until}"
        )


class QuotaTieDecided(
    EventOnAwards,
    topic="guidance.tie-decided.v1",
    about="award.quota",
    called="Hội đồng quyết định thứ tự ở suất cuối",
):
    """The council decided the order of the units tied for the last award slot of a quota."""

    follows = (AnnualGuidanceIssued,)
    identity = ("cluster", "level")
    sets = (Sets("tie", of="cluster level", to="units"),)
    rests_on = (AT_ITS_MEETING, *steps(*follows))
    nature = "DECISION"

    cluster: ClusterCode
    level: AwardLevel
    units: Annotated[TiedUnits, Field(min_length=1)]
    meeting: MeetingNamed | None = None
    document: Document
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        at_meeting = meeting_suffix(self.meeting)
        return (
            "Hội đồng TĐKT quyết định thứ tự xét "
            f"{self.display_names.award(self.level)} của {self.cluster}{at_meeting}: "
            f"{', '.join(self.units)}, theo {self.document.printed}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the units whose order was decided."""
        return self.units


@dataclass(frozen=True, kw_only=True)
class Guidance(State, kind="guidance", key=("season",), called="hướng dẫn khen thưởng năm {0}"):
    """A season's current award guidance, and the council's decisions on ties.

    `issued` is the position of the current issue, or 0 if there is none. `quotas` and `ties` are
    keyed by (cluster, award level).
    """

    issued: int = 0
    quotas: Mapping[tuple[str, str], int] = field(default_factory=dict)
    items: tuple[DossierItem, ...] = ()
    deadline: date | None = None
    document: DocumentRef | None = None
    ties: Mapping[tuple[str, str], tuple[str, ...]] = field(default_factory=dict)

    def missing_items(self, items: Sequence[str]) -> tuple[str, ...]:
        """Return the codes of the required application documents (B.III.3) absent from `items`."""
        return tuple(item.code for item in self.items if item.code not in items)

    def issue(
        self,
        *,
        quotas: Sequence[Quota],
        items: Sequence[DossierItem],
        deadline: date | None,
        document: DocumentRef | None,
        rules: Regulation | None = None,
    ) -> AnnualGuidanceIssued:
        """Issue the season's award quotas, required documents and deadline, replacing older ones.

        Raises Refused if `document` is missing, if a quota or item is listed twice, or if the
        guidance sets nothing.
        """
        faults = Faults()
        paper = faults.require_justification(
            document, "hướng dẫn hằng năm phải dẫn văn bản", under=QUOTA_CLAUSE, field="document"
        )
        faults.check_unique(
            ((q.cluster, q.level) for q in quotas),
            "một mức khen thưởng của một cụm, khối ghi hai lần",
            under=QUOTA_CLAUSE,
            field="quotas",
        )
        faults.check_unique(
            (item.code for item in items),
            "một loại giấy tờ ghi hai lần",
            under=DOSSIER_CLAUSE,
            field="dossier_items",
        )
        faults.check(
            quotas or items or deadline,
            "hướng dẫn phải nêu ít nhất số lượng, thành phần hồ sơ hoặc hạn gửi",
            under=QUOTA_CLAUSE,
            field="quotas",
        )
        faults.refuse()
        return AnnualGuidanceIssued(
            quotas=tuple(quotas),
            dossier_items=tuple(items),
            dossier_deadline=deadline,
            replaces=self.issued or None,
            wording=Wording.of(rules).subset_to_store("DISTRICT", *(q.level for q in quotas)),
            document=paper,
        )

    def decide_tie(
        self,
        cluster: str,
        level: str,
        units: Sequence[str],
        *,
        meeting: str | None = None,
        document: DocumentRef | None,
        reason: str | None,
        rules: Regulation | None = None,
    ) -> QuotaTieDecided:
        """Rank the units tied for the last slot of an award quota, replacing any earlier ranking.

        Raises Refused if the award has no quota or limit, if `units` has duplicates or fewer than
        two entries, or if the document or reason is missing.
        """
        faults = Faults(QUOTA_CLAUSE)
        wording = Wording.of(rules)
        award = rules.award(level) if rules else None
        faults.check(
            (cluster, level) in self.quotas or (award and award.is_limited),
            f"hướng dẫn hằng năm chưa nêu số lượng {wording.award(level)} của {cluster}",
            field="level",
        )
        faults.check(
            len(set(units)) == len(units) >= MIN_TIED_UNITS,
            "phải nêu ít nhất hai đơn vị, mỗi đơn vị một lần, theo thứ tự",
            field="units",
        )
        paper = faults.require_document(document, "quyết định thứ tự")
        stated_reason = faults.require_reason(reason, "quyết định thứ tự")
        faults.refuse()
        return QuotaTieDecided(
            cluster=cluster,
            level=level,
            units=tuple(units),
            meeting=meeting,
            document=paper,
            reason=stated_reason,
            wording=wording.subset_to_store(level),
        )

    def after(self, recorded: AnyRecorded) -> Self:
        """Apply one event and return the new state."""
        match recorded.facts:
            case AnnualGuidanceIssued() as e:
                return replace(
                    self,
                    issued=recorded.position,
                    quotas={(q.cluster, q.level): q.number for q in e.quotas},
                    items=e.dossier_items,
                    deadline=e.dossier_deadline,
                    document=e.document,
                )
            case QuotaTieDecided(cluster=cluster, level=level, units=units):
                return replace(self, ties={**self.ties, (cluster, level): units})
            case _:
                return self
