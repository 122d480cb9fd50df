"""Commands that show which unit or body succeeded which, and who led a cluster when."""

from typing import Annotated

import typer

from ledger.cli.console import end_with_json, say
from ledger.cli.opening import AsOf, Json, ValidOn, day, moment, opened
from ledger.kernel.values import viet_day
from ledger.questions.organising.clauses import rules_at_hand
from ledger.questions.organising.leadership import (
    ActingTold,
    ClusterLeadership,
    Term,
    leadership,
)
from ledger.questions.organising.lineage import Lineage, LineageStep, lineage
from ledger.rulebook.binding import viet_days
from ledger.rulebook.leadership import VIET_LEADS


def register(app: typer.Typer) -> None:
    """Add the commands."""
    app.command("lineage")(lineage_command)
    app.command("leadership")(leadership_command)


def lineage_command(
    code: Annotated[str, typer.Argument(metavar="MÃ", help="Mã đơn vị hoặc cơ quan.")],
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
) -> None:
    """Đơn vị, cơ quan từ đâu mà có, ai kế thừa, việc gì còn để mở sau khi kết thúc hoạt động."""
    with opened() as ledger:
        answer = lineage(ledger, code, as_of=moment(as_of), valid_on=day(valid_on))
    end_with_json(answer, wanted=json)
    _say_lineage(answer)


def _say_lineage(answer: Lineage) -> None:
    asked = answer.organisations[0]
    last = f", kết thúc hoạt động sau ngày {viet_day(asked.to_day)}" if asked.to_day else ""
    say(f"{asked.names[-1].name} ({answer.code}), từ ngày {viet_day(asked.from_day)}{last}")
    for name in asked.names[1:]:
        say(f"    mang tên {name.name} từ ngày {viet_day(name.from_day)}")
    for title, steps in (("Tiền thân", answer.predecessors), ("Kế thừa", answer.successors)):
        say(f"{title}:" if steps else f"{title}: chưa ghi nhận")
        for step in steps:
            _say_step(step)
    for organisation in answer.organisations:
        if organisation.open:
            say(f"Còn để mở ở {organisation.names[-1].name} ({organisation.code}):")
        for still in organisation.open:
            say(f"    {still.says}")


def _say_step(step: LineageStep) -> None:
    part = f", phần: {step.part}" if step.part else ""
    events = ", ".join(map(str, step.positions))
    say(
        f"{'    ' * step.distance}{step.predecessor_name} ({step.predecessor}) → "
        f"{step.successor_name} ({step.successor}){part}, từ ngày {viet_day(step.from_day)}, "
        f"theo {step.document.printed} (sự kiện {events})"
    )


def leadership_command(
    cluster: Annotated[str, typer.Argument(metavar="CỤM", help="Mã cụm, khối.")],
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
) -> None:
    """Ai làm cụm trưởng, cụm phó khi nào; luân phiên, những ngày khuyết, ủy quyền."""
    with opened() as ledger:
        answer = leadership(ledger, cluster, as_of=moment(as_of), valid_on=day(valid_on))
        rotates = rules_at_hand(ledger).asks_for("cluster.rotation")
    end_with_json(answer, wanted=json)
    _say_leadership(answer, rotates=rotates)


def _say_leadership(answer: ClusterLeadership, *, rotates: bool) -> None:
    say(f"{answer.name} ({answer.cluster}), đến sự kiện số {answer.as_of.position}")
    for term in answer.terms:
        _say_term(term, rotates=rotates)
    for gap in answer.vacancies:
        days = viet_days(gap.from_day, gap.to_day)
        say(f"Khuyết {VIET_LEADS[gap.role]} của năm thi đua {gap.season} {days}")
    for acting in answer.delegations:
        _say_acting(acting)


def _say_term(term: Term, *, rotates: bool) -> None:
    season = f", năm thi đua {term.season}" if term.season else ""
    again = "; lần thứ hai liên tiếp, không luân phiên" if term.again and rotates else ""
    meeting = f"; giới thiệu tại cuộc họp {term.meeting}" if term.meeting else ""
    say(
        f"{VIET_LEADS[term.role]}: {term.name} ({term.unit}){season}, "
        f"{viet_days(term.from_day, term.to_day)} (sự kiện {term.assigned}){meeting}{again}"
    )
    if term.ended_early:
        where = f" (sự kiện {term.ended})" if term.ended else ""
        say(f"    kết thúc sớm{where}: {term.reason or 'lý do đã được xóa theo quy định'}")
    if term.left_on:
        say(f"    đơn vị rời cụm, khối sau ngày {viet_day(term.left_on)}")


def _say_acting(acting: ActingTold) -> None:
    only = f", chỉ các việc {', '.join(acting.acts)}" if acting.acts else ""
    early = ", chấm dứt sớm" if acting.ended_early else ""
    say(
        f"Ủy quyền: {acting.head_name} ({acting.head}) cho {acting.deputy_name} ({acting.deputy}) "
        f"{viet_days(acting.from_day, acting.to_day)}{early}: {acting.scope}{only}, "
        f"theo {acting.document.printed} (sự kiện {acting.granted})"
    )
