"""The records (biên bản) of the council: the minutes of a session, and the count of a ballot.

`roll` is the session's attendance, and `year` the council's data for the season, with its events in
`proceedings`. `letter` is the letterhead; its `particulars` are what the user typed, such as times.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from datetime import date

from ledger.aggregates.award.procedure_events import AwardBallotRecorded
from ledger.aggregates.dispute import CouncilBallotRecorded, CouncilDecisionIssued, OpinionReserved
from ledger.aggregates.dispute.events import Ballot
from ledger.aggregates.dispute.terms import OUTCOMES
from ledger.aggregates.grade import GradeDecided
from ledger.aggregates.meeting import ContentRecorded, Meeting
from ledger.exports.documents.council import CouncilYear, collectives_text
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
    header_row,
)
from ledger.kernel.events import AnyRecorded, Recorded
from ledger.kernel.refusals import Refused
from ledger.kernel.values import viet
from ledger.questions.awarding.proceedings import subject_code
from ledger.questions.disagreements.roll_call import Attendee, RollCall
from ledger.questions.plain_words import reword_plainly, sentence

Ballots = Sequence[Recorded[AwardBallotRecorded]]
Item = tuple[str, list[Part]]
"""An agenda item of a session: its title, and its text in the minutes."""

_HOUR = f"{BLANK} giờ {BLANK}"
_ATTENDANCE = {"PRESENT": "Có mặt", "IN_WRITING": "Vắng, gửi ý kiến bằng văn bản", "ABSENT": "Vắng"}


def council_minutes(
    roll: RollCall,
    year: CouncilYear,
    matter: Callable[[str], str],
    letter: Letterhead,
    outcomes: Mapping[int, str] | None = None,
) -> PrintedPaper:
    """Return the minutes of a council session.

    `matter` describes a disagreement, given its code. `outcomes` maps the position of each
    decision that is still in force to the text of its outcome.
    """
    stream, proceedings = Meeting.stream_id(roll.season, roll.meeting), year.proceedings
    items = [*_disagreements(roll, stream, year, matter, outcomes or {}), *_awards(stream, year)]
    if grades := proceedings.events_of_type(GradeDecided, lambda e: e.meeting == stream):
        last = {event.stream: event for event in grades}
        items.append(("Xếp loại thi đua", [grade_list(year, [*last.values()])]))
    remarks = [
        event.facts.content
        for event in proceedings.events_of_type(ContentRecorded)
        if event.stream == stream
    ]
    if others := [Paragraph(sentence(text)) for text in remarks if text]:
        items.append(("Nội dung khác", [*others]))
    agenda: list[Part] = []
    for number, (title, parts) in enumerate(items, start=1):
        agenda += [Heading(f"{number}. {title}"), *parts]
    numerator, denominator = roll.quorum_of
    enough = (
        f", {'đủ' if roll.quorate else 'không đủ'} {numerator}/{denominator} theo quy định"
        if numerator
        else ""
    )
    end_time = letter.particulars.ended or _HOUR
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
            *(agenda or [Paragraph("Hội đồng chưa biểu quyết nội dung nào.")]),
            Paragraph(f"Phiên họp kết thúc lúc {end_time} cùng ngày./."),
            *_signature_parts(roll, letter),
        ),
    )


def ballot_record(
    ballots: Ballots, roll: RollCall | None, year: CouncilYear, letter: Letterhead
) -> PrintedPaper:
    """Return the vote count of one ballot on an award. Raises Refused if `ballots` is empty."""
    if not ballots:
        raise Refused(
            f"{year.council} chưa bỏ phiếu về mức khen thưởng này; hãy lập dự thảo từ phiếu "
            "«Ghi kết quả bỏ phiếu của Hội đồng»"
        )
    last = ballots[-1].facts
    day = roll.held_on if roll else letter.particulars.date
    return letter.paper(
        title="Biên bản",
        dated=False,
        about=f"Kiểm phiếu đề nghị tặng {year.award_phrase(last.level)} {letter.year}",
        parts=(
            *_opening(day, roll, letter),
            Heading("1. Thành viên bỏ phiếu"),
            Paragraph(_voters(last)),
            Heading("2. Kết quả kiểm phiếu"),
            _count_table(ballots, year),
            Heading("3. Kết luận"),
            *_conclusion(ballots, year),
            Paragraph(
                f"Việc kiểm phiếu kết thúc lúc {letter.particulars.ended or _HOUR} cùng ngày./."
            ),
            *_signature_parts(roll, letter),
        ),
    )


def _opening(day: date | None, roll: RollCall | None, letter: Letterhead) -> list[Part]:
    particulars = letter.particulars
    on = day_in_words(particulars.model_copy(update={"date": day}))
    chair, secretary = _officers(roll, letter)
    lines = {"Địa điểm:": particulars.hall, "Chủ trì:": chair, "Thư ký:": secretary}
    return [
        Paragraph(f"{particulars.began or _HOUR}, {on}.", "Thời gian bắt đầu:"),
        *(Paragraph(sentence(text) if text else BLANK * 8, lead) for lead, text in lines.items()),
    ]


def _officers(roll: RollCall | None, letter: Letterhead) -> tuple[str, str]:
    """Return chair and secretary, each with their title: as typed, or from the roll call."""

    def name_and_title(seat: Attendee | None) -> str:
        return ", ".join(filter(None, (seat.name, seat.title))) if seat and seat.is_named else ""

    chair, secretary = (roll.chair, roll.secretary) if roll else (None, None)
    return (
        letter.particulars.chair or name_and_title(chair),
        letter.particulars.secretary or name_and_title(secretary),
    )


def _signature_parts(roll: RollCall | None, letter: Letterhead) -> list[Part]:
    chair, secretary = (officer.partition(",")[0] for officer in _officers(roll, letter))
    return [
        Signatures((Signature(("Thư ký",), name=secretary), Signature(("Chủ trì",), name=chair))),
        Receivers(letter.receivers(("Các thành viên Hội đồng",))),
    ]


def _attendance(roll: RollCall) -> PrintedTable:
    """Return the members, with a column of titles if any has one."""
    has_titles = any(member.title for member in roll.members)
    return PrintedTable(
        widths=(12, 48, None, 34) if has_titles else (12, None, 62),
        head=header_row("STT", "Thành viên", *(["Chức vụ"] if has_titles else []), "Dự họp"),
        rows=tuple(
            PrintedRow(
                (
                    Cell(str(number), "center"),
                    Cell(member.name),
                    *([Cell(member.title)] if has_titles else []),
                    Cell(_ATTENDANCE[member.attendance or "ABSENT"], "center"),
                )
            )
            for number, member in enumerate(roll.members, start=1)
        ),
    )


def _disagreements(
    roll: RollCall,
    stream: str,
    year: CouncilYear,
    matter: Callable[[str], str],
    outcomes: Mapping[int, str],
) -> Iterator[Item]:
    """Yield an agenda item for each disagreement that was voted on or decided at the session.

    It reports the ballots, or the decision if there was no ballot. `outcomes` maps the position
    of each decision that is still in force to the text of its outcome.
    """
    proceedings = year.proceedings
    ballots = proceedings.events_of_type(CouncilBallotRecorded, lambda e: e.meeting == stream)
    decisions = proceedings.events_of_type(CouncilDecisionIssued, lambda e: e.meeting == stream)
    reservations = proceedings.events_of_type(OpinionReserved, lambda e: e.meeting == stream)
    outcome_events: list[AnyRecorded] = [*ballots, *decisions]
    matters = {subject_code(event): event.facts.matter for event in ballots}
    matters |= {subject_code(event): event.facts.matter for event in decisions}
    for code, disputed_matter in matters.items():
        parts = [
            part
            for event in ballots
            if subject_code(event) == code
            for part in _vote_paragraphs(event.facts, roll)
        ]
        parts = parts or [
            part
            for event in decisions
            if subject_code(event) == code
            for part in _decision_paragraphs(event.facts, year, outcomes.get(event.position))
        ]
        faults = (
            fault
            for event in outcome_events
            if subject_code(event) == code
            for fault in proceedings.faults(event)
        )
        parts += [Paragraph(f"{says}.", "Lưu ý:") for says in dict.fromkeys(faults)]
        parts += [
            Paragraph(
                f"{year.name(event.facts.unit)}. "
                f"{sentence(event.facts.reason) if event.facts.reason else ''}",
                "Đơn vị bảo lưu ý kiến:",
            )
            for event in reservations
            if subject_code(event) == code
        ]
        yield (
            f"Giải quyết ý kiến của {year.name(disputed_matter.raised_by)}",
            [Paragraph(matter(code)), *parts],
        )


def _vote_paragraphs(ballot: CouncilBallotRecorded, roll: RollCall) -> Iterator[Paragraph]:
    if ballot.motion:
        yield Paragraph(sentence(ballot.motion.words()), "Phương án biểu quyết:")
    result = "được thông qua" if ballot.ballot.has_passed else "không được thông qua"
    yield Paragraph(f"{_tally(ballot.ballot)} Phương án {result}.", "Kết quả:")
    names = {seat.code: seat.name for seat in roll.members}
    if dissenters := [names.get(code, "Người ngoài Hội đồng") for code in ballot.reserved_by]:
        yield Paragraph(f"{', '.join(dissenters)}.", "Bảo lưu ý kiến:")
    if ballot.dissent:
        yield Paragraph(sentence(ballot.dissent), "Ý kiến không đồng tình:")


def _decision_paragraphs(
    decision: CouncilDecisionIssued, year: CouncilYear, outcome: str | None
) -> Iterator[Paragraph]:
    points = "".join(
        f"; {reword_plainly(f'tiêu chí {effect.criterion}')} của {year.name(effect.unit)} "
        f"được {viet(effect.after)} điểm"
        for effect in decision.effects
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
    """Yield an agenda item for each round of voting on an award.

    The ledger has one event per unit. Events for the same award, with the same counts of voters
    and votes needed, form one round until a unit comes up a second time.
    """
    rounds: list[list[Recorded[AwardBallotRecorded]]] = []
    for event in year.proceedings.ballots():
        if event.facts.meeting != stream:
            continue
        level_rounds = (
            batch for batch in reversed(rounds) if batch[0].facts.level == event.facts.level
        )
        last = next(level_rounds, [])
        is_same = last and _voters(last[0].facts) == _voters(event.facts)
        if is_same and all(ballot.stream != event.stream for ballot in last):
            last.append(event)
        else:
            rounds.append([event])
    for ballots in rounds:
        first = ballots[0].facts
        yield (
            f"Bỏ phiếu đề nghị tặng {year.award_phrase(first.level)}",
            [Paragraph(_voters(first)), _count_table(ballots, year), *_conclusion(ballots, year)],
        )


def _voters(ballot: AwardBallotRecorded) -> str:
    writing = f", {ballot.in_writing} gửi ý kiến bằng văn bản" if ballot.in_writing else ""
    attendance = "" if ballot.present is None else f"; {ballot.present} có mặt"
    return (
        f"Hội đồng có {ballot.members} thành viên{attendance}{writing}. Mỗi tập thể "
        f"cần ít nhất {ballot.needed} phiếu đồng ý, tính trên tổng số thành viên."
    )


def _count_table(ballots: Ballots, year: CouncilYear) -> PrintedTable:
    rows = []
    for number, event in enumerate(ballots, start=1):
        facts = event.facts
        share = f"{facts.in_favour * 1000 // facts.members / 10:g}%".replace(".", ",")
        pass_label = "Đủ phiếu, xem lưu ý" if year.proceedings.faults(event) else "Đạt"
        figures = (
            facts.in_favour,
            facts.against,
            facts.blank,
            share,
            pass_label if facts.met else "Không đạt",
        )
        name_cells = (Cell(str(number), "center"), Cell(year.name(subject_code(event))))
        cells = (Cell("" if figure is None else str(figure), "center") for figure in figures)
        rows.append(PrintedRow((*name_cells, *cells)))
    return PrintedTable(
        widths=(12, None, 19, 19, 17, 19, 25),
        head=header_row(
            "STT", "Tên tập thể", "Đồng ý", "Không đồng ý", "Phiếu trắng", "Tỷ lệ đồng ý", "Kết quả"
        ),
        rows=tuple(rows),
    )


def _conclusion(ballots: Ballots, year: CouncilYear) -> list[Paragraph]:
    notes = year.proceedings.notes(ballots, year.name)
    return [
        Paragraph(_passing_sentence(ballots, year)),
        *(Paragraph(note, "Lưu ý:") for note in notes),
    ]


def _passing_sentence(ballots: Ballots, year: CouncilYear) -> str:
    passing_units = [year.name(subject_code(r)) for r in ballots if r.facts.met]
    if not passing_units:
        return "Không tập thể nào đủ số phiếu đồng ý."
    if len(passing_units) == len(ballots) > 1:
        return f"Cả {collectives_text(len(passing_units))} đều đủ số phiếu đồng ý."
    return (
        f"Có {collectives_text(len(passing_units))} đủ số phiếu đồng ý: {'; '.join(passing_units)}."
    )
