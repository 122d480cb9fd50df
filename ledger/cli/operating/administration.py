"""Commands for the owner of the database and the operator of the service.

`migrate` upgrades the schema, `erasure reapply` repeats all lawful erasures, `init` founds an empty
ledger, and `appoint-admin` appoints an administrator when no existing one can. `start` serves an
office's real ledger, `serve` also loads the demo into a new one, and `token` prints demo tokens.

`demo.seed_state` is EMPTY, BEGUN (part of the demo is loaded), TOLD (all of it) or OTHER (other
data). The file `FIRST_START` marks a real ledger that awaits its first administrator.
"""

import sys
from contextlib import closing, suppress
from datetime import datetime
from shlex import quote
from typing import Annotated

import typer

from ledger import demo
from ledger.accounts.local_accounts import LOCAL
from ledger.acts.correcting.copied_texts import missed_copy_warnings
from ledger.aggregates.body import BodyKind
from ledger.aggregates.council import Level
from ledger.cli.console import say
from ledger.cli.opening import option_date, recording_ledger
from ledger.cli.operating.first_sign_in import address_lines, how_to_sign_in
from ledger.cli.pasting import pasteable_command
from ledger.cli.progress_bar import progress_bar
from ledger.cli.writing import name_and_value, role
from ledger.demo.seeding import fraction_loaded
from ledger.english.phrases import phrase
from ledger.importing.season_files import init
from ledger.importing.season_files.founding import appoint_administrator
from ledger.journal.erasure import reapply_erasures
from ledger.kernel.bilingual import both, join_messages, prefer_english
from ledger.kernel.values import DocumentRef
from ledger.ledger import DATABASE_AWAY, Ledger
from ledger.operations.bootstrap import (
    Addresses,
    CannotRun,
    addresses,
    keyring,
    open_ledger,
    owner_address,
    promises,
    upgrade,
)
from ledger.operations.bootstrap.keys import has_brought_keys
from ledger.operations.bootstrap.opening import configured
from ledger.operations.database_checks import is_office, refuse_hosting_settings
from ledger.operations.first_start.address import forget_used_address, new_address
from ledger.proofs.signing.keys import origin_of
from ledger.questions.organising.accounts import started_by_page
from ledger.settings import FIRST_START, Settings, office_data_directory

erasure = typer.Typer(help="Lệnh xóa theo luật.", no_args_is_help=True)
_WORKER = (sys.executable, "-m", "ledger.cli.worker")
app = typer.Typer()
app.add_typer(erasure, name="erasure")


@app.command("migrate")
def migrate_command(
    new_password: Annotated[
        bool,
        typer.Option(
            "--new-password",
            help="Đặt mật khẩu mới cho vai trò của dịch vụ; dịch vụ đang chạy không phải dừng.",
        ),
    ] = False,
) -> None:
    """Đưa cơ sở dữ liệu lên cấu trúc mới nhất (theo địa chỉ của chủ sở hữu)."""
    settings = Settings()
    with owner_address(settings) as owner:
        ran = upgrade(owner, settings, new_password=new_password)
    if new_password:
        say("đã đặt mật khẩu mới cho vai trò của dịch vụ")
    for name in ran:
        say(name)
    say("cơ sở dữ liệu đã ở cấu trúc mới nhất")


@erasure.command("reapply")
def erasure_reapply() -> None:
    """Thi hành lại mọi lệnh xóa, khóa và viết lại các bảng (theo địa chỉ của chủ sở hữu)."""
    with addresses(Settings(), there=True) as urls:
        say("viết lại các bảng có thể có tên người; bảng đang viết bị khóa cả đọc và ghi", err=True)
        warnings = list[str]()
        counts = reapply_erasures(urls.owner, warnings.append)
        with closing(open_ledger(urls.owner, None, pool=1)) as ledger:
            for says in missed_copy_warnings(ledger):
                say(says)
    say(f"đã xóa lại {counts.parts} phần nội dung của sự kiện và {counts.names} tên người")
    if counts.accounts:
        say(f"đã xóa lại {counts.accounts} tài khoản đăng nhập")
    say(
        "nhật ký WAL còn giữ phần đã xóa đến khi bị ghi đè, thường là trước khi ghi thêm đủ "
        "max_wal_size (mặc định 1 GB); sổ ít việc thì có thể mất nhiều năm",
        err=True,
    )
    if warnings:
        raise CannotRun(warnings[0])


