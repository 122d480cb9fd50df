"""Subjects (nhóm việc): the acts of a role, grouped as an official would look for them."""

from collections.abc import Sequence
from typing import NamedTuple

from ledger.acts.act import ACTIONS, Action
from ledger.acts.scope import Scope
from ledger.acts.steps import rights_among
from ledger.kernel.actors import Role
from ledger.kernel.values import fold_marks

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


def subjects(role: Role, sought: str = "", scopes: Sequence[Scope] = (Scope(),)) -> list[ActGroup]:
    """Return the acts that a role may submit, in groups; only those with all words sought.

    >>> [act.says for one in subjects(Role.OFFICE, "phe binh") for act in one.acts][0]
    'Chuyển văn bản phê bình, nhắc nhở hằng tháng'
    """
    words = fold_marks(sought).split()
    found = []
    for heading, _ in _SUBJECTS:
        acts = tuple(
            action
            for action in ACTIONS.values()
            if subject_of(action.name) == heading
            and any(right.role in {role, None} for right in rights_among(scopes, action.name))
            and all(word in fold_marks(f"{action.says} {heading}") for word in words)
        )
        if acts:
            found.append(ActGroup(heading, acts))
    return found
