"""The command `outcomes`: who gained and who lost, and by which papers."""

from typing import Annotated

import typer

from ledger.cli.console import end_with_json, say
from ledger.cli.opening import AsOf, Json, Season, ValidOn, day, moment, opened
from ledger.cli.score_brief import source_said
from ledger.cli.screen import All, ShortAnswer
from ledger.kernel.values import viet_day
from ledger.ledger import Ledger
from ledger.questions.answer import EventTold, Moment
from ledger.questions.awarding.outcome_changes import (
    BASELINES,
    OutcomeChanges,
    SeasonOutcomes,
    moved_said,
    outcome_changes,
    winners_and_losers,
)
from ledger.questions.awarding.outcomes import BaselineKind
from ledger.questions.inspecting.attribution import with_objections
from ledger.questions.organising.directory import names_in_season
from ledger.questions.plain_words import for_officials


def register(app: typer.Typer) -> None:
    """Add the command."""
    app.command("outcomes")(outcomes_command)


def outcomes_command(
    season: Season,
    cluster: Annotated[str | None, typer.Option("--cluster", help="Mã cụm, khối.")] = None,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
    *,
    since: Annotated[
        BaselineKind | None,
        typer.Option(
            case_sensitive=False,
            metavar="MỐC",
            help="Bản rút gọn so với lúc có điểm lần đầu (FIRST_SCORE), thông báo kết quả (NOTICE)"
            " hay thống nhất điểm (AGREEMENT).",
        ),
    ] = None,
    whole: All = False,
) -> None:
    """Ai được, ai mất khen thưởng, xếp loại, do việc nào."""
    at, on = moment(as_of), day(valid_on)
    with opened() as ledger:
        if not json:
            asked = SeasonOutcomes(ledger, season, at, on, cluster)
            short = _short_outcomes(ledger, asked, at, since or "FIRST_SCORE")
            short.end_on_a_terminal(whole=whole)
            if since and not whole:
                short.say(title="")
                return
        answer = outcome_changes(ledger, season, as_of=at, valid_on=on, cluster=cluster)
    end_with_json(answer, wanted=json)
    say("\n".join([*short.head, ""]))
    _say_every_act(answer)
    short.say()


def _short_outcomes(
    ledger: Ledger, asked: SeasonOutcomes, as_of: Moment, since: BaselineKind
) -> ShortAnswer:
    """Return who gained and who lost: before, now, and every cause with its author."""
    names = names_in_season(ledger, asked.season, as_of, asked.answer.valid_on)
    objections = with_objections(ledger, asked.answer).contested
    moved, rows = asked.rows(asked.moved(since)), []
    effects = asked.table(moved).lines(names)
    for rank, (row, effect) in enumerate(zip(moved, effects, strict=True), start=1):
        lines = [f"{rank}. {effect}"]
        for act in row.deciding:
            for event in act.telling:
                about = f"{names[rival]}: " if (rival := act.rival(event)) else ""
                says = for_officials(event.says, names, about=[row.cluster])
                source = source_said(ledger, names, event, objections)
                lines.append(f"   · {about}{says} — {source}")
            lines.append(f"     {act.claim.says}.")
        rows.append("\n".join(lines))
    head = [moved_said(len(rows), since), for_officials(winners_and_losers(moved), names)]
    return ShortAnswer([*filter(None, head)], rows, noun="đơn vị")


def _say_every_act(answer: OutcomeChanges) -> None:
    say(f"Năm {answer.season}, so với mọi mốc: {len(answer.units)} đơn vị có kết quả khác trước")
    for unit in answer.units:
        say(f"{unit.name} ({unit.unit})")
        for one in unit.comparisons:
            differs = "; ".join(difference.says for difference in one.differences)
            say(f"  So với lúc {BASELINES[one.baseline]} (sự kiện số {one.position}): {differs}")
            for cause in one.causes:
                for event in cause.telling:
                    say(f"    Việc quyết định: số {_act_said(event, cause.rival(event))}")
                say(f"      {cause.claim.says}")
        for act in unit.acts:
            reasons = {None, ""}
            for event in act.telling:
                about = "".join(event.stream.split("/")[2:3]) if not act.own else ""
                say(f"    Số {_act_said(event, act.rival(event) or about)}")
                if event.reason not in reasons:
                    say(f"      Lý do: {event.reason}")
                reasons.add(event.reason)
            say(f"      Hệ quả: {act.effect}")


def _act_said(event: EventTold, rival: str) -> str:
    by = f"{event.author.role_name}, {event.author.body}"
    by += " (Thường trực ghi thay)" if event.represented else ""
    return f"{event.position}, {viet_day(event.on)}, {by}: {rival and f'{rival}: '}{event.says}"
