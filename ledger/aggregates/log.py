"""Transparency log (nhật ký minh bạch): which key signs events, and which log publishes them.

    EntriesBegun, AppKeyReplaced*, AppKeyRecovered*, SuccessorBegun*, ClockConfirmed*

Each event has a signed log entry, so that tampering can be detected. A new ledger has entries from
its first event on. A ledger with older, unsigned events signs them all in one command. Those
entries prove that the events have not changed since that day, not that their recording times are
true.

Signatures are verified against the events of this stream, so none of them can be voided as entered
in error. Stream: `log/<number>`.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from typing import Annotated, NamedTuple, Self

from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both, join_messages
from ledger.kernel.events import AnyRecorded, Event, State, StatedText
from ledger.kernel.fields import Called, Link
from ledger.kernel.refusals import Faults, Refused
from ledger.kernel.terms import Document
from ledger.kernel.values import Day, DocumentRef, Position, Text, Value
from ledger.proofs.merkle.keys import ED25519, VerifierKey
from ledger.proofs.merkle.strict_parsing import MerkleError

Origin = Annotated[Text, Called("Tên nhật ký")]
AppKey = Annotated[
    Text,
    Called(
        "Khóa công khai của ứng dụng",
        "Dòng khóa công khai của khóa ký mới, chép nguyên văn.",
        "so.example.vn/app+c1619876+AUQpkwZQBKoeTEj03QFYGUwCNJvMZkzZbkAOommRio1R",
    ),
]
KeyBefore = Annotated[Text, Called("Khóa cũ")]
Root = Annotated[Text, Called("Gốc của cây")]
FirstDoubtful = Annotated[
    Position, Called("Giờ sai từ sự kiện", "Chỉ nêu khi sổ đã ghi trong lúc đồng hồ sai.", 305)
]
LastDoubtful = Annotated[
    Position, Called("Giờ sai đến sự kiện", "Bỏ trống là đến sự kiện mới nhất.", 310)
]


class PreSigningEvents(NamedTuple):
    """The events that predate signing and have now been signed, with the Merkle root over them.

    `app` is the public key that signed them (C2SP vkey). `root` is the RFC 6962 root of leaves 1 to
    `last`, in base64.
    """

    origin: str
    app: str
    last: int
    root: str


class EntriesBegun(
    Event, topic="log.entries-begun.v1", called="ký mục cho các sự kiện ghi từ trước"
):
    """Every event that predates signing got a signed log entry, with its original recording time.

    If `root` also appears in a signed checkpoint or on paper, it proves that none of these events
    has changed since then.
    """

    identity = ()
    sets = ()
    rests_on = ()

    origin: Origin
    app: AppKey
    first: Annotated[Position, Called("Từ sự kiện")]
    last: Annotated[Position, Called("Đến sự kiện")]
    root: Root
    by_itself: Annotated[bool, Called("Chương trình tự làm")] = False
    """Whether the program did this automatically at startup, in the administrator's name."""

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        automatic_note = " (chương trình tự làm khi khởi động)" if self.by_itself else ""
        return (
            f"Ký mục cho {self.last - self.first + 1} sự kiện đã ghi từ trước, số {self.first} đến "
            f"{self.last}{automatic_note}; các sự kiện đó được chứng thực từ lúc này"
        )


class AppKeyReplaced(Event, topic="log.app-key-replaced.v1", called="thay khóa ký của ứng dụng"):
    """The application's signing key was rotated, with effect from the next event.

    The old key signed this event. `app` is the new public key (C2SP vkey), and `before` is the id
    of the old key (8 hex digits).
    """

    identity = ()
    sets = ()
    rests_on = ()

    app: AppKey
    before: KeyBefore
    document: Document
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return phrase(
            "Thay khóa ký của ứng dụng {before} bằng khóa {new} từ sự kiện sau, theo {document}; "
            "khóa cũ ký việc thay này",
            before=self.before,
            new=key_id(self.app),
            document=self.document.printed,
        )


