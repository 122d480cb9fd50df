"""Inquiries (yêu cầu giải trình): an inspector's questions to a unit or a head, and the answers.

    InquiryPut -> InquiryAnswered, once or more

A question is identified by its journal position. It does not name the inspector's case, because
every role can read the journal. The stream also holds the reasons that authors volunteered when a
confirmation page warned that their command would raise a signal (a possible irregularity).

Stream: `inquiry/<season>/<unit>`, for the unit that answers or that the signal is about.
`Called` gives a field's label, hint and example. Class variables such as `identity` describe an
event to the generic code for corrections and date checks; see `Event`.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from typing import Annotated, NamedTuple, Self

from ledger.kernel.events import ERASABLE, AnyRecorded, Event, State, StatedText
from ledger.kernel.fields import FOR_PROGRAMS, STATED, Called, Link, Topics
from ledger.kernel.refusals import Faults
from ledger.kernel.terms import Document, UnitCode
from ledger.kernel.values import Day, DocumentRef, EffectiveDay, Position, Text, viet_day

QuestionText = Annotated[
    Text,
    Called(
        "Điều cần giải trình",
        "Ai được giao vai trò trong sổ cũng đọc được; không nêu hồ sơ kiểm tra.",
        "Vì sao tiêu chí I.1 được cộng điểm sau khi đã thông báo kết quả?",
    ),
]
AnswerText = Annotated[
    Text, Called("Giải trình", "Nội dung trả lời.", "Minh chứng đến sau ngày thông báo kết quả.")
]
EventsAskedAbout = Annotated[
    tuple[Annotated[Position, Topics("scorecard.", "award.", "conduct.", "evidence.")], ...],
    Called("Về các sự kiện", "Những việc đã ghi vào sổ mà câu hỏi nói đến.", [305]),
]
AnswerBy = Annotated[
    EffectiveDay, Called("Hạn trả lời", "Quá ngày này vẫn trả lời được.", "2024-12-20")
]
AskedAt = Annotated[
    Position,
    Called("Yêu cầu", "Số của sự kiện thanh tra yêu cầu giải trình.", 305),
    Topics("inquiry.put.v1"),
    Link("trả lời yêu cầu tại sự kiện số {}"),
]


def days_late(due: date | None, day: date) -> int:
    """Return how many days `day` is past the deadline `due`: 0 if on time or without a deadline."""
    return max((day - due).days, 0) if due else 0


class InquiryPut(Event, topic="inquiry.put.v1", called="thanh tra yêu cầu giải trình"):
    """An inspector asked a unit for an explanation.

    With `as_head`, the unit is asked in its role as the cluster head over the unit `about`.
    """

    identity = ("events",)
    sets = ()
    rests_on = ()
    as_known = ("events",)
    asked_as = (("as_head", "of_head"), ("about", "unit"))

    about: Annotated[UnitCode, Called("Về đơn vị")]
    as_head: Annotated[bool, Called("Hỏi cụm, khối trưởng")] = False
    events: EventsAskedAbout = ()
    due: AnswerBy | None = None
    question: Annotated[QuestionText | None, ERASABLE, STATED] = None

    def concerns(self) -> tuple[str, ...]:
        """Return the unit that the question is about."""
        return (self.about,)

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        whom = f"cụm, khối trưởng giải trình về đơn vị {self.about}"
        due = f", hạn {viet_day(self.due)}" if self.due else ""
        return f"Thanh tra yêu cầu {whom if self.as_head else 'đơn vị giải trình'}{due}"


class InquiryAnswered(Event, topic="inquiry.answered.v1", called="giải trình với thanh tra"):
    """A unit answered an inspector's question, or added to its answer.

    `late` is the number of days past the deadline, and is set only on a late first answer.
    """

    goes_back = ("inquiry",)
    identity = ("inquiry",)
    sets = ()
    rests_on = ()

    inquiry: AskedAt
    about: Annotated[UnitCode, Called("Về đơn vị")]
    late: Annotated[int | None, Called("Số ngày muộn")] = None
    document: Document | None = None
    answer: Annotated[AnswerText | None, ERASABLE, STATED] = None

    def concerns(self) -> tuple[str, ...]:
        """Return the unit that the question is about."""
        return (self.about,)

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        late = f", muộn {self.late} ngày" if self.late else ""
        return f"Giải trình theo yêu cầu của thanh tra tại sự kiện số {self.inquiry}{late}"


class ReasonVolunteered(
    Event, topic="inquiry.reason-volunteered.v1", called="nêu lý do khi sổ báo trước dấu hiệu"
):
    """The author of a command explained it, after a warning that it raises an inspection signal.

    The explanation is recorded as part of the same command.
    """

    identity = ("signal",)
    sets = ()
    rests_on = ()

    signal: Annotated[Text, Called("Mã dấu hiệu"), FOR_PROGRAMS]
    title: Annotated[Text, Called("Dấu hiệu")]
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return f"Người ghi nêu lý do khi sổ báo trước dấu hiệu «{self.title}»"


class Inquiry(NamedTuple):
    """An inspector's question: the unit it is about, its deadline, and answer dates by position."""

    about: str
    due: Day | None
    answers: Mapping[int, date]

    @property
    def is_waiting(self) -> bool:
        """Return whether the unit has yet to answer the inspector's question."""
        return not self.answers

    def days_late(self, today: date) -> int:
        """Return how many days late the first answer was or, if there is none, is as of `today`."""
        return days_late(self.due, next(iter(self.answers.values()), today))