@app.command("init")
def init_command(  # noqa: PLR0913, PLR0917 — its options
    who: Annotated[str, typer.Argument(metavar="NGƯỜI:CƠ_QUAN")],
    council: Annotated[str, typer.Option(help="Mã hội đồng.")] = "HDTDKT",
    name: Annotated[str | None, typer.Option(help="Tên hội đồng.")] = None,
    from_day: Annotated[
        datetime | None, typer.Option("--from", formats=["%Y-%m-%d"], help="Từ ngày nào.")
    ] = None,
    level: Annotated[
        Level, typer.Option(help="Cấp: COMMUNE (xã, phường), CITY (tỉnh), DISTRICT (huyện cũ).")
    ] = "DISTRICT",
    body_name: Annotated[str | None, typer.Option(help="Tên cơ quan thường trực.")] = None,
    clerk: Annotated[bool, typer.Option("--clerk", help="Người đó làm cả Thường trực.")] = False,
    others: Annotated[
        list[str] | None,
        typer.Option("--body", metavar="LOẠI=TÊN", help="Cơ quan khác, như OFFICE=Văn phòng."),
    ] = None,
    kept_from: Annotated[
        datetime | None,
        typer.Option(
            formats=["%Y-%m-%d"],
            help="Dùng sổ từ ngày nào; việc hết hạn trước đó mà chưa ghi không tính là quá hạn.",
        ),
    ] = None,
) -> None:
    """Mở sổ cái trống: hội đồng, cơ quan thường trực và người quản trị đầu tiên."""
    person, body = _person_of_body(who)
    bodies = dict(map(name_and_value, others or ()))  # other organisations' names, by kind
    has_unknown_or_repeated_kind = len(bodies.keys() & {*BodyKind}) != len(others or ())
    if has_unknown_or_repeated_kind:
        raise typer.BadParameter(
            both(
                f"--body nhận mỗi loại một lần: {', '.join(BodyKind)}",
                f"--body takes each kind once: {', '.join(BodyKind)}",
            )
        )
    with recording_ledger(as_owner=True) as ledger:
        receipt = init(
            ledger,
            person=person,
            body=body,
            council=council,
            council_name=name,
            body_name=body_name,
            level=level,
            from_day=option_date(from_day),
            is_clerk=clerk,
            bodies=bodies,
            kept_from=option_date(kept_from),
        )
        signing_in = how_to_sign_in(ledger, Settings())
    vietnamese = "sổ cái đã mở từ trước" if receipt.again else "đã mở sổ cái"
    says = f"{vietnamese}: {len(receipt.events)} sự kiện; {person} là quản trị của {body}"
    english = "was founded before" if receipt.again else "is founded"
    say(both(says, f"The ledger {english}; {person} is the administrator of {body}."))
    for line in signing_in:
        say(line)


@role.command("appoint-admin")
def appoint_command(
    who: Annotated[str, typer.Argument(metavar="NGƯỜI:CƠ_QUAN")],
    reason: Annotated[str, typer.Option(help="Vì sao không người quản trị nào giao được.")],
    document: Annotated[str | None, typer.Option(help="Theo văn bản nào, như in trên đó.")] = None,
) -> None:
    """Chỉ định người quản trị mới (theo địa chỉ của chủ sở hữu); sổ ghi lại việc này."""
    person, body = _person_of_body(who)
    paper = DocumentRef(printed=document) if document else None
    with recording_ledger(as_owner=True) as ledger:
        receipt = appoint_administrator(
            ledger, person=person, body=body, reason=reason, document=paper
        )
    event = receipt.events[0].position
    say(
        phrase(
            "sự kiện số {event}: từ hôm nay {person} là quản trị của {body}",
            event=event, person=person, body=body,
        )
    )  # fmt: skip
    _say_how_to_enter(person, body)


