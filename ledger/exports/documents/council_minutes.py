"""The records (biên bản) of the council: the minutes of a session, and the count of a ballot."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from datetime import date

from ledger.aggregates.award.procedure_events import AwardBallotRecorded
from ledger.aggregates.dispute import CouncilBallotRecorded, CouncilDecisionIssued, OpinionReserved
from ledger.aggregates.dispute.events import Ballot
from ledger.aggregates.dispute.terms import OUTCOMES
from ledger.aggregates.grade import GradeDecided
from ledger.aggregates.meeting import ContentRecorded, Meeting
from ledger.exports.documents.council import CouncilYear, collectives
from ledger.exports.documents.grade_decision import grade_list
from ledger.exports.documents.office import BLANK, Letterhead, day_in_words
from ledger.exports.documents.parts import (
    Cell,
    Heading,
    Paragraph,
    Part,
    PrintedPaper,
    PrintedRow,
    PrintedTable,
    Receivers,
    Signature,
    Signatures,
    head,
)
from ledger.kernel.events import AnyRecorded, Recorded
from ledger.kernel.refusals import Refused
from ledger.kernel.values import viet
from ledger.questions.awarding.proceedings import subject
from ledger.questions.disagreements.roll_call import Attendee, RollCall
from ledger.questions.plain_words import plainly, sentence

Ballots = Sequence[Recorded[AwardBallotRecorded]]
Item = tuple[str, list[Part]]
"""A matter of a session: its title, and what the minutes say of it."""

_HOUR = f"{BLANK} giờ {BLANK}"
_ATTENDANCE = {"PRESENT": "Có mặt", "IN_WRITING": "Vắng, gửi ý kiến bằng văn bản", "ABSENT": "Vắng"}


def council_minutes(
    roll: RollCall,
    year: CouncilYear,
    matter: Callable[[str], str],
    letter: Letterhead,
    outcomes: Mapping[int, str] | None = None,
) -> PrintedPaper:
    """Return the minutes of a session. `matter` says what a disagreement is about, by its code."""
    stream, known = Meeting.stream_id(roll.season, roll.meeting), year.proceedings
    items = [*_disagreements(roll, stream, year, matter, outcomes or {}), *_awards(stream, year)]
    if grades := known.of(GradeDecided, lambda e: e.meeting == stream):
        last = {r.stream: r for r in grades}
        items.append(("Xếp loại thi đua", [grade_list(year, [*last.values()])]))
    noted = [r.facts.content for r in known.of(ContentRecorded) if r.stream == stream]
    if others := [Paragraph(sentence(text)) for text in noted if text]:
        items.append(("Nội dung khác", [*others]))
    treated: list[Part] = []
    for n, (title, parts) in enumerate(items, start=1):
        treated += [Heading(f"{n}. {title}"), *parts]
    part, whole = roll.quorum_of
    enough = (
        f", {'đủ' if roll.quorate else 'không đủ'} {part}/{whole} theo quy định" if part else ""
    )
    ended = letter.typed.ended or _HOUR
    return letter.paper(
        title="Biên bản",
        dated=False,
        about=f"Họp Hội đồng xét thi đua, khen thưởng {letter.year}",
        parts=(
            *_opening(roll.held_on, roll, letter),
            Heading("I. Thành phần"),
            Paragraph(f"Có {roll.present} trên {len(roll.members)} thành viên dự họp{enough}."),
            _attendance(roll),
            Heading("II. Nội dung"),
            *(treated or [Paragraph("Hội đồng chưa biểu quyết nội dung nào.")]),
            Paragraph(f"Phiên họp kết thúc lúc {ended} cùng ngày./."),
            *_signed(roll, letter),
        ),
    )


def ballot_record(
    ballots: Ballots, roll: RollCall | None, year: CouncilYear, letter: Letterhead
) -> PrintedPaper:
    """Return the count of one ballot on an award. Refused: there is none."""
    if not ballots:
        raise Refused(
            f"{year.council} chưa bỏ phiếu về mức khen thưởng này; hãy lập dự thảo từ phiếu "
            "«Ghi kết quả bỏ phiếu của Hội đồng»"
        )
    last = ballots[-1].facts
    day = roll.held_on if roll else letter.typed.date
    return letter.paper(
        title="Biên bản",
        dated=False,
        about=f"Kiểm phiếu đề nghị tặng {year.award(last.level)} {letter.year}",
        parts=(
            *_opening(day, roll, letter),
            Heading("1. Thành viên bỏ phiếu"),
            Paragraph(_voters(last)),
            Heading("2. Kết quả kiểm phiếu"),
            _count(ballots, year),
            Heading("3. Kết luận"),
            *_conclusion(ballots, year),
            Paragraph(f"Việc kiểm phiếu kết thúc lúc {letter.typed.ended or _HOUR} cùng ngày./."),
            *_signed(roll, letter),
        ),
    )


def _opening(day: date | None, roll: RollCall | None, letter: Letterhead) -> list[Part]:
    typed = letter.typed
    on = day_in_words(typed.model_copy(update={"date": day}))
    chair, secretary = _officers(roll, letter)
    lines = {"Địa điểm:": typed.hall, "Chủ trì:": chair, "Thư ký:": secretary}
    return [
        Paragraph(f"{typed.began or _HOUR}, {on}.", "Thời gian bắt đầu:"),
        *(Paragraph(sentence(text) if text else BLANK * 8, lead) for lead, text in lines.items()),
    ]


def _officers(roll: RollCall | None, letter: Letterhead) -> tuple[str, str]:
    """Return chair and secretary, each with their title: as typed, or from the roll call."""

    def called(seat: Attendee | None) -> str:
        return ", ".join(filter(None, (seat.name, seat.title))) if seat and seat.is_named else ""

    chair, secretary = (roll.chair, roll.secretary) if roll else (None, None)
    return letter.typed.chair or called(chair), letter.typed.secretary or called(secretary)


def _signed(roll: RollCall | None, letter: Letterhead) -> list[Part]:
    chair, secretary = (one.partition(",")[0] for one in _officers(roll, letter))
    return [
        Signatures((Signature(("Thư ký",), name=secretary), Signature(("Chủ trì",), name=chair))),
        Receivers(letter.receivers(("Các thành viên Hội đồng",))),
    ]


def _attendance(roll: RollCall) -> PrintedTable:
    """Return the members, with a column of titles if any has one."""
    titled = any(one.title for one in roll.members)
    return PrintedTable(
        widths=(12, 48, None, 34) if titled else (12, None, 62),
        head=head("STT", "Thành viên", *(["Chức vụ"] if titled else []), "Dự họp"),
        rows=tuple(
            PrintedRow(
                (
                    Cell(str(n), "center"),
                    Cell(one.name),
                    *([Cell(one.title)] if titled else []),
                    Cell(_ATTENDANCE[one.attendance or "ABSENT"], "center"),
                )
            )
            for n, one in enumerate(roll.members, start=1)
        ),
    )


def _disagreements(
    roll: RollCall,
    stream: str,
    year: CouncilYear,
    matter: Callable[[str], str],
    outcomes: Mapping[int, str],
) -> Iterator[Item]:
    """Yield each disagreement with its ballots; one without any, if it was decided there.

    `outcomes` has the words for the decisions that still stand, by their positions.
    """
    known = year.proceedings
    ballots = known.of(CouncilBallotRecorded, lambda e: e.meeting == stream)
    decisions = known.of(CouncilDecisionIssued, lambda e: e.meeting == stream)
    reserved = known.of(OpinionReserved, lambda e: e.meeting == stream)
    counted: list[AnyRecorded] = [*ballots, *decisions]
    heard = {subject(r): r.facts.matter for r in ballots}
    heard |= {subject(r): r.facts.matter for r in decisions}
    for code, about in heard.items():
        said = [one for r in ballots if subject(r) == code for one in _voted(r.facts, roll)]
        said = said or [
            one
            for r in decisions
            if subject(r) == code
            for one in _ruled(r.facts, year, outcomes.get(r.position))
        ]
        faults = (f for r in counted if subject(r) == code for f in known.faults(r))
        said += [Paragraph(f"{says}.", "Lưu ý:") for says in dict.fromkeys(faults)]
        said += [
            Paragraph(
                f"{year.name(r.facts.unit)}. {sentence(r.facts.reason) if r.facts.reason else ''}",
                "Đơn vị bảo lưu ý kiến:",
            )
            for r in reserved
            if subject(r) == code
        ]
        yield (
            f"Giải quyết ý kiến của {year.name(about.raised_by)}",
            [Paragraph(matter(code)), *said],
        )


def _voted(ballot: CouncilBallotRecorded, roll: RollCall) -> Iterator[Paragraph]:
    if ballot.motion:
        yield Paragraph(sentence(ballot.motion.words()), "Phương án biểu quyết:")
    result = "được thông qua" if ballot.ballot.carried else "không được thông qua"
    yield Paragraph(f"{_tally(ballot.ballot)} Phương án {result}.", "Kết quả:")
    names = {seat.code: seat.name for seat in roll.members}
    if keeping := [names.get(code, "Người ngoài Hội đồng") for code in ballot.reserved_by]:
        yield Paragraph(f"{', '.join(keeping)}.", "Bảo lưu ý kiến:")
    if ballot.dissent:
        yield Paragraph(sentence(ballot.dissent), "Ý kiến không đồng tình:")


def _ruled(
    decision: CouncilDecisionIssued, year: CouncilYear, outcome: str | None
) -> Iterator[Paragraph]:
    points = "".join(
        f"; {plainly(f'tiêu chí {e.criterion}')} của {year.name(e.unit)} được {viet(e.after)} điểm"
        for e in decision.effects
    )
    yield Paragraph(sentence(f"{outcome or OUTCOMES[decision.outcome]}{points}"), "Kết luận:")
    if decision.ballot:
        yield Paragraph(_tally(decision.ballot), "Kết quả biểu quyết:")
    if decision.dissent:
        yield Paragraph(sentence(decision.dissent), "Ý kiến không đồng tình:")


def _tally(count: Ballot) -> str:
    writing = f", trong đó {count.in_writing} gửi ý kiến bằng văn bản" if count.in_writing else ""
    return f"{count.words()}{writing}."


def _awards(stream: str, year: CouncilYear) -> Iterator[Item]:
    """Yield each ballot on an award; a second vote on a unit is another ballot."""
    rounds: list[list[Recorded[AwardBallotRecorded]]] = []
    for r in year.proceedings.ballots():
        if r.facts.meeting != stream:
            continue
        alike = (one for one in reversed(rounds) if one[0].facts.level == r.facts.level)
        last = next(alike, [])
        is_same = last and _voters(last[0].facts) == _voters(r.facts)
        if is_same and all(one.stream != r.stream for one in last):
            last.append(r)
        else:
            rounds.append([r])
    for ballots in rounds:
        first = ballots[0].facts
        yield (
            f"Bỏ phiếu đề nghị tặng {year.award(first.level)}",
            [Paragraph(_voters(first)), _count(ballots, year), *_conclusion(ballots, year)],
        )


def _voters(ballot: AwardBallotRecorded) -> str:
    writing = f", {ballot.in_writing} gửi ý kiến bằng văn bản" if ballot.in_writing else ""
    came = "" if ballot.present is None else f"; {ballot.present} có mặt"
    return (
        f"Hội đồng có {ballot.members} thành viên{came}{writing}. Mỗi tập thể "
        f"cần ít nhất {ballot.needed} phiếu đồng ý, tính trên tổng số thành viên."
    )


def _count(ballots: Ballots, year: CouncilYear) -> PrintedTable:
    rows = []
    for n, r in enumerate(ballots, start=1):
        e = r.facts
        share = f"{e.in_favour * 1000 // e.members / 10:g}%".replace(".", ",")
        passed = "Đủ phiếu, xem lưu ý" if year.proceedings.faults(r) else "Đạt"
        figures = (e.in_favour, e.against, e.blank, share, passed if e.met else "Không đạt")
        named = (Cell(str(n), "center"), Cell(year.name(subject(r))))
        cells = (Cell("" if one is None else str(one), "center") for one in figures)
        rows.append(PrintedRow((*named, *cells)))
    return PrintedTable(
        widths=(12, None, 19, 19, 17, 19, 25),
        head=head(
            "STT", "Tên tập thể", "Đồng ý", "Không đồng ý", "Phiếu trắng", "Tỷ lệ đồng ý", "Kết quả"
        ),
        rows=tuple(rows),
    )


def _conclusion(ballots: Ballots, year: CouncilYear) -> list[Paragraph]:
    notes = year.proceedings.notes(ballots, year.name)
    return [Paragraph(_passed(ballots, year)), *(Paragraph(note, "Lưu ý:") for note in notes)]


def _passed(ballots: Ballots, year: CouncilYear) -> str:
    passed = [year.name(subject(r)) for r in ballots if r.facts.met]
    if not passed:
        return "Không tập thể nào đủ số phiếu đồng ý."
    if len(passed) == len(ballots) > 1:
        return f"Cả {collectives(len(passed))} đều đủ số phiếu đồng ý."
    return f"Có {collectives(len(passed))} đủ số phiếu đồng ý: {'; '.join(passed)}."
