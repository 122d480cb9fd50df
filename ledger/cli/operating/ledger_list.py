"""`thidua ledgers list`: the state of each ledger."""

from collections.abc import Iterator
from datetime import UTC, datetime

import typer

from ledger.cli.console import say
from ledger.cli.operating.each_ledger import (
    Names,
    chosen_names,
    existing_register,
    report_failures,
)
from ledger.kernel.bilingual import join_messages
from ledger.kernel.values import viet_moment
from ledger.operations.hosting.operator_tasks import REMEDIES, needs_of
from ledger.operations.hosting.outcomes import LastRun
from ledger.operations.hosting.state import STAGES, LedgerState, states_of

commands = typer.Typer()


@commands.command("list")
def list_command(names: Names = None) -> None:
    """Liệt kê các sổ: tình trạng, lần sao lưu, kiểm chứng và làm chứng gần nhất."""
    with existing_register() as register:
        ledger_names = chosen_names(register, names)
        failures = []
        for state in states_of(register, ledger_names):
            say(join_messages("\n    ", _lines(state)))
            needs = [*needs_of(state, datetime.now(UTC))]
            for need in needs:
                if not (remedy := REMEDIES[need.kind]).is_grave:
                    cause = f": {need.says}" if need.kind == "REPORTS_STALE" else ""
                    say(f"    CHÚ Ý: {remedy.says}{cause}")
            if any(REMEDIES[need.kind].is_grave for need in needs):
                failures.append(state.name)
    report_failures(ledger_names, failures)


def _lines(state: LedgerState) -> Iterator[str]:
    yield "  ".join(filter(None, (state.name, state.address, state.stage and STAGES[state.stage])))
    yield from (f"LỖI: {fault}" for fault in state.faults)
    witness = "chưa có"
    if cosigner := state.last_witness:
        witness_name = "tại chỗ" if cosigner.here else cosigner.called or cosigner.name
        witness = f"{viet_moment(cosigner.at)}, {witness_name}"
    yield (
        f"sao lưu: {_describe_run(state.last_backup)} · "
        f"kiểm chứng: {_describe_run(state.last_verification)} · "
        f"làm chứng: {witness}"
    )


def _describe_run(outcome: LastRun | None) -> str:
    if outcome is None:
        return "chưa có"
    if outcome.good:
        return viet_moment(outcome.at)
    before = f"; lần tốt gần nhất {viet_moment(outcome.last_good)}" if outcome.last_good else ""
    return f"LỖI lúc {viet_moment(outcome.at)} ({outcome.says}{before})"
