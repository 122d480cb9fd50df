"""The command that lists award candidates, their progress, and what breaks the rules."""

import typer

from ledger.aggregates.award.procedure import FILE_STATES
from ledger.cli.console import say, say_json
from ledger.cli.in_english.asking import end_in_english, opened_for
from ledger.cli.opening import AsOf, Json, Season, ValidOn, day, moment
from ledger.cli.screen import All
from ledger.cli.standings import say_regulation
from ledger.kernel.values import viet, viet_day
from ledger.questions.awarding.award_register import (
    AwardTold,
    QuotaTold,
    award_register,
)
from ledger.questions.awarding.award_words import AWARDS


def register(app: typer.Typer) -> None:
    """Add the command."""
    app.command("awards")(awards_command)


def awards_command(
    season: Season,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
    *,
    whole: All = False,
) -> None:
    """Sổ khen thưởng của năm: số lượng, từng đơn vị được đề nghị gì, đến đâu, trái quy định gì."""
    with opened_for(season) as ledger:
        answer = award_register(ledger, season, as_of=moment(as_of), valid_on=day(valid_on))
        end_in_english(ledger, answer, json=json, whole=whole)
        rules = ledger.regulations.by_id(answer.regulation)
        if json:
            say_json(answer)
            return
        from ledger.cli import briefs  # noqa: PLC0415 — slow to load

        short = briefs.short_awards(ledger, answer, moment(as_of))
    short.end_on_a_terminal(whole=whole)
    say(f"Sổ khen thưởng năm {season}, đến sự kiện số {answer.as_of.position}")
    say_regulation(rules, answer.regulation_status)
    if answer.guidance:
        last = answer.guidance.dossier_deadline
        by = f"; hồ sơ gửi chậm nhất {viet_day(last)}" if last else ""
        say(f"Hướng dẫn hằng năm: {answer.guidance.document.printed}{by}")
    for quota in answer.structure:
        say(_quota(quota))
    for award in answer.awards:
        say(_award(award))
        for found in award.faults:
            where = ", ".join(map(str, found.positions)) or "—"
            say(f"    {found.says} ({rules.cited(found.clause)}; sự kiện {where})")
        for says in award.remarks:
            say(f"    {says}")
    short.say()


def _name(row: QuotaTold | AwardTold) -> str:
    return row.level_name or AWARDS[row.level]


def _quota(quota: QuotaTold) -> str:
    room = "không nêu số lượng" if quota.quota is None else f"số lượng {quota.quota}"
    over = f", vượt {quota.over}" if quota.over else ""
    tied = f"; {quota.tie_says}: {', '.join(quota.order or quota.tied)}" if quota.tied else ""
    return (
        f"{quota.cluster:<9} {_name(quota):<21} {room}: suy tôn {quota.nominated}, "
        f"đề nghị {quota.proposed}, đã tặng {quota.granted}{over}{tied}"
    )


def _award(award: AwardTold) -> str:
    flagged = "; cần xem xét lại" if award.review_flagged else ""
    late = ", muộn" if award.file_late else ""
    file = f"; hồ sơ {FILE_STATES[award.file]}{late}" if award.file else ""
    then = ""
    if award.points_moved and award.points_then_on:
        since = f" từ ngày {viet_day(award.points_on)}" if award.points_on else ""
        since = "" if award.only_corrected else since
        went_by = award.corrected.says if award.corrected else viet(award.points_then)
        then = f"{since} (khi xét ngày {viet_day(award.points_then_on)}: {went_by})"
    return (
        f"{award.unit:<9} {_name(award):<21} {award.status_name}, "
        f"{viet(award.points)} điểm{then}{file}{flagged}"
    )
