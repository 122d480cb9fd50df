"""Declare commands ("acts" in the code), and provide the context in which they record events.

The HTTP routes, request bodies, permission matrix and command line must all agree on what a command
is. They are therefore generated from one registry, which the `act` decorator fills:

    @act("scorecard.adjust", "seasons/{season}/units/{unit}/scorecard/adjustments",
         says="Điều chỉnh điểm", about="score.review", may=(HEAD, DEPUTY))
    def adjust(desk, season, unit, *, criterion: Code, points: Points, ...): ...

Parameters before the star come from the URL path; those after it form the request body. `desk` is
the command context. The handler passes it decisions: functions from an aggregate's state to new
events. An `Action` is a registered command; an `Act` is one decision bound to one stream.
`docs/programmer/changing.md` lists the steps for adding a command.
"""

import inspect
from collections.abc import Callable, Collection, Container, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cache
from typing import Annotated, Any, NamedTuple, get_type_hints

from pydantic import BaseModel, ConfigDict, TypeAdapter, ValidationError, create_model

from ledger.acts.consequences import consequences
from ledger.acts.context import ActContext
from ledger.acts.days import day_fields, in_order, not_behind, overruling_nothing
from ledger.acts.judging import run_decisions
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
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, State, viet_stream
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

_Versions = Mapping[str, int] | None


class _Private:
    """Marks a field to omit from the fingerprint (hash) that identifies a retried command."""


PRIVATE = _Private()
"""Annotates a field that is too sensitive to include even in the command's fingerprint."""


class _JudgesOthers:
    """Marks a field that is needed to validate the other fields."""


JUDGES_OTHERS = _JudgesOthers()
"""If a field with this mark, or any date, is malformed, the other fields are not checked."""

EVERY_VERSION = range(1, LAST_POSITION + 1)
"""The expected version for `If-Match: *`, which matches any stream that has events."""


@dataclass(frozen=True, slots=True)
class Desk(ActContext):
    """The context passed to a command handler, through which it reads state and records events."""

    content: bytes | None = None
    versions: Mapping[str, int] = field(default_factory=dict)
    """The version that the author saw (If-Match), by stream. A mismatch raises `Stale`."""
    faults: Faults = field(default_factory=Faults)
    """Validation errors found so far, to be reported together with the aggregate's errors."""
    implies_opening: bool = False
    """Whether a review is opened implicitly, only so that other events can be recorded."""
    by_meeting: bool | None = None
    """Whether the points come from meeting minutes. None unless a table or correction sets it."""
    agreeing: Collection[str] | None = None
    """The units whose scores those minutes agree, or None if unknown.

    For any other unit, the minutes change the review's points rather than the agreed points.
    """
    replays: bool = False
    """Whether the command replaces or replays a stored one, so old conflicts must not block it."""
    minds_days: bool = False
    """Whether to raise `BehindLaterStep` if a decision depends on points set at a later date."""
    inserts: bool = False
    """Whether the command sees scorecards as of its effective date, without later events."""
    appended: Sequence[AnyRecorded] = ()
    """With `inserts`, the events that the command would record on today's scorecards, if any."""
    _cards: dict[str, int] = field(default_factory=dict, init=False)
    """The version of each scorecard read so far. Empty in a copy, as for a sub-command or retry."""

    def state[S: State](self, kind: type[S], stream: str) -> S:
        """Load an aggregate's state; for a scorecard, track its version to detect conflicts.

        If that scorecard changes before the command commits, the command is retried. `states`
        tracks no versions, so a bulk command is not held up by scorecards that it skips.
        """
        [state] = self.states(kind, [stream])
        if kind is Scorecard:
            self._cards.setdefault(stream, state.version)
        return state

    def on[S: State](self, kind: type[S], *codes: str | None) -> _OnStream[S]:
        """Return a handle for recording a decision on the aggregate identified by `codes`."""
        return _OnStream(self, kind, kind.stream_id(*codes))

    def decide[S: State](
        self,
        kind: type[S],
        stream: str,
        decision: Callable[[S], Decided | Sequence[Decided]],
        *,
        relies_on: Mapping[str, int] | None = None,
    ) -> Receipt:
        """Run `decision` on one aggregate's state, and record the events that it returns.

        This is shorthand for `record` with a single stream.
        """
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
        """Run decisions on their aggregates, and record all resulting events in one transaction.

        Derived events are added: recomputed points, and flags on awards that need another review.

        Args:
            acts: The decisions, each bound to its stream.
            relies_on: The expected versions of other streams that the command has read.
            beside: Extra database writes to commit in the same transaction.
            unflagged: The award streams that must not be flagged.
            gathered: True if the decisions already passed through here as parts of a combined
                command, so their dates are checked and their derived events are included.

        Raises:
            Stale: The stream that the author gave a version for (If-Match) has changed. This is
                checked under the append lock.
            Moved: Another stream that the command relied on has changed. `put` then retries.
        """
        void = set[int]()
        date_checked = acts if gathered else [self._with_date_checks(act, void) for act in acts]
        if self.faults:
            with self.faults.at():
                run_decisions(date_checked, self.ledger.journal.histories([a.stream for a in acts]))
            self.faults.refuse()
        derived_acts, read_versions = (
            ([], {}) if gathered else consequences(self, date_checked, unflagged)
        )
        expected = {**read_versions, **(relies_on or {})}  # on a clash, the version read first wins
        expected |= {s: min(v, expected.get(s, v)) for s, v in self._cards.items()}
        if stale := [s for s, v in self.versions.items() if expected.get(s, v) != v]:
            raise _stale(stale[0])
        try:
            return self.ledger.journal.record(
                [*date_checked, *derived_acts],
                under=self.mandate,
                content=self.content,
                relies_on={**expected, **self.versions},
                writes=beside,
            )
        except Moved as moved:
            if moved.stream in self.versions:
                raise _stale(moved.stream) from None
            raise
        except Refused, Conflict:
            if len(acts) > 1:  # Run them all again, to report the errors of every decision.
                run_decisions(date_checked, self.ledger.journal.histories([a.stream for a in acts]))
            raise

    def _with_date_checks(self, act: Act[Any], void: set[int]) -> Act[Any]:
        """Wrap a decision with checks that its events' effective dates are in order.

        An event must not be dated before an event that it follows or, except in a replay, one that
        it supersedes. `void` collects the positions that this transaction voids.
        """
        on, is_dated = act.on or self.mandate.on, bool(self.mandate.dated)
        decision = in_order(act.decision, on, dated=is_dated)
        if not self.replays:
            decision = overruling_nothing(decision, act.under(self.mandate), void)
        if self.minds_days and act.kind is Scorecard:
            decision = not_behind(decision, self.mandate.on)
        return replace(act, decision=decision)


