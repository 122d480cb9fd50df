"""Open the ledger for a command, and parse the options that such commands share."""

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import date, datetime
from typing import Annotated

import typer

from ledger.cli.console import UNKNOWN_OUTCOME_NOTE, say, tr
from ledger.kernel.actors import Actor, Role
from ledger.kernel.bilingual import both, extend_message
from ledger.kernel.chosen_language import in_chosen_language
from ledger.kernel.json_input import printable_excerpt
from ledger.kernel.refusals import Invalid, LedgerError, MissingCode, Unknown
from ledger.ledger import DATABASE_AWAY, Ledger
from ledger.operations.bootstrap.opening import configured
from ledger.questions import cuts
from ledger.questions.organising.clauses import cite_refusal
from ledger.settings import Settings

Json = Annotated[bool, typer.Option("--json", help="In đúng nội dung mà đường dẫn API trả về.")]
As = Annotated[
    str,
    typer.Option("--as", help="Người làm: NGƯỜI:ĐƠN_VỊ:VAI_TRÒ; NGƯỜI là mã hoặc tên đăng nhập."),
]
AsOf = Annotated[
    str | None,
    typer.Option(
        "--as-of",
        help="Đã ghi đến đâu: một vị trí, một ngày như 20/12/2024, hoặc một thời điểm RFC 3339.",
    ),
]
ValidOn = Annotated[
    datetime | None,
    typer.Option("--valid-on", formats=["%Y-%m-%d"], help="Chỉ tính các việc đến hết ngày này."),
]
Season = Annotated[str, typer.Argument(metavar="NĂM", help="Mã năm thi đua.")]
Unit = Annotated[str, typer.Argument(metavar="ĐƠN_VỊ", help="Mã đơn vị.")]
Cluster = Annotated[str, typer.Argument(metavar="CỤM", help="Mã cụm, khối.")]


_MAX_CODES_LISTED = 20
_MOMENTS = (
    "--as-of takes a position such as 125, a day such as 2024-12-20, or a time such as "
    "2024-12-20T08:00:00+07:00, in the years 2000 to 2100"
)


@contextmanager
def reading_ledger(*, rehearsing: bool = False) -> Iterator[Ledger]:
    """Yield the configured ledger for reading or, with `rehearsing`, for dry runs of commands."""
    with configured(Settings()) as ledger, _citing_refusals(ledger):
        if not ledger.journal.head()[0]:
            say(tr("sổ còn trống: chưa ghi sự kiện nào"), err=True)
        if not rehearsing:  # the cache would not know of the rehearsed events
            ledger.cache.refresh()
        try:
            yield ledger
        except Unknown as unknown:
            if unknown.missing_code:
                unknown.tell(
                    [unknown.errors[0]._replace(says=_with_codes(ledger, unknown.missing_code))]
                )
            raise


def _with_codes(ledger: Ledger, sought: MissingCode) -> str:
    """Return a "not found" message with the known codes, suggesting one in another case."""
    known_codes = sorted(
        stream.removeprefix(sought.prefix) for stream in ledger.journal.streams(sought.prefix)
    )
    if not known_codes or sought.code in known_codes:
        return sought.says
    codes = ", ".join(known_codes[:_MAX_CODES_LISTED]) + (
        ", …" if len(known_codes) > _MAX_CODES_LISTED else ""
    )
    says = extend_message(
        sought.says, after=both(f"; mã hiện có: {codes}", f"Known codes: {codes}.")
    )
    near_matches = (code for code in known_codes if code.casefold() == sought.code.casefold())
    if similar := next(near_matches, None):
        return extend_message(
            says, after=both(f"; có phải là {similar}?", f"Did you mean {similar}?")
        )
    return says


@contextmanager
def recording_ledger(
    *, as_owner: bool = False, recovers: bool = False, advice: str = UNKNOWN_OUTCOME_NOTE
) -> Iterator[Ledger]:
    """Yield the configured ledger for writing, as the service's database role or as the owner.

    `recovers` allows announcing a signing key that the ledger does not know. `advice` is added
    as a note to disk and database errors. Raises LedgerBehind, before anything is written, if
    the ledger lacks events that were signed or witnessed.
    """
    with configured(Settings(), write=True, as_owner=as_owner, recovers=recovers) as ledger:
        try:
            with _citing_refusals(ledger):
                yield ledger
        except (OSError, *DATABASE_AWAY) as error:
            error.add_note(advice)
            raise


@contextmanager
def _citing_refusals(ledger: Ledger) -> Iterator[None]:
    """Look up the clauses of a refusal while the ledger is still open."""
    try:
        yield
    except LedgerError as answer:
        cite_refusal(ledger, answer)
        raise


def parse_as_of(option: str | None) -> int | datetime | None:
    """Return the position or time in `--as-of`; BadParameter says what is accepted."""
    if option is None:
        return None
    try:
        return cuts.parse_moment(option)
    except Invalid as invalid:
        says = in_chosen_language(both(invalid.says, _MOMENTS))
        raise typer.BadParameter(f"«{printable_excerpt(option)}»: {says}") from None


def option_date(option: datetime | None) -> date | None:
    """Return the date of a date option."""
    return option.date() if option else None


def parse_actor(option: str, ledger: Ledger | None = None) -> Actor:
    """Parse `--as PERSON:BODY:ROLE`; with `ledger`, PERSON may be a login name.

    Raises BadParameter if the option is malformed.
    """
    from ledger.accounts.local_accounts import person_by_code_or_login  # noqa: PLC0415 — it loads acts

    parts = option.rsplit(":", 2)
    roles = [role.value for role in Role]
    if len(parts) != 3 or parts[2] not in roles:  # noqa: PLR2004 — person, body, role
        says = both(
            f"«{option}» phải có dạng NGƯỜI:ĐƠN_VỊ:VAI_TRÒ, "
            f"vai trò là một trong {', '.join(roles)}",
            f"«{option}» must be PERSON:BODY:ROLE. The roles are {', '.join(roles)}.",
        )
        raise typer.BadParameter(says)
    person = person_by_code_or_login(ledger, parts[0]) if ledger else parts[0]
    return Actor(person=person, body=parts[1], role=Role(parts[2]))
