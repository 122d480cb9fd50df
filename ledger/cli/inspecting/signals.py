"""`thidua signals`: list what an inspector should check in a season.

A "signal" is a suspicious pattern in the ledger, not a proven violation. A "matter" groups
all signals and other remarks about the same thing; its `lead` is the most important one.
"""

from collections.abc import Iterator, Sequence
from typing import Annotated

import typer

from ledger.cli.console import end_with_json, tr
from ledger.cli.inspecting.wording import AnswerFormatter, code_name, join_parts, source_suffix
from ledger.cli.opening import AsOf, Json, Season, ValidOn, option_date, parse_as_of, reading_ledger
from ledger.cli.screen import All, ShortAnswer
from ledger.inspection.scrutiny.matters import SeasonMatter, matters_heading, season_matters
from ledger.inspection.signals.query import SignalsView, signals, signals_of_preview
from ledger.inspection.signals.view import STRENGTHS, SignalView
from ledger.kernel.bilingual import join_messages
from ledger.kernel.chosen_language import in_chosen_language
from ledger.kernel.events import AnyRecorded
from ledger.ledger import Ledger

app = typer.Typer()


@app.command("signals")
def signals_command(
    season: Season,
    cluster: Annotated[str | None, typer.Option("--cluster", help="Mã cụm, khối.")] = None,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
    whole: All = False,
) -> None:
    """Những dấu hiệu nên kiểm tra trong năm, quan trọng nhất xếp trước."""
    point = parse_as_of(as_of)
    on = option_date(valid_on)
    with reading_ledger() as ledger:
        answer = signals(ledger, season, as_of=point, valid_on=on, cluster=cluster)
        end_with_json(answer, wanted=json)
        matters = season_matters(ledger, season, point, on).listed(cluster)
        layout = _layout(AnswerFormatter(ledger, answer, season), answer, matters, whole=whole)
        layout.print(whole=whole)


def foreseen_signal_lines(ledger: Ledger, events: Sequence[AnyRecorded]) -> Iterator[str]:
    """Yield a line for each strong signal that the events of a dry run would raise."""
    for signal in signals_of_preview(ledger, events):
        says = in_chosen_language(signal.says)
        yield tr("Sổ sẽ nêu dấu hiệu mạnh: {signal}", signal=says)


def _layout(
    words: AnswerFormatter, answer: SignalsView, matters: list[SeasonMatter], *, whole: bool
) -> ShortAnswer:
    """Return the list of matters; with `whole`, also every signal and its innocent explanation."""
    rows = [
        join_messages(
            "", [f"{rank}. ", join_messages("\n   ", _matter_lines(words, matter, show_all=whole))]
        )
        for rank, matter in enumerate(matters, start=1)
    ]
    keys = {signal.key for matter in matters for signal in matter.results_from("signal")}
    if whole and (others := [signal for signal in answer.signals if signal.key not in keys]):
        heading = tr("Dấu hiệu khác: {count}", count=len(others))
        rows.append(join_messages("\n", ["", heading]) if rows else heading)
        rows += (join_messages("\n", _signal_lines(words, signal)) for signal in others)
    scope = join_parts(
        answer.cluster and words.name(answer.cluster),
        tr(
            "Năm {season}, xét ngày {day}; số dấu hiệu: {count}",
            season=answer.season,
            day=answer.on,
            count=len(answer.signals),
        ),
        between=". ",
    )
    caveat = tr(
        "Việc cần xem chưa phải là kết luận vi phạm."
        if matters
        else "Sổ chỉ xét được những gì đã ghi."
    )
    head = [matters_heading(len(matters)), scope, words.regulation_line()]
    foot = [caveat, *words.footer_lines()]
    return ShortAnswer(head, rows, foot, noun=tr("việc cần xem"), abridged=bool(answer.signals))


def _matter_lines(words: AnswerFormatter, matter: SeasonMatter, *, show_all: bool) -> Iterator[str]:
    lead = matter.lead
    positions = [lead.item.position] if lead.source == "cancellation" else lead.item.positions
    says = words.sentence(matter.says, matter.cluster)
    yield f"{in_chosen_language(lead.title)}: {says}{_reference_suffix(lead.units, positions)}"
    if effect := matter.effect_line(words.names):
        yield words.sentence(effect, matter.cluster)
    if not show_all:
        return
    if lead.source == "signal":
        yield from _assessment(words, lead.item, with_stake=not lead.item.table)
    for signal in matter.results_from("signal"):
        if signal is not lead.item:
            yield from _signal_lines(words, signal)


def _signal_lines(words: AnswerFormatter, signal: SignalView) -> Iterator[str]:
    says = words.sentence(signal.says, signal.cluster)
    yield (
        f"· {in_chosen_language(signal.title)}: {says}"
        f"{_reference_suffix(signal.units, signal.positions)}"
    )
    yield from (f"  {line}" for line in _assessment(words, signal))


def _reference_suffix(units: Sequence[str], positions: Sequence[int]) -> str:
    """Return a suffix with unit codes and event positions, to use in follow-up commands."""
    codes = f" [{', '.join(units)}]" if units else ""
    return codes + source_suffix(None, positions)


def _assessment(
    words: AnswerFormatter, signal: SignalView, *, with_stake: bool = True
) -> Iterator[str]:
    """Yield what a signal puts at stake, its strength, and a possible innocent explanation."""
    if with_stake and signal.at_stake:
        yield f"{words.sentence(signal.at_stake, signal.cluster).removesuffix('.')}."
    yield tr(
        "Dấu hiệu {strength}. Có thể có lý do chính đáng: {explanation}",
        strength=code_name(signal.strength, STRENGTHS),
        explanation=signal.rule_out,
    )