class _OnStream[S: State](NamedTuple):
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
    """A registered command: its handler, URL path, request body model and permissions."""

    name: str
    path: str
    says: str
    clause: str | None
    may: tuple[Right, ...]
    stream: str | None
    """The ID template of the stream that `If-Match` refers to; None if it is not supported."""
    function: Callable[..., Receipt]
    body: type[BaseModel]
    names: tuple[str, ...] = ()
    """The request body fields that identify the command's target, in addition to the path."""
    ends_with_season: bool = False
    """Whether the command is refused once the season is closed."""
    hints: Mapping[str, Any] = field(default_factory=dict)
    """The types of the parameters in the path."""
    looks_ahead: bool = False
    """Whether the command may have an effective date in the future."""
    locks: str | None = None
    """A Vietnamese warning of what becomes impossible afterwards, for the author to confirm."""
    then: tuple[str, ...] = ()
    """The names of the commands that usually come next, whoever submits them."""
    stages: Collection[str] = ()
    """The scorecard stages that allow the command; empty if the stage does not matter.

    The aggregate enforces this. The guard reads this list so that web pages and bulk commands can
    tell in advance.
    """
    records: Collection[str] = ()
    """The unversioned topics of its events, used to find the form for correcting an event."""

    @property
    def offer(self) -> Offering:
        """Return the conditions under which web pages offer this command to a user."""
        return offer_of(self.name)

    @property
    def parameters(self) -> tuple[str, ...]:
        """Return the names of the URL path parameters, in order."""
        return _parameters(self.path)

    def unavailable_error(self, ledger: Ledger, scope: Scope) -> WrongStage | None:
        """Return an error if this command is unavailable in `scope`, or None if it is available.

        It is unavailable if the regulation in force has no such procedure, if a reviewer must first
        enter the unit's initial points, or if it needs an open season and the season is closed.
        """
        if step := lacks(scope.rules, self.name):
            return WrongStage(
                both(
                    f"quy định đang áp dụng {step}, nên không có việc «{self.says}»",
                    f"The regulation in force has no step {self.name}.",
                )
            )
        needs_points = scope.unit and needs_first_points(scope, self.name)
        if needs_points and not ledger.journal.history(
            Scorecard.stream_id(scope.season, scope.unit)
        ):
            return WrongStage(
                both(
                    f"đơn vị {scope.unit} chưa được chấm điểm",
                    f"The unit {scope.unit} is not scored yet.",
                ),
                under=self.clause,
                first_act="scorecard.enter",
            )
        if self.ends_with_season and (season := scope.season_state) and season.closed:
            return WrongStage(
                both(f"{season.name} đã kết thúc", f"The season {scope.season} is closed."),
                under=self.clause,
                field="season",
            )
        return None

    def parse_path(self, path: Mapping[str, Any]) -> dict[str, Any]:
        """Parse the URL path parameters into their types. Raise `Unknown` if one is invalid."""
        path_values = {}
        for name in self.parameters:
            try:
                path_values[name] = _adapter(self.hints[name]).validate_python(path[name])
            except ValidationError:
                raise Unknown(
                    both(
                        f"không có «{str(path[name])[:80]}»",
                        f"There is no «{str(path[name])[:80]}».",
                    ),
                    field=name,
                ) from None
        return path_values


