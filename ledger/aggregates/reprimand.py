"""Reprimand batch (đợt chuyển văn bản phê bình, nhắc nhở): the documents of one month.

    ReprimandBatchForwarded -> ReprimandDocumentWithdrawn*

Every month, on the 20th to 25th, the office collects the district's documents of criticism (phê
bình) and reminder (nhắc nhở) and forwards them to the standing body (C.3-2). A batch without
documents states that there were none, which is not the same as no batch. A late batch is a finding,
not an error. A document stays in its batch; if its issuer recalls it, another document withdraws
it. A document belongs to the season of its own date, whichever batch contains it (R-28).
One that criticises some units and reminds others stands in its batch once for each kind.
Where no office forwards them, the standing body enters the documents themselves (`direct`).

Before the cluster's lock the Head decides how many points a document costs, after it the council.
What it costs now is folded in `ledger.projections.reprimand_account`.

Stream: `reprimand/<season>/<batch>`, the batch named as `2024-11`, or `2024-11-2` for a second one.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from typing import Annotated, Any, Literal, Self

from pydantic import Field

from ledger.aggregates.paper import same_numbered
from ledger.kernel import patterns as re
from ledger.kernel.code_names import name_codes, names_of
from ledger.kernel.dependence import needs
from ledger.kernel.events import AnyRecorded, Event, State, StatedText
from ledger.kernel.fields import NEW_CODE, Called
from ledger.kernel.refusals import Faults, Refused, WrongStage
from ledger.kernel.terms import Assumed, Document, Listing, SentOn, UnitCode
from ledger.kernel.topics import clause_about
from ledger.kernel.values import Code, DayMark, DocumentRef, Value, viet_day

MONTHLY_BATCH = clause_about("reprimand.batch")

Month = Annotated[
    str,
    Called("Tháng", "Tháng có các văn bản được chuyển.", "2024-11"),
    Field(pattern=r"^20\d{2}-(0[1-9]|1[0-2])$"),
    DayMark(may_lie_ahead=False),
]
"""A calendar month, such as 2024-11."""
ReprimandKind = Literal["PHE_BINH", "NHAC_NHO"]
_KINDS: dict[ReprimandKind, str] = {"PHE_BINH": "phê bình", "NHAC_NHO": "nhắc nhở"}
name_codes(ReprimandKind, _KINDS)
PaperCode = Annotated[
    Code, Called("Mã", "Mã của văn bản trong đợt; viết liền, không dấu.", "VB-01"), NEW_CODE
]
NotInList = Literal["month", "sent_on"]
name_codes(NotInList, {"month": "tháng của đợt", "sent_on": "ngày gửi"})
NoPapers = Annotated[
    bool, Called("Không có văn bản nào", "Đánh dấu khi trong tháng không có văn bản nào.")
]


def batch_named(code: str) -> str:
    """Return a batch as people call it; a code that names no month is unchanged.

    >>> batch_named("2024-11"), batch_named("2024-11-2")
    ('tháng 11/2024', 'tháng 11/2024, đợt 2')
    """
    found = re.fullmatch(r"(20\d{2})-(\d{2})(?:-(\d+))?", code)
    if found is None:
        return code
    year, month, nth = found.groups()
    return f"tháng {month}/{year}" + (f", đợt {nth}" if nth else "")


Key = tuple[str, str, str, int]
"""Issuer, symbol, number and year in normalised form; together they identify a document."""


class ReprimandDocument(Value):
    """A document of criticism or reminder in a batch, with every unit that it names.

    `code` is unique in the batch. A document that is not the district's is kept, but changes no
    points.
    """

    code: PaperCode
    document: Annotated[
        Document,
        Called(
            "Văn bản",
            "Văn bản phê bình, nhắc nhở, ghi như trên bản giấy. Bắt buộc có ngày ban hành.",
            {"printed": "Công văn số 412/UBND-VP", "date": "2024-11-05"},
        ),
    ]
    kind: Annotated[ReprimandKind, Called("Loại", "Phê bình hay nhắc nhở.")]
    units: Annotated[tuple[UnitCode, ...], Field(min_length=1)]
    issued_by_district: Annotated[
        bool,
        Called(
            "Văn bản của cơ quan tổ chức thi đua", "Văn bản của nơi khác không dùng để chấm điểm."
        ),
    ] = True

    def words(self, *, with_issuer: bool = False) -> str:
        """Return the document in plain Vietnamese."""
        kind = _KINDS[self.kind]
        foreign = "" if self.issued_by_district else " (văn bản của nơi khác)"
        about = f" {kind} {', '.join(self.units)}"
        more = "" if self.document.printed.endswith(about) else about
        issuer = self.document.issuer if with_issuer else None
        whose = f" của {issuer}" if issuer and issuer not in self.document.printed else ""
        return f"{self.document.printed}{whose}{more}{foreign}"


PapersForwarded = Annotated[
    tuple[ReprimandDocument, ...],
    Called("Văn bản", "Từng văn bản phê bình, nhắc nhở trong tháng."),
]


class ReprimandBatchForwarded(
    Event,
    topic="reprimand.batch-forwarded.v1",
    about="reprimand.batch",
    called="chuyển văn bản phê bình, nhắc nhở của tháng",
):
    """The office forwarded the documents of a month, or stated that there are none (`nil`)."""

    happened = "sent_on"
    identity = ()
    sets = ()
    rests_on = ()

    month: Month
    sent_on: SentOn
    nil: NoPapers = False
    documents: PapersForwarded = ()
    direct: Annotated[Literal[True] | None, Called("Ghi theo chính văn bản")] = None
    """Nobody forwarded the documents; `sent_on` is then only the day from which they count."""
    listing: Listing | None = None
    assumed: Assumed = None
    unstated_as = names_of(NotInList)

    @property
    def called_in_short(self) -> str:
        """Return what it is called."""
        return "ghi văn bản phê bình, nhắc nhở" if self.direct else self.viet_name

    @property
    def stand_ins(self) -> frozenset[str]:
        """Return what is assumed, and the day of sending if nothing was sent."""
        return super().stand_ins.union({"sent_on"} if self.direct else ())

    @property
    def is_day_assumed(self) -> bool:
        """Tell whether its day is assumed, or lies outside an assumed month."""
        is_guess = "month" in self.stand_ins and f"{self.sent_on:%Y-%m}" != self.month
        return super().is_day_assumed or is_guess

    def asked(self) -> dict[str, Any]:
        """Return what its act was given."""
        return super().asked() | dict.fromkeys(self.stand_ins & {"sent_on"})

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        if self.direct:
            return "; ".join(d.words(with_issuer=True) for d in self.documents)
        marks, month = self.stand_ins, f"tháng {self.month[5:]}/{self.month[:4]}"
        sent = "không ghi ngày gửi" if "sent_on" in marks else f"gửi ngày {viet_day(self.sent_on)}"
        when = f"(sổ tạm xếp vào {month}; {sent})" if "month" in marks else f"{month} ({sent})"
        if self.nil:
            return f"Chuyển báo cáo {when}: không có văn bản phê bình, nhắc nhở nào"
        papers = "; ".join(d.words() for d in self.documents)
        return f"Chuyển văn bản phê bình, nhắc nhở {when}: {papers}"

    def concerns(self) -> tuple[str, ...]:
        """Return the units that the documents name."""
        return tuple(dict.fromkeys(unit for d in self.documents for unit in d.units))


class ReprimandDocumentWithdrawn(
    Event,
    topic="reprimand.document-withdrawn.v1",
    about="reprimand.batch",
    called="thu hồi văn bản phê bình, nhắc nhở",
):
    """The issuer withdrew a document by another one; a separate act gives the points back.

    The withdrawal may be older than the month's batch, which contains the document anyway. Without
    `only` it covers every unit, in every copy of the document.
    """

    identity = ("code", "only")
    sets = ()
    rests_on = (needs(ReprimandBatchForwarded, why="thu hồi văn bản ghi tại sự kiện số {}"),)

    code: PaperCode
    withdrawn: Annotated[DocumentRef, Called("Văn bản bị thu hồi")]
    units: tuple[UnitCode, ...]
    document: Document
    only: Annotated[tuple[UnitCode, ...] | None, Called("Chỉ thu hồi đối với")] = None
    reason: StatedText = None

    def asked(self) -> dict[str, Any]:
        """Return what its act was given: units only if it named some."""
        return super().asked() | {"units": self.only or ()}

    def covers(self, unit: str) -> bool:
        """Tell whether it withdraws the document for a unit."""
        return self.only is None or unit in self.only

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        whom = f"{'riêng ' if self.only else ''}đối với {', '.join(self.units)}"
        return f"Thu hồi {self.withdrawn.printed} {whom}, theo {self.document.printed}"

    def concerns(self) -> tuple[str, ...]:
        """Return the units that the document named."""
        return self.units


@dataclass(frozen=True, kw_only=True)
class ReprimandBatch(
    State,
    kind="reprimand",
    key=("season", "batch"),
    called="đợt văn bản phê bình, nhắc nhở {1}, năm {0}",
):
    """A batch of documents, with the position of each withdrawal.

    `withdrawn` has those for all units, by code; `spared` the others, by code and unit.
    """

    position: int = 0
    month: str = ""
    sent_on: date | None = None
    direct: bool = False
    nil: bool = False
    documents: Mapping[str, ReprimandDocument] = field(default_factory=dict)
    withdrawn: Mapping[str, int] = field(default_factory=dict)
    spared: Mapping[tuple[str, str], int] = field(default_factory=dict)

    # Questions

    @property
    def standing(self) -> tuple[ReprimandDocument, ...]:
        """Return the documents that still stand against some unit."""
        return tuple(d for code, d in self.documents.items() if self.still_named(code))

    def withdrawal(self, code: str, unit: str) -> int | None:
        """Return the position at which this batch withdrew a document for a unit."""
        return self.spared.get((code, unit)) or self.withdrawn.get(code)

    def still_named(self, code: str) -> tuple[str, ...]:
        """Return the units against which a document still stands in this batch."""
        return tuple(u for u in self.documents[code].units if not self.withdrawal(code, u))

    def applicable(self, code: str, unit: str) -> ReprimandDocument:
        """Return the document if it may change this unit's points. Refused says why it may not."""
        paper = self._paper(code)
        if self.withdrawal(code, unit):
            raise Refused(
                f"văn bản {paper.document.printed} đã thu hồi", under=MONTHLY_BATCH, field="code"
            )
        if not paper.issued_by_district:
            raise Refused(
                f"{paper.document.printed} là văn bản của nơi khác nên không dùng để chấm điểm",
                under=MONTHLY_BATCH,
                field="code",
            )
        if unit not in paper.units:
            raise Refused(
                f"văn bản {paper.document.printed} không nêu đơn vị {unit}",
                under=MONTHLY_BATCH,
                field="unit",
            )
        return paper

    # Decisions

    def forward(
        self,
        month: str,
        documents: Sequence[ReprimandDocument],
        *,
        sent_on: date,
        nil: bool = False,
        direct: bool = False,
        listing: DocumentRef | None = None,
        assumed: Iterable[NotInList] = (),
    ) -> ReprimandBatchForwarded:
        """Forward a month's documents, or state with `nil` that there are none."""
        if self.position:
            raise WrongStage(
                "đợt này đã được chuyển; văn bản gửi thêm là một đợt khác", under=MONTHLY_BATCH
            )
        faults = Faults(MONTHLY_BATCH)
        faults.check(
            not (nil and documents), "đợt có văn bản thì không báo cáo là không có", field="nil"
        )
        faults.check(
            nil or documents,
            "chưa ghi văn bản nào; nếu trong tháng không có, hãy đánh dấu «Không có văn bản nào»",
            field="documents",
        )
        faults.once(
            (d.code for d in documents), "mã {} được dùng cho hai văn bản", field="documents"
        )
        for n, paper in enumerate(documents):
            with faults.at("documents", n):
                _check(paper, sent_on, direct=direct)
        faults.once(
            _repeatable(documents),
            "một văn bản được ghi hai lần trong đợt (trùng cơ quan, số, ký hiệu, năm)",
            field="documents",
        )
        faults.refuse()
        return ReprimandBatchForwarded(
            month=month,
            sent_on=sent_on,
            nil=nil,
            documents=tuple(documents),
            direct=direct or None,
            listing=listing,
            assumed=None if direct else tuple(sorted({*assumed})) or None,
        )

    def withdraw(
        self,
        code: str,
        *,
        document: DocumentRef | None,
        reason: str | None,
        on: date | None = None,
        units: Sequence[str] = (),
    ) -> ReprimandDocumentWithdrawn:
        """Record that the issuer withdrew a document, no earlier than the document's own date.

        With `units`, only for these.
        """
        paper = self._paper(code)
        if not (named := self.still_named(code)):
            raise Refused(
                f"văn bản {paper.document.printed} đã thu hồi", under=MONTHLY_BATCH, field="code"
            )
        faults = Faults(MONTHLY_BATCH)
        recall = faults.basis(
            document,
            "thu hồi văn bản phê bình, nhắc nhở phải dẫn văn bản thu hồi",
            field="document",
        )
        faults.reason(reason, "thu hồi văn bản phê bình, nhắc nhở")
        for n, unit in enumerate(units):
            why = "đã thu hồi đối với" if unit in paper.units else "không nêu đơn vị"
            says = f"văn bản {paper.document.printed} {why} {unit}; chỉ còn {', '.join(named)}"
            faults.check(unit in named, says, path=("units", n))
        only = tuple(unit for unit in named if unit in units)
        if on and (issued := paper.document.date):
            faults.check(
                issued <= on,
                f"«{paper.document.printed}» ban hành ngày {viet_day(issued)}, không thu hồi "
                f"trước đó được",
                field="on",
            )
        faults.refuse()
        return ReprimandDocumentWithdrawn(
            code=code,
            withdrawn=paper.document,
            units=only or named,
            only=only or None,
            document=recall,
            reason=reason,
        )

    def _paper(self, code: str) -> ReprimandDocument:
        if not self.position:
            raise Refused(
                f"không có đợt văn bản {self.code(2)} nào đã được chuyển trong năm thi đua "
                f"{self.code(1)}",
                under=MONTHLY_BATCH,
                field="batch",
                code="unknown",
                first_act="reprimand.forward",
            )
        if code not in self.documents:
            raise Refused(
                f"đợt {self.code(2)} không có văn bản mang mã {code}",
                under=MONTHLY_BATCH,
                field="code",
                code="unknown",
                expected=(*self.documents,),
            )
        return self.documents[code]

    # The fold

    def after(self, recorded: AnyRecorded) -> Self:
        """Return the batch after one more event."""
        match recorded.facts:
            case ReprimandBatchForwarded() as e:
                return replace(
                    self,
                    position=recorded.position,
                    month=e.month,
                    sent_on=None if "sent_on" in e.stand_ins else e.sent_on,
                    direct=bool(e.direct),
                    nil=e.nil,
                    documents={d.code: d for d in e.documents},
                    withdrawn={},
                    spared={},
                )
            case ReprimandDocumentWithdrawn(code=code, only=(*units,)):
                spared = {(code, unit): recorded.position for unit in units}
                return replace(self, spared={**spared, **self.spared})
            case ReprimandDocumentWithdrawn(code=code):
                return replace(self, withdrawn={**self.withdrawn, code: recorded.position})
            case _:
                return self


