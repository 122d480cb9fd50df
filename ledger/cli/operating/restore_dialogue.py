"""The interactive prompts of `thidua restore`, and the commands to print when it cannot ask.

A restored ledger may lack events that its transparency log has signed. It can record again
only after an administrator begins a "successor log". `owner` is the database owner's URL.
"""

import shlex
from contextlib import closing, suppress
from datetime import datetime
from pathlib import Path

import typer

from ledger import demo
from ledger.accounts.local_accounts import local_accounts, normalised_login, person_by_code_or_login
from ledger.acts.administering.log import administrators
from ledger.aggregates.log import SuccessorBegun
from ledger.cli.console import say, tr
from ledger.cli.language import is_english
from ledger.cli.operating.first_sign_in import how_to_sign_in
from ledger.cli.operating.log import say_new_key, say_succession
from ledger.cli.pasting import pasteable_command, program_name
from ledger.english.phrases import phrase
from ledger.kernel.actors import Actor
from ledger.kernel.bilingual import as_layout, join_messages
from ledger.kernel.chosen_language import as_recorded
from ledger.kernel.system_errors import path_exists
from ledger.kernel.values import DocumentRef
from ledger.operations.bootstrap import addresses, keyring, open_ledger
from ledger.operations.hosting.listing import LISTING
from ledger.operations.successor_log import begin_successor_log
from ledger.settings import Settings, office_data_directory

LOST_KEY_COMMAND = "log succeed --lost-key"
_REASON = phrase("Phục hồi sổ từ bản sao lưu")
_NO_PAPER = phrase("Bản sao lưu, không có văn bản riêng")
_YES_NO_ANSWERS = dict.fromkeys(("có", "co", "c", "yes", "y"), True)
_YES_NO_ANSWERS |= dict.fromkeys(("không", "khong", "k", "no", "n"), False)


def ask_restore_location(settings: Settings) -> Settings:
    """Return the settings to restore with; if they name no location, ask which one to use.

    `thidua start` looks in the office's data directory, which is not the default one.
    """
    has_own_data = settings.database_url is not None or "data" in settings.model_fields_set
    if has_own_data or not _ask_yes_no(tr("Đây là sổ của cơ quan, vẫn mở bằng «thidua start»?")):
        return settings
    return settings.model_copy(update={"data": office_data_directory()})


def ask_keys() -> Path | None:
    """Prompt for the folder of saved keys, which may be shell-quoted; None if they are lost."""
    while True:
        answer = _ask(tr("Thư mục khóa (keys) đã cất riêng nằm ở đâu? (Mất hẳn thì gõ «mất»)"))
        if normalised_login(answer) in {"mất", "mat", "lost"}:
            return None
        readings = [answer]
        with suppress(ValueError):
            readings.append(" ".join(shlex.split(answer)))
        for reading in readings:
            with suppress(RuntimeError):  # an unknown ~user
                if (folder := Path(reading).expanduser()).is_dir():
                    return folder
        say(tr("Không có thư mục đó. Hãy gõ lại, hoặc bấm Ctrl+C để thôi."))


def offer_successor_log(
    settings: Settings, owner: str, made_at: datetime, *, lost_key: bool = False
) -> None:
    """Say what may be lost, and begin the successor log if an administrator agrees.

    Otherwise print the command that begins it later.
    """
    say(
        as_layout(
            tr(
                "\nNhững gì ghi sau {at} không có trong bản này: phải ghi lại theo văn bản, trước "
                "hết là các lệnh xóa theo luật.\nSổ chỉ được ghi ở một nơi. Nếu chỉ thử phục "
                "hồi, hoặc máy cũ còn chạy được (khi đó dùng «thidua backup TỆP --move» ở máy "
                "cũ), hãy trả lời «không».",
                at=made_at,
            )
        )
    )
    admins = _administrators(owner)
    receipt = None
    try:
        if not admins or not _ask_yes_no(tr("Từ nay ghi tiếp sổ ở máy này?")):
            return
        admin = _ask_who(admins)
        reason = _ask(tr("Vì sao phải phục hồi?"), as_recorded(_REASON))
        paper = DocumentRef(printed=_ask(tr("Theo văn bản nào?"), as_recorded(_NO_PAPER)))
        with addresses(settings, there=True) as urls:
            keys = keyring(settings)
            receipt = begin_successor_log(
                settings, urls, keys, by=admin, reason=reason, document=paper, lost_key=lost_key
            )
    finally:
        if receipt is None:
            retry_hint = tr("Chạy lại lệnh vừa rồi để trả lời lại.")
            say(as_layout(f"\n{tr('Sổ đã phục hồi nhưng chưa ghi tiếp được.')} {retry_hint}"))
            say(next_command(settings, owner, LOST_KEY_COMMAND if lost_key else "log succeed"))
    position = next(e.position for e in receipt.events if isinstance(e.facts, SuccessorBegun))
    say("")
    say(tr("Đã ghi việc mở nhật ký mới, người làm và lý do: sự kiện số {at}.", at=position))
    say_succession(receipt)
    say_new_key(settings, lost_key=lost_key)
    say(as_layout(tr("\nSổ đã ghi tiếp được. {how}", how=how_to_open(settings, owner))))


