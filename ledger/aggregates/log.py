"""Log (nhật ký minh bạch): which key signs the entries of events, and which log publishes them.

    EntriesBegun, AppKeyReplaced*, AppKeyRecovered*, SuccessorBegun*, ClockConfirmed*

A new ledger has entries from its first event on. A ledger with older events gets an entry for each
of them in one act. The entries prove that these events have not changed since that day, not that
they were recorded when they say. Stream: `log/<number>`.

Signatures are judged by these events, so none of them can be declared entered in error.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from typing import Annotated, NamedTuple, Self

from ledger.kernel.events import AnyRecorded, Event, State, StatedText
from ledger.kernel.fields import Called, Link
from ledger.kernel.refusals import Faults, Refused
from ledger.kernel.terms import Document
from ledger.kernel.values import Day, DocumentRef, Position, Text, Value, viet_day
from ledger.proofs.merkle.keys import ED25519, VerifierKey
from ledger.proofs.merkle.reading import MerkleError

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


class Older(NamedTuple):
    """The older events, all of which have entries now, and the Merkle tree over them.

    `app` is the public key that signed (C2SP vkey); `root` is the RFC 6962 root of the leaves 1 to
    `last`, in base64.
    """

    origin: str
    app: str
    last: int
    root: str


class EntriesBegun(
    Event, topic="log.entries-begun.v1", called="ký mục cho các sự kiện ghi từ trước"
):
    """Every older event got its signed entry, with the time at which it was recorded.

    If `root` is also in a signed checkpoint or in writing, it proves that none has changed since
    then.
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
    """Whether the program did it at its start, in the administrator's name."""

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        who = " (chương trình tự làm khi khởi động)" if self.by_itself else ""
        return (
            f"Ký mục cho {self.last - self.first + 1} sự kiện đã ghi từ trước, số {self.first} đến "
            f"{self.last}{who}; các sự kiện đó được chứng thực từ lúc này"
        )


class AppKeyReplaced(Event, topic="log.app-key-replaced.v1", called="thay khóa ký của ứng dụng"):
    """Another key of the application signs from the next event on; the old one signed this event.

    `app` is the new public key (C2SP vkey), `before` the id of the key replaced: 8 hex digits.
    """

    identity = ()
    sets = ()
    rests_on = ()

    app: AppKey
    before: KeyBefore
    document: Document
    reason: StatedText = None

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        return (
            f"Thay khóa ký của ứng dụng {self.before} bằng khóa {key_id(self.app)} từ sự kiện sau, "
            f"theo {self.document.printed}; khóa cũ ký việc thay này"
        )


class AppKeyRecovered(
    Event, topic="log.app-key-recovered.v1", called="mất khóa ký, khóa mới tự công bố"
):
    """The application's key was lost; the new one signs from this event on, this one included.

    Only the owner of the database can record it, since the old key cannot sign it.
    """

    identity = ()
    sets = ()
    rests_on = ()

    app: AppKey
    before: KeyBefore
    document: Document
    reason: StatedText = None

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        return (
            f"Mất khóa ký của ứng dụng {self.before}: khóa mới {key_id(self.app)} tự công bố qua "
            f"quyền chủ cơ sở dữ liệu, theo {self.document.printed}; không có chữ ký của khóa cũ"
        )


class Seen(Value):
    """What someone has seen of a log: its size, and its root and the day if these are known."""

    who: Annotated[Text, Called("Ai")]
    size: Annotated[Position, Called("Số sự kiện")]
    root: Root | None = None
    day: Annotated[Day | None, Called("Ngày")] = None


