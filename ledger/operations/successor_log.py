"""After a restore, check whether the ledger is behind its log, and if so begin a successor log.

The transparency log is a signed Merkle tree of the events. A restored copy that lacks events
of that tree cannot extend it. Such a copy records `SuccessorBegun` and continues in a log with
another name (`origin`). After a planned move nothing is missing, and the old log continues.
Keepers are those who hold the log's checkpoints: signer, witnesses and published files.
"Promises" are a file outside the database that lists the events acknowledged as recorded. There are
three keys: APP signs events, LOG signs checkpoints and WITNESS cosigns them. The "policy" file
lists the trusted public keys. A `keyless` ledger can no longer sign its log, so counts as behind.

The new log's directory is prepared before the event is recorded, and moved into place
afterwards. After a crash in between, the next start moves it.
"""

import shutil
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager, suppress
from datetime import datetime
from functools import partial
from pathlib import Path
from statistics import median_low

from psycopg import Connection
from psycopg.rows import TupleRow

from ledger.accounts import after_restore
from ledger.acts.policy import LOG_SUCCEED, Scope, require
from ledger.aggregates.log import LOG_STREAM, Log, LogGap
from ledger.english.phrases import phrase
from ledger.journal.checking.known_keys import KeyUnknown
from ledger.journal.event_rows import last_position
from ledger.journal.journal import Act, Mandate, Receipt
from ledger.journal.log_history import log_state
from ledger.journal.statements import Write
from ledger.kernel import durable
from ledger.kernel.actors import Actor
from ledger.kernel.bilingual import both, extend_message, join_messages
from ledger.kernel.chosen_language import mark_untranslated, message_of
from ledger.kernel.events import Event
from ledger.kernel.refusals import LedgerError, Refused
from ledger.kernel.system_errors import path_exists
from ledger.kernel.values import VIETNAM, DocumentRef
from ledger.ledger import Ledger
from ledger.log.alarm import Alarm, CannotRun
from ledger.log.beginning import LOCAL_WITNESS, first_policy, policy_file
from ledger.log.entry_checks import connect_to_journal
from ledger.log.feeder import UNKNOWN_ROOT
from ledger.log.guard import CheckpointHolders
from ledger.log.integrator import IntegratorBusy, hold_directory
from ledger.log.restored import restore_mark
from ledger.log.signer import SignerAway, SignerRefuses, SignerStateLost
from ledger.log.succession import (
    StoredTree,
    activate_prepared,
    find_shortfall,
    log_name_of,
    may_follow,
    prepare,
    prepared_directory,
    successor_name,
)
from ledger.log.tree_state import IntegratedTree, tree_state_file
from ledger.log.view import LogView
from ledger.operations.bootstrap import (
    Addresses,
    checkpoint_holders,
    first_log,
    log_directory,
    log_view,
    open_ledger,
    promise_file,
)
from ledger.operations.bootstrap.keys import discarding_keys_if_refused
from ledger.operations.bootstrap.log import refuse_second_log
from ledger.proofs.merkle.checkpoint import Checkpoint
from ledger.proofs.merkle.keys import VerifierKey
from ledger.proofs.merkle.note import Note, open_note
from ledger.proofs.merkle.policy import Policy
from ledger.proofs.merkle.proofs import root_from_tiles
from ledger.proofs.merkle.strict_parsing import MerkleError, parse_base64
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


