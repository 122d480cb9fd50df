"""Work out which steps (các bước) of a season a regulation has, and what they are called.

A scorecard's points pass through up to four layers: the unit's self-score, the cluster head's
review, the cluster's agreement, and the council's decision. If there is no cluster head (`review =
false`), the council's secretariat (the standing body) does the head's work, and its review is
optional.
"""

from collections.abc import Mapping
from typing import Literal

from ledger.kernel.terms import SCORECARD_STAGES
from ledger.rulebook.regulation import Regulation, ScoringSteps

ClusterMeeting = Literal["PREPARATORY", "YEAREND"]


def agreeing_meeting(rules: Regulation) -> ClusterMeeting | None:
    """Return the meeting at which clusters agree their scores; None if they need none."""
    if not rules.scoring.agreed:
        return None
    if rules.scoring.at_conference:
        return "YEAREND"
    # The meeting exists if it has a deadline before the conference, or a clause requires agreement.
    has_lead_time = any(lead.code == "PREPARATORY" for lead in rules.leads)
    return "PREPARATORY" if has_lead_time or rules.asks_for("score.agree") else None


def agrees_at_conference(rules: Regulation) -> bool:
    """Return whether the year-end conference agrees the scores."""
    return agreeing_meeting(rules) == "YEAREND"


def scoring_meeting(rules: Regulation, meeting_kind: str | None = None) -> ClusterMeeting:
    """Return the kind of meeting that an agreement or adjustment may cite, required or not.

    `meeting_kind` is the meeting at hand: a conference may agree scores under any regulation.
    """
    if meeting_kind == "YEAREND" and rules.scoring.agreed:
        return "YEAREND"
    return agreeing_meeting(rules) or "PREPARATORY"


def has_meeting(rules: Regulation, kind: ClusterMeeting) -> bool:
    """Return whether clusters agree their scores, or nominate, at a meeting of this kind."""
    if kind == agreeing_meeting(rules):
        return True
    if kind == "PREPARATORY":
        return False
    return any(day.code == kind for day in rules.deadlines) or rules.asks_for("meeting.yearend")


def asks_for_award_files(rules: Regulation) -> bool:
    """Return whether a regulation asks for award files, or has a day for them."""
    return rules.asks_for("award.file") or any(day.code == "FILE" for day in rules.deadlines)


def asks_for_report(rules: Regulation) -> bool:
    """Return whether a disagreement must be reported before the council decides it."""
    return rules.asks_for("dispute.council")


def layer_names(scoring: ScoringSteps) -> dict[str, str]:
    """Return the names of all four layers of figures, by code."""
    return {
        "SELF": "Tự chấm" if scoring.self else "Điểm ban đầu",
        "REVIEW": "Cụm, khối chấm" if scoring.review else "Thường trực chấm",
        "AGREED": "Thống nhất",
        "COUNCIL": "Hội đồng",
    }


def with_last_layer(names: Mapping[str, str], rules: Regulation) -> dict[str, str]:
    """Return layer names; an office's own regulation calls the council's layer "final points".

    There the secretariat can set that layer too.
    """
    overrides = {} if rules.is_shipped else {"COUNCIL": "Điểm sau cùng"}
    return {code: overrides.get(code, name) for code, name in names.items()}


def first_points_label(scoring: ScoringSteps) -> str:
    """Return the Vietnamese label of a scorecard's first points, to follow the word «điểm»."""
    return "tự chấm" if scoring.self else "ban đầu"


def layers_under(scoring: ScoringSteps, *, has_review: bool = True) -> dict[str, str]:
    """Return the names of the layers of figures that exist, by code.

    `has_review` says whether the review changed anything. If not, an optional review is left out.

    >>> list(layers_under(ScoringSteps(review=False, agreed=False), has_review=False).values())
    ['Tự chấm', 'Hội đồng']
    """
    exists = {
        "SELF": scoring.self,
        "REVIEW": scoring.review or has_review or not scoring.self,
        "AGREED": scoring.agreed,
        "COUNCIL": True,
    }
    return {code: name for code, name in layer_names(scoring).items() if exists[code]}


def stages_under(rules: Regulation) -> dict[str, str]:
    """Return the display name of each stage of a scorecard under a regulation, by code."""
    names = dict(SCORECARD_STAGES)
    if not rules.scoring.review:
        names |= {"REVIEW": "Thường trực đang rà soát", "REVIEWED": "Thường trực đã rà soát"}
    return names
