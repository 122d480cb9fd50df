"""Rights under an office's own regulation: which acts it does not have, and who stands in.

The policy table states the rights under the shipped regulations. `rights_in` is the one place that
says how they differ elsewhere; the policy and the pages both ask it.
"""

from collections.abc import Callable, Collection, Iterable, Mapping

from ledger.actors import Actor, Role
from ledger.acts.policy import TABLE, councils_served
from ledger.acts.rights import (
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
from ledger.aggregates.scorecard.stages import (
    LOCKED,
    OPEN_FOR_UNIT,
    CardStage,
    before_agreement,
    before_council,
)
from ledger.ledger import Ledger
from ledger.questions.directory import standing_bodies
from ledger.questions.present_roles import at_work, seasons_of
from ledger.rulebook.eligibility import to_confirm
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.steps import ClusterMeeting, has_meeting

_NEEDS: tuple[tuple[str, Callable[[Regulation], object], Collection[str]], ...] = (
    (
        "không có bước đơn vị tự chấm điểm",
        lambda rules: rules.scoring.self,
        {"scorecard.submit", "scorecard.miss", "scorecard.return", "cluster.submit-scores"},
    ),
    ("giao đơn vị tự chấm điểm trước", lambda rules: not rules.scoring.self, {"scorecard.enter"}),
    (
        "không có cụm, khối trưởng và cụm, khối phó",
        lambda rules: rules.scoring.review,
        {
            "cluster.assign-leadership", "cluster.introduce-leadership", "cluster.delegate",
            "cluster.hand-over-leadership", "cluster.end-leadership", "cluster.end-delegation",
            "cluster.confirm-changes", "criteria.report", "year.report-agreed-scores", "year.urge",
        },
    ),
    (
        "không có bước thống nhất điểm",
        lambda rules: rules.scoring.agreed,
        {"cluster.agree-scores", "year.report-agreed-scores"},
    ),
    (
        "không có họp trừ bị",
        lambda rules: has_meeting(rules, "PREPARATORY"),
        {"cluster.hold-preparatory"},
    ),
    (
        "không có hội nghị tổng kết",
        lambda rules: has_meeting(rules, "YEAREND"),
        {"cluster.hold-conference", "cluster.record-ballot"},
    ),
    ("không có điều kiện nào phải xác nhận", to_confirm, {"conduct.confirm-conditions"}),
    ("không có xếp loại", lambda rules: rules.grades, {"grade.decide", "grade.decide-all"}),
)  # fmt: skip
"""What to say of a regulation that lacks a step, whether it has it, and the acts of that step."""

_ASKED: Mapping[str, Callable[[Regulation], object]] = {
    "award.propose-all": lambda rules: rules.awards,
    "award.decide-all": lambda rules: rules.awards,
    "guidance.issue": lambda rules: rules.awards,
    "award.receive-file": lambda rules: (
        rules.asks_for("award.file") or any(day.code == "FILE" for day in rules.deadlines)
    ),
    "cluster.find-standards": lambda rules: any("STANDARDS" in a.before for a in rules.awards),
    "cluster.publish-awards": lambda rules: any("PUBLISHED" in a.before for a in rules.awards),
    "cluster.notify-results": lambda rules: rules.lead("NOTICE") or rules.asks_for("score.notice"),
    "criteria.report": lambda rules: rules.asks_for("criteria.report"),
    "year.report-agreed-scores": lambda rules: rules.asks_for("score.report"),
}
"""Acts that can always be recorded, and whether an issued regulation asks for them."""

_AT_MEETING: Mapping[str, ClusterMeeting] = {
    "scorecard.adjust": "PREPARATORY",
    "cluster.adjust": "PREPARATORY",
    "cluster.agree-scores": "PREPARATORY",
    "award.nominate": "YEAREND",
}
"""The kind of meeting that an act names."""
_FOUNDERS = (DISTRICT, standing_body(BodyKind.DISTRICT, BodyKind.CITY, required=False))
"""Who founds an office's own clusters: its committee, or the standing body."""
_FOR_ITSELF_OR_OFFICE = standing_body(BodyKind.OFFICE, required=False)
"""Who records reprimands where the regulation names no office that forwards them."""
_OTHER_SCORERS = tuple(
    Right(role, "ledger") for role in (Role.MEMBER, Role.CITY, Role.PARTY_COMMITTEE)
)
"""They score only the lines that the criteria set gives to their unit or body."""


def lacks(rules: Regulation, act: str) -> str | None:
    """Return in Vietnamese why a regulation does not have an act; None if it has it."""
    return next((says for says, has, acts in _NEEDS if act in acts and not has(rules)), None)


def is_asked(rules: Regulation, act: str) -> bool:
    """Tell whether an act is a step of a regulation, to which people are led."""
    return not lacks(rules, act) and (
        rules.is_shipped or act not in _ASKED or bool(_ASKED[act](rules))
    )


def needs_first_points(scope: Scope, act: str) -> bool:
    """Tell whether an act is on a card that the reviewer, not the unit, must have begun."""
    on_card = act.startswith("scorecard.") and act not in {"scorecard.enter", "scorecard.close"}
    return on_card and not scope.rules.scoring.self


def rights_in(scope: Scope, act: str) -> tuple[Right, ...]:
    """Return who may submit an act there; nobody, if the regulation does not have it."""
    return () if lacks(scope.rules, act) else holders(scope, act)


def holders(scope: Scope, act: str) -> tuple[Right, ...]:
    """Return whose act it is there, whether or not the regulation has it."""
    may, rules = TABLE[act].may, scope.rules
    if FOR_CITY in may and scope.founds_clusters:
        may = (*(right for right in may if right != FOR_CITY), *_FOUNDERS)
    if FOR_OFFICE in may and not rules.is_shipped and "OFFICE" not in rules.names:
        may = tuple(_FOR_ITSELF_OR_OFFICE if right == FOR_OFFICE else right for right in may)
    if SCORER in may and not rules.is_shipped:
        may = (*may, *_OTHER_SCORERS)
    if act == "criteria.issue" and not rules.is_shipped:
        may = (*may, STANDING_BODY)  # on behalf of the head, as when a season is loaded from files
    if not rules.scoring.review:
        kept = (r for r in may if r.role not in LEADS or r.of != "unit")  # nobody's in their stead
        may = tuple(dict.fromkeys(STANDING_BODY if r.role in LEADS else r for r in kept))
    return may


def scopes_of(ledger: Ledger, by: Actor, seasons: Iterable[str]) -> tuple[Scope, ...]:
    """Return under what a role works today in some seasons, or outside seasons if there is none."""
    today, asked = ledger.today(), tuple(seasons)

    def ask() -> tuple[Scope, ...]:
        if asked:
            return tuple(resolve(ledger, {"season": one}, today, strict=False) for one in asked)
        served = councils_served(ledger, by.body, today, standing_bodies(ledger, today))
        councils = (by.body,) if by.role is Role.COUNCIL else served
        named = [{"council": council} for council in councils] or [{}]
        return tuple(resolve(ledger, one, today, strict=False) for one in named)

    key = ("scopes", today, asked or (by.body, by.role))
    return ledger.kept.answer({"season", "council", "body", "regulation"}, key, ask)


def present_scopes(ledger: Ledger, by: Actor) -> tuple[Scope, ...]:
    """Return under what a role works today: in each of its seasons, and outside them."""
    seasons = seasons_of(at_work(ledger, by.person, ledger.today()).roles, by.body, by.role)
    return (*(scopes_of(ledger, by, seasons) if seasons else ()), *scopes_of(ledger, by, ()))


def rights_among(scopes: Iterable[Scope], act: str) -> tuple[Right, ...]:
    """Return who may submit an act in any of some scopes."""
    return tuple(dict.fromkeys(right for scope in scopes for right in rights_in(scope, act)))


def stages_in(rules: Regulation, act: str, stated: Collection[str]) -> Collection[str]:
    """Return the stages of a card in which an act is possible; `stated` are those of its row."""
    return {
        "scorecard.enter": OPEN_FOR_UNIT,
        "cluster.agree-scores": before_agreement(rules),
        "scorecard.verify": before_council(rules),
        "scorecard.determine": before_council(rules) | LOCKED | {CardStage.CLOSED},
        "cluster.verify-scores": before_council(rules),
    }.get(act, stated)


def needless_fields(rules: Regulation, act: str) -> frozenset[str]:
    """Return the fields of an act that are about something the regulation does not have."""
    kind = _AT_MEETING.get(act)
    exists = {
        "with_deputy": rules.scoring.review,
        "of_head": rules.scoring.review,
        "post": "CHIEFS"
        in {*(f.who for f in rules.discipline_forms), *(t.who for t in rules.tariffs)},
        "evaluator": rules.is_shipped,
        "all_clusters": not rules.is_shipped,
        "meeting": kind is None or has_meeting(rules, kind),
    }
    return frozenset(name for name, there in exists.items() if not there)