class SuccessorBegun(
    Event, topic="log.successor-begun.v1", called="mở nhật ký mới nối tiếp nhật ký cũ"
):
    """The ledger was restored from a copy behind its log, so another log follows that one.

    `before` is the name of the old log, `position` the last event that both have and `root` the
    RFC 6962 root over the events up to it, in base64; `origin` and `log` are the name and the
    public key of the new log. `seen` is all that is known of the events that this ledger lacks,
    `copied_at` when the backup was made that it came from, where that is known. With neither,
    nothing is missing, but a key of the old log is lost.
    """

    identity = ()
    sets = ()
    rests_on = ()

    before: Annotated[Text, Called("Nhật ký cũ")]
    position: Annotated[Position, Called("Sự kiện"), Link("tuyên bố sự kiện số {} ghi nhầm")]
    root: Root
    origin: Origin
    log: Annotated[Text, Called("Khóa công khai của nhật ký")]
    seen: Annotated[tuple[Seen, ...], Called("Nơi đã thấy nhật ký cũ")] = ()
    copied_at: Annotated[Text | None, Called("Bản sao lưu lúc")] = None
    document: Document
    reason: StatedText = None

    @property
    def lacks(self) -> str:
        """Return in Vietnamese which events of the old log are missing here."""
        copy = f"bản sao lưu lúc {self.copied_at}" if self.copied_at else "một bản cũ hơn"
        if not self.seen and not self.copied_at:
            return "khóa của nhật ký cũ hoặc của nhân chứng tại chỗ đã mất"
        if not self.seen:
            return f"sổ được phục hồi từ {copy}, có thể thiếu những gì ghi sau đó"
        first, last = self.position + 1, max(one.size for one in self.seen)
        which = f"số {first} đến {last}" if last > first else f"số {first}"
        return (
            f"sổ được phục hồi từ {copy}, thiếu sự kiện {which} của nhật ký cũ "
            f"({viet_seen(self.seen)})"
        )

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        return (
            f"Mở nhật ký mới {self.origin} nối tiếp nhật ký {self.before} từ sau sự kiện số "
            f"{self.position}, theo {self.document.printed}: {self.lacks}"
        )


