"""An act (a command): a function, the path to which it is sent, and who may submit it.

    @act("scorecard.adjust", "seasons/{season}/units/{unit}/scorecard/adjustments",
         says="Điều chỉnh điểm", about="score.review", may=(HEAD, DEPUTY))
    def adjust(desk, season, unit, *, criterion: Code, points: Points, ...): ...

The routes, the request bodies, the policy matrix and the command line are generated from this
table. Parameters before the star are in the path; those after it form the request body.
`docs/programmer/changing.md` lists the steps for adding an act.
"""

import inspect
from collections.abc import Callable, Collection, Container, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cache
from typing import Annotated, Any, Generic, NamedTuple, TypeVar, get_type_hints

from pydantic import BaseModel, ConfigDict, TypeAdapter, ValidationError, create_model

from ledger.acts.consequences import consequences
from ledger.acts.context import ActContext
from ledger.acts.days import day_fields, in_order, not_behind, overruling_nothing
from ledger.acts.judging import judged
from ledger.acts.needed import NeededWhen, Reason, list_needed
from ledger.acts.offering import ALWAYS, OFFERS, Offering, offer_of
from ledger.acts.policy import TABLE, Entering, PolicyRow, Right, Scope
from ledger.acts.scope import resolve, scope_of
from ledger.acts.standing_in import entered_rights
from ledger.acts.steps import lacks, needs_first_points
from ledger.aggregates.scorecard import Scorecard
from ledger.journal.journal import Act, Decided, Mandate, Receipt
from ledger.journal.statements import Write
from ledger.kernel.actors import Role
from ledger.kernel.events import State, viet_stream
from ledger.kernel.fields import Called, CodeOf
from ledger.kernel.refusals import Conflict, Faults, Moved, Refused, Stale, Unknown, WrongStage
from ledger.kernel.topics import clause_about
from ledger.kernel.values import (
    LAST_POSITION,
    Code,
    DocumentRef,
    EffectiveDay,
    PastDay,
    Position,
    Value,
)
from ledger.ledger import Ledger

S = TypeVar("S", bound=State)
_Versions = Mapping[str, int] | None


class _Private:
    """Marks a field that is left out of a command's fingerprint."""


PRIVATE = _Private()
"""A field with this mark is too private even for the fingerprint."""


class _JudgesOthers:
    """Marks a field on which the checks of other fields depend."""


JUDGES_OTHERS = _JudgesOthers()
"""If a field with this mark, or any date, cannot be read, the other fields are not checked."""

EVERY_VERSION = range(1, LAST_POSITION + 1)
"""The author accepts any version of a stream that has events (`If-Match: *`)."""