_adapter = cache(TypeAdapter)

ACTIONS: dict[str, Action] = {}
"""The registry of all commands, by name. Importing `ledger.acts` fills it."""


def act(  # noqa: PLR0913 — one parameter per field of the registry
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
    """Return a decorator that registers a command handler and its permissions.

    The handler's keyword-only parameters become the request body. The decorator raises `TypeError`
    if the name is taken, the path does not match the signature, or a date field is neither a
    `PastDay` nor an `EffectiveDay`.

    `says` is the command's Vietnamese title, and `may` lists who may submit it. `about` is a topic
    by which to look up the governing clause of the regulation; `clause` names it directly.
    `records` lists the unversioned topics of the command's events, separated by spaces. `offer`
    sets when web pages offer the command. `entering` is the evidence that the council's secretariat
    needs to submit it on another's behalf. See `Action` for the other options.
    """
    clause = clause_about(about) if about else clause

    def enter(function: Callable[..., Receipt]) -> Callable[..., Receipt]:
        if name in ACTIONS:
            raise TypeError(f"act {name} is taken")
        hints = get_type_hints(function, include_extras=True)
        parameters = inspect.signature(function).parameters.values()
        fields: dict[str, Any] = {
            parameter.name: (
                hints[parameter.name],
                ... if parameter.default is inspect.Parameter.empty else parameter.default,
            )
            for parameter in parameters
            if parameter.kind is inspect.Parameter.KEYWORD_ONLY
        }
        row = PolicyRow(name, says, clause, path, may, entering=entering)
        behalf = Called("Ghi thay", _behalf_help(row), "VP")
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
        if unmarked_dates := [".".join(d.path) for d in day_fields(body) if d.mark is None]:
            raise TypeError(f"act {name}: {unmarked_dates} must be a PastDay or an EffectiveDay")
        action = Action(
            name, path, says, clause, may, stream, function, body, names, ends_with_season, hints,
            looks_ahead, locks, then, stages, frozenset(records.split()),
        )  # fmt: skip
        in_path = [
            parameter.name
            for parameter in parameters
            if parameter.kind is not inspect.Parameter.KEYWORD_ONLY
        ][1:]
        if in_path != list(action.parameters) or not {*names} <= {*fields}:
            raise TypeError(f"act {name}: path and parameters differ")
        ACTIONS[name], OFFERS[name] = action, offer
        TABLE[name] = row
        return function

    return enter


_STOOD_FOR = CodeOf("behalf")


class _Body(Value):
    """The base class of every command's request body."""

    model_config = ConfigDict(json_schema_extra=list_needed)


_DAY_PASSED = Annotated[
    PastDay | None,
    Called("Ngày", "Không sau hôm nay; bỏ trống là ngày của văn bản, hoặc hôm nay.", "2024-12-05"),
]
_DAY_AHEAD = Annotated[
    EffectiveDay | None, Called("Ngày", "Bỏ trống là ngày của văn bản, hoặc hôm nay.", "2024-12-05")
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
"""Extra request fields of commands that the council's secretariat can submit for others."""


class Corrects(Value):
    """Identifies the wrong event that a command replaces, with options for the correction."""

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
    keep_stated: Annotated[
        bool | None,
        Called(
            "Giữ điểm của cụm, khối",
            "Khi sửa điểm tự chấm: văn bản của cụm, khối có ghi điểm cũ, nên điểm đó giữ nguyên.",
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
"""Extra request fields of commands that can be inserted before a scorecard's later-dated events."""
_ON_CARDS = ("scorecard.", "dispute.council-decision-issued", "dispute.disagreement-settled")
"""A command gets the `_INSERTING` fields if it records a topic with one of these prefixes."""
ENVELOPE = ("on", "on_behalf_of", *_ENTERED, *_CORRECTING, *_INSERTING)
"""The request fields that are command metadata, and are not passed to the handler."""


def _behalf_help(row: PolicyRow) -> str:
    """Return the Vietnamese help text for a command's `on_behalf_of` field.

    It explains which roles may or must name the organisation that they act for.
    """
    behalf_rights = [right for right in row.may if right.behalf is not None]
    rules = [
        f"{'Bắt buộc' if right.behalf.required else 'Có thể nêu'} "
        f"khi {right.role.viet} {right.behalf.viet}."
        for right in behalf_rights
        if right.role is not None and right.behalf is not None
    ]
    if not rules and entered_rights(row, row.may):
        return f"Nơi đã làm việc này, khi {Role.STANDING_BODY.viet} ghi theo văn bản của nơi đó."
    return " ".join(rules) or "Để trống: việc này không ghi thay cơ quan khác được."


def carry_out(
    action: Action,
    desk: Desk,
    path_values: Mapping[str, Any],
    fields: Mapping[str, Any],
    version: int | Container[int] | None = None,
) -> Receipt:
    """Check a command's preconditions, then call its handler and return the receipt.

    `path_values` holds the path parameters, `fields` the request body, and `version` the
    If-Match value. Raises `Stale` on a version mismatch, and `WrongStage` if the command is
    unavailable (see `Action.unavailable_error`). The handler's refusals are raised together
    with those in `desk.faults`.
    """
    ledger, mandate, scope, faults = desk.ledger, desk.mandate, desk.scope, desk.faults
    versions = versions_seen(action, ledger, path_values, version)
    if refusal := action.unavailable_error(ledger, scope):
        raise refusal
    mandate = replace(mandate, regulation=scope.regulation, rules=scope.rules)
    desk = replace(desk, mandate=mandate, versions=versions)
    try:
        return action.function(desk, **path_values, **fields)
    except (Refused, Conflict, Unknown) as error:
        if isinstance(error, Stale | Moved):
            raise
        if not isinstance(error, Unknown):
            faults.add(error)
        faults.refuse()
        raise


def scope_named(
    action: Action,
    ledger: Ledger,
    path_values: Mapping[str, Any],
    fields: Mapping[str, Any],
    mandate: Mandate,
) -> Scope:
    """Resolve a command's target (season, cluster, unit and so on) from its path and body.

    If the outgoing head of a cluster names no season, use the season in which they were its head.
    Raises `Unknown` if the path names something that does not exist, and `Refused` if the body
    does.
    """
    on, author = mandate.on, mandate.by
    body = mandate.on_behalf_of or author.body
    if "position" in path_values:
        return scope_of(ledger, ledger.journal.at(path_values["position"]), on)
    target_codes = {name: fields[name] for name in action.names if fields[name] is not None}
    try:
        scope = resolve(ledger, {**target_codes, **path_values}, on)
    except Unknown as unknown:
        if unknown.field in target_codes and unknown.field not in path_values:
            raise Refused(
                unknown.says, under=action.clause, field=unknown.field, code=unknown.code
            ) from None
        raise
    is_head = author.role is Role.HEAD or (
        author.role is Role.STANDING_BODY and mandate.on_behalf_of
    )
    lacks_season = "season" in action.names and scope.season is None and is_head
    cluster = scope.cluster_state
    if lacks_season and cluster and (season := cluster.outgoing_season("HEAD", body, on)):
        return resolve(ledger, {**target_codes, **path_values, "season": season}, on)
    return scope


def versions_seen(
    action: Action,
    ledger: Ledger,
    path_values: Mapping[str, Any],
    version: int | Container[int] | None,
) -> dict[str, int]:
    """Check the If-Match version, and return it as {stream: version} to check again on commit.

    The result is empty if no version was given or any version is accepted. Raises `Stale` if the
    stream's version does not match, and `Refused` if the command does not support If-Match.
    """
    if version is None:
        return {}
    if action.stream is None:
        raise Refused(
            both(
                f"«{action.says}» không đối chiếu phiên bản nào",
                f"The act {action.name} compares no version.",
            ),
            field="If-Match",
        )
    stream = action.stream.format(**path_values)
    current_version = len(ledger.journal.histories([stream])[stream])
    if current_version not in ({version} if isinstance(version, int) else version):
        raise _stale(stream)
    return {} if version == EVERY_VERSION else {stream: current_version}


def _stale(stream: str) -> Stale:
    return Stale(
        f"{viet_stream(stream)}: đã thay đổi so với phiên bản người đề nghị đã xem; xem lại rồi "
        "quyết định lại",
        field="If-Match",
    )
