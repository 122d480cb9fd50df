"""Commands on reprimands: each document's status, and its effect if it also lowered an award.

A reprimand ("paper") is an official criticism that costs a unit points; reprimands arrive
in batches. A "double effect" arises if the council also lowers the unit's award for it.
"""

from collections.abc import Iterator
from enum import StrEnum
from typing import Annotated

import typer

from ledger.aggregates.reprimand import ReprimandKind
from ledger.cli.console import end_with_json, tr
from ledger.cli.inspecting.wording import (
    AnswerFormatter,
    code_name,
    criterion_code_text,
    day_text,
    document_text,
    join_parts,
    points,
    source_suffix,
)
from ledger.cli.opening import (
    AsOf,
    Json,
    Season,
    Unit,
    ValidOn,
    option_date,
    parse_as_of,
    reading_ledger,
)
from ledger.cli.screen import say_lines
from ledger.kernel.chosen_language import in_chosen_language
from ledger.kernel.code_names import names_of
from ledger.projections.reprimand_account import DEDUCTED_BY
from ledger.questions.scoring.double_effect import DoubleEffect, double_effect
from ledger.questions.scoring.reprimand_states import STATES, TURNS, PlaceTold, ReprimandTold
from ledger.questions.scoring.reprimands import reprimands
from ledger.rulebook.unitemised import group_of_rest


class ShortcomingChoice(StrEnum):
    """The shortcoming that the council would find."""

    LIMITATION = "LIMITATION"
    PUBLIC_INDIGNATION = "PUBLIC_INDIGNATION"


app = typer.Typer()


@app.command("reprimands")
def reprimands_command(
    season: Season,
    cluster: Annotated[str | None, typer.Option(help="Chỉ một cụm, khối.")] = None,
    unit: Annotated[str | None, typer.Option(help="Chỉ một đơn vị.")] = None,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
) -> None:
    """Văn bản phê bình, nhắc nhở của năm: đã áp dụng, thu hồi chưa, ai phải xử lý."""
    with reading_ledger() as ledger:
        answer = reprimands(
            ledger,
            season,
            cluster=cluster,
            unit=unit,
            as_of=parse_as_of(as_of),
            valid_on=option_date(valid_on),
        )
        end_with_json(answer, wanted=json)
        words = AnswerFormatter(ledger, answer, season)
        title = tr(
            "Văn bản phê bình, nhắc nhở năm {season}, tính theo từng đơn vị: {count}",
            season=season,
            count=len(answer.papers),
        )
        papers = (line for paper in answer.papers for line in _paper_lines(words, paper, season))
        say_lines([title, "", *papers, "", *words.footer_lines()])


def _paper_lines(words: AnswerFormatter, paper: ReprimandTold, season: str) -> Iterator[str]:
    """Yield a reprimand's state for one unit, and its details below that."""
    issue_day = day_text(paper.document.date) if paper.document.date else "—"
    yield f"· {issue_day}  {words.name(paper.unit)} ({paper.unit}), " + join_parts(
        f"{document_text(paper.document)}: {code_name(paper.state, STATES)}",
        paper.turn and tr("{body} xử lý", body=code_name(paper.turn, TURNS)),
    )
    yield from (f"    {detail}" for detail in _details(paper, season))


def _details(paper: ReprimandTold, season: str) -> Iterator[str]:
    yield join_parts(
        code_name(paper.kind, names_of(ReprimandKind)),
        _reprimand_reference(paper, season) + source_suffix(None, [paper.forwarded]),
        paper.belongs_to != season
        and tr(
            "thuộc năm {season}" if paper.belongs_to else "thuộc năm chưa mở",
            season=paper.belongs_to,
        ),
    )
    if paper.duplicate_of:
        yield tr("trùng với {place}", place=_reprimand_reference(paper.duplicate_of, season))
    if paper.lines:
        yield in_chosen_language(paper.cost_text)
    if application := paper.application:
        author = join_parts(
            code_name(application.by, DEDUCTED_BY),
            application.by_note and tr("theo ghi chú"),
            between=", ",
        )
        for line in application.lines:
            # A self-score sets a criterion's first points, so none were recorded before it.
            before = "" if application.by == "UNIT" else f"{points(line.before)} → "
            code = criterion_code_text(group_of_rest(line.criterion) or line.criterion)
            yield (
                f"{code}: {before}{points(line.after)}; "
                f"{author}{source_suffix(None, [application.position])}"
            )
    for repeat in paper.repeated:
        yield join_parts(
            tr("trừ điểm thêm lần nữa") + source_suffix(None, [repeat.position]),
            repeat.given_back and tr("đã trả lại điểm") + source_suffix(None, [repeat.given_back]),
        )
    if paper.withdrawal:
        yield join_parts(
            tr("văn bản đã thu hồi") + source_suffix(None, [paper.withdrawal]),
            paper.answer and tr("đã xử lý điểm") + source_suffix(None, [paper.answer]),
        )


def _reprimand_reference(place: PlaceTold, season: str) -> str:
    """Return the batch and document codes by which commands refer to a reprimand."""
    return tr(
        "đợt {batch}, mã {code}" if place.season == season
        else "đợt {batch} của năm {season}, mã {code}",
        batch=place.batch, season=place.season, code=place.code,
    )  # fmt: skip


@app.command("double-effect")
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
    with reading_ledger() as ledger:
        answer = double_effect(
            ledger,
            season,
            unit,
            batch,
            document,
            batch_season=batch_season,
            shortcoming=shortcoming.value,
            as_of=parse_as_of(as_of),
            valid_on=option_date(valid_on),
        )
        end_with_json(answer, wanted=json)
        say_lines(_double_effect_lines(AnswerFormatter(ledger, answer, season), answer))


def _double_effect_lines(words: AnswerFormatter, answer: DoubleEffect) -> Iterator[str]:
    """Yield what a finding would add, the reprimand, and each award without and with it."""
    yield f"{in_chosen_language(answer.says)}."
    yield from _paper_lines(words, answer.paper, answer.season)
    if answer.findings:
        yield tr("Đã có kết luận dẫn văn bản này") + source_suffix(None, answer.findings)
    yield ""
    for now, with_finding in zip(answer.before.verdicts, answer.after.verdicts, strict=True):
        yield tr(
            "Nếu đề nghị {award}, được xét: {before} → {after}",
            award=words.award_name(now.requested),
            before=words.award_name(now.award),
            after=words.award_name(with_finding.award),
        )
    yield from words.footer_lines()
