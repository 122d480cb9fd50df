"""Subjects (nhóm việc): the menu of a role's commands («acts»), grouped under topic headings.

Commands that cannot be used at present, such as those for a stage that has passed, are
hidden from the menu but can still be searched for.
"""

from collections.abc import Container, Iterator, Sequence
from typing import NamedTuple

from api.desk.forms.places import lacking
from api.desk.hats import Hat
from ledger.acts.act import ACTIONS, Action
from ledger.acts.guard import allows, is_open
from ledger.acts.scope import Scope
from ledger.acts.steps import is_asked, rights_among
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.known_place import STREAMS
from ledger.desk.forms.open_matters import open_within, takes_any
from ledger.journal.checking.checked_reads import Damaged
from ledger.kernel.actors import Role
from ledger.kernel.values import fold_marks
from ledger.ledger import Ledger

_SUBJECTS: tuple[tuple[str, tuple[str, ...]], ...] = (
    (
        "Chấm điểm, rà soát điểm",
        (
            "scorecard",
            "cluster.adjust",
            "cluster.agree-scores",
            "cluster.notify-results",
            "cluster.open-reviews",
            "cluster.complete-reviews",
            "cluster.confirm-changes",
            "cluster.score",
            "cluster.submit-scores",
            "cluster.verify-scores",
            "evidence",
        ),
    ),
    ("Ý kiến khác nhau", ("dispute",)),
    ("Cuộc họp", ("meeting", "cluster.hold-preparatory", "cluster.hold-conference")),
    ("Công việc trong năm của cụm, khối", ("year", "calendar")),
    ("Bộ tiêu chí", ("criteria",)),
    ("Xếp loại đơn vị", ("grade",)),
    (
        "Khen thưởng",
        (
            "award",
            "cluster.find-standards",
            "cluster.publish-awards",
            "cluster.receive-files",
            "cluster.record-ballot",
            "guidance",
            "results",
        ),
    ),
    ("Khiếu nại", ("complaint",)),
    ("Văn bản phê bình, nhắc nhở", ("reprimand",)),
    ("Thanh tra, kỷ luật, vụ việc", ("conduct", "matter", "inquiry")),
    ("Xếp loại tổ chức đảng", ("party-rating", "party-organisation")),
    ("Cụm, khối; cụm trưởng, cụm phó", ("cluster",)),
    ("Năm thi đua, quy định", ("season", "regulation")),
    ("Văn bản được thay thế, đính chính, thu hồi", ("paper",)),
    ("Hội đồng, cơ quan, đơn vị", ("council", "body", "unit")),
    ("Người, vai trò, tài khoản", ("role", "person", "account", "reading-pass", "erasure")),
    ("Sổ cái", ("event", "evidence-bundle", "log", "app-key", "report-sharing")),
)
"""Headings, each with the acts under it: by name, or by the first part of their names."""
_USUAL = (
    "season.open", "criteria.issue", "reprimand.forward", "scorecard.submit", "scorecard.explain",
    "cluster.submit-scores", "scorecard.miss", "cluster.open-reviews", "cluster.adjust",
    "cluster.complete-reviews", "dispute.raise", "cluster.hold-preparatory", "dispute.escalate",
    "dispute.decide", "party-rating.record-units", "cluster.verify-scores",
    "cluster.hold-conference", "grade.decide-all", "award.propose-all", "award.decide-all",
)  # fmt: skip
"""The commands that most seasons use, in chronological order."""
_FOUNDED = {"season": "năm thi đua", "cluster": "cụm, khối", "unit": "đơn vị"}


class ActGroup(NamedTuple):
    """Acts under one heading."""

    heading: str
    acts: tuple[Action, ...]


def subject_of(act: str) -> str:
    """Return the heading of an act. LookupError: it has none.

    >>> subject_of("cluster.adjust"), subject_of("cluster.admit")
    ('Chấm điểm, rà soát điểm', 'Cụm, khối; cụm trưởng, cụm phó')
    """
    for sought in (act, act.partition(".")[0]):
        for heading, names in _SUBJECTS:
            if sought in names:
                return heading
    raise LookupError(f"act {act} is under no subject")


