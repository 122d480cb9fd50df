"""After a restore, check whether the ledger is behind its log, and if so begin a successor log.

The transparency log is a signed Merkle tree of the events. A restored copy that lacks events
of that tree cannot extend it. Such a copy records `SuccessorBegun` and continues in a log with
another name (`origin`). After a planned move nothing is missing, and the old log continues.
Keepers are those who hold the log's checkpoints: signer, witnesses and published files.

The new log's directory is prepared before the event is recorded, and moved into place
afterwards. After a crash in between, the next start moves it.
"""

import shutil
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager, suppress
from datetime import datetime
from pathlib import Path
from statistics import median_low

from psycopg import Connection
from psycopg.rows import TupleRow

from ledger.acts.policy import LOG_SUCCEED, Scope, require
from ledger.aggregates.log import STREAM, Behind, Log
from ledger.english.phrases import phrase
from ledger.journal.checking.known_keys import KeyUnknown
from ledger.journal.event_rows import last_position
from ledger.journal.journal import Mandate, Receipt
from ledger.journal.log_history import log_state
from ledger.kernel import durable
from ledger.kernel.actors import Actor
from ledger.kernel.bilingual import both, extend_message, join_messages
from ledger.kernel.chosen_language import mark_untranslated, message_of
from ledger.kernel.events import Event
from ledger.kernel.refusals import LedgerError, Refused
from ledger.kernel.system_errors import is_there
from ledger.kernel.values import VIETNAM, DocumentRef
from ledger.ledger import Ledger
from ledger.log.alarm import Alarm, CannotRun
from ledger.log.beginning import HERE, first_policy, policy_file
from ledger.log.entry_checks import connect_to_journal
from ledger.log.feeder import UNTOLD
from ledger.log.guard import Keepers
from ledger.log.integrator import Elsewhere, hold_directory
from ledger.log.restored import restore_mark
from ledger.log.signer import SignerAway, SignerRefuses, SignerStateLost
from ledger.log.succession import (
    Keeps,
    behind_of,
    may_follow,
    name_of,
    prepare,
    prepared_directory,
    successor_name,
    take_place,
)
from ledger.log.tree_state import Growing, growing_file
from ledger.log.view import LogView
from ledger.operations.bootstrap import (
    Addresses,
    first_log,
    keepers,
    log_directory,
    log_view,
    open_ledger,
    promise_file,
)
from ledger.operations.bootstrap.keys import keys_on_trial
from ledger.operations.bootstrap.log import refuse_second_log
from ledger.proofs.merkle.checkpoint import Checkpoint
from ledger.proofs.merkle.keys import VerifierKey
from ledger.proofs.merkle.note import Note, open_note
from ledger.proofs.merkle.policy import Policy
from ledger.proofs.merkle.proofs import root_from_tiles
from ledger.proofs.merkle.reading import MerkleError, bytes_of
from ledger.proofs.signing.keys import APP, LOG, WITNESS, Keyring, KeyUnusable, SigningKey
from ledger.proofs.signing.promises import PromiseReader, Promises
from ledger.proofs.signing.signatures import verify
from ledger.settings import Settings

NOT_BEHIND = phrase(
    "sổ có đủ mọi sự kiện mà người ký, nhân chứng và người đọc đã thấy; nhật ký đang dùng đi tiếp "
    "được, không mở nhật ký mới. Có điểm kiểm lớn hơn còn giữ ở nơi khác thì đưa vào bằng --seen"
)

LOST_KEY = phrase(
    "Sổ phục hồi từ trước khi thay khóa: hãy chép lại khóa cũ (app-….key) vào thư mục khóa; khóa "
    "đó đã mất thì chạy lại kèm --lost-key"
)


