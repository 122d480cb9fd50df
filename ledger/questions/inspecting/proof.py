"""Report how far the transparency log proves an event, as data and as sentences for people.

The log is a Merkle tree of all events. An event is first RECORDED in the journal, then
INTEGRATED into the tree, then WITNESSED: covered by a published checkpoint (a signed tree
root), which witnesses cosign. A witness on the ledger's own machine proves nothing against
that machine's administrator. The sentences also mention recording times that are in doubt.
"""

from collections.abc import Callable
from dataclasses import replace
from datetime import datetime
from time import monotonic, sleep

from ledger.aggregates.log import LOG_STREAM, ClockConfirmed, EntriesBegun, SuccessorBegun
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import join_messages
from ledger.kernel.chosen_language import mark_untranslated
from ledger.kernel.events import AnyRecorded
from ledger.kernel.refusals import Invalid, Unknown
from ledger.kernel.values import Value
from ledger.ledger import Ledger
from ledger.log.beginning import LOCAL_WITNESS
from ledger.log.view import LogView, ProofState, Proven
from ledger.proofs.merkle.proof_text import TlogProof
from ledger.proofs.merkle.strict_parsing import MerkleError, base64_of

_POLL_SECONDS = 0.1
_LOCAL_WITNESS_CAVEAT = phrase(
    "Nhân chứng này chạy trên chính máy của sổ cái nên không chứng minh được gì đối với người quản "
    "trị máy đó; muốn vậy phải có nhân chứng của cơ quan khác."
)
_NAMES = {LOCAL_WITNESS: phrase("nhân chứng tại chỗ")}


class WitnessTold(Value):
    """Who cosigned, and when by their own clock; `here`: on the ledger's own machine."""

    name: str
    at: datetime
    here: bool
    called: str | None = None
    """The office that runs it, if the policy says."""
    same_operator: bool | None = None
    """Whether that office runs the ledger too, as it has declared; None: not declared."""


class ProofTold(Value):
    """How far the proof of everything up to a position has come."""

    position: int
    state: Proven
    says: str
    size: int | None = None
    """The size of the first published checkpoint over it."""
    witnesses: tuple[WitnessTold, ...] = ()
    alone: bool | None = None
    """True: every witness runs on the ledger's own machine. None: there is no cosignature."""
    stopped: str | None = None
    """Why the log has stopped, where it has."""
    since: datetime | None = None
    """For what was recorded before there were signed entries: since when it is proven."""


class LogTold(Value):
    """Where the transparency log stands."""

    origin: str | None = None
    head: int
    """The last position recorded."""
    integrated: int
    """How many entries are in the tree."""
    size: int
    """The size of the newest published checkpoint."""
    root: str | None = None
    """Its root hash, base64."""
    witnesses: tuple[WitnessTold, ...] = ()
    alone: bool | None = None
    stopped: str | None = None
    says: str


def log_state_view(ledger: Ledger) -> LogTold:
    """Return the state of the transparency log. Raises Unknown if the ledger has none."""
    head, log = ledger.journal.head()[0], published_log(ledger)
    try:
        latest, read_error = log.published(), None
    except MerkleError as error:
        latest, read_error = None, _describe_read_error(error)
    proof = proof_view(ledger, latest.checkpoint.size if latest else head)
    return LogTold(
        origin=latest.checkpoint.origin if latest else None,
        head=head,
        integrated=log.integrated_size(),
        size=latest.checkpoint.size if latest else 0,
        root=base64_of(latest.checkpoint.root) if latest else None,
        witnesses=proof.witnesses,
        alone=proof.alone,
        stopped=read_error or proof.stopped,
        says=proof.says + _describe_predecessor(ledger),
    )


def _describe_predecessor(ledger: Ledger) -> str:
    """Return which log this one follows and what is known to be missing; else nothing."""
    successions = [r.facts for r in _log_events(ledger) if isinstance(r.facts, SuccessorBegun)]
    if not successions:
        return ""
    latest = successions[-1]
    return (
        f" Nhật ký này nối tiếp nhật ký {latest.before} từ sau sự kiện số {latest.position}: "
        f"{latest.loss_description}."
    )


def published_log(ledger: Ledger) -> LogView:
    """Return the ledger's transparency log. Raises Unknown if it has none."""
    if ledger.log is None:
        raise Unknown(phrase("sổ cái này không mở nhật ký minh bạch"))
    return ledger.log