@dataclass(frozen=True, slots=True)
class Desk(ActContext):
    """The context of an act, with the one function that records facts."""

    content: bytes | None = None
    versions: Mapping[str, int] = field(default_factory=dict)
    """Versions of streams that the author saw (If-Match); the act is refused if one has changed."""
    faults: Faults = field(default_factory=Faults)
    """Errors found before the decision, reported together with those of the decision."""
    implies_opening: bool = False
    """Whether a review is opened only so that the act's other steps can be recorded."""
    by_meeting: bool | None = None
    """Whether the figures are from a meeting's minutes; None until a table or correction says."""
    agreeing: Collection[str] | None = None
    """The units whose cards those minutes agree, if known. On others they change the review."""
    replays: bool = False
    """Whether the act is decided in a stored entry's place, where old conflicts block nothing."""
    minds_days: bool = False
    """Whether a decision that goes by points of a later day raises `BehindLaterStep`."""
    inserts: bool = False
    """Whether the act is decided on the cards of its day, before their later steps."""
    _cards: dict[str, int] = field(default_factory=dict, init=False)
    """The versions of the cards read so far. A copy, as for a part or a retry, starts empty."""

    def state(self, kind: type[S], stream: str) -> S:
        """Return a stream's state. If it is a card that changes meanwhile, the act is tried again.

        `states` relies on nothing: a bulk act need not wait for the cards that it passes over.
        """
        [state] = self.states(kind, [stream])
        if kind is Scorecard:
            self._cards.setdefault(stream, state.version)
        return state

    def on(self, kind: type[S], *codes: str | None) -> "_OnStream[S]":
        """Return the stream with these codes, to record a decision on it."""
        return _OnStream(self, kind, kind.stream_id(*codes))

    def decide(
        self,
        kind: type[S],
        stream: str,
        decision: Callable[[S], Decided | Sequence[Decided]],
        *,
        relies_on: Mapping[str, int] | None = None,
    ) -> Receipt:
        """Record one decision on one stream."""
        return self.record([Act(kind, stream, decision)], relies_on=relies_on)

    def record(
        self,
        acts: Sequence[Act[Any]],
        *,
        relies_on: Mapping[str, int] | None = None,
        beside: Sequence[Write] = (),
        unflagged: Container[str] = (),
        gathered: bool = False,
    ) -> Receipt:
        """Record decisions, their consequences, and the rows `beside` them, in one transaction.

        `unflagged` are the streams of awards that get no flag. `gathered` decisions have passed
        here as parts of a whole, so their days are checked and their consequences are among them.

        Stale: the stream whose version the author named has changed, as found under the append
        lock. Moved: another stream that the act relied on has changed; `put` then tries again.
        """
        void = set[int]()
        in_time = acts if gathered else [self._in_order(act, void) for act in acts]
        if self.faults:
            with self.faults.at():
                judged(in_time, self.ledger.journal.histories([a.stream for a in acts]))
            self.faults.refuse()
        following, read = ([], {}) if gathered else consequences(self, in_time, unflagged)
        expected = {**read, **(relies_on or {})}  # the version read first is the one relied on
        expected |= {s: min(v, expected.get(s, v)) for s, v in self._cards.items()}
        if stale := [s for s, v in self.versions.items() if expected.get(s, v) != v]:
            raise _stale(stale[0])
        try:
            return self.ledger.journal.record(
                [*in_time, *following],
                under=self.mandate,
                content=self.content,
                relies_on={**expected, **self.versions},
                writes=beside,
            )
        except Moved as moved:
            if moved.stream in self.versions:
                raise _stale(moved.stream) from None
            raise
        except (Refused, Conflict):
            if len(acts) > 1:
                judged(in_time, self.ledger.journal.histories([a.stream for a in acts]))
            raise

    def _in_order(self, act: Act[Any], void: set[int]) -> Act[Any]:
        """Return the act with a check that no event is dated before one it follows or replaces."""
        on, dated = act.on or self.mandate.on, bool(self.mandate.dated)
        decision = in_order(act.decision, on, dated=dated)
        if not self.replays:
            decision = overruling_nothing(decision, act.under(self.mandate), void)
        if self.minds_days and act.kind is Scorecard:
            decision = not_behind(decision, self.mandate.on)
        return replace(act, decision=decision)


class _OnStream(NamedTuple, Generic[S]):
    desk: Desk
    kind: type[S]
    stream: str

    def decide(
        self, decision: Callable[[S], Decided | Sequence[Decided]], relies_on: _Versions = None
    ) -> Receipt:
        return self.desk.decide(self.kind, self.stream, decision, relies_on=relies_on)


@cache
def _parameters(path: str) -> tuple[str, ...]:
    return tuple(p[1:-1] for p in path.split("/") if p.startswith("{"))


