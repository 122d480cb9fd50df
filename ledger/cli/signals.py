"""The command that lists what an inspector should look at in a season."""

from typing import Annotated

import typer

from ledger.audit.signals.query import signals
from ledger.audit.signals.view import STRENGTHS
from ledger.cli.console import say, say_json
from ledger.cli.opening import (
    AsOf,
    Json,
    Season,
    ValidOn,
    day,
    moment,
    opened,
)
from ledger.cli.screen import All
from ledger.cli.standings import say_regulation
from ledger.kernel.values import viet_day

SECRET_BYTES = 32


def register(app: typer.Typer) -> None:
    """Add the command."""
    app.command("signals")(signals_command)


def signals_command(
    season: Season,
    cluster: Annotated[str | None, typer.Option("--cluster", help="Mã cụm, khối.")] = None,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
    *,
    whole: All = False,
) -> None:
    """Những dấu hiệu nên kiểm tra trong năm, quan trọng nhất xếp trước."""
    at, on = moment(as_of), day(valid_on)
    with opened() as ledger:
        answer = signals(ledger, season, as_of=at, valid_on=on, cluster=cluster)
        rules = ledger.regulations.by_id(answer.regulation)
        if json:
            say_json(answer)
            return
        from ledger.cli import briefs  # noqa: PLC0415 — slow to load

        if not whole:
            short = briefs.short_signals(ledger, answer, at, cluster)
            short.end_on_a_terminal(whole=False)
            short.say(title="")
            return
    say(f"Năm {season}, xét ngày {viet_day(answer.on)}: {len(answer.signals)} dấu hiệu")
    say_regulation(rules, answer.regulation_status)
    for number, signal in enumerate(answer.signals, start=1):
        say(f"{number}. {signal.title} ({STRENGTHS[signal.strength]}): {signal.says}")
        stake = f"{signal.at_stake}. " if signal.at_stake else ""
        say(f"   {stake}Sự kiện: {', '.join(map(str, signal.positions))}")
        say(f"   Có thể có lý do chính đáng: {signal.rule_out}")
    say("Dấu hiệu không phải là kết luận; không có dấu hiệu cũng chưa chắc là không có sai sót.")