class AppKeyRecovered(
    Event, topic="log.app-key-recovered.v1", called="mất khóa ký, khóa mới tự công bố"
):
    """The application's signing key was lost, and a new key signs this event and later ones.

    Only the owner of the database can record this event, since the old key cannot sign it.
    """

    identity = ()
    sets = ()
    rests_on = ()

    app: AppKey
    before: KeyBefore
    document: Document
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return phrase(
            "Mất khóa ký của ứng dụng {before}: khóa mới {new} tự công bố qua quyền chủ cơ sở dữ "
            "liệu, theo {document}; không có chữ ký của khóa cũ",
            before=self.before,
            new=key_id(self.app),
            document=self.document.printed,
        )


class Seen(Value):
    """What an observer has seen of a log: its size and, if known, its Merkle root and the date."""

    who: Annotated[Text, Called("Ai")]
    size: Annotated[Position, Called("Số sự kiện")]
    root: Root | None = None
    day: Annotated[Day | None, Called("Ngày")] = None


class SuccessorBegun(
    Event, topic="log.successor-begun.v1", called="mở nhật ký mới nối tiếp nhật ký cũ"
):
    """A new log succeeded the old one, because the ledger was restored from an older backup.

    `before` is the name of the old log, and `position` the last event that both logs share. `root`
    is the RFC 6962 root of the events up to that position, in base64. `origin` and `log` are the
    new log's name and public key.

    `seen` is all that is known about the events that this ledger lacks. `copied_at` is the time of
    the backup, if known. If both are empty, no events are missing, but a key of the old log was
    lost.
    """

    identity = ()
    sets = ()
    rests_on = ()

    before: Annotated[Text, Called("Nhật ký cũ")]
    position: Annotated[Position, Called("Sự kiện"), Link("nối tiếp nhật ký cũ từ sự kiện số {}")]
    root: Root
    origin: Origin
    log: Annotated[Text, Called("Khóa công khai của nhật ký")]
    seen: Annotated[tuple[Seen, ...], Called("Nơi đã thấy nhật ký cũ")] = ()
    copied_at: Annotated[Text | None, Called("Bản sao lưu lúc")] = None
    document: Document
    reason: StatedText = None

    @property
    def loss_description(self) -> str:
        """Describe in Vietnamese what was lost: events of the old log, or one of its keys."""
        if not self.seen and not self.copied_at:  # No events are missing, so a key was lost.
            return phrase("khóa của nhật ký cũ hoặc của nhân chứng tại chỗ đã mất")
        backup = (
            phrase("bản sao lưu lúc {copied_at}", copied_at=self.copied_at)
            if self.copied_at
            else phrase("một bản cũ hơn")
        )
        if not self.seen:  # "Restored from the backup; whatever came later may be missing."
            return phrase(
                "sổ được phục hồi từ {copy}, có thể thiếu những gì ghi sau đó", copy=backup
            )
        # Observers saw a longer log, which shows which events are missing.
        first = self.position + 1
        last = max(sighting.size for sighting in self.seen)
        missing_range = (
            phrase("số {first} đến {last}", first=first, last=last)
            if last > first
            else phrase("số {first}", first=first)
        )
        return phrase(
            "sổ được phục hồi từ {copy}, thiếu sự kiện {which} của nhật ký cũ ({seen})",
            copy=backup,
            which=missing_range,
            seen=describe_sightings(self.seen),
        )

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return phrase(
            "Mở nhật ký mới {origin} nối tiếp nhật ký {before} từ sau sự kiện số {position}, theo "
            "{document}: {lacks}",
            origin=self.origin,
            before=self.before,
            position=self.position,
            document=self.document.printed,
            lacks=self.loss_description,
        )