@dataclass(frozen=True, slots=True)
class Action:
    """An entry in the table of acts."""

    name: str
    path: str
    says: str
    clause: str | None
    may: tuple[Right, ...]
    stream: str | None
    """The stream whose version `If-Match` gives; None if the act takes no version."""
    function: Callable[..., Receipt]
    body: type[BaseModel]
    names: tuple[str, ...] = ()
    """Fields of the body that name what the act concerns, in addition to the path."""
    ends_with_season: bool = False
    """Whether the act is refused once the season is closed."""
    hints: Mapping[str, Any] = field(default_factory=dict)
    """The types of the parameters in the path."""
    looks_ahead: bool = False
    """Whether the act decides what will apply, so that its own date may be in the future."""
    locks: str | None = None
    """What nobody can do any more afterwards, in Vietnamese; the author confirms it on a page."""
    then: tuple[str, ...] = ()
    """The acts that usually come next, whoever submits them."""
    stages: Collection[str] = ()
    """The scorecard stages in which the act is possible; empty if the stage does not matter.

    The decision refuses the others; offers and bulk acts ask the guard, which reads these.
    """
    records: Collection[str] = ()
    """The topics of its events, without versions; a correction opens its form for one of them."""

    @property
    def offer(self) -> Offering:
        """Return when pages offer it."""
        return offer_of(self.name)

    @property
    def parameters(self) -> tuple[str, ...]:
        """Return the names in the path, in order."""
        return _parameters(self.path)

    def barred(self, ledger: Ledger, scope: Scope) -> WrongStage | None:
        """Return why its regulation, a card without points or a closed season refuses the act."""
        if step := lacks(scope.rules, self.name):
            return WrongStage(f"quy định đang áp dụng {step}, nên không có việc «{self.says}»")
        needs_points = scope.unit and needs_first_points(scope, self.name)
        if needs_points and not ledger.journal.history(
            Scorecard.stream_id(scope.season, scope.unit)
        ):
            return WrongStage(
                f"đơn vị {scope.unit} chưa được chấm điểm",
                under=self.clause,
                first_act="scorecard.enter",
            )
        if self.ends_with_season and (season := scope.season_state) and season.closed:
            return WrongStage(f"{season.name} đã kết thúc", under=self.clause, field="season")
        return None

    def located(self, path: Mapping[str, Any]) -> dict[str, Any]:
        """Return the path's parameters, converted to their types. Unknown: a value is invalid."""
        found = {}
        for name in self.parameters:
            try:
                found[name] = _adapter(self.hints[name]).validate_python(path[name])
            except ValidationError:
                raise Unknown(f"không có «{str(path[name])[:80]}»", field=name) from None
        return found


_adapter = cache(TypeAdapter)

ACTIONS: dict[str, Action] = {}
"""Every act by name; filled by importing `ledger.acts`."""


def act(  # noqa: PLR0913 — each is a fact of the table
    name: str,
    path: str,
    *,
    says: str,
    may: tuple[Right, ...],
    about: str | None = None,
    clause: str | None = None,
    stream: str | None = None,
    names: tuple[str, ...] = (),
    ends_with_season: bool = False,
    looks_ahead: bool = False,
    locks: str | None = None,
    then: tuple[str, ...] = (),
    stages: Collection[str] = (),
    records: str = "",
    offer: Offering = ALWAYS,
    entering: Entering = "PAPER",
) -> Callable[[Callable[..., Receipt]], Callable[..., Receipt]]:
    """Register a function in the table of acts and in the policy table.

    `about` is the topic of the regulation that covers the act; `clause` names a clause directly.
    `locks` says in Vietnamese what nobody can do any more afterwards; `then` names the acts that
    usually come next. `stages` are those of the scorecard in which the act is possible. `records`
    are the topics of its events, without versions and with spaces between them. `offer` says
    when pages offer it, `entering` what the standing body needs to enter it for its holder.
    """
    clause = clause_about(about) if about else clause

    def enter(function: Callable[..., Receipt]) -> Callable[..., Receipt]:
        if name in ACTIONS:
            raise TypeError(f"act {name} is taken")
        hints = get_type_hints(function, include_extras=True)
        parameters = inspect.signature(function).parameters.values()
        fields: dict[str, Any] = {
            p.name: (hints[p.name], ... if p.default is inspect.Parameter.empty else p.default)
            for p in parameters
            if p.kind is inspect.Parameter.KEYWORD_ONLY
        }
        row = PolicyRow(name, says, clause, path, may, entering=entering)
        behalf = Called("Ghi thay", _behalf(row), "VP")
        body = create_model(
            "".join(part.capitalize() for part in name.replace("-", ".").split(".")),
            __base__=_Body,
            __doc__=f"{says}.",
            on=(_DAY_AHEAD if looks_ahead else _DAY_PASSED, None),
            on_behalf_of=(Annotated[Code | None, behalf, _STOOD_FOR, JUDGES_OTHERS], None),
            **fields,
            **(_ENTERED if entered_rights(row, may) else {}),
            **(_CORRECTING if records else {}),
            **(_INSERTING if any(topic in records for topic in _ON_CARDS) else {}),
        )
        if unmarked := [".".join(d.path) for d in day_fields(body) if d.mark is None]:
            raise TypeError(f"act {name}: {unmarked} must be a PastDay or an EffectiveDay")
        action = Action(
            name, path, says, clause, may, stream, function, body, names, ends_with_season, hints,
            looks_ahead, locks, then, stages, frozenset(records.split()),
        )  # fmt: skip
        in_path = [p.name for p in parameters if p.kind is not inspect.Parameter.KEYWORD_ONLY][1:]
        if in_path != list(action.parameters) or not {*names} <= {*fields}:
            raise TypeError(f"act {name}: path and parameters differ")
        ACTIONS[name], OFFERS[name] = action, offer
        TABLE[name] = row
        return function

    return enter