def ledger_shortfall(
    settings: Settings,
    addresses: Addresses,
    keys: Keyring,
    seen_files: Sequence[Path] = (),
    *,
    keyless: bool = False,
) -> LogGap | None:
    """Return what the ledger lacks compared with its log; None if the log can continue.

    `seen_files` are checkpoints that readers have stored. Raises OtherLedger if this is not an
    older copy but a different ledger, and CannotRun if the checkpoints cannot be read.
    """
    log_keepers = checkpoint_holders(settings, keys)
    copy = restore_mark(first_log(settings))
    copied_at = (
        datetime.fromisoformat(copy.made_at).astimezone(VIETNAM).isoformat() if copy else None
    )
    with connect_to_journal(addresses.service) as connection:
        if not path_exists(policy_file(log_keepers.view.directory)):
            log_keepers = log_keepers._replace(
                origin=log_state(connection).origin or log_keepers.origin
            )
        checkpoints = [
            *_keepers_checkpoints(log_keepers),
            *_readers_checkpoints(log_keepers, keys, seen_files),
            *_last_promise(settings, connection),
        ]
        compare = partial(find_shortfall, connection, log_keepers.origin, keyless=keyless)
        file = tree_state_file(log_keepers.view.directory)
        if not path_exists(file):
            return compare(checkpoints, 0, log_keepers.view.tile, copied_at)
        try:
            with closing(IntegratedTree(file)) as tree:
                read_tile = tree.tile_reader(log_keepers.view.tile)
                with suppress(MerkleError):  # tiles are gone
                    root = root_from_tiles(tree.size, read_tile)
                    checkpoints.append(StoredTree("nhật ký tại đây", tree.size, root))
                return compare(checkpoints, tree.size, read_tile, copied_at)
        except Alarm as alarm:
            raise CannotRun(alarm.words) from None