def _person_of_body(argument: str) -> tuple[str, str]:
    person, sign, body = argument.partition(":")
    if not sign or not person or not body:
        raise typer.BadParameter(
            both(f"«{argument}» phải có dạng NGƯỜI:CƠ_QUAN", f"«{argument}» must be PERSON:BODY.")
        )
    return person, body


def _say_how_to_enter(person: str, body: str) -> None:
    inviting = pasteable_command("account", "invite", person, "--as", f"{person}:{body}:ADMIN")
    say(
        both(
            f"để người đó đăng nhập trên trang web: {inviting}",
            f"To let that person sign in to the web pages: {inviting}",
        )
    )


@app.command("start")
def start_command() -> None:
    """Chạy sổ riêng của cơ quan, tách khỏi mùa mẫu; lần đầu in một địa chỉ để mở sổ."""
    from api.main import serve  # noqa: PLC0415 — only this command needs the web

    configured_settings = Settings()
    has_own_data = (
        configured_settings.database_url is not None
        or "data" in configured_settings.model_fields_set
    )
    data = configured_settings.data if has_own_data else office_data_directory()
    settings = configured_settings.model_copy(
        update={"data": data, "demo": False, "issuer": configured_settings.issuer or LOCAL}
    )
    # With an issuer or a public address no other command creates an embedded database.
    creating = settings.model_copy(update={"issuer": None, "public_url": None})
    with configured(creating, as_owner=True) as ledger:
        seed_state = demo.seed_state(ledger)
    if seed_state in {"BEGUN", "TOLD"}:  # real data must not be mixed with the demo's
        raise CannotRun(
            "sổ này có mùa mẫu nên không dùng cho dữ liệu thật được: hãy bỏ THIDUA_DATA và "
            "DATABASE_URL, hoặc cho chúng trỏ tới một nơi còn trống"
        )
    if seed_state == "EMPTY":
        (data / FIRST_START).touch(0o600)

    def greeting(ledger: Ledger) -> str:
        """Say where to sign in, or give the one-time URL at which an empty ledger is founded."""
        command = f"THIDUA_DATA={quote(str(data))} thidua" if has_own_data else "thidua --office"
        data_hint = f"Dữ liệu nằm trong {data}; lệnh khác cho sổ này bắt đầu bằng «{command}»."
        last_position, _ = ledger.journal.head()
        if last_position:
            forget_used_address(ledger, data)
            usual = [f"Mở {settings.address} trong trình duyệt để đăng nhập."]
            return join_messages("\n", [*(address_lines(ledger, settings) or usual), data_hint])
        return (
            "Sổ còn trống. Mở địa chỉ sau trong trình duyệt để lập sổ. Địa chỉ dùng một lần; đừng "
            f"đưa cho ai:\n\n    {settings.address}{new_address(data)}\n\n{data_hint}"
        )

    raise typer.Exit(serve(settings, greet=greeting, worker=_WORKER))


@app.command("serve")
def serve_command() -> None:
    """Chạy sổ cái tại HOST:PORT; thư mục mới và không có DATABASE_URL thì nạp mùa mẫu trước."""
    from api.main import serve  # noqa: PLC0415 — only this command needs the web

    settings = Settings()

    def fill(addresses: Addresses, ledger: Ledger) -> None:
        """Load or resume the demo data, unless this ledger is meant for real use."""
        forget_used_address(ledger, settings.data)
        if not _should_load_demo(settings, ledger):
            return
        owner = open_ledger(addresses.owner, keyring(settings), pool=2, promises=promises(settings))
        label = both("Đang nạp dữ liệu mẫu", "Loading the demo")
        if not sys.stderr.isatty():
            say(label, err=True)  # the service's log explains the wait
        with closing(owner), progress_bar(label) as show:
            demo.seed(ledger, owner, lambda day: show(fraction_loaded(ledger, day), 1))

    raise typer.Exit(serve(settings, fill, _greeting, demo.has_only_demo_data, _WORKER))