class ClockConfirmed(Event, topic="log.clock-confirmed.v1", called="xác nhận giờ của sổ"):
    """The clock is right now; the events from `first` to `last` bear a doubtful time (ADR 60).

    `set_back_from` is the time of the event before, if this one is earlier. `apart` is how many
    minutes the service's clock is ahead of the database's, if they differ.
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
        """Return the positions of the events with a doubtful time."""
        return range(self.first, self.last + 1) if self.first and self.last else range(0)

    @property
    def consequences(self) -> list[str]:
        """Return in Vietnamese what it says of the times of other events."""
        upto = f" đến số {self.last}" if self.last != self.first else ""
        doubtful = [f"sự kiện số {self.first}{upto} mang giờ không chắc"] if self.first else []
        back = [f"giờ của sổ được lùi lại từ {self.set_back_from}"] if self.set_back_from else []
        return [*doubtful, *back]

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        apart = [f"máy chạy dịch vụ lệch {abs(self.apart)} phút"] if self.apart else []
        return "; ".join(["Xác nhận đồng hồ của sổ đang đúng", *self.consequences, *apart])


def viet_seen(seen: Iterable[Seen]) -> str:
    """Return in Vietnamese who has seen how much of the log."""
    return "; ".join(
        f"{one.who} có {one.size} sự kiện{f' ngày {viet_day(one.day)}' if one.day else ''}"
        for one in seen
    )


def key_id(vkey: str) -> str:
    """Return the id (8 hex digits) of a public key, which is also in the entries that it verifies.

    Empty if the text is no public key.
    """
    return vkey.split("+")[1] if vkey.count("+") > 1 else ""


class Behind(NamedTuple):
    """A ledger that lacks events of its log, and what is known about them."""

    before: str
    """The name of the log that has the missing events."""
    position: int
    root: str
    seen: tuple[Seen, ...]
    copied_at: str | None = None
    keyless: bool = False


@dataclass(frozen=True, kw_only=True)
class Log(State, kind="log", key=("number",), called="nhật ký minh bạch"):
    """The keys that sign entries, and the log that publishes them.

    `begun` is the last position whose entry was added later. `app` is the public key announced
    last, None while the first one signs; `retired` are the ids of replaced keys. `origin` is the
    name of the latest successor, None while the first log continues. `doubtful` and `apart` are
    what was said when the clock was confirmed.
    """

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
        """Return the state that the history folds into; its events cannot be declared errors."""
        del without
        state = cls(stream=stream)
        for recorded in history:
            state = state.after(recorded)
        return replace(state, version=history[-1].version if history else 0)

    def begin(
        self, older: Older, *, by_itself: Annotated[bool, Called("Chương trình tự làm")] = False
    ) -> EntriesBegun:
        """Sign what was recorded before there were entries."""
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
        """Announce the key that signs from the next event on; `signing` is the current one.

        Both are public keys. `has_signed` says whether the new one has signed an event before.
        """
        if self.app and key_id(self.app) != key_id(signing):
            raise Refused("khóa của ứng dụng vừa được thay; hãy xem lại rồi thử lại")
        faults = Faults()
        with faults.at():
            new = self._new_key(app, signing, has_signed=has_signed)
        with faults.at():
            paper = _grounds(document, reason)
        faults.refuse()
        return AppKeyReplaced(app=new, before=key_id(signing), document=paper, reason=reason)

    def recover_key(
        self,
        app: str,
        *,
        lost: str,
        document: DocumentRef | None,
        reason: str | None,
        has_signed: bool = False,
    ) -> AppKeyRecovered:
        """Announce a key that signs its own announcement, because the previous one is lost.

        `lost` is the id of that one; `has_signed` says whether the new one has signed an event
        before.
        """
        if key_id(app) == lost:
            raise Refused("khóa đang dùng vẫn là khóa mà sổ biết; không có khóa nào mất")
        faults = Faults()
        with faults.at():
            new = self._new_key(app, None, has_signed=has_signed)
        with faults.at():
            paper = _grounds(document, reason)
        faults.refuse()
        return AppKeyRecovered(app=new, before=lost, document=paper, reason=reason)

    def succeed(
        self,
        behind: Behind,
        *,
        origin: str,
        log: str,
        document: DocumentRef | None,
        reason: str | None,
    ) -> SuccessorBegun:
        """Begin the log that follows one whose events this ledger lacks, or whose key is lost."""
        lacks = any(one.size > behind.position for one in behind.seen)
        if not (lacks or behind.copied_at or behind.keyless):
            raise Refused(
                "sổ không thiếu sự kiện nào mà nhật ký đã có; nhật ký đang dùng đi tiếp được, "
                "không mở nhật ký mới"
            )
        paper = _grounds(document, reason)
        return SuccessorBegun(
            before=behind.before,
            position=behind.position,
            root=behind.root,
            origin=origin,
            log=log,
            seen=behind.seen,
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
        """Vouch for the clock, and name the events that were recorded while it was wrong.

        `head` is the last position. `ahead` are those of the events whose time has not come: they
        are doubtful whether named or not, so that nothing can be dated before them unseen.
        """
        faults = Faults()
        faults.basis(reason, "phải nêu lý do", field="reason")
        faults.check(first or not last, "phải nêu giờ sai từ sự kiện nào", field="first")
        says = f"sổ mới có {head} sự kiện"
        if faults.check((first or 0) <= head, says, field="first") and last:
            in_order = (first or 0) <= last <= head
            faults.check(in_order, f"phải từ số {first or 1} đến số {head}", field="last")
        faults.refuse()
        named = [first, last or head] if first else []
        ends = [*named, *(n for n in ahead if not any(n in known for known in self.doubtful))]
        return ClockConfirmed(
            first=min(ends, default=None),
            last=max(ends, default=None),
            set_back_from=set_back_from,
            apart=apart,
            reason=reason,
        )

    def _new_key(self, app: str, signing: str | None, *, has_signed: bool) -> str:
        """Return a public key in its normal form; refuse it if it cannot be announced.

        A key that has already signed is refused, because its earlier signatures would count as
        forged.
        """
        try:
            key = VerifierKey.parse(app.strip())
        except MerkleError as error:
            raise Refused(f"không phải khóa công khai: {error}", field="app") from None
        name = (signing or self.app or "").partition("+")[0]
        if key.algorithm != ED25519 or (name and key.name != name):
            raise Refused(
                f"khóa {key.name} không phải khóa ứng dụng của sổ này{f', {name}' if name else ''}",
                field="app",
            )
        used = {*self.retired, *(key_id(known) for known in (self.app, signing) if known)}
        if has_signed or key_id(app) in used:
            raise Refused("khóa này đã dùng; mỗi lần thay phải là một khóa mới", field="app")
        return key.text()

    def after(self, recorded: AnyRecorded) -> Self:
        """Return the log after one more event."""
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


def _grounds(document: DocumentRef | None, reason: str | None) -> DocumentRef:
    """Return the document; refuse the act if it or the reason is missing."""
    faults = Faults()
    faults.basis(reason, "phải nêu lý do", field="reason")
    paper = faults.basis(document, "phải dẫn văn bản quyết định", field="document")
    faults.refuse()
    return paper


STREAM = Log.stream_id("1")