def batch_known(stream: str, history: Sequence[AnyRecorded]) -> ReprimandBatch:
    """Return a batch with its documents, even if the batch was entered in error."""
    state = ReprimandBatch.folded(stream, history)
    if state.position:
        return state
    blank = ReprimandBatch(stream=stream, version=len(history))
    brought = [r for r in history if isinstance(r.facts, ReprimandBatchForwarded)]
    return blank.after(brought[-1]) if brought else blank


def duplicates(batches: Iterable[ReprimandBatch]) -> Mapping[Key, tuple[tuple[str, str], ...]]:
    """Return each document that is in several places, with the stream and code of each."""
    places: dict[Key, list[tuple[str, str]]] = {}
    for batch in batches:
        for paper in batch.standing:
            if key := paper.document.key():
                places.setdefault(key, []).append((batch.stream, paper.code))
    return {key: tuple(found) for key, found in places.items() if len(found) > 1}


def places_of(
    batches: Iterable[ReprimandBatch], document: DocumentRef
) -> tuple[tuple[str, str], ...]:
    """Return every place where a document is, withdrawn or not: the batch's stream and the code.

    Empty if the reference has no number, because the document cannot be identified then.
    """
    return tuple(
        (batch.stream, code)
        for batch in batches
        for code, paper in batch.documents.items()
        if same_numbered(document, paper.document)
    )


