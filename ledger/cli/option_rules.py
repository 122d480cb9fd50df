"""Refuse, before a command runs, every option that it would ignore.

A command with several modes reads only some options in each: `verify --quick` reads no `--pin`.
Such a command has rows here. An option is named as it is typed, an argument as the help shows it.
"""

from collections.abc import Iterator, Sequence
from typing import Any

import typer
from typer.core import TyperCommand

from ledger.cli.usage import LocalisedContext, LocalisedGroup
from ledger.kernel.bilingual import both

EXCLUDES = {
    "bundle": {"--made": "ĐƠN_VỊ --dispute --as --reason --without-reasons --key"},
    "calendar": {"--ics": "--json"},
    "check": {"--regulation": "--award"},
    "feed": {"--resume-file": "--resume", "--valid-on": "--after --limit --cursor --resume"},
    "findings": {"--cluster": "--unit"},
    "outcomes": {"--json": "--since"},
    "paper": {"--act": "--as-of --valid-on"},
    "restore": {"--check": "--complete --without-keys --keys"},
    "season sample": {"--flat": "--excel"},
    "signer": {"--successor": "--new --begin", "--new": "--begin"},
    "verify": {
        "GÓI": "--since --save --no-signatures --quick",
        "--quick": "--policy --pin --since --save --no-signatures",
        "--since": "--pin",  # an older checkpoint lies in the part that is not read
    },
    "witness": {"--clock-is-right": "--invite --logs", "--invite": "--logs"},
}
"""By command: an option, and those that cannot be given with it."""

ENABLES = {
    "check": {"--notes": "--replace"},
    "log clock": {"--as": "--reason --from --to"},
    "log succeed": {"--as": "--reason --document --seen --lost-key"},
    "paper": {"--act": "--as", "--as": "--act"},
    "repair": {"--accept-loss": "--reason"},
    "verify": {
        "GÓI": "--consistency --tsa --max-age --account",
        "--pin": "--consistency",
        "--save": "--replace",
    },
    "witness": {"--invite": "--called --independent"},
}
"""By command: an option, and those that can be given only with it."""


class StrictCommand(TyperCommand):
    """A command that enforces `EXCLUDES` and `ENABLES`, and refuses a repeated single option."""

    context_class = LocalisedContext

    def parse_args(self, ctx: Any, args: list[str]) -> list[str]:  # noqa: ANN401 — not exported
        """Parse the arguments. Raises BadParameter if one of them would have no effect."""
        values, _, parameters = self.make_parser(ctx).parse_args([*args])
        rest = super().parse_args(ctx, args)  # `--help` ends the program here
        given_parameters = [
            parameter for parameter in parameters if values[parameter.name or ""] is not None
        ]
        command = ctx.command_path.removeprefix(ctx.find_root().command_path).strip()
        for conflict in _conflicts(command, given_parameters):
            raise typer.BadParameter(conflict, ctx)
        return rest


def make_strict(app: typer.Typer) -> None:
    """Make every command of a program a `StrictCommand`, and every group a `LocalisedGroup`."""
    app.info.cls = LocalisedGroup
    for command in app.registered_commands:
        command.cls = StrictCommand
    for group in app.registered_groups:
        if group.typer_instance:
            make_strict(group.typer_instance)


def _conflicts(command: str, parameters: Sequence[Any]) -> Iterator[str]:
    """Yield what is wrong with `parameters`, which lists each one as often as it was given."""
    names = [
        param.opts[0] if param.opts[0][0] == "-" else (param.metavar or "").strip("[]")
        for param in parameters
    ]
    for name, parameter in zip(names, parameters, strict=True):
        if parameters.count(parameter) > 1 and not (parameter.multiple or parameter.is_flag):
            yield both(f"{name} chỉ nhận một giá trị", f"{name} takes only one value.")
        for mode, forbidden_names in EXCLUDES.get(command, {}).items():
            if name in forbidden_names.split() and mode in names:
                yield both(
                    f"{name} không dùng cùng {mode}",
                    f"{name} cannot be used with {_english(mode)}.",
                )
        for mode, dependent_names in ENABLES.get(command, {}).items():
            if name in dependent_names.split() and mode not in names:
                yield both(f"{name} chỉ dùng cùng {mode}", f"{name} needs {_english(mode)}.")


def _english(mode: str) -> str:
    return "a bundle" if mode == "GÓI" else mode