def proof(ledger: Ledger, position: int) -> TlogProof:
    """Return the inclusion proof of an event under the newest published checkpoint.

    Raises Unknown if there is no such event or no checkpoint covers it yet, and MerkleError if
    the log's files have been altered.
    """
    log = published_log(ledger)
    ledger.journal.at(position)  # raises Unknown if there is no such event
    event_proof = log.proof(position)
    if event_proof is None:
        raise Unknown(
            phrase(
                "chưa có điểm kiểm nào bao gồm sự kiện số {position}; hãy hỏi lại sau ít giây",
                position=position,
            )
        )
    return event_proof


def consistency(ledger: Ledger, old: int, new: int) -> list[bytes]:
    """Return the proof that the tree of `new` entries extends the tree of `old` entries.

    Raises Invalid if the sizes are out of order or not published, and MerkleError if the log's
    files have been altered.
    """
    log = published_log(ledger)
    size = log.size()
    if not 0 <= old <= new <= size:
        raise Invalid(
            phrase("phải có old ≤ new ≤ {size}, cỡ cây đã công bố", size=size), field="new"
        )
    return log.consistency(old, new)


def proof_view(ledger: Ledger, position: int) -> ProofTold:
    """Return the progress of the proof of all events up to a position, in Vietnamese."""
    return _view(ledger, _state(ledger, position))


def wait_for_proof(
    ledger: Ledger, position: int, seconds: float, *, has_left: Callable[[], bool] = lambda: False
) -> ProofTold:
    """Return the proof once the position is witnessed, the log has stopped, or time is up.

    The wait also ends if there is no log, or `has_left` reports that the client no longer listens.
    """
    until = monotonic() + seconds
    while True:
        state = _state(ledger, position)
        proven = state.state is Proven.WITNESSED or state.alarm is not None
        if proven or ledger.log is None or monotonic() >= until or has_left():
            return _view(ledger, state)
        sleep(_POLL_SECONDS)


def _state(ledger: Ledger, position: int) -> ProofState:
    """Return the state of a position; unreadable files of the log are an alarm of their own."""
    recorded = ProofState(position, Proven.RECORDED)
    if ledger.log is None:
        return recorded
    try:
        return ledger.log.state(position)
    except MerkleError as error:
        return replace(recorded, alarm=_describe_read_error(error))


def _describe_read_error(error: MerkleError) -> str:
    return f"không đọc được những gì nhật ký đã công bố: {error}"


def _view(ledger: Ledger, state: ProofState) -> ProofTold:
    return ProofTold(
        position=state.position,
        state=state.state,
        says=_describe_proof(ledger, state),
        since=_proven_since(ledger, state),
        size=state.size or None,
        witnesses=tuple(WitnessTold(**w._asdict()) for w in state.witnesses),
        alone=state.has_only_local_witnesses if state.witnesses else None,
        stopped=state.alarm,
    )


def proof_words(ledger: Ledger, position: int) -> str:
    """Return the text of `ProofTold.says` with its English translation, which pydantic drops."""
    return _describe_proof(ledger, _state(ledger, position))


def _proven_since(ledger: Ledger, state: ProofState) -> datetime | None:
    return None if state.state is Proven.RECORDED else _late_entry_time(ledger, state.position)


def _describe_proof(ledger: Ledger, state: ProofState) -> str:
    sentences = _status_sentences(state)
    if since := _proven_since(ledger, state):
        sentences.append(
            phrase(
                "Sự kiện ghi từ trước khi có mục ký: được chứng thực từ {since}, không sớm hơn.",
                since=since,
            )
        )
    elif signed_at := _signed_much_later(ledger, state):
        sentences.append(
            phrase("Giờ ghi do sổ tự khai: chỉ được chứng thực từ {signed}.", signed=signed_at)
        )
    for step in clock_corrections(ledger):
        if state.position >= (step.facts.first or step.position):
            doubts = join_messages("; ", step.facts.consequences)
            sentences.append(
                phrase(
                    "Theo sự kiện số {position}: {doubts}.", position=step.position, doubts=doubts
                )
            )
    return join_messages(" ", sentences)