def _should_load_demo(settings: Settings, ledger: Ledger) -> bool:
    """Return whether to load or resume the demo; if only existing keys prevent it, say so."""
    if settings.database_url is not None and not settings.demo:
        return False  # an external database gets the demo only on request
    seed_state = demo.seed_state(ledger)
    ledger_origins = {origin_of(app_key) for app_key in keyring(settings).known_app_keys()}
    if seed_state != "EMPTY":
        return seed_state == "BEGUN"  # an interrupted load goes on
    if is_office(settings, ledger_origins):
        return False
    if has_brought_keys(settings):  # they may be an office's real keys
        say(
            both(
                "Không nạp mùa mẫu vì ở đây có sẵn khóa ký, có thể là của cơ quan. Muốn xem mùa "
                "mẫu, hãy dùng một thư mục dữ liệu mới (THIDUA_DATA), không kèm khóa.",
                "The demo is not loaded, because this directory has signing keys. For the "
                "demo, set THIDUA_DATA to a new directory.",
            ),
            err=True,
        )
        return False
    return True


def _greeting(ledger: Ledger) -> str:
    """Return the start-up message on how to sign in, with a one-time URL if no admin can."""
    seed_state = demo.seed_state(ledger)
    if seed_state == "EMPTY":
        return both(
            "Sổ trống: chưa có sự kiện nào. Mở sổ mới bằng «thidua init»; phục hồi một sổ đã có "
            "thì dừng dịch vụ rồi chạy «thidua restore».",
            "The ledger is empty. Fill it with «thidua load», or found it with «thidua init». To "
            "restore a backup, stop the service and run «thidua restore».",
        )
    settings = Settings()
    first_sign_in = address_lines(ledger, settings)
    if first_sign_in or seed_state != "TOLD":
        address = settings.public_url or both("địa chỉ trên", "the address above")
        usual = both(
            f"Mở {address} trong trình duyệt để đăng nhập.",
            f"Open {prefer_english(address)} in a browser to sign in.",
        )
        programs = both(
            "Chương trình gọi API với khóa ghi sổ hoặc thẻ truy cập (Authorization: Bearer …) và "
            "Acting-As: ĐƠN_VỊ:VAI_TRÒ.",
            "Programs send an acting pass or a token (Authorization: Bearer …), and Acting-As: "
            "BODY:ROLE.",
        )
        return join_messages("\n", [*(first_sign_in or [usual]), programs])
    return both(
        "Mở địa chỉ trên trong trình duyệt để xem dữ liệu mẫu. Dừng bằng Ctrl+C.\n"
        "Gọi API như một người mẫu: «thidua token p-pa», xem docs/programmer/api.md.",
        "Open the address above in a browser to see the demo. Stop with Ctrl+C.\n"
        "To call the API as a demo person: «thidua token p-pa»; see docs/programmer/api.md.",
    )


@app.command("token")
def token_command(
    person: Annotated[str, typer.Argument(metavar="NGƯỜI")],
    others: Annotated[
        list[str] | None, typer.Argument(metavar="NGƯỜI", help="Thêm người: mỗi thẻ một dòng.")
    ] = None,
) -> None:
    """In một thẻ truy cập của bản trình diễn cho một người."""
    from api.main import DEMO_ONLY, demo_token  # noqa: PLC0415 — only this needs the web

    settings = Settings()
    refuse_hosting_settings(settings)
    tokens = [demo_token(settings, holder) for holder in (person, *(others or ()))]
    is_office_ledger = has_real_data = False
    if not settings.demo:
        is_office_ledger = (settings.data / FIRST_START).exists()
        # A token can be made before there is a ledger.
        with suppress(CannotRun, *DATABASE_AWAY), configured(settings) as ledger:
            is_office_ledger = is_office_ledger or started_by_page(ledger)  # founded in a browser
            has_real_data = demo.seed_state(ledger) not in {"EMPTY", "BEGUN", "TOLD"}
    if is_office_ledger or (has_real_data and settings.public_url):  # in real use: no demo tokens
        raise CannotRun(DEMO_ONLY)
    if has_real_data:  # `thidua serve` on this machine takes the token, `thidua start` does not
        say(DEMO_ONLY, err=True)
    say(join_messages("\n", tokens))
