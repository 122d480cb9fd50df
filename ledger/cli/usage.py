"""Show help pages and usage errors wholly in the chosen language, Vietnamese or English.

Typer ("the library") writes its part in English, while our help texts are in Vietnamese. So one of
the two parts must always be translated.
"""

import sys
from collections.abc import Sequence
from contextlib import AbstractContextManager
from typing import Any

import typer
from pydantic import ValidationError
from typer.core import TyperGroup

from ledger.cli.language import is_english
from ledger.kernel import patterns as re
from ledger.kernel.bilingual import english_of
from ledger.kernel.json_input import in_vietnamese

_Formatter: Any = typer.Context.formatter_class
_HEADINGS = {"Arguments": "Tham số", "Options": "Tùy chọn", "Commands": "Lệnh"}
_HELP_TRANSLATIONS = (
    (r"Show this message and exit\.", "In trang này."),
    (r"\[(.*)\brequired\]$", r"[\1bắt buộc]"),
    (r"\[default: ", "[bỏ trống là "),
)
_USAGE_PLACEHOLDERS = (("[OPTIONS]", "[TÙY CHỌN]"), ("COMMAND [ARGS]...", "LỆNH [THAM SỐ]…"))
_ERROR_TRANSLATIONS = (
    (r"^Invalid value for (.+?): ", r"\1: "),
    (r"^Invalid value: ", ""),
    (r"Value error, '(.+?)' is not one of (.+)\.$", r"«\1» không được nhận; được nhận: \2"),
    (r"Value error, '(.+?)' does not match .+$", r"«\1» không phải ngày có thật dạng 2024-12-31"),
    (r"Missing argument (.+?)\.?$", r"thiếu \1"),
    (r"Missing option (.+?)\.?$", r"thiếu tùy chọn \1"),
    (r"Missing command\.$", "thiếu tên lệnh"),
    (r"No such option: ", "không có tùy chọn "),
    (r" \(Possible options: (.+)\)$", r"; gần giống: \1"),
    (r"No such command ('.+?')\.", r"không có lệnh \1"),
    (r" Did you mean (.+)\?$", r"; gần giống: \1"),
    (r"Option (.+?) requires an argument\.$", r"tùy chọn \1 cần một giá trị"),
    (r"Option (.+?) does not take a value\.$", r"tùy chọn \1 không nhận giá trị"),
    (r"Got unexpected extra argument(?:s|\(s\))? \((.+)\)$", r"thừa \1"),
    (r"(?i:file|directory|dir|path) ('.+?') does not exist\.$", r"không có \1"),
    (r"(?i:file|directory|dir|path) ('.+?') is a file\.$", r"\1 là tệp, không phải thư mục"),
    (r"(?i:file|directory|dir|path) ('.+?') is a directory\.$", r"\1 là thư mục, không phải tệp"),
    (r"(?i:file|directory|dir|path) ('.+?') is not readable\.$", r"không có quyền đọc \1"),
)
"""The library's messages, and their Vietnamese versions."""


class _VietnameseFormatter(_Formatter):  # type: ignore[misc] # the library does not say what it is
    """Writes a command's help page with the library's English words put into Vietnamese."""

    def write_usage(self, prog: str, args: str = "", prefix: str | None = None) -> None:
        """Write how the command is called."""
        for english, vietnamese in _USAGE_PLACEHOLDERS:
            args = args.replace(english, vietnamese)
        super().write_usage(prog, args, prefix or "Cách dùng: ")

    def section(self, name: str) -> AbstractContextManager[None]:
        """Begin a section of the page."""
        context: AbstractContextManager[None] = super().section(_HEADINGS.get(name, name))
        return context

    def write_dl(self, rows: Sequence[tuple[str, str]], *args: int, **kwargs: int) -> None:
        """Write a list of arguments or options with their descriptions."""
        super().write_dl(
            [(name, _translate(says, _HELP_TRANSLATIONS)) for name, says in rows], *args, **kwargs
        )


class LocalisedContext(typer.Context):
    """The context of a command whose help is in the chosen language."""

    def make_formatter(self) -> Any:  # noqa: ANN401 — the library does not export its type
        """Return what writes the help, after translating our part or the library's."""
        if is_english():
            translate_help_to_english(self.command)
        else:
            self.formatter_class = _VietnameseFormatter
        return super().make_formatter()


class LocalisedGroup(TyperGroup):
    """A group of commands whose help is in the chosen language."""

    context_class = LocalisedContext

    def format_commands(self, ctx: Any, formatter: Any) -> None:  # noqa: ANN401 — not exported
        """List the commands, each with its whole first sentence."""
        for command in self.commands.values():
            command.short_help = command.get_short_help_str(sys.maxsize)
        super().format_commands(ctx, formatter)


def translate_help_to_english(command: Any) -> None:  # noqa: ANN401 — the library does not export its type
    """Translate the help of a command, of its parameters and of the commands under it."""
    from ledger.english.descriptions import translate_description  # noqa: PLC0415 — only English help needs it

    for part in (command, *command.params):
        for attribute in ("help", "epilog", "metavar"):
            if text := getattr(part, attribute, None):
                setattr(part, attribute, translate_description(text))
    for subcommand in getattr(command, "commands", {}).values():
        translate_help_to_english(subcommand)


def usage_error(error: Any) -> str:  # noqa: ANN401 — the library does not export its type
    """Return how a command is used, and what was wrong with its usage."""
    usage = f"{error.ctx.get_usage()}\n" if error.ctx else ""  # translates the arguments' names
    says = str(error.format_message())
    if error.ctx and says == error.ctx.get_help():
        return says  # a command group was called without a command
    if getattr(error, "option_name", None) == "--lang" and error.ctx and error.ctx.parent:
        return "--lang đứng trước tên lệnh / --lang goes before the command: thidua --lang en …"
    if is_english():
        if english := english_of(error.message):
            says = says.replace(error.message, english)
        return f"{usage}Error: {says}"
    if isinstance(error.__cause__, ValidationError):
        (detail, *_) = error.__cause__.errors(include_url=False)
        if detail["type"] != "value_error":
            says = says.replace(error.message, in_vietnamese(detail))
    return f"{usage}Lỗi: {_translate(says, _ERROR_TRANSLATIONS)}"


def _translate(says: str, words: Sequence[tuple[str, str]]) -> str:
    for english, vietnamese in words:
        says = re.sub(english, vietnamese, says)
    return says
