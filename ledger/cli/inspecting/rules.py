"""Commands about the rules themselves: a clause, changed criteria, and a case without a ledger."""

from pathlib import Path
from typing import Annotated

import typer

from ledger.cli.console import content_of, end_with_json, exit_on_faults, say, tr
from ledger.cli.language import is_english
from ledger.cli.opening import (
    AsOf,
    Cluster,
    Json,
    Season,
    ValidOn,
    option_date,
    parse_as_of,
    reading_ledger,
)
from ledger.kernel.bilingual import as_layout
from ledger.kernel.chosen_language import in_chosen_language
from ledger.questions.organising.clauses import clause as clause_of
from ledger.questions.scoring.comparison import comparison
from ledger.rulebook.assessments import assess_input
from ledger.rulebook.regulation import DEFAULT, SHIPPED, regulation

app = typer.Typer()


@app.command("compare-criteria")
def compare_criteria_command(  # noqa: PLR0913, PLR0917 — each is an option
    season: Season,
    cluster: Cluster,
    group: Annotated[str, typer.Argument(metavar="NHÓM", help="Mã nhóm tiêu chí.")],
    earlier: Annotated[int, typer.Option("--from", min=1, help="Lần ban hành trước.")],
    later: Annotated[int, typer.Option("--to", min=1, help="Lần ban hành sau.")],
    from_season: Annotated[
        str | None, typer.Option(help="Năm của lần trước, nếu là năm khác.")
    ] = None,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
) -> None:
    """So sánh hai lần ban hành của một bộ tiêu chí: thêm, bỏ, đổi, chuyển chỗ."""
    with reading_ledger() as ledger:
        answer = comparison(
            ledger,
            (season, cluster, group),
            earlier,
            later,
            from_season=from_season,
            as_of=parse_as_of(as_of),
            valid_on=option_date(valid_on),
        )
    end_with_json(answer, wanted=json)
    versions = (
        tr("{criteria} lần {version}", criteria=origin.criteria, version=origin.version)
        for origin in (answer.before, answer.after)
    )
    say(" → ".join(versions))
    for field in answer.fields:
        say(f"  {in_chosen_language(field.says or '')}")
    for row in answer.rows:
        say(f"  {row.criterion:<12}{in_chosen_language(row.says)}")
    if not answer.rows:
        say(f"  {tr('không có tiêu chí nào khác')}")


@app.command("clause")
def clause_command(
    clause: Annotated[str, typer.Argument(metavar="ĐIỀU_KHOẢN")],
    under: Annotated[str, typer.Option("--regulation", help="Mã quy định.")] = DEFAULT,
    json: Json = False,
) -> None:
    """Nguyên văn một điều khoản của quy định."""
    if under in SHIPPED:
        answer = clause_of(clause, under)
    else:
        with reading_ledger() as ledger:
            answer = clause_of(clause, ledger.regulations.by_id(under))
    end_with_json(answer, wanted=json)
    if answer.source:
        say(tr("bản dựng của sổ cái, không phải văn bản; nguồn: {source}", source=answer.source))
    pointer = " (the Vietnamese original; docs/rules.md explains the rules in English)"
    say(answer.id + (pointer if is_english() and under in SHIPPED else ""))
    say(as_layout(f"{answer.label} {answer.text}".strip()))  # nothing of ours follows it


@app.command("assess")
def assess_command(
    file: Annotated[
        Path,
        typer.Argument(metavar="TỆP", allow_dash=True, help="Tệp JSON hoặc JSON Lines, hoặc -."),
    ],
    under: Annotated[
        str, typer.Option("--regulation", help="Mã quy định; quy định đã ban hành thì cần sổ cái.")
    ] = DEFAULT,
) -> None:
    """Tính điều kiện khen thưởng từ dữ kiện cho sẵn, không cần sổ cái."""
    content = content_of(file)
    if under in SHIPPED:
        rules = regulation(under)
    else:
        with reading_ledger() as ledger:
            rules = ledger.regulations.by_id(under)
    with exit_on_faults():
        answer = assess_input(content, name=str(file), under=rules)
    say(as_layout(answer), nl=False)  # JSON