def _signed_much_later(ledger: Ledger, state: ProofState) -> datetime | None:
    """Return when the log's first checkpoint was cosigned, if a day or more after the event.

    No earlier checkpoint bounds the recording times of the events under the first one, so they
    could be invented, as the demo's are. Returns None for events under later checkpoints.
    """
    if not state.witnesses or ledger.log is None or ledger.log.sizes()[:1] != [state.size]:
        return None
    signed_at = min(witness.at for witness in state.witnesses)
    return signed_at if (signed_at - ledger.cut(state.position)[1].recorded_at).days > 0 else None


def _late_entry_time(ledger: Ledger, position: int) -> datetime | None:
    """Return when an event that predates the log was added to it; None for any other event."""
    starts = (r for r in _log_events(ledger) if isinstance(r.facts, EntriesBegun))
    return next((r.recorded_at for r in starts if position <= r.facts.last), None)


def clock_corrections(ledger: Ledger) -> list[AnyRecorded]:
    """Return the `ClockConfirmed` events that affect other events' recording times."""
    steps = (r for r in _log_events(ledger) if isinstance(r.facts, ClockConfirmed))
    return [r for r in steps if r.facts.consequences]


def doubt_declared_at(ledger: Ledger, position: int) -> int | None:
    """Return the position of the event that declares another's time doubtful."""
    return next(
        (r.position for r in clock_corrections(ledger) if position in r.facts.doubtful), None
    )


def clock_reset_position(ledger: Ledger, position: int, recorded_at: datetime) -> int | None:
    """Return the position of the clock reset that explains why an event's time runs backwards.

    Returns None unless the event's time is earlier than that of the last event before a reset.
    """
    steps = (r.position for r in clock_corrections(ledger) if r.facts.set_back_from)
    for step in steps:
        if step < position and recorded_at < ledger.cut(step - 1)[1].recorded_at:
            return step
    return None


def _log_events(ledger: Ledger) -> tuple[AnyRecorded, ...]:
    return ledger.cache.cached_result(
        "log", lambda: ledger.journal.histories([LOG_STREAM])[LOG_STREAM]
    )


def _status_sentences(state: ProofState) -> list[str]:
    if not state.position:
        return [phrase("Chưa có sự kiện nào để chứng thực.")]
    match state.state:
        case Proven.WITNESSED:
            signers = join_messages(
                "; ",
                (
                    phrase(
                        "{witness} lúc {at}",
                        witness=witness.called or _NAMES.get(witness.name, witness.name),
                        at=witness.at,
                    )
                    for witness in state.witnesses
                ),
            )
            signature_clause = (
                phrase("có chữ ký xác nhận của {signed}", signed=signers)
                if signers
                else phrase("chưa có nhân chứng nào ký")
            )
            sentences = [
                phrase(
                    "Đã nằm trong điểm kiểm {size} sự kiện, {by}.",
                    size=state.size,
                    by=signature_clause,
                )
            ]
            if state.witnesses and state.has_only_local_witnesses:
                sentences.append(_LOCAL_WITNESS_CAVEAT)
            sentences += (
                phrase(
                    "{witness} vận hành cả sổ này, nên chữ ký đó không phải xác nhận độc lập đối "
                    "với chính nơi vận hành.",
                    witness=str(witness.called),
                )
                for witness in state.witnesses
                if witness.same_operator
            )
        case Proven.INTEGRATED:
            sentences = [
                phrase(
                    "Đã vào cây của nhật ký minh bạch, chưa có điểm kiểm nào bao gồm được công bố."
                )
            ]
        case Proven.RECORDED:
            sentences = [phrase("Đã ghi vào sổ cái, chưa vào nhật ký minh bạch.")]
    if state.alarm is not None:
        sentences.append(
            phrase("Nhật ký minh bạch đang dừng: {alarm}", alarm=mark_untranslated(state.alarm))
        )
    return sentences


def proof_line(proof: ProofTold) -> str:
    """Return in one line how far an outsider can rely on what a page shows."""
    if proof.stopped:
        return "Việc chứng thực sổ đã dừng: cần kiểm tra"
    if proof.state is not Proven.WITNESSED:
        return "Số liệu mới nhất chưa được chứng thực"
    if proof.alone or not proof.witnesses:
        return "Sổ chưa có xác nhận độc lập"
    remote = [witness for witness in proof.witnesses if not witness.here]
    others = [witness for witness in remote if not witness.same_operator]
    if remote and not others:
        return f"Sổ đã được {remote[0].called} xác nhận; đây cũng là nơi vận hành sổ"
    return f"Sổ đã được {next((w.called for w in others if w.called), 'cơ quan khác')} xác nhận"
