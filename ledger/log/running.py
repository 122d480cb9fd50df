"""The loop that keeps the ledger's transparency log, a Merkle tree of its events, up to date.

In each round the integrator adds the new events' entries to the tree, which is stored in files
called tiles. The signer signs a checkpoint (the tree's size and root hash); with its signatures
that is a note. The feeder sends the note to witnesses, who cosign it. Once the note satisfies the
policy, a file that says which witnesses must sign, it is published and timestamped.

Each round does as much as possible. Temporary problems (troubles) are written to `status.json` and
retried; an alarm stops the log. Entering the integrator locks the log against other processes.
"""

import json
import sqlite3
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from datetime import UTC, datetime
from pathlib import Path
from typing import Self

import psycopg

from ledger.aggregates.log import ClockConfirmed
from ledger.journal.clock import note_witnesses
from ledger.journal.log_history import log_history
from ledger.kernel import durable
from ledger.kernel.system_errors import DISK_FULL_ERRNOS, describe_os_error
from ledger.log.advice import ALARMS, TROUBLES
from ledger.log.alarm import Alarm, TimestampUnavailable, clear_alarm, raise_alarm
from ledger.log.beginning import APP_LINE, PolicyUnusable, policy_file
from ledger.log.feeder import Feeder, Trouble
from ledger.log.guard import CheckpointHolders, policy_of, refuse_behind
from ledger.log.integrator import Integrator, IntegratorBusy
from ledger.log.publisher import Publisher
from ledger.log.signer import (
    CheckpointSigner,
    SignerAway,
    SignerRefuses,
    SignerStateLost,
    SignRequest,
)
from ledger.log.view import LogView
from ledger.log.witness import Witness
from ledger.proofs.merkle.checkpoint import Checkpoint
from ledger.proofs.merkle.note import Note
from ledger.proofs.merkle.policy import Policy
from ledger.proofs.merkle.proofs import consistency_proof
from ledger.proofs.merkle.strict_parsing import MerkleError, ProofError
from ledger.proofs.signing.signatures import verify

EVERY_SECONDS = 1.0
"""How often the log looks for new events."""

Stamp = Callable[[bytes], bytes | None]
"""Returns the RFC 3161 answer for a note; None if none is due. Raises `TimestampUnavailable`."""

Say = Callable[[str], None]


