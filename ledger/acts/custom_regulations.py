"""Adapt commands and rights to a regulation that an office has issued for itself.

The policy table states the rights under the built-in ("shipped") regulations. A custom one
may lack a stage of the procedure ("step"), so that its commands ("acts") do not exist, or
give a task to another role. For example, without cluster heads, the council's secretariat
("standing body") gets their rights. `adapted_rights` is the one place that says how rights
differ; authorisation and the web pages both use it.
"""

from collections.abc import Collection, Iterable

from ledger.acts.offering import AT_CONFERENCE, AT_PREPARATORY, offer_of
from ledger.acts.policy import TABLE, councils_served
from ledger.acts.rights import (
    COUNCIL,
    DISTRICT,
    FOR_CITY,
    FOR_OFFICE,
    LEADS,
    SCORER,
    STANDING_BODY,
    Right,
    standing_body,
)
from ledger.acts.scope import Scope, resolve
from ledger.aggregates.body import BodyKind
from ledger.kernel.actors import Actor, Role
from ledger.ledger import Ledger
from ledger.questions.organising.directory import standing_bodies
from ledger.questions.organising.present_roles import seasons_of, work_context
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.steps import agreeing_meeting, has_meeting
from ledger.rulebook.tariffs import tariff_line_name

_FOUNDERS = (DISTRICT, standing_body(BodyKind.DISTRICT, BodyKind.CITY, required=False))
"""Who founds an office's own clusters: its committee, or the standing body."""
_FOR_DISTRICT_OR_COUNCIL = standing_body(BodyKind.DISTRICT, required=False, council=True)
"""The secretariat's right to act for the district's committee or the council, or for neither."""
_ISSUERS = (_FOR_DISTRICT_OR_COUNCIL, DISTRICT, COUNCIL)
"""The additional rights to issue criteria under a custom regulation.

If the secretariat names no other body, it issues them for the head.
"""
_PROPOSING = frozenset({"award.propose", "award.propose-all"})
"""Under a custom regulation, the secretariat may make these proposals (Tờ trình) itself."""
_FOR_ITSELF_OR_OFFICE = standing_body(BodyKind.OFFICE, required=False)
"""Who records reprimands where the regulation names no office that forwards them."""
_OTHER_SCORERS = tuple(
    Right(role, "ledger") for role in (Role.MEMBER, Role.CITY, Role.PARTY_COMMITTEE)
)
"""More roles that may score under a custom regulation, but only the criteria assigned to them."""


def why_command_unavailable(rules: Regulation, act: str) -> str | None:
    """Return in Vietnamese why a regulation does not have an act; None if it has it."""
    return next(
        (step.absence_message for step in offer_of(act).needs if not step.is_in(rules)), None
    )


def is_called_for(rules: Regulation, act: str) -> bool:
    """Return whether the regulation calls for a command, so that pages should lead users to it."""
    is_step = offer_of(act).called_for
    return not why_command_unavailable(rules, act) and (
        rules.is_shipped or is_step is None or bool(is_step(rules))
    )


def needs_first_points(scope: Scope, act: str) -> bool:
    """Return whether a command needs a scorecard that a reviewer has already filled in.

    That is so for most scorecard commands if the regulation has no self-scoring.
    """
    on_card = act.startswith("scorecard.") and act not in {"scorecard.enter", "scorecard.close"}
    return on_card and not scope.rules.scoring.self


def rights_in(scope: Scope, act: str) -> tuple[Right, ...]:
    """Return the rights that allow a command in `scope`; none if its regulation lacks it."""
    return () if why_command_unavailable(scope.rules, act) else adapted_rights(scope, act)