class ClockConfirmed(Event, topic="log.clock-confirmed.v1", called="xác nhận giờ của sổ"):
    """The clock was confirmed correct, and events `first` to `last` have doubtful times (ADR 60).

    `set_back_from` is the previous event's time, if this event's time is earlier. `apart` is how
    many minutes the service's clock is ahead of the database's, if they differ.
    """

    identity = ()
    sets = ()
    rests_on = ()

    first: FirstDoubtful | None = None
    last: LastDoubtful | None = None
    set_back_from: Annotated[Text | None, Called("Giờ của sổ trước khi lùi")] = None
    apart: Annotated[int, Called("Số phút máy dịch vụ nhanh hơn")] = 0
    reason: StatedText = None

    @property
    def doubtful(self) -> range:
        """Return the positions of the events whose recording time may be wrong."""
        return range(self.first, self.last + 1) if self.first and self.last else range(0)

    @property
    def consequences(self) -> list[str]:
        """Return Vietnamese notes on which events have doubtful times, and any clock setback."""
        notes = []
        if self.first:
            range_end = f" đến số {self.last}" if self.last != self.first else ""
            notes.append(f"sự kiện số {self.first}{range_end} mang giờ không chắc")
        if self.set_back_from:
            notes.append(f"giờ của sổ được lùi lại từ {self.set_back_from}")
        return notes

    def words(self) -> str:
        """Say in Vietnamese that the clock is right, with the consequences and any clock skew."""
        parts = ["Xác nhận đồng hồ của sổ đang đúng", *self.consequences]
        if self.apart:
            parts.append(f"máy chạy dịch vụ lệch {abs(self.apart)} phút")
        return "; ".join(parts)


_OBSERVERS = {
    "người ký": "the signer",
    "sổ hứa": "the file of promises",
    "nhật ký tại đây": "the log here",
}
"""English names of the observers that are parts of this installation."""


def describe_sightings(sightings: Iterable[Seen]) -> str:
    """Describe in Vietnamese how many events of the transparency log each observer has seen."""
    return join_messages(
        "; ",
        (
            phrase(
                "{who} có {size} sự kiện ngày {day}" if sighting.day else "{who} có {size} sự kiện",
                who=both(sighting.who, _OBSERVERS.get(sighting.who)),
                size=sighting.size,
                day=sighting.day,
            )
            for sighting in sightings
        ),
    )


def key_id(vkey: str) -> str:
    """Return the id (8 hex digits) of a public key `<name>+<id>+<key>`, or "" for other text.

    The same id appears in the log entries that the key verifies.
    """
    match vkey.split("+"):
        case [_name, identifier, _key, *_]:  # The key is base64, so it may contain "+".
            return identifier
        case _:
            return ""


class LogGap(NamedTuple):
    """What is known about the events that the transparency log has and this ledger lacks."""

    old_log: str
    """The name of the log that has the missing events."""
    position: int
    """The last event that this ledger shares with that log. `root` is the Merkle root up to it."""
    root: str
    sightings: tuple[Seen, ...]
    copied_at: str | None = None
    is_key_lost: bool = False