def behind(
    settings: Settings,
    addresses: Addresses,
    keys: Keyring,
    seen_files: Sequence[Path] = (),
    *,
    keyless: bool = False,
) -> Behind | None:
    """Return what the ledger lacks compared with its log; None if the log can continue.

    `seen_files` are checkpoints that readers have stored. Raises OtherLedger if this is not an
    older copy but a different ledger, and CannotRun if the checkpoints cannot be read.
    """
    log_keepers = keepers(settings, keys)
    copy = restore_mark(first_log(settings))
    copied_at = (
        datetime.fromisoformat(copy.made_at).astimezone(VIETNAM).isoformat() if copy else None
    )
    with connect_to_journal(addresses.service) as connection:
        if not is_there(policy_file(log_keepers.view.directory)):
            log_keepers = log_keepers._replace(
                origin=log_state(connection).origin or log_keepers.origin
            )
        checkpoints = [
            *_keepers_checkpoints(log_keepers),
            *_readers_checkpoints(log_keepers, keys, seen_files),
            *_last_promise(settings, connection),
        ]
        file = growing_file(log_keepers.view.directory)
        if not is_there(file):
            return behind_of(
                connection,
                log_keepers.origin,
                checkpoints,
                0,
                log_keepers.view.tile,
                copied_at,
                keyless=keyless,
            )
        try:
            with closing(Growing(file)) as tree:
                read_tile = tree.over(log_keepers.view.tile)
                with suppress(MerkleError):  # tiles are gone
                    root = root_from_tiles(tree.size, read_tile)
                    checkpoints.append(Keeps("nhật ký tại đây", tree.size, root))
                return behind_of(
                    connection,
                    log_keepers.origin,
                    checkpoints,
                    tree.size,
                    read_tile,
                    copied_at,
                    keyless=keyless,
                )
        except Alarm as alarm:
            raise CannotRun(alarm.words) from None


def succeed(  # noqa: PLR0913 — each is a part of the act or its context
    settings: Settings,
    where: Addresses,
    keys: Keyring,
    *,
    by: Actor,
    reason: str | None,
    document: DocumentRef | None,
    seen: Sequence[Path] = (),
    log: str | None = None,
    lost_key: bool = False,
) -> Receipt:
    """Record that a successor log begins because the ledger is behind its log, and begin it.

    Until then nothing else can be recorded. `log` is the new log's public key if a remote signer
    has it. With `lost_key`, lost keys are replaced, and an application key that this copy does not
    accept announces itself.

    Raises Refused if the old log can continue or a reason is missing, NotAllowed if `by` may not
    do this, and CannotRun if the log is running or a key or the policy is missing. A refusal
    leaves no file behind.
    """
    first = first_log(settings)
    refuse_second_log(settings, where.service)
    if APP in keys.missing() and not lost_key:
        raise KeyUnusable(
            phrase(
                "hãy chép lại khóa vào {folder}; mất hẳn thì thêm --lost-key", folder=keys.folder
            )
        )
    with _lock_log(log_directory(settings)), keys_on_trial(keys), _draft_on_trial(first):
        lost_roles = lost_keys(settings, keys) if lost_key else set()
        replace_lost(keys, lost_roles)
        renewed_keys = _renewed_keys(keys) if lost_key else {}
        keyless = bool(renewed_keys or lost_roles - {APP})
        shortfall = behind(settings, where, keys, seen, keyless=keyless)
        if shortfall is None:
            raise Refused(NOT_BEHIND)
        origin = successor_name(
            shortfall.before, shortfall.position, bytes_of(shortfall.root, "gốc")
        )
        key = _key(settings, keys, origin, log)
        _prepare(settings, keys, key, new_witness=WITNESS in {*lost_roles, *renewed_keys})
        with closing(_open_for_successor(settings, where, keys, lost_key=lost_key)) as ledger:
            on, journal = ledger.today(), ledger.journal
            require(ledger, LOG_SUCCEED.says, None, LOG_SUCCEED.may, by, on, Scope())
            try:
                using = journal.app_key()
                app = keys.app().vkey
                due = journal.key_due()
                has_signed = journal.has_signed(app)
            except KeyUnknown as unknown:
                raise KeyUnusable(
                    extend_message(
                        message_of(unknown), after=join_messages("", [both(". ", ""), LOST_KEY])
                    )
                ) from None

            def decision(state: Log) -> list[Event]:
                vkey = key if isinstance(key, str) else key.vkey
                succession = state.succeed(
                    shortfall, origin=origin, log=vkey, document=document, reason=reason
                )
                if lost_key and not (keyless and keys.app().k == due):
                    return [
                        state.recover_key(
                            app, lost=due, document=document, reason=reason, has_signed=has_signed
                        ),
                        succession,
                    ]
                if using != app:  # the copy is older than the change of the key
                    return [
                        succession,
                        state.replace_key(
                            app,
                            signing=using,
                            document=document,
                            reason=reason,
                            has_signed=has_signed,
                        ),
                    ]
                return [succession]

            receipt = journal.decide(Log, STREAM, decision, under=Mandate(by=by, on=on))
        take_place(first, origin)
    if lost_key:
        keys.publish_app()
    for role, vkey in renewed_keys.items():
        durable.replace(keys.folder / f"{role}.vkey", f"{vkey}\n".encode())
    return receipt


