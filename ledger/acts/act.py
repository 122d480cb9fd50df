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
from ledger.acts.custom_regulations import needs_first_points, why_command_unavailable
from ledger.acts.days import (
    day_fields,
    stop_behind_later,
    with_inversion_check,
    with_later_steps_check,
    with_order_check,
)
from ledger.acts.dry_runs import run_decisions
from ledger.acts.offering import ALWAYS, OFFERS, Offering, offer_of
from ledger.acts.policy import TABLE, PolicyRow, ProxyEntryRule, Right, Scope
from ledger.acts.proxy_entry import rights_open_to_proxy
from ledger.acts.required_fields import NeededWhen, Reason, list_required_fields
from ledger.acts.scope import resolve, scope_of
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.scorecard import Scorecard
from ledger.journal.journal import Act, Decided, Mandate, Receipt
from ledger.journal.statements import Write
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import both
from ledger.kernel.events import State, viet_stream
from ledger.kernel.fields import Called, CodeOf
from ledger.kernel.refusals import (
    Conflict,
    Faults,
    Refused,
    Stale,
    StreamChanged,
    Unknown,
    WrongStage,
)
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
    relies_on: Mapping[str, int] = field(default_factory=dict)
    """The stream versions read before the handler ran. A mismatch raises `StreamChanged`."""
    faults: Faults = field(default_factory=Faults)
    """Validation errors found so far, to be reported together with the aggregate's errors."""
    implies_opening: bool = False
    """Whether a review is opened implicitly, only so that other events can be recorded."""
    by_meeting: bool | None = None
    """Whether the points come from meeting minutes. None unless a table or correction sets it."""
    agreed_units: Collection[str] | None = None
    """The units whose scores those minutes agree, or None if unknown.

    For any other unit, the minutes change the review's points rather than the agreed points.
    """
    replays: bool = False
    """Whether the command replaces or replays a stored one, so old conflicts must not block it."""
    stops_behind_later: bool = False
    """Whether to raise `BehindLaterStep` if a scorecard that counts has later-dated events."""
    inserts: bool = False
    """Whether the command sees scorecards as of its effective date, without later events."""
    _scorecard_versions: dict[str, int] = field(default_factory=dict, init=False)
    """The version of each scorecard read so far. Empty in a copy, as for a sub-command or retry."""

    def state[S: State](self, kind: type[S], stream: str) -> S:
        """Load an aggregate's state; for a scorecard, track its version to detect conflicts.

        If that scorecard changes before the command commits, the command is retried. `states`
        tracks no versions, so a bulk command is not held up by scorecards that it skips.
        """
        [state] = self.states(kind, [stream])
        if kind is Scorecard:
            self._scorecard_versions.setdefault(stream, state.version)
        return state

    def on[S: State](self, kind: type[S], *codes: str | None) -> _StreamHandle[S]:
        """Return a handle for recording a decision on the aggregate identified by `codes`."""
        return _StreamHandle(self, kind, kind.stream_id(*codes))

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
            StreamChanged: Another stream that the command relied on has changed; it is retried.
        """
        voided_positions = set[int]()
        checked_acts = (
            acts if gathered else [self._with_date_checks(act, voided_positions) for act in acts]
        )
        if self.faults:  # The command is refused anyway; add the decisions' errors to the report.
            with self.faults.at():
                self._dry_run(checked_acts)
            self.faults.refuse()
        derived_acts, read_versions = (
            ([], {}) if gathered else consequences(self, checked_acts, unflagged)
        )
        # For a stream in both, `relies_on` wins, because it was read first.
        expected_versions = self._expected_versions({**read_versions, **(relies_on or {})})
        if self.stops_behind_later and not gathered:
            self._check_cards_read(checked_acts, expected_versions)
        try:
            return self.ledger.journal.record(
                [*checked_acts, *derived_acts],
                under=self.mandate,
                content=self.content,
                relies_on=expected_versions,
                writes=beside,
            )
        except StreamChanged as conflict:
            if conflict.stream in self.versions:  # a retry cannot help: the author must look again
                raise _stale(conflict.stream) from None
            raise
        except Refused, Conflict:
            if len(acts) > 1:  # Run them all again, to report the errors of every decision.
                self._dry_run(checked_acts)
            raise

    def _dry_run(self, acts: Sequence[Act[Any]]) -> None:
        """Run decisions only to raise their errors, without recording anything."""
        run_decisions(acts, self.ledger.journal.histories([act.stream for act in acts]))

    def _expected_versions(self, read_versions: Mapping[str, int]) -> dict[str, int]:
        """Return the versions to check on commit: of the streams read, and those of If-Match.

        Raises `Stale` if the command has read another version of a stream than its author saw.
        """
        expected = dict(read_versions)
        for stream, version in (*self.relies_on.items(), *self._scorecard_versions.items()):
            expected[stream] = min(version, expected.get(stream, version))  # the earliest read
        for stream, seen_version in self.versions.items():
            if expected.get(stream, seen_version) != seen_version:
                raise _stale(stream)
        return {**expected, **self.versions}

    def _with_date_checks(self, act: Act[Any], voided_positions: set[int]) -> Act[Any]:
        """Wrap a decision with checks that its events' effective dates are in order.

        An event must not be dated before an event that it follows or, except in a replay, one that
        it supersedes. `voided_positions` collects the positions that this transaction voids.
        """
        effective_date = act.on or self.mandate.on
        is_date_stated = bool(self.mandate.dated)
        decision = with_order_check(act.decision, effective_date, dated=is_date_stated)
        if not self.replays:
            mandate = act.apply_overrides(self.mandate)
            decision = with_inversion_check(decision, mandate, voided_positions)
        if self.stops_behind_later and act.kind is Scorecard:
            decision = with_later_steps_check(decision, self.mandate.on)
        return replace(act, decision=decision)

    def _check_cards_read(self, acts: Sequence[Act[Any]], streams_read: Collection[str]) -> None:
        """Raise `BehindLaterStep` if points or a dispute rest on cards with later-dated events."""
        cards = {*filter(Scorecard.owns, streams_read)} - {act.stream for act in acts}
        if cards and any(act.kind in {Scorecard, CriteriaSet, Dispute} for act in acts):
            self._dry_run(acts)
            for history in self.ledger.journal.histories(sorted(cards)).values():
                stop_behind_later(history, self.mandate.on)


class _StreamHandle[S: State](NamedTuple):
    desk: Desk
    kind: type[S]
    stream: str

    def decide(
        self, decision: Callable[[S], Decided | Sequence[Decided]], relies_on: _Versions = None
    ) -> Receipt:
        return self.desk.decide(self.kind, self.stream, decision, relies_on=relies_on)


@cache
def _parameters(path: str) -> tuple[str, ...]:
    """Return the names in braces in a URL path template."""
    return tuple(segment[1:-1] for segment in path.split("/") if segment.startswith("{"))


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
        if reason := why_command_unavailable(scope.rules, self.name):
            return WrongStage(
                both(
                    f"quy định đang áp dụng {reason}, nên không có việc «{self.says}»",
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
    entering: ProxyEntryRule = "PAPER",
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

    def register(function: Callable[..., Receipt]) -> Callable[..., Receipt]:
        if name in ACTIONS:
            raise TypeError(f"act {name} is taken")
        hints = get_type_hints(function, include_extras=True)
        path_names, body_fields = _split_signature(function, hints)
        policy = PolicyRow(name, says, clause, path, may, entering=entering)
        body = create_model(
            "".join(word.capitalize() for word in name.replace("-", ".").split(".")),
            __base__=_Body,
            __doc__=f"{says}.",
            **_common_fields(policy, looks_ahead=looks_ahead),
            **body_fields,
            **_optional_fields(policy, records),
        )
        if unmarked_dates := [".".join(day.path) for day in day_fields(body) if day.mark is None]:
            raise TypeError(f"act {name}: {unmarked_dates} must be a PastDay or an EffectiveDay")
        action = Action(
            name, path, says, clause, may, stream, function, body, names, ends_with_season, hints,
            looks_ahead, locks, then, stages, frozenset(records.split()),
        )  # fmt: skip
        if path_names != list(action.parameters) or not {*names} <= {*body_fields}:
            raise TypeError(f"act {name}: path and parameters differ")
        ACTIONS[name] = action
        OFFERS[name] = offer
        TABLE[name] = policy  # the permission matrix
        return function

    return register


def _split_signature(
    handler: Callable[..., Receipt], hints: Mapping[str, Any]
) -> tuple[list[str], dict[str, Any]]:
    """Return a handler's path parameters, and its body fields as pydantic's (type, default)."""
    positional_names = []
    body_fields: dict[str, Any] = {}
    for parameter in inspect.signature(handler).parameters.values():
        if parameter.kind is inspect.Parameter.KEYWORD_ONLY:
            is_required = parameter.default is inspect.Parameter.empty
            default = ... if is_required else parameter.default
            body_fields[parameter.name] = (hints[parameter.name], default)
        else:
            positional_names.append(parameter.name)
    return positional_names[1:], body_fields  # The first is `desk`.


def _common_fields(policy: PolicyRow, *, looks_ahead: bool) -> dict[str, Any]:
    """Return the fields of every request: its effective date, and for whom it is submitted."""
    behalf_label = Called("Ghi thay", _behalf_help(policy), "VP")  # title, help text, example
    return {
        "on": (_DAY_AHEAD if looks_ahead else _DAY_PASSED, None),
        "on_behalf_of": (Annotated[Code | None, behalf_label, _BEHALF_CODE, JUDGES_OTHERS], None),
    }


def _optional_fields(policy: PolicyRow, topics: str) -> dict[str, Any]:
    """Return the fields for entry by proxy, correction and late insertion, where they apply."""
    fields: dict[str, Any] = {}
    if rights_open_to_proxy(policy, policy.may):
        fields.update(_PROXY_FIELDS)
    if topics:
        fields.update(_CORRECTION_FIELDS)
    if any(prefix in topics for prefix in _SCORECARD_TOPICS):
        fields.update(_INSERTION_FIELDS)
    return fields


_BEHALF_CODE = CodeOf("behalf")


class _Body(Value):
    """The base class of every command's request body."""

    model_config = ConfigDict(json_schema_extra=list_required_fields)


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
_SOURCE_NEEDED = NeededWhen("khi ghi thay mà việc không dẫn văn bản của chính nó")
_PROXY_FIELDS: Mapping[str, Any] = {
    "represented": (Annotated[Role | None, _REPRESENTED, NeededWhen("khi có hơn một")], None),
    "source": (Annotated[DocumentRef | None, _SOURCE, _SOURCE_NEEDED, JUDGES_OTHERS], None),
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
_CORRECTION_FIELDS: Mapping[str, Any] = {
    "corrects": (Annotated[Corrects | None, _IN_PLACE, JUDGES_OTHERS], None)
}
_LATE = Called(
    "Ghi vào đúng ngày",
    "Không: từ chối nếu phiếu đã có việc của ngày muộn hơn. Bỏ trống thì ghi vào trước việc đó.",
)
_KEEP_AGREED = Called(
    "Giữ điểm đã thống nhất",
    "Khi ghi vào trước biên bản: giữ điểm của biên bản, hay để điểm đó đổi theo.",
)
_INSERTION_FIELDS: Mapping[str, Any] = {
    "late": (Annotated[bool | None, _LATE], None),
    "keep_agreed": (Annotated[bool | None, _KEEP_AGREED], None),
}
"""Extra request fields of commands that can be inserted before a scorecard's later-dated events."""
_SCORECARD_TOPICS = (
    "scorecard.",
    "dispute.council-decision-issued",
    "dispute.disagreement-settled",
)
"""A command gets the `_INSERTION_FIELDS` if it records a topic with one of these prefixes."""
ENVELOPE = ("on", "on_behalf_of", *_PROXY_FIELDS, *_CORRECTION_FIELDS, *_INSERTION_FIELDS)
"""The request fields that are command metadata, and are not passed to the handler."""


def handler_fields(body: BaseModel) -> dict[str, Any]:
    """Return a request's fields by name, without the command metadata."""
    return {name: value for name, value in body if name not in ENVELOPE}


def _behalf_help(row: PolicyRow) -> str:
    """Return the Vietnamese help text for a command's `on_behalf_of` field.

    It explains which roles may or must name the organisation that they act for.
    """
    rules = [
        f"{'Bắt buộc' if right.behalf.required else 'Có thể nêu'} "
        f"khi {right.role.viet} {right.behalf.viet}."
        for right in row.may
        if right.role is not None and right.behalf is not None
    ]
    if not rules and rights_open_to_proxy(row, row.may):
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
    versions = check_if_match(action, ledger, path_values, version)
    if refusal := action.unavailable_error(ledger, scope):
        raise refusal
    mandate = replace(mandate, regulation=scope.regulation, rules=scope.rules)
    desk = replace(desk, mandate=mandate, versions=versions)
    try:
        return action.function(desk, **path_values, **fields)
    except (Refused, Conflict, Unknown) as error:
        if isinstance(error, Stale | StreamChanged):  # a concurrent change is reported alone
            raise
        # `Unknown` cannot be collected, so it is raised only if no other error was found before.
        if not isinstance(error, Unknown):
            faults.add(error)
        faults.refuse()
        raise


def resolve_scope(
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
    on = mandate.on
    if "position" in path_values:  # the command is about an event, and has that event's target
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
    lacks_season = "season" in action.names and scope.season is None
    if lacks_season and (season := _season_of_outgoing_head(scope, mandate)):
        return resolve(ledger, {**target_codes, **path_values, "season": season}, on)
    return scope


def _season_of_outgoing_head(scope: Scope, mandate: Mandate) -> str | None:
    """Return the season that the acting unit still leads, although its successor has begun."""
    author, cluster = mandate.by, scope.cluster_state
    is_entered_by_clerk = author.role is Role.STANDING_BODY and mandate.on_behalf_of
    may_be_head = author.role is Role.HEAD or is_entered_by_clerk
    if not (may_be_head and cluster):
        return None
    return cluster.outgoing_season("HEAD", mandate.on_behalf_of or author.body, mandate.on)


def check_if_match(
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
    accepted_versions = {version} if isinstance(version, int) else version
    if current_version not in accepted_versions:
        raise _stale(stream)
    return {} if version == EVERY_VERSION else {stream: current_version}


def _stale(stream: str) -> Stale:
    return Stale(
        f"{viet_stream(stream)}: đã thay đổi so với phiên bản người đề nghị đã xem; xem lại rồi "
        "quyết định lại",
        field="If-Match",
    )