def _repeatable(documents: Iterable[ReprimandDocument]) -> Iterator[object]:
    """Yield what no two documents of a batch may share: one stands again only for other units."""
    first: dict[Key, ReprimandDocument] = {}
    for paper in documents:
        key = paper.document.key()
        earlier = first.setdefault(key, paper) if key else paper
        is_other_part = earlier.kind != paper.kind and {*earlier.units}.isdisjoint(paper.units)
        yield key and (key, is_other_part)


def _check(paper: ReprimandDocument, sent_on: date, *, direct: bool) -> None:
    """Refuse a document without a date, which decides its season, or with a duplicate unit."""
    faults, printed, issued = Faults(MONTHLY_BATCH), paper.document.printed, paper.document.date
    faults.check(
        issued,
        f"văn bản {printed} phải có ngày ban hành",
        code="required-here",
        expected=("document/date",),
    )
    faults.check(
        issued is None or issued <= sent_on,
        f"văn bản {printed} ban hành sau ngày {'ghi' if direct else 'chuyển'} {viet_day(sent_on)}",
        code="wrong-day",
        maximum=sent_on,
    )
    faults.check(
        len(set(paper.units)) == len(paper.units),
        f"văn bản {printed} nêu một đơn vị hai lần",
        code="duplicate",
    )
    faults.refuse()
