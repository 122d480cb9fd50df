"""Subjects (nhóm việc): the menu of a role's commands («acts»), grouped under topic headings.

Commands that cannot be used at present, such as those for a stage that has passed, are
hidden from the menu but can still be searched for.
"""

from collections.abc import Container, Iterator, Sequence
from typing import NamedTuple

from api.desk.forms.places import missing_subject_message
from api.desk.hats import Hat
from ledger.acts.act import ACTIONS, Action
from ledger.acts.custom_regulations import is_called_for, rights_among
from ledger.acts.guard import allows, is_open
from ledger.acts.scope import Scope
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.form_context import STREAMS
from ledger.desk.forms.open_matters import is_any_matter_offered, units_with_open_matter
from ledger.journal.checking.checked_reads import Damaged
from ledger.kernel.actors import Role
from ledger.kernel.values import fold_accents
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
_PREREQUISITE_NAMES = {"season": "năm thi đua", "cluster": "cụm, khối", "unit": "đơn vị"}


class ActGroup(NamedTuple):
    """Acts under one heading."""

    heading: str
    acts: tuple[Action, ...]


def heading_of_act(act: str) -> str:
    """Return the menu heading of a command. Raises LookupError if it has none.

    >>> heading_of_act("cluster.adjust"), heading_of_act("cluster.admit")
    ('Chấm điểm, rà soát điểm', 'Cụm, khối; cụm trưởng, cụm phó')
    """
    for sought in (act, act.partition(".")[0]):
        for heading, names in _SUBJECTS:
            if sought in names:
                return heading
    raise LookupError(f"act {act} is under no subject")


def act_groups(
    role: Role,
    sought: str = "",
    scopes: Sequence[Scope] = (Scope(),),
    on_behalf_acts: Container[str] = (),
) -> list[ActGroup]:
    """Return the acts that a role may submit, in groups; only those with all words sought.

    Those with the words in their own name come first. `on_behalf_acts` are further acts that the
    role can enter for others.

    >>> [act.says for group in act_groups(Role.OFFICE, "phe binh") for act in group.acts][0]
    'Chuyển văn bản phê bình, nhắc nhở hằng tháng'
    """
    words = fold_accents(sought).split()

    def is_offered(act: str) -> bool:
        return act in on_behalf_acts or any(
            right.role in {role, None} for right in rights_among(scopes, act)
        )

    def has_words(text: str) -> bool:
        return all(word in fold_accents(text) for word in words)

    groups = []
    for heading, _ in _SUBJECTS:
        acts = [
            action
            for action in ACTIONS.values()
            if heading_of_act(action.name) == heading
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


def unavailable_reasons(ledger: Ledger, hat: Hat, acts: Sequence[Action]) -> dict[str, str]:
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
    absent = choices.absent_kinds()
    clusters = choices.names("cluster")
    missing = {kind: says for kind, says in _PREREQUISITE_NAMES.items() if not choices.names(kind)}
    scopes = [scope for scope in hat.scopes if scope.season == season] or hat.scopes
    for act in acts:
        if needs := [kind for kind in act.parameters if kind in missing]:
            yield act.name, f"Chưa có {missing[needs[0]]} nào"
        elif says := missing_subject_message(act, absent):
            yield act.name, says
        elif not any(is_called_for(scope.rules, act.name) for scope in scopes):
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
        elif act.name not in _USUAL and hat.may_enter(act.name) and not hat.may(act.name):
            yield act.name, "Ghi thay, theo văn bản"


def _is_in_turn(ledger: Ledger, act: Action, season: str, clusters: Sequence[str]) -> bool:
    """Return whether any scorecard, dispute etc. of a season is at a stage that allows `act`."""
    places = [{"season": season, "cluster": cluster} for cluster in clusters or [""]]
    if not any(is_open(ledger, act.name, place) for place in places):
        return False
    if (units := units_with_open_matter(ledger, act.name, season)) is not None:
        return bool(units) or not missing_subject_message(act, act.parameters[-1:])
    kind = act.parameters[-1] if act.parameters else ""
    # The last path parameter is the command's target ("matter"), such as a dispute. The message
    # is empty if the command creates that target. Only an existing target has a stage to check.
    if kind not in STREAMS or not missing_subject_message(act, (kind,)):
        return True
    return is_any_matter_offered(ledger, act.name, season, kind)
