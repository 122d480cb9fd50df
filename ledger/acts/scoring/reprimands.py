"""Commands for reprimands and reminders (phê bình, nhắc nhở; C.3-2), which cost units points.

The office forwards these documents in monthly batches. Recording a batch changes no points:
separate commands apply each document to a scorecard.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterator
from datetime import date
from functools import partial
from itertools import count
from typing import Annotated

from ledger.acts.act import Desk, act
from ledger.acts.lookups import registered_units, rules
from ledger.acts.needed import NeededWhen, Paper, Reason
from ledger.acts.offering import Offering
from ledger.acts.rights import FOR_OFFICE, OFFICE
from ledger.aggregates.paper import is_one_paper, number_of, paper_marks, same_paper
from ledger.aggregates.reprimand import (
    MONTHLY_BATCH,
    Month,
    NoPapers,
    NotInList,
    PaperCode,
    PapersForwarded,
    ReprimandBatch,
    ReprimandBatchForwarded,
    ReprimandDocument,
    batch_named,
)
from ledger.journal.journal import Act, Receipt
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import both
from ledger.kernel.fields import NEW_CODE, Called, CodeOf
from ledger.kernel.refusals import Refused
from ledger.kernel.terms import Listing, SeasonCode, SentOn, UnitCode
from ledger.kernel.values import Code
from ledger.rulebook.deadlines import in_batch_of

BATCH = ReprimandBatch.stream_template


@act(
    "reprimand.forward",
    "seasons/{season}/reprimand-batches/{batch}/forwardings",
    says="Chuyển văn bản phê bình, nhắc nhở hằng tháng",
    records="reprimand.batch-forwarded",
    about="reprimand.batch",
    may=(OFFICE, FOR_OFFICE),
    stream=BATCH,
    then=("scorecard.apply-reprimand",),
    offer=Offering(shared=True, creates=("batch", "reprimand")),
)
def forward(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    batch: Annotated[Code, NEW_CODE],
    *,
    month: Month,
    sent_on: SentOn | None = None,
    nil: NoPapers = False,
    documents: Annotated[PapersForwarded, NeededWhen("trừ khi tháng không có văn bản nào")] = (),
    by_month: Annotated[
        bool,
        Called("Chia theo tháng", "Mỗi văn bản vào một đợt mới của tháng ban hành văn bản đó."),
    ] = False,
    listing: Listing | None = None,
    assumed: Annotated[
        tuple[NotInList, ...],
        Called("Danh sách không ghi", "Sổ chỉ tạm lấy các mục này.", ["month"]),
    ] = (),
    adds_units: Annotated[
        bool,
        Called("Ghi thêm vào văn bản đã có", "Văn bản cùng số trong sổ vẫn đúng, giữ nguyên."),
    ] = False,
) -> Receipt:
    """Record a month's batch of reprimands and reminders, or that there were none (`nil`).

    A document from another month is accepted with a warning. With `by_month`, each document goes
    into a new batch for its own month instead, dated `sent_on` or else by its latest document.

    Documents that the council's secretariat enters in its own name, without `sent_on`, are recorded
    as entered directly rather than forwarded. A date listed in `assumed` counts as neither on time
    nor late; an explicit `sent_on` is never treated as assumed.

    A document that another batch has with other units or another kind is refused, because it may be
    a corrected copy. Correct that batch, or say that this one only `adds_units`.
    """
    is_own = desk.mandate.by.role is Role.STANDING_BODY and not desk.mandate.on_behalf_of
    # With `by_month`, a form passes the command's effective date as `sent_on`.
    is_sent = sent_on and not (by_month and sent_on == desk.mandate.on)
    direct = is_own and bool(documents) and not is_sent
    decision = partial(
        ReprimandBatch.forward, month=month, documents=documents,
        sent_on=sent_on or desk.mandate.on, nil=nil, direct=direct, listing=listing,
        assumed=[name for name in assumed if name != "sent_on" or not sent_on],
    )  # fmt: skip
    indexed_units = [(n, unit) for n, paper in enumerate(documents) for unit in paper.units]
    registered_units(
        desk, [unit for _, unit in indexed_units], "documents", [n for n, _ in indexed_units]
    )
    batches = desk.ledger.states(ReprimandBatch).values() if documents else ()
    duplicate_notices = (*_entered_twice(batches, documents),)
    if not (adds_units or desk.replays):
        others = [b for b in batches if b.code(1) == season and b.code(2) != batch]
        _refuse_corrected_copies(desk, others, documents)
    if by_month:
        # Validate as one batch first, so that errors give a document's index in the request.
        decision(ReprimandBatch(stream=ReprimandBatch.stream_id(season, batch)))
        if documents:
            receipt = desk.record([*_monthly(desk, season, documents, sent_on, decision)])
            return receipt._replace(notices=duplicate_notices)
    receipt = desk.on(ReprimandBatch, season, batch).decide(decision)
    elsewhere = (
        both(
            f"{paper.document.printed} ban hành trong tháng {day:%m/%Y}, nhưng "
            "được ghi vào đợt của "
            f"{batch_named(month)}; hãy xem lại ô «Tháng»",
            f"{paper.document.printed} is dated {day:%Y-%m}, but is in the batch of {month}.",
        )
        for paper in documents
        if (day := paper.document.date) and not in_batch_of(month, day, rules(desk))
    )
    return receipt._replace(notices=(*duplicate_notices, *elsewhere))


def _refuse_corrected_copies(
    desk: Desk, batches: Collection[ReprimandBatch], documents: PapersForwarded
) -> None:
    """Add a fault for each recorded document that a request repeats without one of its rows."""
    by_number = defaultdict[str, list[ReprimandDocument]](list)
    for new in documents:
        by_number[number_of(new.document)].append(new)
    for batch in batches:
        for old in batch.standing:
            same_number = by_number.get(number_of(old.document), ())
            copies = [new for new in same_number if is_one_paper(old.document, new.document)]
            repeated_units = {unit for new in copies if new.kind == old.kind for unit in new.units}
            missing_units = ", ".join(
                unit for unit in batch.still_named(old.code) if unit not in repeated_units
            )
            if copies and missing_units:
                title, position = old.document.printed, batch.position
                says = both(
                    f"sổ đã có {title} đối với {missing_units} (sự kiện số {position}), "
                    "khác với lần này. "
                    "Nếu đây là bản sửa lại, hãy dùng «Sửa sai» ở sự kiện đó. Nếu cả hai đều "
                    "đúng, hãy đánh dấu «Ghi thêm vào văn bản đã có»",
                    f"Event {position} has {title} against {missing_units}, "
                    "and this copy differs. If it "
                    f"is a corrected copy, send all documents of batch {batch.code(2)} again with "
                    f"corrects.position {position} and a corrects.reason. If both are right, set "
                    "adds_units.",
                )
                desk.faults.add(Refused(says, under=MONTHLY_BATCH, field="adds_units"))


def _entered_twice(
    batches: Collection[ReprimandBatch], documents: PapersForwarded
) -> Iterator[str]:
    """Yield a warning for each reprimand that duplicates one in this or a stored batch."""
    stored_papers = [
        (paper, batch_named(stored_batch.code(2)))
        for stored_batch in batches
        for paper in stored_batch.documents.values()
    ]
    papers = [*stored_papers, *((new, "này") for new in documents)]
    places = defaultdict[object, list[int]](list)
    for index, (new, _) in enumerate(papers):
        marks = paper_marks(new.document)
        earlier = (
            {other for mark in marks for other in places[mark]}
            if index >= len(stored_papers)
            else ()
        )
        for paper, batch in (papers[other] for other in sorted(earlier)):
            if {*paper.units} & {*new.units} and same_paper(paper.document, new.document):
                yield both(
                    f"{new.document.printed} đã có trong đợt {batch}, chỉ trừ điểm một lần",
                    f"{new.document.printed} was already forwarded; it costs points only once.",
                )
                break
        for mark in marks:
            places[mark].append(index)


def _monthly(
    desk: Desk,
    season: str,
    documents: PapersForwarded,
    sent_on: date | None,
    forward_all: Callable[..., ReprimandBatchForwarded],
) -> Iterator[Act[ReprimandBatch]]:
    """Split reprimands by month of issue, and yield a command that creates a batch for each.

    `forward_all` decides the unsplit batch; its month, documents and date are overridden.
    """
    used_streams = desk.ledger.journal.streams(ReprimandBatch.stream_prefix(season))
    dated_papers = [(paper.document.date, paper) for paper in documents if paper.document.date]
    for month in sorted({f"{day:%Y-%m}" for day, _ in dated_papers}):
        days, papers = zip(
            *(pair for pair in dated_papers if f"{pair[0]:%Y-%m}" == month), strict=True
        )
        codes = (month if n == 1 else f"{month}-{n}" for n in count(1))
        streams = (ReprimandBatch.stream_id(season, code) for code in codes)
        day = sent_on or max(days)
        decision = partial(forward_all, month=month, documents=papers, sent_on=day)
        yield Act(
            ReprimandBatch, next(s for s in streams if s not in used_streams), decision, on=day
        )


@act(
    "reprimand.withdraw",
    "seasons/{season}/reprimand-batches/{batch}/withdrawals",
    says="Ghi nhận thu hồi văn bản phê bình, nhắc nhở",
    records="reprimand.document-withdrawn",
    about="reprimand.batch",
    may=(OFFICE, FOR_OFFICE),
    stream=BATCH,
    offer=Offering(creates=("reprimand.document-withdrawn.v1",)),
)
def withdraw(
    desk: Desk,
    season: SeasonCode,
    batch: Code,
    *,
    code: Annotated[PaperCode, CodeOf("reprimand")],
    document: Paper = None,
    reason: Reason = None,
    units: Annotated[
        tuple[UnitCode, ...],
        Called("Chỉ thu hồi đối với", "Bỏ trống nếu thu hồi đối với mọi đơn vị có tên."),
    ] = (),
) -> Receipt:
    """Record that the issuer withdrew a reprimand or reminder, for `units` or else for all.

    This does not restore the deducted points; separate scorecard commands do.
    """
    on = desk.mandate.on if desk.mandate.dated else None
    return desk.on(ReprimandBatch, season, batch).decide(
        lambda b: b.withdraw(code, document=document, reason=reason, on=on, units=units)
    )