@dataclass(frozen=True, kw_only=True)
class Inquiries(
    State,
    kind="inquiry",
    key=("season", "unit"),
    called="sổ giải trình với thanh tra của {1}, năm {0}",
):
    """The questions that inspectors put to a unit in a season, by journal position."""

    asked: Mapping[int, Inquiry] = field(default_factory=dict)

    def ask(
        self,
        question: str | None,
        *,
        about: str,
        on: date,
        as_head: bool = False,
        events: Sequence[int] = (),
        due: date | None = None,
    ) -> InquiryPut:
        """Record an inspector's question, asked on the date `on`, concerning the unit `about`.

        Raises Refused if the question is empty, or if the deadline `due` is before `on`.
        """
        faults = Faults()
        faults.require(question, "phải nêu điều cần giải trình", field="question")
        says = f"hạn trả lời không được trước ngày hỏi {viet_day(on)}"
        faults.check(due is None or due >= on, says, field="due")
        faults.refuse()
        positions = tuple(sorted({*events}))
        return InquiryPut(
            about=about, as_head=as_head, events=positions, due=due, question=question
        )

    def answer(
        self, inquiry: int, answer: str | None, *, on: date, document: DocumentRef | None = None
    ) -> InquiryAnswered:
        """Record an answer to the inspector's question at position `inquiry`, even if it is late.

        Raises Refused if that question was not put to this unit, or if the answer is empty.
        """
        faults = Faults()
        says = f"sự kiện số {inquiry} không phải yêu cầu của thanh tra gửi đơn vị này"
        faults.check(inquiry in self.asked, says, field="inquiry")
        faults.require(answer, "phải ghi nội dung giải trình", field="answer")
        faults.refuse()
        unit, due, earlier_answers = self.asked[inquiry]
        late = 0 if earlier_answers else days_late(due, on)
        return InquiryAnswered(
            inquiry=inquiry, about=unit, late=late or None, document=document, answer=answer
        )

    def volunteer_reason(self, signal: str, title: str, reason: str) -> ReasonVolunteered:
        """Record an author's unprompted explanation of a command that raises an inspection signal.

        `signal` is the key of the possible irregularity, and `title` its display name.
        """
        return ReasonVolunteered(signal=signal, title=title, reason=reason)

    def after(self, recorded: AnyRecorded) -> Self:
        """Apply one event and return the new state."""
        match recorded.facts:
            case InquiryPut(about=about, due=due):
                return replace(
                    self, asked={**self.asked, recorded.position: Inquiry(about, due, {})}
                )
            case InquiryAnswered(inquiry=position) if inquiry := self.asked.get(position):
                with_answer = inquiry._replace(
                    answers={**inquiry.answers, recorded.position: recorded.on}
                )
                return replace(self, asked={**self.asked, position: with_answer})
        return self