def lost_keys(settings: Settings, keys: Keyring) -> set[str]:
    """Return which keys are missing here and do not belong to another machine."""
    policy = log_view(settings).policy()
    has_log = policy or settings.database_url is None or restore_mark(first_log(settings))
    is_needed = {
        APP: True,
        LOG: has_log and settings.signer is None,
        WITNESS: HERE in policy.witnesses if policy and settings.database_url else has_log,
    }
    return {role for role in keys.missing() if is_needed[role]}


def replace_lost(keys: Keyring, roles: set[str]) -> None:
    """Create keys in place of lost ones. Raises KeyUnusable if no old public key is left."""
    if roles and not keys.known_apps() and LOG in keys.missing():
        raise KeyUnusable(
            phrase(
                "cần khóa công khai cũ để kiểm chứng những gì đã ghi. Hãy chép phần sau «# "
                "thidua-app» trong chính sách đã trao cho người kiểm chứng vào tệp {file}.vkey rồi "
                "chạy lại",
                file=keys.folder / APP,
            )
        )
    if roles:
        keys.make(*roles)


def _renewed_keys(keys: Keyring) -> dict[str, str]:
    """Return the public keys of log and witness that their `.vkey` files do not have yet."""
    return {
        role: key().vkey
        for role, key in ((LOG, keys.log), (WITNESS, keys.witness))
        for file in keys.folder.glob(f"{role}.vkey")
        if role not in keys.missing() and file.read_text("utf-8").strip() != key().vkey
    }


@contextmanager
def _draft_on_trial(first: Path) -> Iterator[None]:
    """Delete the prepared log if the act that would begin it is refused."""
    try:
        yield
    except LedgerError, KeyUnusable, CannotRun:
        shutil.rmtree(prepared_directory(first), ignore_errors=True)
        raise


def _open_for_successor(
    settings: Settings, addresses: Addresses, keys: Keyring, *, lost_key: bool
) -> Ledger:
    """Return the ledger for recording, with promises written to the new log's journal."""
    return open_ledger(
        addresses.owner if lost_key else addresses.service,
        keys,
        pool=1,
        promises=Promises(prepared_directory(first_log(settings)) / "promises"),
        recovers=lost_key,
        former=True,
    )


def adopt(
    settings: Settings, addresses: Addresses, keys: Keyring, log: str | None = None
) -> str | None:
    """Begin here the newest log that the ledger recorded, and return its name; None if it exists.

    This is for a machine that runs the log if the act was recorded on another machine.
    """
    with connect_to_journal(addresses.service) as connection:
        origin = log_state(connection).origin
    if origin is None or name_of(log_directory(settings)) == origin:
        return None
    with _lock_log(log_directory(settings)):
        _prepare(settings, keys, _key(settings, keys, origin, log))
        take_place(first_log(settings), origin)
    return origin


def follow(settings: Settings, keys: Keyring, origin: str) -> str:
    """Let the signer on this machine sign a successor of its log; return the new public key.

    Raises CannotRun if `origin` is not the name of a successor of this log.
    """
    first = first_log(settings)
    now = log_directory(settings)
    key = keys.log()
    before = name_of(now)
    if not may_follow(before or key.name, origin):
        raise CannotRun(
            phrase(
                "{origin} không phải tên của nhật ký nối tiếp {before}",
                origin=origin,
                before=before or key.name,
            )
        )
    new = key.named(origin)
    prepare(first, new, b"", signs=True, witnesses=False)
    take_place(first, origin)
    return new.vkey


@contextmanager
def _lock_log(directory: Path) -> Iterator[None]:
    """Lock the log, so that nobody runs it meanwhile."""
    try:
        with hold_directory(directory):
            yield
    except Elsewhere as running:
        raise CannotRun(
            phrase(
                "{running}: hãy dừng dịch vụ và «thidua log run» rồi chạy lại",
                running=both(str(running), "The log is running"),
            )
        ) from None


def _key(settings: Settings, keys: Keyring, origin: str, log: str | None) -> SigningKey | str:
    """Return the key of a new log, or its public key if a remote signer has it."""
    if settings.signer is None:
        return keys.log().named(origin)
    if log is None:
        raise CannotRun(
            phrase(
                "người ký chạy ở máy khác: trước hết chạy ở máy đó «thidua signer --successor "
                "{origin}», rồi chạy lại lệnh này kèm --log và khóa công khai được in ra ở đó",
                origin=origin,
            )
        )
    if VerifierKey.parse(log, "--log").name != origin:
        raise CannotRun(phrase("khóa --log phải mang tên nhật ký mới: {origin}", origin=origin))
    return log