def subjects(
    role: Role,
    sought: str = "",
    scopes: Sequence[Scope] = (Scope(),),
    on_behalf_acts: Container[str] = (),
) -> list[ActGroup]:
    """Return the acts that a role may submit, in groups; only those with all words sought.

    Those with the words in their own name come first. `on_behalf_acts` are further acts that the
    role can enter for others.

    >>> [act.says for one in subjects(Role.OFFICE, "phe binh") for act in one.acts][0]
    'Chuyển văn bản phê bình, nhắc nhở hằng tháng'
    """
    words = fold_marks(sought).split()

    def is_offered(act: str) -> bool:
        return act in on_behalf_acts or any(
            right.role in {role, None} for right in rights_among(scopes, act)
        )

    def has_words(text: str) -> bool:
        return all(word in fold_marks(text) for word in words)

    groups = []
    for heading, _ in _SUBJECTS:
        acts = [
            action
            for action in ACTIONS.values()
            if subject_of(action.name) == heading
            and is_offered(action.name)
            and has_words(f"{action.says} {heading}")
        ]
        ranked_acts = sorted(acts, key=lambda act: not has_words(act.says))
        if ranked_acts:
            groups.append(ActGroup(heading, tuple(ranked_acts)))
    return groups


def usual_first(groups: Sequence[ActGroup]) -> list[ActGroup]:
    """Return the groups with the commonly used commands moved into a new first group."""
    acts = {act.name: act for group in groups for act in group.acts}
    usual = ActGroup("Việc thường làm", tuple(acts[name] for name in _USUAL if name in acts))
    rest = (ActGroup(g.heading, tuple(a for a in g.acts if a.name not in _USUAL)) for g in groups)
    return [group for group in (usual, *rest) if group.acts]


def not_now(ledger: Ledger, hat: Hat, acts: Sequence[Action]) -> dict[str, str]:
    """Return in Vietnamese, by command, why it is unavailable in every season of a role.

    Such commands are not listed; only the search finds them.
    """
    seasons = (hat.season,) if hat.season else hat.seasons or ("",)
    try:
        first, *others = (dict(_unavailable_acts(ledger, hat, acts, season)) for season in seasons)
    except Damaged:  # all acts are offered then; the one that needs that stream is refused
        return {}
    return {act: says for act, says in first.items() if all(act in other for other in others)}


def _unavailable_acts(
    ledger: Ledger, hat: Hat, acts: Sequence[Action], season: str
) -> Iterator[tuple[str, str]]:
    """Yield (command, reason) for those unavailable in a season, or rarely entered for others."""
    choices = Choices(ledger, hat.actor, ACTIONS["season.close"], {"season": season})
    absent = choices.absent()
    clusters = choices.names("cluster")
    missing = {kind: says for kind, says in _FOUNDED.items() if not choices.names(kind)}
    scopes = [scope for scope in hat.scopes if scope.season == season] or hat.scopes
    for act in acts:
        if needs := [kind for kind in act.parameters if kind in missing]:
            yield act.name, f"Chưa có {missing[needs[0]]} nào"
        elif says := lacking(act, absent):
            yield act.name, says
        elif not any(is_asked(scope.rules, act.name) for scope in scopes):
            yield act.name, "Quy định không yêu cầu"
        elif season and not _is_in_turn(ledger, act, season, [*clusters]):
            yield act.name, "Chưa đến hoặc đã qua bước này"
        elif (
            hat.actor.role is Role.DEPUTY
            and hat.may(act.name)
            and not any(
                allows(ledger, hat.actor, act.name, {"season": season, "cluster": cluster})
                for cluster in clusters
            )
        ):
            yield act.name, "Chưa được ủy quyền"
        elif act.name not in _USUAL and hat.enters(act.name) and not hat.may(act.name):
            yield act.name, "Ghi thay, theo văn bản"


def _is_in_turn(ledger: Ledger, act: Action, season: str, clusters: Sequence[str]) -> bool:
    """Return whether any scorecard, dispute etc. of a season is at a stage that allows `act`."""
    places = [{"season": season, "cluster": cluster} for cluster in clusters or [""]]
    if not any(is_open(ledger, act.name, place) for place in places):
        return False
    if (units := open_within(ledger, act.name, season)) is not None:
        return bool(units) or not lacking(act, act.parameters[-1:])
    kind = act.parameters[-1] if act.parameters else ""
    if kind not in STREAMS or not lacking(act, (kind,)):  # it names no matter, or a new one
        return True
    return takes_any(ledger, act.name, season, kind)
