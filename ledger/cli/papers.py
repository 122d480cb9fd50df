"""Commands on reprimands: each document's status, and its effect if it also lowered an award."""

from enum import StrEnum
from typing import Annotated

import typer

from ledger.cli.console import end_with_json, say
from ledger.cli.opening import AsOf, Json, Season, Unit, ValidOn, day, moment, opened
from ledger.kernel.values import viet, viet_day
from ledger.projections.reprimand_account import DEDUCTED_BY
from ledger.questions.scoring.double_effect import double_effect
from ledger.questions.scoring.reprimand_states import STATES, TURNS, ReprimandTold
from ledger.questions.scoring.reprimands import reprimands
from ledger.rulebook.unitemised import code_shown


class ShortcomingChoice(StrEnum):
    """The shortcoming that the council would find."""

    LIMITATION = "LIMITATION"
    PUBLIC_INDIGNATION = "PUBLIC_INDIGNATION"


def register(app: typer.Typer) -> None:
    """Add the commands."""
    app.command("reprimands")(reprimands_command)
    app.command("double-effect")(double_effect_command)


def reprimands_command(
    season: Season,
    cluster: Annotated[str | None, typer.Option(help="Chỉ một cụm, khối.")] = None,
    unit: Annotated[str | None, typer.Option(help="Chỉ một đơn vị.")] = None,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
) -> None:
    """Văn bản phê bình, nhắc nhở của năm: đã áp dụng, thu hồi chưa, ai phải xử lý."""
    with opened() as ledger:
        answer = reprimands(
            ledger,
            season,
            cluster=cluster,
            unit=unit,
            as_of=moment(as_of),
            valid_on=day(valid_on),
        )
    end_with_json(answer, wanted=json)
    say(f"Văn bản phê bình, nhắc nhở năm {season}, đến sự kiện số {answer.as_of.position}")
    for paper in answer.papers:
        _say_paper(paper, season)


def _say_paper(paper: ReprimandTold, season: str) -> None:
    issued = viet_day(paper.document.date) if paper.document.date else "—"
    turn = f"; {TURNS[paper.turn]} xử lý" if paper.turn else ""
    say(f"{issued}  {paper.unit:<14}{paper.document.printed}: {STATES[paper.state]}{turn}")
    away = f", thuộc năm {paper.belongs_to or 'chưa mở'}" if paper.belongs_to != season else ""
    say(f"             đợt {paper.season}/{paper.batch}, mã {paper.code}{away}")
    if paper.duplicate_of:
        first = paper.duplicate_of
        say(f"             trùng với mã {first.code}, đợt {first.season}/{first.batch}")
    if paper.lines:
        say(f"             {paper.cost}")
    if applied := paper.application:
        for line in applied.lines:
            # A self-score sets a criterion's first points, so none were recorded before it.
            was = "tự chấm" if applied.by == "UNIT" else f"{viet(line.before)} →"
            moved = f"{was} {viet(line.after)}"
            by = DEDUCTED_BY[applied.by] + ", theo ghi chú" * applied.by_note
            code = code_shown(line.criterion) or "tổng điểm"
            say(f"             {code}: {moved} (số {applied.position}, {by})")
    for again in paper.repeated:
        back = f", đã trả lại tại số {again.given_back}" if again.given_back else ""
        say(f"             trừ điểm thêm lần nữa tại số {again.position}{back}")
    if paper.withdrawal:
        answered = f", đã xử lý điểm tại số {paper.answer}" if paper.answer else ""
        say(f"             thu hồi tại số {paper.withdrawal}{answered}")


def double_effect_command(  # noqa: PLR0913, PLR0917 — each is a parameter of the command
    season: Season,
    unit: Unit,
    batch: Annotated[str, typer.Argument(metavar="ĐỢT", help="Đợt chuyển văn bản.")],
    document: Annotated[str, typer.Argument(metavar="MÃ_VĂN_BẢN", help="Mã trong đợt.")],
    batch_season: Annotated[str | None, typer.Option(help="Năm thi đua của đợt.")] = None,
    shortcoming: Annotated[
        ShortcomingChoice, typer.Option(help="Loại kết luận.")
    ] = ShortcomingChoice.LIMITATION,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
) -> None:
    """Một văn bản đã trừ điểm mà còn hạ mức khen thưởng thì sao; không ghi gì."""
    with opened() as ledger:
        answer = double_effect(
            ledger,
            season,
            unit,
            batch,
            document,
            batch_season=batch_season,
            shortcoming=shortcoming.value,
            as_of=moment(as_of),
            valid_on=day(valid_on),
        )
        name = ledger.regulations.by_id(answer.before.regulation).award_label
    end_with_json(answer, wanted=json)
    say(f"{answer.says}.")
    for position in answer.applications:
        say(f"    trừ điểm tại sự kiện số {position}")
    for position in answer.findings:
        say(f"    đã có kết luận dẫn văn bản này tại sự kiện số {position}")
    for was, would in zip(answer.before.verdicts, answer.after.verdicts, strict=True):
        moved = " → ".join(name(v.award) if v.award else "không xét" for v in (was, would))
        say(f"    đề nghị {name(was.requested)}: {moved}")
