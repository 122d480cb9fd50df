"""Choose the effective date (`on`, ngày của việc) of a command that does not state one.

It is the date of the source document ("paper") that the command records, or else today. A
vote and a council session's attendance take the session's date rather than the document's.
`put` applies this to every new command. Web forms use the same functions to show the date
in advance.
"""

from collections.abc import Iterable, Mapping
from datetime import date
from functools import cache
from typing import Any, NamedTuple

from pydantic import BaseModel

from ledger.acts.act import ACTIONS
from ledger.aggregates.meeting import Meeting, MeetingKind
from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.kernel.fields import bare_type
from ledger.kernel.values import DocumentRef, printed_day, viet_day
from ledger.ledger import Ledger

_PAPERS = ("source", "replacement", "letter", "recall", "minutes", "document", "certificate")
"""Fields that can hold the source document, by priority. Lists of documents are only evidence."""
ACTION_DAY_FIELDS = ("sent_on", "held_on", "adopted_on", "registered_on", "received_on")
"""Fields with the date on which something was actually done, such as sending a report."""
_MINUTES = re.compile(r"(?i)biên bản (?!.*(?:kiểm tra|thanh tra|vi phạm|làm việc))")
"""Matches the title of meeting minutes, but not of an inspection, violation or working record."""


class PaperDay(NamedTuple):
    """The date and printed title of a source document, and the command's resulting date."""

    day: date
    title: str
    act_day: date
    """The latest of the document's date and the request's `ACTION_DAY_FIELDS` dates."""


@cache
def dating_paper_fields(act: str) -> tuple[str, ...]:
    """Return the fields of the command `act` whose document can date it, by priority.

    `document` is left out if the command only cites it: a received letter, for example, was signed
    on another day than that of its receipt.

    >>> dating_paper_fields("paper.recall")[-1]
    'recall'
    >>> "document" in dating_paper_fields("complaint.receive")
    False
    >>> "document" in dating_paper_fields("scorecard.apply-reprimand")  # the code of a paper
    False
    """
    fields = ACTIONS[act].body.model_fields
    cites = ACTIONS[act].offer.done_now or "received_on" in fields or act.startswith("paper.")
    papers = {name for name, field in fields.items() if bare_type(field.annotation) is DocumentRef}
    return tuple(name for name in _PAPERS if name in papers and not (cites and name == "document"))


def paper_day(act: str, body: BaseModel, *, reads_titles: bool = False) -> PaperDay | None:
    """Return the date of the command's source document, or None. For a batch, use the latest.

    With `reads_titles`, a document without `date` gets the date written in its title. Web
    forms copy that date into `date`.
    """

    def day_of(paper: DocumentRef) -> date | None:
        return paper.date or (printed_day(paper.printed) if reads_titles else None)

    papers: list[DocumentRef | None] = [getattr(body, name) for name in dating_paper_fields(act)]
    if act == "cluster.adjust":
        documents, has_table = dict(body)["documents"], dict(body)["table"]
        papers += (
            documents[:1] if has_table else [p for p in documents if _MINUTES.match(p.printed)]
        )
    rows = dict(body).get("documents" if act == "reprimand.forward" else "papers", ())
    if all(batch := [row.document for row in rows]):
        batch.sort(key=lambda paper: day_of(paper) or date.min, reverse=True)
        papers += batch
    for paper in filter(None, papers):
        if day := day_of(paper):
            return PaperDay(day, paper.printed, max([day, *action_days(body)]))
    return None


def action_days(body: BaseModel) -> list[date]:
    """Return the values of the `ACTION_DAY_FIELDS` fields that the request fills in."""
    return [day for name in ACTION_DAY_FIELDS if (day := getattr(body, name, None))]


def session_day(
    ledger: Ledger, act: str, path_values: Mapping[str, Any], body: BaseModel
) -> date | None:
    """Return the date of the session whose attendance or vote the command records, or None."""
    fields = dict(body)
    if act.endswith(".record-ballot") and fields["meeting"]:
        return ledger.state(Meeting, path_values["season"], fields["meeting"]).held_on
    is_council_attendance = act == "meeting.hold" and fields["kind"] is MeetingKind.COUNCIL
    return fields["held_on"] if is_council_attendance else None


def with_default_day(
    ledger: Ledger, act: str, path_values: Mapping[str, Any], body: BaseModel
) -> tuple[BaseModel, str | None]:
    """Return a request with the day of its session or document in `on`, and a notice of that.

    The request is unchanged if it has a day, nothing gives one, or the day is too far ahead. So is
    a correction, which keeps the day of the entry that it replaces. A document that is only
    evidence gives no day; if it is older than today, the notice says that today was taken.
    """
    fields = dict(body)
    today = ledger.today()
    if fields["on"] or fields.get("corrects"):
        return body, None
    paper = paper_day(act, body, reads_titles=True)
    meeting_day = session_day(ledger, act, path_values, body)
    if meeting_day and (paper or meeting_day != today):
        day, origin, english = meeting_day, "phiên họp", "its session"
    elif paper:
        day, origin, english = paper.act_day, f"«{paper.title}»", f"«{paper.title}»"
    else:
        return body, _dated_today_notice(fields.get("documents", ()), today)
    if day > today and day > ledger.latest_day():  # A date field with this day is refused later.
        return body, None
    changes: dict[str, Any] = {"on": day}
    if (
        act == "reprimand.forward"
        and fields["documents"]
        and not (fields["sent_on"] or fields["source"])
    ):
        # The day of the last reprimand does not prove that the batch was sent in time.
        changes["assumed"] = (*dict.fromkeys([*fields["assumed"], "sent_on"]),)
    return body.model_copy(update=changes), both(
        f"Ngày của việc là {viet_day(day)}, theo {origin}",
        f"The act takes its day, {day}, from {english}. Send on to give another day.",
    )


def _dated_today_notice(evidence: Iterable[object], today: date) -> str | None:
    """Return a notice that an act is dated today, if it cites a document of an earlier day."""
    for paper in (paper for paper in evidence if isinstance(paper, DocumentRef)):
        if (paper.date or printed_day(paper.printed) or today) < today:
            return both(
                f"Ngày của việc là hôm nay, vì «{paper.printed}» chỉ là căn cứ. Nếu việc xảy ra "
                "ngày khác, hãy sửa sai",
                f"The act is dated today, because «{paper.printed}» is only its evidence. If it "
                "happened on another day, correct it with on.",
            )
    return None