def _prepare(
    settings: Settings, keys: Keyring, key: SigningKey | str, *, new_witness: bool = False
) -> None:
    """Create the new log's files in a temporary directory, with the former log's policy."""
    witness = None if WITNESS in keys.missing() else keys.witness()
    policy = log_view(settings).policy_text()
    if policy is None:
        if witness is None or LOG in keys.missing():
            raise CannotRun(
                phrase(
                    "không có chính sách nhân chứng {file}: hãy khôi phục hoặc viết lại tệp đó, "
                    "rồi chạy lại",
                    file=policy_file(log_directory(settings)),
                )
            )
        policy = first_policy(keys.known_apps(), keys.log(), witness).encode()
    elif new_witness and (former := Policy.parse(policy).witnesses.get(HERE)):
        policy = policy.replace(former.text().encode(), keys.witness().vkey.encode())
    signs = settings.signer is None
    prepare(first_log(settings), key, policy, signs=signs, witnesses=witness is not None)


def _keepers_checkpoints(log_keepers: Keepers) -> Iterator[Keeps]:
    """Yield the checkpoints stored by signer, witnesses and published files, if they answer."""
    view = log_keepers.view
    if not is_there(policy_file(view.directory)):
        with suppress(SignerAway, SignerStateLost, SignerRefuses, OSError):
            yield Keeps("người ký", *log_keepers.signed())
        return
    try:
        for keeper, checkpoint_held in log_keepers.known_trees().items():
            if checkpoint_held.size:
                root = None if checkpoint_held.root == UNTOLD else checkpoint_held.root
                yield Keeps(
                    keeper, checkpoint_held.size, root, _cosigning_time(view, checkpoint_held.size)
                )
    except Alarm as alarm:
        raise CannotRun(alarm.words) from None
    for size in view.sizes():
        checkpoint = Checkpoint.parse(Note.parse(view.checkpoint_text(size) or b"").text)
        yield Keeps(
            f"điểm kiểm {size} đã công bố", size, checkpoint.root, _cosigning_time(view, size)
        )


def _cosigning_time(view: LogView, size: int) -> int | None:
    """Return when the checkpoint of a size was cosigned, by the witnesses' clocks."""
    with suppress(MerkleError):
        checkpoint = view.checkpoint(size)
        if checkpoint and checkpoint.opened.witnessed:
            return median_low(checkpoint.opened.witnessed.values())
    return None


def _readers_checkpoints(
    log_keepers: Keepers, keys: Keyring, files: Sequence[Path]
) -> Iterator[Keeps]:
    """Yield the checkpoints that readers stored. Raises CannotRun if one is not this log's."""
    for file in files:
        try:
            note = Note.parse(file.read_bytes())
            open_note(note, _log_keys(log_keepers, keys), verify)
            checkpoint = Checkpoint.parse(note.text)
        except MerkleError as error:
            raise CannotRun(
                phrase(
                    "{file}: không phải điểm kiểm của nhật ký này: {error}",
                    file=file,
                    error=mark_untranslated(message_of(error)),
                )
            ) from None
        if checkpoint.origin != log_keepers.origin:
            raise CannotRun(
                phrase(
                    "{file}: là điểm kiểm của nhật ký khác, {origin}",
                    file=file,
                    origin=checkpoint.origin,
                )
            )
        yield Keeps(f"điểm kiểm {file.name}", checkpoint.size, checkpoint.root)


def _log_keys(log_keepers: Keepers, keys: Keyring) -> list[VerifierKey]:
    """Return the public keys with which the current log is known here."""
    policy = log_keepers.view.policy()
    public_keys = [key for key in policy.logs if key.name == log_keepers.origin] if policy else []
    if LOG not in keys.missing():
        public_keys.append(keys.log().named(log_keepers.origin).verifier)
    return public_keys


def _last_promise(settings: Settings, connection: Connection[TupleRow]) -> Iterator[Keeps]:
    """Yield the last promised event, if the ledger does not have that many events."""
    promises = PromiseReader(promise_file(settings)).promises_after(last_position(connection))
    if positions := [position for position, _ in promises]:
        yield Keeps("sổ hứa", max(positions), None)