def begin_successor_log(  # noqa: PLR0913 — each is a part of the act or its context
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
    accept is introduced by an event signed with that key itself. If events may be lost, the same
    transaction ends the secrets that `after_restore` names; the notices say what to review.

    Raises Refused if the old log can continue or a reason is missing, NotAllowed if `by` may not
    do this, KeyUnusable if a key is missing, and CannotRun if the log is running or the policy or
    `log` is missing. A refusal leaves no file behind.
    """
    first = first_log(settings)
    refuse_second_log(settings, where.service)
    if APP in keys.missing_roles() and not lost_key:
        raise KeyUnusable(
            phrase(
                "hãy chép lại khóa vào {folder}; mất hẳn thì thêm --lost-key", folder=keys.folder
            )
        )
    with (
        _lock_log(log_directory(settings)),
        discarding_keys_if_refused(keys),
        _discard_draft_if_refused(first),
    ):
        lost_roles = lost_keys(settings, keys) if lost_key else set()
        replace_lost_keys(keys, lost_roles)
        renewed_keys = _renewed_keys(keys) if lost_key else {}
        # The old log cannot go on with a new key of the log or of its witness.
        keyless = bool(renewed_keys or lost_roles - {APP})
        shortfall = ledger_shortfall(settings, where, keys, seen, keyless=keyless)
        if shortfall is None:
            raise Refused(NOT_BEHIND)
        origin = successor_name(
            shortfall.old_log, shortfall.position, parse_base64(shortfall.root, "gốc")
        )
        key = _new_log_key(settings, keys, origin, log)
        _prepare(settings, keys, key, new_witness=WITNESS in {*lost_roles, *renewed_keys})
        with closing(_open_for_successor(settings, where, keys, lost_key=lost_key)) as ledger:
            on = ledger.today()
            journal = ledger.journal
            require(ledger, LOG_SUCCEED.says, None, LOG_SUCCEED.may, by, on, Scope())
            with _advising_on_lost_key():
                signing_key = journal.app_key()
                app = keys.app().vkey
                due_key_id = journal.key_due()  # the key that the ledger expects to sign next
                has_signed = journal.has_signed(app)

            lost_only_log_keys = keyless and keys.app().k == due_key_id
            recovers = lost_key and not lost_only_log_keys

            def begin(state: Log) -> list[Event]:
                vkey = key if isinstance(key, str) else key.vkey
                succession = state.begin_successor(
                    shortfall, origin=origin, log=vkey, document=document, reason=reason
                )
                if not recovers:
                    return [succession]
                # The new application key announces itself before it signs anything else.
                recovery = state.recover_key(
                    app, lost=due_key_id, document=document, reason=reason, has_signed=has_signed
                )
                return [recovery, succession]

            def hand_over(state: Log) -> Event:
                return state.replace_key(
                    app,
                    signing=signing_key,
                    document=document,
                    reason=reason,
                    has_signed=has_signed,
                )

            acts = [Act(Log, LOG_STREAM, begin)]
            writes: Sequence[Write] = ()
            notices: tuple[str, ...] = ()
            if shortfall.sightings or shortfall.copied_at:  # revocations may be among what is lost
                acts += after_restore.revocations(ledger, on)
                writes = after_restore.END_SESSIONS_AND_INVITATIONS
                notices = tuple(after_restore.review_notices(ledger, on))
            if signing_key != app and not recovers:
                # The copy predates a change of the key: the former key signs, and hands over last.
                acts.append(Act(Log, LOG_STREAM, hand_over))
            receipt = journal.record(acts, under=Mandate(by=by, on=on), writes=writes)
        activate_prepared(first, origin)
    if lost_key:
        keys.publish_app()
    for role, vkey in renewed_keys.items():
        durable.replace(keys.folder / f"{role}.vkey", f"{vkey}\n".encode())
    return receipt._replace(notices=notices)


def lost_keys(settings: Settings, keys: Keyring) -> set[str]:
    """Return which keys are missing here and do not belong to another machine."""
    policy = log_view(settings).policy()
    has_log = policy or settings.database_url is None or restore_mark(first_log(settings))
    # With an external database, the policy says if a witness runs here. Otherwise any log has one.
    if policy and settings.database_url:
        has_witness = LOCAL_WITNESS in policy.witnesses
    else:
        has_witness = bool(has_log)
    is_needed = {APP: True, LOG: has_log and settings.signer is None, WITNESS: has_witness}
    return {role for role in keys.missing_roles() if is_needed[role]}


def replace_lost_keys(keys: Keyring, roles: set[str]) -> None:
    """Create keys in place of lost ones.

    Raises KeyUnusable if neither an application's public key nor the log's key is left.
    """
    if roles and not keys.known_app_keys() and LOG in keys.missing_roles():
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
    renewed_keys = {}
    for role, load_key in (LOG, keys.log), (WITNESS, keys.witness):
        for file in keys.folder.glob(f"{role}.vkey"):  # one file, or none
            has_private_key = role not in keys.missing_roles()
            if has_private_key and file.read_text("utf-8").strip() != load_key().vkey:
                renewed_keys[role] = load_key().vkey
    return renewed_keys


@contextmanager
def _discard_draft_if_refused(first: Path) -> Iterator[None]:
    """Delete the prepared log if the act that would begin it is refused."""
    try:
        yield
    except LedgerError, KeyUnusable, CannotRun:
        shutil.rmtree(prepared_directory(first), ignore_errors=True)
        raise


@contextmanager
def _advising_on_lost_key() -> Iterator[None]:
    """Turn KeyUnknown into KeyUnusable, adding what the operator can do about it."""
    try:
        yield
    except KeyUnknown as unknown:
        advice = join_messages("", [both(". ", ""), LOST_KEY])
        raise KeyUnusable(extend_message(message_of(unknown), after=advice)) from None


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


def adopt_successor_log(
    settings: Settings, addresses: Addresses, keys: Keyring, log: str | None = None
) -> str | None:
    """Begin here the newest successor log that the ledger recorded, and return its name.

    Returns None if there is none, or it has begun here already. This is for a machine that runs the
    log if the act was recorded on another machine.
    """
    with connect_to_journal(addresses.service) as connection:
        origin = log_state(connection).origin
    if origin is None or log_name_of(log_directory(settings)) == origin:
        return None
    with _lock_log(log_directory(settings)):
        _prepare(settings, keys, _new_log_key(settings, keys, origin, log))
        activate_prepared(first_log(settings), origin)
    return origin


def sign_successor_log(settings: Settings, keys: Keyring, origin: str) -> str:
    """Let the signer on this machine sign a successor of its log; return the new public key.

    Raises CannotRun if `origin` is not the name of a successor of this log.
    """
    first = first_log(settings)
    now = log_directory(settings)
    key = keys.log()
    before = log_name_of(now)
    if not may_follow(before or key.name, origin):
        raise CannotRun(
            phrase(
                "{origin} không phải tên của nhật ký nối tiếp {before}",
                origin=origin,
                before=before or key.name,
            )
        )
    new = key.derived_for(origin)
    prepare(first, new, old_policy=b"", signs=True, witnesses=False)
    activate_prepared(first, origin)
    return new.vkey


@contextmanager
def _lock_log(directory: Path) -> Iterator[None]:
    """Lock the log, so that nobody runs it meanwhile."""
    try:
        with hold_directory(directory):
            yield
    except IntegratorBusy as running:
        raise CannotRun(
            phrase(
                "{running}: hãy dừng dịch vụ và «thidua log run» rồi chạy lại",
                running=both(str(running), "The log is running"),
            )
        ) from None


def _new_log_key(
    settings: Settings, keys: Keyring, origin: str, log: str | None
) -> SigningKey | str:
    """Return the key of a new log, or its public key if a remote signer has it."""
    if settings.signer is None:
        return keys.log().derived_for(origin)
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
    witness = None if WITNESS in keys.missing_roles() else keys.witness()
    policy = log_view(settings).policy_text()
    if policy is None:
        if witness is None or LOG in keys.missing_roles():
            raise CannotRun(
                phrase(
                    "không có chính sách nhân chứng {file}: hãy khôi phục hoặc viết lại tệp đó, "
                    "rồi chạy lại",
                    file=policy_file(log_directory(settings)),
                )
            )
        policy = first_policy(keys.known_app_keys(), keys.log(), witness).encode()
    elif new_witness and (former := Policy.parse(policy).witnesses.get(LOCAL_WITNESS)):
        policy = policy.replace(former.text().encode(), keys.witness().vkey.encode())
    signs = settings.signer is None
    prepare(first_log(settings), key, policy, signs=signs, witnesses=witness is not None)


def _keepers_checkpoints(log_keepers: CheckpointHolders) -> Iterator[StoredTree]:
    """Yield the checkpoints stored by signer, witnesses and published files, if they answer."""
    view = log_keepers.view
    if not path_exists(policy_file(view.directory)):
        with suppress(SignerAway, SignerStateLost, SignerRefuses, OSError):
            yield StoredTree("người ký", *log_keepers.signed())
        return
    try:
        for keeper, checkpoint_held in log_keepers.known_trees().items():
            if checkpoint_held.size:
                root = None if checkpoint_held.root == UNKNOWN_ROOT else checkpoint_held.root
                yield StoredTree(
                    keeper, checkpoint_held.size, root, _cosigning_time(view, checkpoint_held.size)
                )
    except Alarm as alarm:
        raise CannotRun(alarm.words) from None
    for size in view.sizes():
        checkpoint = Checkpoint.parse(Note.parse(view.checkpoint_text(size) or b"").text)
        yield StoredTree(
            f"điểm kiểm {size} đã công bố", size, checkpoint.root, _cosigning_time(view, size)
        )


def _cosigning_time(view: LogView, size: int) -> int | None:
    """Return the median time at which witnesses cosigned the checkpoint of a size, or None."""
    with suppress(MerkleError):
        checkpoint = view.checkpoint(size)
        if checkpoint and checkpoint.opened.cosigning_times:
            return median_low(checkpoint.opened.cosigning_times.values())
    return None


def _readers_checkpoints(
    log_keepers: CheckpointHolders, keys: Keyring, files: Sequence[Path]
) -> Iterator[StoredTree]:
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
        yield StoredTree(f"điểm kiểm {file.name}", checkpoint.size, checkpoint.root)


def _log_keys(log_keepers: CheckpointHolders, keys: Keyring) -> list[VerifierKey]:
    """Return the public keys with which the current log is known here."""
    policy = log_keepers.view.policy()
    public_keys = [key for key in policy.logs if key.name == log_keepers.origin] if policy else []
    if LOG not in keys.missing_roles():
        public_keys.append(keys.log().derived_for(log_keepers.origin).verifier)
    return public_keys


def _last_promise(settings: Settings, connection: Connection[TupleRow]) -> Iterator[StoredTree]:
    """Yield the last promised event, if the ledger does not have that many events."""
    promises = PromiseReader(promise_file(settings)).promises_after(last_position(connection))
    if positions := [position for position, _ in promises]:
        yield StoredTree("sổ hứa", max(positions), None)