def how_to_open(settings: Settings, owner: str) -> str:
    """Return how to sign in to and serve a restored ledger; for an embedded one, its folder."""
    with closing(open_ledger(owner, None, pool=1)) as ledger:
        verb = "serve" if demo.seed_state(ledger) in {"BEGUN", "TOLD"} else "start"  # serve a demo
        lines = how_to_sign_in(ledger, settings)
    if settings.database_url:
        return join_messages("\n", [*lines, phrase("Hãy mở lại dịch vụ.")])
    is_usual = settings.data == office_data_directory()
    aside = "" if is_usual else phrase(", nên phải gõ cả THIDUA_DATA")
    place = phrase("Sổ nằm trong {folder}{aside}. Mở sổ bằng:", folder=settings.data, aside=aside)
    return join_messages("\n", [*lines, place, f"  {_command(settings, verb)}"])


def next_command(settings: Settings, owner: str, command: str = "log succeed") -> str:
    """Return the command that lets the ledger record again, in full, for each administrator."""
    actors = [f"{login}:{admin.body}:ADMIN" for admin, login in _administrators(owner).items()]
    language = ["--lang", "en"] if is_english() else []
    words = [*language, *command.split()]
    grounds = "--reason", as_recorded(_REASON), "--document", as_recorded(_NO_PAPER)
    heading = phrase("Lệnh để ghi tiếp (sửa lý do, văn bản cho đúng):")
    actors = actors or [tr("NGƯỜI:CƠ_QUAN:ADMIN")]
    return join_messages(
        "\n  ", [heading, *(_command(settings, *words, "--as", a, *grounds) for a in actors)]
    )


def _administrators(owner: str) -> dict[Actor, str]:
    """Map today's administrators to a name that `--as` accepts: their login, else their code."""
    with closing(open_ledger(owner, None, pool=1)) as ledger:
        logins = {
            person: account.name
            for person, account in local_accounts(ledger).items()
            if account.name and person_by_code_or_login(ledger, account.name) == person
        }
        return {admin: logins.get(admin.person, admin.person) for admin in administrators(ledger)}


def _ask_who(admins: dict[Actor, str]) -> Actor:
    while True:
        say(tr("Người quản trị của sổ: {logins}.", logins=[*dict.fromkeys(admins.values())]))
        answer = normalised_login(_ask(tr("Tên đăng nhập của bạn?")))
        for admin, login in admins.items():
            if answer == normalised_login(login):
                return admin
        say(tr("Đó không phải tên đăng nhập của một người quản trị."))


def _command(settings: Settings, *words: str) -> str:
    """Return a shell command for the ledger in `settings`, whatever the environment names."""
    if path_exists(settings.data / LISTING):  # one of several ledgers hosted together
        return pasteable_command(*words, ledger=settings.data.name)
    if settings.database_url is None and settings.data == office_data_directory():
        return f"{program_name()} {'' if words == ('start',) else '--office '}{shlex.join(words)}"
    return pasteable_command(*words, data=None if settings.database_url else settings.data)


def _ask_yes_no(question: str) -> bool:
    while True:
        answer = normalised_login(_ask(f"{question} ({tr('có/không')})"))
        if answer in _YES_NO_ANSWERS:
            return _YES_NO_ANSWERS[answer]
        say(tr("Hãy gõ «có» hoặc «không»."))


def _ask(question: str, default: str = "") -> str:
    with suppress(ImportError):
        import readline  # noqa: PLC0415 — importing it gives `input` the arrow keys

        readline.set_auto_history(False)
        for setting in ("input-meta on", "output-meta on", "convert-meta off"):
            readline.parse_and_bind(f"set {setting}")  # Vietnamese letters in any locale
    prompt = f"{question} (Enter: «{default}») " if default else f"{question} "
    while True:
        try:
            if (answer := input(prompt).strip() or default) and answer.isprintable():
                return answer
        except EOFError:
            raise typer.Abort from None
