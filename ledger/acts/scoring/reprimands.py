"""Commands for reprimands and reminders (phê bình, nhắc nhở; C.3-2), which cost units points.

The office forwards these documents in monthly batches. Recording a batch changes no points:
separate commands apply each document to a scorecard.

`@act` declares a command. `Desk` is its context, and `desk.mandate` its author and effective date.
A batch's `code(1)` is its season and `code(2)` its own code. A "paper" is a document.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterator
from datetime import date
from functools import partial
from itertools import count
from typing import Annotated

from ledger.acts.act import Desk, act
from ledger.acts.lookups import check_registered_units, rules
from ledger.acts.offering import Offering
from ledger.acts.required_fields import NeededWhen, Paper, Reason
from ledger.acts.rights import FOR_OFFICE, OFFICE
from ledger.aggregates.document_register import (
    document_index_keys,
    is_same_document,
    is_same_document_ignoring_day,
    normalised_number,
)
from ledger.aggregates.reprimand import (
    BATCH_CLAUSE,
    Month,
    NoPapers,
    NotInList,
    PaperCode,
    PapersForwarded,
    ReprimandBatch,
    ReprimandBatchForwarded,
    ReprimandDocument,
    batch_label,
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
    check_registered_units(
        desk, [unit for _, unit in indexed_units], "documents", [n for n, _ in indexed_units]
    )
    batches = desk.ledger.states(ReprimandBatch).values() if documents else ()
    duplicate_notices = (*_duplicate_notices(batches, documents),)
    if not (adds_units or desk.replays):
        others = [b for b in batches if b.code(1) == season and b.code(2) != batch]
        _refuse_corrected_copies(desk, others, documents)
    if by_month:
        # Validate as one batch first, so that errors give a document's index in the request.
        decision(ReprimandBatch(stream=ReprimandBatch.stream_id(season, batch)))
        if documents:
            receipt = desk.record(
                [*_monthly_batch_acts(desk, season, documents, sent_on, decision)]
            )
            return receipt._replace(notices=duplicate_notices)
    receipt = desk.on(ReprimandBatch, season, batch).decide(decision)
    wrong_month_notices = (
        both(
            f"{paper.document.printed} ban hành trong tháng {day:%m/%Y}, nhưng "
            "được ghi vào đợt của "
            f"{batch_label(month)}; hãy xem lại ô «Tháng»",
            f"{paper.document.printed} is dated {day:%Y-%m}, but is in the batch of {month}.",
        )
        for paper in documents
        if (day := paper.document.date) and not in_batch_of(month, day, rules(desk))
    )
    return receipt._replace(notices=(*duplicate_notices, *wrong_month_notices))


def _refuse_corrected_copies(
    desk: Desk, batches: Collection[ReprimandBatch], documents: PapersForwarded
) -> None:
    """Add an error for each stored document repeated with another kind or without a unit."""
    by_number = defaultdict[str, list[ReprimandDocument]](list)
    for new in documents:
        by_number[normalised_number(new.document)].append(new)
    for batch in batches:
        for old in batch.unwithdrawn_documents:
            same_number = by_number.get(normalised_number(old.document), ())
            copies = [
                new
                for new in same_number
                if is_same_document_ignoring_day(old.document, new.document)
            ]
            repeated_units = {unit for new in copies if new.kind == old.kind for unit in new.units}
            missing_units = ", ".join(
                unit for unit in batch.remaining_units(old.code) if unit not in repeated_units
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
                desk.faults.add(Refused(says, under=BATCH_CLAUSE, field="adds_units"))


def _duplicate_notices(
    batches: Collection[ReprimandBatch], documents: PapersForwarded
) -> Iterator[str]:
    """Warn of each reprimand that this or a stored batch already has for one of its units."""
    stored_papers = [
        (paper, batch_label(stored_batch.code(2)))
        for stored_batch in batches
        for paper in stored_batch.documents.values()
    ]
    papers = [*stored_papers, *((new, "này") for new in documents)]
    indexes_by_mark = defaultdict[object, list[int]](list)
    for index, (new, _) in enumerate(papers):
        marks = document_index_keys(new.document)
        is_in_request = index >= len(stored_papers)
        earlier = {n for mark in marks for n in indexes_by_mark[mark]} if is_in_request else ()
        for paper, batch in (papers[other] for other in sorted(earlier)):
            if {*paper.units} & {*new.units} and is_same_document(paper.document, new.document):
                yield both(
                    f"{new.document.printed} đã có trong đợt {batch}, chỉ trừ điểm một lần",
                    f"{new.document.printed} was already forwarded; it costs points only once.",
                )
                break
        for mark in marks:
            indexes_by_mark[mark].append(index)


def _monthly_batch_acts(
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
    by_month = defaultdict[str, list[tuple[date, ReprimandDocument]]](list)
    for paper in documents:
        if issued_on := paper.document.date:
            by_month[f"{issued_on:%Y-%m}"].append((issued_on, paper))
    for month in sorted(by_month):
        days, papers = zip(*by_month[month], strict=True)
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