_STOOD_FOR = CodeOf("behalf")


class _Body(Value):
    """The base class of the bodies of all acts."""

    model_config = ConfigDict(json_schema_extra=list_needed)


_DAY_PASSED = Annotated[
    PastDay | None,
    Called("Ngày", "Ngày của việc, không sau hôm nay; bỏ trống là hôm nay.", "2024-12-05"),
]
_DAY_AHEAD = Annotated[
    EffectiveDay | None, Called("Ngày", "Ngày của việc; bỏ trống là hôm nay.", "2024-12-05")
]

_REPRESENTED = Called("Với tư cách", "Vai trò của nơi được ghi thay.", "HEAD")
_SOURCE = Called(
    "Ghi theo văn bản",
    "Văn bản của nơi được ghi thay.",
    {"printed": "Biên bản rà soát ngày 05/12/2024"},
)
_WITHOUT_OWN = NeededWhen("khi ghi thay mà việc không dẫn văn bản của chính nó")
_ENTERED: Mapping[str, Any] = {
    "represented": (Annotated[Role | None, _REPRESENTED, NeededWhen("khi có hơn một")], None),
    "source": (Annotated[DocumentRef | None, _SOURCE, _WITHOUT_OWN, JUDGES_OTHERS], None),
}
"""The further fields of an act that the standing body can enter for others."""


class Corrects(Value):
    """The wrong entry in whose place an act is recorded."""

    position: Annotated[Position, Called("Sự kiện ghi nhầm", "Số của sự kiện cần sửa.", 305)]
    whole: Annotated[
        bool, Called("Cả lần ghi", "Thay mọi việc đã ghi cùng lúc với sự kiện đó.")
    ] = False
    reason: Reason = None
    keep_size: Annotated[
        bool | None,
        Called(
            "Giữ mức tăng, giảm",
            "Lần điều chỉnh lẻ sau đó giữ mức tăng, giảm đã ghi. Nếu không, nó giữ số điểm đã ghi.",
        ),
    ] = None
    keep_files: Annotated[
        bool | None,
        Called("Giữ tệp cũ", "Việc nào chỉ khác ở tệp kèm văn bản thì giữ nguyên như đã ghi."),
    ] = None


_IN_PLACE = Called("Sửa sai", "Chỉ nêu khi việc này thay cho một lần ghi nhầm.")
_CORRECTING: Mapping[str, Any] = {
    "corrects": (Annotated[Corrects | None, _IN_PLACE, JUDGES_OTHERS], None)
}
_LATE = Called(
    "Ghi vào đúng ngày",
    "Khi phiếu đã có việc của ngày muộn hơn: ghi vào trước các việc đó, hay ghi sau cùng.",
)
_KEEP_AGREED = Called(
    "Giữ điểm đã thống nhất",
    "Khi ghi vào trước biên bản: giữ điểm của biên bản, hay để điểm đó đổi theo.",
)
_INSERTING: Mapping[str, Any] = {
    "late": (Annotated[bool | None, _LATE], None),
    "keep_agreed": (Annotated[bool | None, _KEEP_AGREED], None),
}
"""The further fields of an act that can be put before a card's steps of later days."""
_ON_CARDS = ("scorecard.", "dispute.council-decision-issued", "dispute.disagreement-settled")
"""Such an act records one of these."""
ENVELOPE = ("on", "on_behalf_of", *_ENTERED, *_CORRECTING, *_INSERTING)
"""The fields of a body that an act's function does not take."""


