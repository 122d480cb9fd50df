"""Commands that show which unit or body succeeded which, and who led a cluster when."""

from collections.abc import Iterator
from typing import Annotated

import typer

from ledger.cli.console import end_with_json, tr
from ledger.cli.inspecting.wording import code_name, join_parts, recorded_up_to, source_suffix
from ledger.cli.opening import AsOf, Json, ValidOn, option_date, parse_as_of, reading_ledger
from ledger.cli.screen import say_lines
from ledger.kernel.chosen_language import in_chosen_language
from ledger.questions.organising.clauses import rules_for_wording
from ledger.questions.organising.leadership import ClusterLeadership, leadership
from ledger.questions.organising.lineage import Lineage, lineage
from ledger.rulebook.binding import viet_days
from ledger.rulebook.leadership import VIET_LEADS

app = typer.Typer()


@app.command("lineage")
def lineage_command(
    code: Annotated[str, typer.Argument(metavar="MÃ", help="Mã đơn vị hoặc cơ quan.")],
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
) -> None:
    """Đơn vị, cơ quan từ đâu mà có, ai kế thừa, việc gì còn để mở sau khi kết thúc hoạt động."""
    with reading_ledger() as ledger:
        answer = lineage(ledger, code, as_of=parse_as_of(as_of), valid_on=option_date(valid_on))
    end_with_json(answer, wanted=json)
    say_lines(_lineage_lines(answer))


def _lineage_lines(answer: Lineage) -> Iterator[str]:
    subject = answer.organisations[0]
    yield join_parts(
        f"{subject.names[-1].name} ({answer.code})",
        tr("từ ngày {day}", day=subject.from_day),
        subject.to_day and tr("kết thúc hoạt động sau ngày {day}", day=subject.to_day),
        between=", ",
    )
    for name in subject.names[1:]:
        yield "    " + tr("mang tên {name} từ ngày {day}", name=name.name, day=name.from_day)
    sides = (tr("Tiền thân"), answer.predecessors), (tr("Kế thừa"), answer.successors)
    for title, steps in sides:
        yield f"{title}:" if steps else tr("{title}: chưa ghi nhận", title=title)
        for step in steps:
            yield "    " * step.distance + join_parts(
                f"{step.predecessor_name} ({step.predecessor}) → "
                f"{step.successor_name} ({step.successor})",
                step.part and tr("phần: {part}", part=step.part),
                tr("từ ngày {day}", day=step.from_day),
                tr("theo {document}", document=step.document.printed)
                + source_suffix(None, step.positions),
                between=", ",
            )
    for organisation in answer.organisations:
        if organisation.open:
            yield tr(
                "Còn để mở ở {name} ({code}):",
                name=organisation.names[-1].name,
                code=organisation.code,
            )
        yield from (f"    {in_chosen_language(matter.says)}" for matter in organisation.open)


@app.command("leadership")
def leadership_command(
    cluster: Annotated[str, typer.Argument(metavar="CỤM", help="Mã cụm, khối.")],
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
) -> None:
    """Ai làm cụm trưởng, cụm phó khi nào; luân phiên, những ngày khuyết, ủy quyền."""
    with reading_ledger() as ledger:
        answer = leadership(
            ledger, cluster, as_of=parse_as_of(as_of), valid_on=option_date(valid_on)
        )
        rotates = rules_for_wording(ledger).asks_for("cluster.rotation")
    end_with_json(answer, wanted=json)
    say_lines(_leadership_lines(answer, rotates=rotates))


def _leadership_lines(answer: ClusterLeadership, *, rotates: bool) -> Iterator[str]:
    yield f"{answer.name} ({answer.cluster})"
    yield ""
    for term in answer.terms:
        holder = join_parts(
            f"{code_name(term.role, VIET_LEADS)}: {term.name} ({term.unit})",
            term.season and tr("năm thi đua {season}", season=term.season),
            in_chosen_language(viet_days(term.from_day, term.to_day)),
            between=", ",
        )
        yield join_parts(
            holder + source_suffix(None, [term.assigned]),
            term.meeting and tr("giới thiệu tại cuộc họp {meeting}", meeting=term.meeting),
            term.again and rotates and tr("lần thứ hai liên tiếp, không luân phiên"),
        )
        if term.ended_early:
            ending = tr("kết thúc sớm") + source_suffix(None, filter(None, [term.ended]))
            yield f"    {ending}: {term.reason or tr('lý do đã bị xóa')}"
        if term.left_on:
            yield "    " + tr("đơn vị rời cụm, khối sau ngày {day}", day=term.left_on)
    for gap in answer.vacancies:
        yield tr(
            "Khuyết {role} của năm thi đua {season} {days}", role=code_name(gap.role, VIET_LEADS),
            season=gap.season, days=viet_days(gap.from_day, gap.to_day),
        )  # fmt: skip
    for acting in answer.delegations:
        delegation = tr(
            "Ủy quyền: {head} cho {deputy} {days}", head=f"{acting.head_name} ({acting.head})",
            deputy=f"{acting.deputy_name} ({acting.deputy})",
            days=viet_days(acting.from_day, acting.to_day),
        )  # fmt: skip
        yield join_parts(
            join_parts(delegation, acting.ended_early and tr("kết thúc sớm"), between=", ")
            + f": {acting.scope}",
            acting.acts and tr("chỉ các việc {acts}", acts=acting.acts),
            tr("theo {document}", document=acting.document.printed)
            + source_suffix(None, [acting.granted]),
            between=", ",
        )
    yield from ("", recorded_up_to(answer))