class RunningLog:
    """The log of one ledger; the caller runs its rounds."""

    def __init__(
        self,
        directory: Path,
        origin: str,
        integrator: Integrator,
        signer: CheckpointSigner,
        *,
        witness: Witness | None,
        clock: Callable[[], int],
        stamp: Stamp = lambda _: None,
    ) -> None:
        """Take the log's directory and its parts; `witness` is the local one, if any."""
        self.directory, self._origin = directory, origin
        self._integrator, self._signer, self._witness = integrator, signer, witness
        self._clock, self._stamp = clock, stamp
        self._publisher = Publisher(directory / "public")
        self._view = LogView(directory, verify)
        self._policy: Policy | None = None
        self._feeder = Feeder(_EMPTY_POLICY, None, clock)
        self._note: Note | None = None
        self._status = b""
        self._should_ask_time = False
        self._clock_mismatch: str | None = None
        self._say: Say = lambda _: None
        self.troubles: tuple[Trouble, ...] = ()

    def round(self) -> None:
        """Integrate, sign, collect cosignatures and publish; an Alarm means the log must stop."""
        troubles: list[Trouble] = []
        try:
            with _as_troubles(troubles):
                self._publish_next(self._integrator.catch_up())
            # "ELSEWHERE" means that another process runs the log.
            if all(trouble.code not in {"DATABASE_AWAY", "ELSEWHERE"} for trouble in troubles):
                with _as_troubles(troubles):
                    self._record_clock_mismatch()
        except Alarm:
            raise
        except BaseException as fault:
            troubles.append(Trouble("STOPPED", f"nhật ký dừng vì lỗi: {fault!r}"))
            raise
        finally:
            if any(trouble.code == "DATABASE_AWAY" for trouble in troubles):
                self._integrator.disconnect()
            self._write_status([*troubles, *self._feeder.troubles.values()])

    def refuse_behind(self, conninfo: str) -> None:
        """Raise LedgerBehind if the ledger lacks signed or witnessed events.

        Raises PolicyUnusable if the policy is missing or invalid.
        """

        def witnesses(policy: Policy) -> Feeder:
            return Feeder(policy, self._witness, self._clock)

        holders = CheckpointHolders(self._view, self._origin, self._signer.last, witnesses)
        refuse_behind(conninfo, holders)

    def catch_up(self) -> bool:
        """Run one round and release the log; return whether there were no problems.

        Also return False if another process runs the log, or after an alarm, which is written
        down.
        """
        try:
            with self._integrator:
                self._note, self._status = None, b""  # another process may have gone on since
                self.round()
                if not self.troubles:
                    clear_alarm(self.directory)
        except Alarm as alarm:
            if self._view.alarm() != with_advice(alarm).words:
                self._record_alarm(alarm)
            return False
        except IntegratorBusy:
            return False
        return not self.troubles

    def run(
        self, stop: threading.Event, every: float = EVERY_SECONDS, say: Say = lambda _: None
    ) -> None:
        """Run rounds until stopped, or until an alarm.

        If another process runs this log, this one reports it once and waits to take over.
        """
        self._say = say
        self._should_ask_time = True
        has_reported = False
        while not stop.is_set():
            try:
                with self._integrator:
                    clear_alarm(self.directory)
                    while not stop.is_set():
                        self.round()
                        stop.wait(every)
                    return None
            except Alarm as alarm:
                return self._record_alarm(alarm)
            except IntegratorBusy as elsewhere:
                if not has_reported:
                    say(f"{elsewhere}. {TROUBLES['ELSEWHERE']}")
                has_reported = True
            stop.wait(every)
        return None

    def _record_alarm(self, alarm: Alarm) -> None:
        timestamp = f"{datetime.fromtimestamp(self._clock(), UTC):%Y-%m-%dT%H:%M:%SZ}"
        raise_alarm(self.directory, with_advice(alarm), timestamp)

    def _publish_next(self, size: int) -> None:
        """Publish the tree's checkpoint at `size` if it is new and enough witnesses cosign it.

        If it is not new, retry the witnesses that were away, and add a missing timestamp.
        """
        latest = self._published_checkpoint()
        published_size = latest.size if latest else 0
        for_time = self._should_ask_time  # true only in the first round after the start
        self._should_ask_time = False
        if size <= published_size:
            self._ask_witnesses_again(for_time=for_time)
            self._stamp_published()
            return
        # `_note` carries the cosignatures collected so far from one round to the next.
        if self._note is None or Checkpoint.parse(self._note.text).size != size:
            self._note = self._sign_checkpoint(size)
        policy = self._read_policy()
        if self._witness and self._is_clock_confirmed(after=published_size):
            self._witness.trust_clock()
        lines = self._feeder.collect_cosignatures(self._note, self._integrator.read_tile)
        # Each round's cosignature bears another time, and a note may have one line of each key.
        by_key = {(line.name, line.key_id): line for line in (*self._note.signatures, *lines)}
        self._note = Note(self._note.text, tuple(by_key.values()))
        if _accepts(policy, self._note):
            self._publisher.publish(self._note, lambda note: _accepts(policy, note))
            self._note = None
            self._stamp_published()

    def _ask_witnesses_again(self, *, for_time: bool) -> None:
        """Retry the witnesses that were away; with `for_time`, ask remote ones for their time."""
        if (for_time or self._feeder.troubles) and (newest := self._view.published()):
            self._read_policy()
            self._feeder.ask_again(newest.note, self._integrator.read_tile, for_time=for_time)

    def _is_clock_confirmed(self, after: int) -> bool:
        """Return whether the administrator confirmed the clock after a position.

        The local witness uses that same clock.
        """
        history = log_history(self._integrator.database())
        return any(r.position > after and isinstance(r.facts, ClockConfirmed) for r in history)

    def _record_clock_mismatch(self) -> None:
        """Note in the database whether the remote witnesses have our time, when that changes."""
        mismatch = self._feeder.clock_mismatch()
        if mismatch is None:  # no remote witness has told its time; "" means that the clocks agree
            return
        if self._clock_mismatch is None or bool(mismatch) != bool(self._clock_mismatch):
            with suppress(psycopg.ProgrammingError):  # the log was upgraded before its ledger
                note_witnesses(self._integrator.database(), mismatch)
            self._clock_mismatch = mismatch

    def _sign_checkpoint(self, size: int) -> Note:
        """Return the checkpoint of a size, signed by the log, after publishing its tiles."""
        self._integrator.write_partial()
        last = self._signer.last()
        if last.size > size:
            says = f"người ký đã ký cây {last.size} mục, ở đây chỉ còn {size}: sổ đã bị lùi"
            raise Alarm("SIGNER_REFUSES", says)
        proof = tuple(consistency_proof(last.size, size, self._integrator.read_tile))
        checkpoint = Checkpoint(self._origin, size, self._integrator.root())
        line = self._signer.sign(SignRequest(last.size, proof, checkpoint))
        return Note(checkpoint.text(), (line,))

    def _published_checkpoint(self) -> Checkpoint | None:
        """Return the newest published checkpoint; None if there is none or it is not accepted."""
        try:
            latest = self._view.published()
        except MerkleError:
            return None
        return latest.checkpoint if latest else None

    def _stamp_published(self) -> None:
        latest = self._view.published()
        if latest and self._view.timestamp(size := latest.checkpoint.size) is None:
            answer = self._stamp(latest.note.bytes())
            if answer is not None:
                self._publisher.stamp(size, answer)

    def _read_policy(self) -> Policy:
        """Read the policy from its file again, and use the witnesses that it names."""
        policy = self._with_signers(policy_of(self._view))
        if policy != self._policy:
            self._policy, self._feeder = policy, Feeder(policy, self._witness, self._clock)
            for warning in policy.warnings():
                self._say(warning)
        return policy

    def _with_signers(self, policy: Policy) -> Policy:
        """Return the policy after adding the announced application keys to its file.

        They are written as comment lines, for people who verify a bundle with the policy; no other
        line changes.
        """
        listed_keys = {line.removeprefix(APP_LINE).strip() for _, line in policy.comments}
        new = [key.text() for key in self._integrator.signers() if key.text() not in listed_keys]
        if new:
            lines = "".join(f"{APP_LINE}{key}\n" for key in new).encode()
            policy_text = self._view.policy_text() or b""
            durable.replace(policy_file(self.directory), policy_text + lines)
            return policy_of(self._view)
        return policy

    def _write_status(self, troubles: list[Trouble]) -> None:
        """Write the current problems to the operator's status file, whenever they change."""
        self.troubles = tuple(troubles)
        report = [{"code": code, "words": f"{words}. {TROUBLES[code]}"} for code, words in troubles]
        content = f"{json.dumps(report, ensure_ascii=False)}\n".encode()
        if content != self._status:
            with _as_troubles([]):  # a failure is dropped: this file is where it would be reported
                durable.replace(self.directory / "status.json", content)
                self._status = content  # if the disk is full, it is written later