def adapted_rights(scope: Scope, act: str) -> tuple[Right, ...]:
    """Return the rights that allow a command in `scope`, even if its regulation lacks it."""
    may, rules = TABLE[act].may, scope.rules
    if FOR_CITY in may and scope.founds_clusters:
        may = (*(right for right in may if right != FOR_CITY), *_FOUNDERS)
    if FOR_OFFICE in may and not rules.is_shipped and "OFFICE" not in rules.names:
        may = tuple(_FOR_ITSELF_OR_OFFICE if right == FOR_OFFICE else right for right in may)
    if SCORER in may and not rules.is_shipped:
        may = (*may, *_OTHER_SCORERS)
    if act in _PROPOSING and not rules.is_shipped:
        may = tuple(_FOR_DISTRICT_OR_COUNCIL if right.behalf else right for right in may)
    if act == "criteria.issue" and not rules.is_shipped:
        may = (*may, *_ISSUERS)
    if not rules.scoring.review:
        # There are no heads or deputies. Their rights pass to the secretariat, except those about
        # their own unit, which are dropped.
        remaining_rights = (
            right for right in may if right.role not in LEADS or right.scope != "unit"
        )
        substitute = _FOR_DISTRICT_OR_COUNCIL if _FOR_DISTRICT_OR_COUNCIL in may else STANDING_BODY
        may = tuple(
            dict.fromkeys(
                substitute if right.role in LEADS else right for right in remaining_rights
            )
        )
    return may


def scopes_of(ledger: Ledger, actor: Actor, seasons: Iterable[str]) -> tuple[Scope, ...]:
    """Return today's scope for each of `seasons`, or else for each of the actor's councils.

    With neither seasons nor councils, the result is one scope without a target.
    """
    today = ledger.today()
    season_codes = tuple(seasons)

    def ask() -> tuple[Scope, ...]:
        if season_codes:
            return tuple(
                resolve(ledger, {"season": season}, today, strict=False) for season in season_codes
            )
        served_councils = councils_served(ledger, actor.body, today, standing_bodies(ledger, today))
        councils = (actor.body,) if actor.role is Role.COUNCIL else served_councils
        targets = [{"council": council} for council in councils] or [{}]
        return tuple(resolve(ledger, codes, today, strict=False) for codes in targets)

    key = ("scopes", today, season_codes or (actor.body, actor.role))
    return ledger.cache.cached_result(key, ask)


def current_scopes(ledger: Ledger, actor: Actor) -> tuple[Scope, ...]:
    """Return the actor's scopes today: one for each of their seasons, and those outside seasons."""
    seasons = seasons_of(
        work_context(ledger, actor.person, ledger.today()).roles, actor.body, actor.role
    )
    return (*(scopes_of(ledger, actor, seasons) if seasons else ()), *scopes_of(ledger, actor, ()))


def rights_among(scopes: Iterable[Scope], act: str) -> tuple[Right, ...]:
    """Return the rights that allow a command in at least one of `scopes`, without duplicates."""
    return tuple(dict.fromkeys(right for scope in scopes for right in rights_in(scope, act)))


def stages_in(rules: Regulation, act: str, default_stages: Collection[str]) -> Collection[str]:
    """Return the scorecard stages that allow a command under this regulation.

    `default_stages`, from its registration, apply unless its `Offering` derives them from `rules`.
    """
    stages = offer_of(act).stages
    return stages(rules) if stages else default_stages


def needless_fields(rules: Regulation, act: str) -> frozenset[str]:
    """Return the names of the request fields that a form should omit under this regulation.

    For example, `with_deputy` is pointless where clusters have no head or deputy. The result
    may include names that the command does not have.
    """
    meeting_kinds = offer_of(act).meetings
    targets = {*(form.who for form in rules.discipline_forms), *(t.who for t in rules.tariffs)}
    # Maps each field to a value that is true if the regulation has what the field is about.
    is_relevant = {
        "with_deputy": rules.scoring.review,
        "of_head": rules.scoring.review,
        # A person's post matters only if some form of discipline or deduction is for chiefs.
        "post": "CHIEFS" in targets,
        "tariff_line": tariff_line_name(rules),
        "evaluator": rules.is_shipped,
        "all_clusters": not rules.is_shipped or act != "criteria.issue",
        "meeting": (
            (meeting_kinds != AT_PREPARATORY or agreeing_meeting(rules))
            and (meeting_kinds != AT_CONFERENCE or has_meeting(rules, "YEAREND"))
        ),
    }
    return frozenset(name for name, is_present in is_relevant.items() if not is_present)