def _behalf(row: PolicyRow) -> str:
    """Return in Vietnamese when the author must name the body for which they act."""
    asked = [r for r in row.may if r.behalf is not None]
    rules = [
        f"{'Bắt buộc' if r.behalf.required else 'Có thể nêu'} khi {r.role.viet} {r.behalf.viet}."
        for r in asked
        if r.role is not None and r.behalf is not None
    ]
    if not rules and entered_rights(row, row.may):
        return f"Nơi đã làm việc này, khi {Role.STANDING_BODY.viet} ghi theo văn bản của nơi đó."
    return " ".join(rules) or "Để trống: việc này không ghi thay cơ quan khác được."


def carry_out(
    action: Action,
    desk: Desk,
    where: Mapping[str, Any],
    fields: Mapping[str, Any],
    version: int | Container[int] | None = None,
) -> Receipt:
    """Check the version, the regulation's steps and the season, then call the act's function."""
    ledger, mandate, scope, faults = desk.ledger, desk.mandate, desk.scope, desk.faults
    versions = versions_seen(action, ledger, where, version)
    if refusal := action.barred(ledger, scope):
        raise refusal
    mandate = replace(mandate, regulation=scope.regulation, rules=scope.rules)
    desk = replace(desk, mandate=mandate, versions=versions)
    try:
        return action.function(desk, **where, **fields)
    except (Refused, Conflict, Unknown) as answer:
        if isinstance(answer, Stale | Moved):
            raise
        if not isinstance(answer, Unknown):
            faults.add(answer)
        faults.refuse()
        raise


def scope_named(
    action: Action,
    ledger: Ledger,
    where: Mapping[str, Any],
    fields: Mapping[str, Any],
    under: Mandate,
) -> Scope:
    """Return what an act concerns; an outgoing Head who names no season means their own."""
    on, by = under.on, under.by
    body = under.on_behalf_of or by.body
    if "position" in where:
        return scope_of(ledger, ledger.journal.at(where["position"]), on)
    named = {name: fields[name] for name in action.names if fields[name] is not None}
    try:
        scope = resolve(ledger, {**named, **where}, on)
    except Unknown as unknown:
        if unknown.field in named and unknown.field not in where:
            raise Refused(
                unknown.says, under=action.clause, field=unknown.field, code=unknown.code
            ) from None
        raise
    is_head = by.role is Role.HEAD or (by.role is Role.STANDING_BODY and under.on_behalf_of)
    unnamed = "season" in action.names and scope.season is None and is_head
    cluster = scope.cluster_state
    if unnamed and cluster and (season := cluster.outgoing_season("HEAD", body, on)):
        return resolve(ledger, {**named, **where, "season": season}, on)
    return scope


def versions_seen(
    action: Action, ledger: Ledger, where: Mapping[str, Any], version: int | Container[int] | None
) -> dict[str, int]:
    """Return the version that the author saw, by stream. Stale: the stream has changed since."""
    if version is None:
        return {}
    if action.stream is None:
        raise Refused(f"«{action.says}» không đối chiếu phiên bản nào", field="If-Match")
    stream = action.stream.format(**where)
    seen = len(ledger.journal.histories([stream])[stream])
    if seen not in ({version} if isinstance(version, int) else version):
        raise _stale(stream)
    return {} if version == EVERY_VERSION else {stream: seen}


def _stale(stream: str) -> Stale:
    return Stale(
        f"{viet_stream(stream)}: đã thay đổi so với phiên bản người đề nghị đã xem; xem lại rồi "
        "quyết định lại",
        field="If-Match",
    )