_EMPTY_POLICY = Policy((), {}, {}, "none")


def _accepts(policy: Policy, note: Note) -> bool:
    try:
        policy.open(note, verify)
    except MerkleError:
        return False
    return True


@contextmanager
def _as_troubles(troubles: list[Trouble]) -> Iterator[None]:
    """Add a temporary error to the list of problems; a refusal by the signer is an alarm."""
    try:
        yield
    except SignerRefuses as refused:
        raise Alarm("SIGNER_REFUSES", str(refused)) from None
    except SignerAway as away:
        troubles.append(Trouble("SIGNER_AWAY", str(away)))
    except SignerStateLost as lost:
        troubles.append(Trouble("SIGNER_STATE_LOST", str(lost)))
    except IntegratorBusy as elsewhere:
        troubles.append(Trouble("ELSEWHERE", str(elsewhere)))
    except TimestampUnavailable as away:
        troubles.append(Trouble("STAMP_AWAY", str(away)))
    except PolicyUnusable as unusable:
        troubles.append(Trouble("POLICY_UNUSABLE", str(unusable)))
    except psycopg.Error as error:
        troubles.append(Trouble("DATABASE_AWAY", f"không đọc được sổ: {error}"))
    except ProofError as gone:
        troubles.append(Trouble("TILES_GONE", str(gone)))
    except (OSError, sqlite3.Error) as error:
        full = isinstance(error, OSError) and error.errno in DISK_FULL_ERRNOS
        full = full or getattr(error, "sqlite_errorname", "") == "SQLITE_FULL"
        says = describe_os_error(error) if isinstance(error, OSError) else str(error)
        troubles.append(Trouble("DISK_FULL" if full else "DISK", f"hệ điều hành không cho: {says}"))


def with_advice(alarm: Alarm) -> Alarm:
    """Return the alarm with advice added: what is safe, what has stopped and what to do."""
    return Alarm(alarm.code, f"{alarm.words}. {ALARMS[alarm.code]}", alarm.position)


class LogThread:
    """Runs a log in a thread of its own, inside this context."""

    def __init__(
        self, log: RunningLog, *, every: float = EVERY_SECONDS, say: Say = lambda _: None
    ) -> None:
        """Take the log; `say` gets policy warnings, and a notice if another process runs it."""
        self._stop = threading.Event()
        self._thread = threading.Thread(target=log.run, args=(self._stop, every, say), name="log")

    def __enter__(self) -> Self:
        """Start."""
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        """Stop after the current round."""
        self._stop.set()
        self._thread.join()