@dataclass(frozen=True, kw_only=True)
class Log(State, kind="log", key=("number",), called="nhật ký minh bạch"):
    """The state of the transparency log: the keys that sign entries, and the log's current name.

    `begun` is the position of the last event that was signed retroactively. `app` is the latest
    announced public key, or None while the first key still signs. `retired` holds the ids of
    replaced keys. `origin` is the name of the latest successor log, or None while the first log
    continues. `doubtful` and `apart` come from the `ClockConfirmed` events.
    """

    # The refusal shown to whoever tries to void one of these events: "what is signed is signed".
    final = (
        "việc về khóa ký và nhật ký không tuyên bố ghi nhầm, vì điều đã ký thì đã ký; công bố "
        "nhầm khóa thì thay bằng khóa khác"
    )

    begun: int | None = None
    app: str | None = None
    retired: frozenset[str] = frozenset()
    origin: str | None = None
    doubtful: tuple[range, ...] = ()
    apart: int = 0

    @classmethod
    def folded(
        cls, stream: str, history: Sequence[AnyRecorded], without: Iterable[int] = ()
    ) -> Self:
        """Rebuild the state from every event in `history`.

        Ignores `without`, because the events of this stream cannot be voided.
        """
        del without
        state = cls(stream=stream)
        for recorded in history:
            state = state.after(recorded)
        return replace(state, version=history[-1].version if history else 0)

    def begin(
        self,
        older: PreSigningEvents,
        *,
        by_itself: Annotated[bool, Called("Chương trình tự làm")] = False,
    ) -> EntriesBegun:
        """Record that the events which predate signing have now been given signed log entries.

        `by_itself` means that the program did so at startup. Raises Refused if it was already done.
        """
        if self.begun is not None:
            raise Refused("mục ký của các sự kiện từ trước đã được lập")
        return EntriesBegun(
            origin=older.origin,
            app=older.app,
            first=1,
            last=older.last,
            root=older.root,
            by_itself=by_itself,
        )

    def replace_key(
        self,
        app: str,
        *,
        signing: str,
        document: DocumentRef | None,
        reason: str | None,
        has_signed: bool = False,
    ) -> AppKeyReplaced:
        """Rotate the signing key: `app` replaces the current key, `signing`, from the next event.

        Both are public keys. `has_signed` says whether the new key has ever signed an event.

        Raises Refused if the current key was just replaced, if the new key is invalid or already
        used, or if the document or reason is missing.
        """
        if self.app and key_id(self.app) != key_id(signing):
            raise Refused("khóa của ứng dụng vừa được thay; hãy xem lại rồi thử lại")
        faults = Faults()
        with faults.at():
            new_key = self._validate_new_key(app, signing, has_signed=has_signed)
        with faults.at():
            paper = _require_justification(document, reason)
        faults.refuse()
        return AppKeyReplaced(app=new_key, before=key_id(signing), document=paper, reason=reason)

    def recover_key(
        self,
        app: str,
        *,
        lost: str,
        document: DocumentRef | None,
        reason: str | None,
        has_signed: bool = False,
    ) -> AppKeyRecovered:
        """Replace a lost signing key with the key `app`, which signs its own announcement.

        `lost` is the id of the lost key. `has_signed` says whether the new key has ever signed an
        event. Raises Refused if the new key is invalid, already used or the lost key itself, or if
        the document or reason is missing.
        """
        if key_id(app) == lost:
            raise Refused("khóa đang dùng vẫn là khóa mà sổ biết; không có khóa nào mất")
        faults = Faults()
        with faults.at():
            new_key = self._validate_new_key(app, signing=None, has_signed=has_signed)
        with faults.at():
            paper = _require_justification(document, reason)
        faults.refuse()
        return AppKeyRecovered(app=new_key, before=lost, document=paper, reason=reason)

    def begin_successor(
        self,
        behind: LogGap,
        *,
        origin: str,
        log: str,
        document: DocumentRef | None,
        reason: str | None,
    ) -> SuccessorBegun:
        """Start a new transparency log, after this ledger lost events of the old log or its key.

        `origin` and `log` are the new log's name and public key. Raises Refused if the old log can
        still continue, or if the document or reason is missing.
        """
        lacks_events = any(sighting.size > behind.position for sighting in behind.sightings)
        if not (lacks_events or behind.copied_at or behind.is_key_lost):
            raise Refused(
                "sổ không thiếu sự kiện nào mà nhật ký đã có; nhật ký đang dùng đi tiếp được, "
                "không mở nhật ký mới"
            )
        paper = _require_justification(document, reason)
        return SuccessorBegun(
            before=behind.old_log,
            position=behind.position,
            root=behind.root,
            origin=origin,
            log=log,
            seen=behind.sightings,
            copied_at=behind.copied_at,
            document=paper,
            reason=reason,
        )

    def confirm_clock(
        self,
        *,
        first: int | None,
        last: int | None,
        reason: str | None,
        head: int,
        ahead: Sequence[int] = (),
        set_back_from: str | None = None,
        apart: int = 0,
    ) -> ClockConfirmed:
        """Confirm that the clock is now right, and mark the events recorded while it was wrong.

        `first` and `last` bound those events; `last` defaults to `head`, the journal's last
        position. `ahead` lists the positions of events with a time in the future. They are always
        marked, so that nothing can be dated before them unnoticed.

        Raises Refused if the reason is missing or the range is invalid.
        """
        faults = Faults()
        faults.require_justification(reason, "phải nêu lý do", field="reason")
        _check_doubtful_range(faults, first, last, head=head)
        faults.refuse()
        # The event marks one range, just wide enough to hold all these positions.
        positions = [first, last or head] if first else []
        for position in ahead:
            is_already_doubtful = any(position in span for span in self.doubtful)
            if not is_already_doubtful:
                positions.append(position)
        return ClockConfirmed(
            first=min(positions, default=None),
            last=max(positions, default=None),
            set_back_from=set_back_from,
            apart=apart,
            reason=reason,
        )

    def _validate_new_key(self, app: str, signing: str | None, *, has_signed: bool) -> str:
        """Validate the new signing public key `app`, and return it in its normal form.

        Raises Refused if it is malformed, is not an Ed25519 key with this ledger's key name, or was
        used before. The earlier signatures of a reused key would count as forged.
        """
        try:
            key = VerifierKey.parse(app.strip())
        except MerkleError as error:
            raise Refused(f"không phải khóa công khai: {error}", field="app") from None
        # A key's name precedes its first "+". None is known if the very first key was lost.
        expected_name, _, _ = (signing or self.app or "").partition("+")
        has_other_name = expected_name and key.name != expected_name
        if key.algorithm != ED25519 or has_other_name:
            name_hint = f", {expected_name}" if expected_name else ""
            raise Refused(
                f"khóa {key.name} không phải khóa ứng dụng của sổ này{name_hint}", field="app"
            )
        used_ids = {*self.retired, *(key_id(vkey) for vkey in (self.app, signing) if vkey)}
        if has_signed or key_id(app) in used_ids:
            raise Refused("khóa này đã dùng; mỗi lần thay phải là một khóa mới", field="app")
        return key.text()

    def after(self, recorded: AnyRecorded) -> Self:
        """Apply one event and return the new state."""
        match recorded.facts:
            case EntriesBegun(last=last):
                return replace(self, begun=last)
            case AppKeyReplaced(app=app, before=before) | AppKeyRecovered(app=app, before=before):
                return replace(self, app=app, retired=self.retired | {before})
            case SuccessorBegun(origin=origin):
                return replace(self, origin=origin)
            case ClockConfirmed(doubtful=doubtful, apart=apart):
                return replace(self, doubtful=(*self.doubtful, doubtful), apart=apart)
            case _:
                return self


def _check_doubtful_range(
    faults: Faults, first: int | None, last: int | None, *, head: int
) -> None:
    """Collect errors unless `first <= last <= head`. `last` may be omitted, or both may."""
    faults.check(first or not last, "phải nêu giờ sai từ sự kiện nào", field="first")
    start = first or 0
    starts_in_journal = faults.check(start <= head, f"sổ mới có {head} sự kiện", field="first")
    if starts_in_journal and last:
        faults.check(start <= last <= head, f"phải từ số {first or 1} đến số {head}", field="last")


def _require_justification(document: DocumentRef | None, reason: str | None) -> DocumentRef:
    """Return the supporting document. Raise Refused if it or the reason is missing."""
    faults = Faults()
    faults.require_justification(reason, "phải nêu lý do", field="reason")
    paper = faults.require_justification(document, "phải dẫn văn bản quyết định", field="document")
    faults.refuse()
    return paper


LOG_STREAM = Log.stream_id("1")
