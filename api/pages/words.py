"""Wording for page templates: the display names of codes, and sentences adapted for readers.

Each name comes from the list that declares the codes. A "head" is the unit that leads a cluster.
"""

from typing import Final

from api.pages.scoring.timeline import gist, paper_number
from ledger.aggregates.award.procedure import FILE_STATES
from ledger.aggregates.reprimand import ReprimandKind
from ledger.aggregates.scorecard import (
    SCORERS,
    ExplanationAnswered,
    ReviewCompleted,
    ScorecardReturned,
    SelfScoreMissing,
)
from ledger.kernel import patterns as re
from ledger.kernel.code_names import names_of
from ledger.kernel.terms import Conflict
from ledger.projections.card_score import LAYER_FIELDS
from ledger.questions.answer import EventTold
from ledger.questions.awarding.award_views import AWARD_STATUSES
from ledger.questions.awarding.award_words import AWARDS
from ledger.questions.awarding.eligibility import fits_lowered, verdict_tone, verdict_words
from ledger.questions.inspecting.proof import proof_line
from ledger.questions.plain_words import is_clusters_choice, nomination_sentence
from ledger.questions.scoring.reprimand_states import TURNS
from ledger.rulebook.eligibility import EFFECTS, effects_under
from ledger.rulebook.regulation import PARTY_LEVELS
from ledger.rulebook.steps import first_points_label, layer_names, layers_under

__all__ = [
    "AWARDS",
    "AWARD_STATUSES",
    "EFFECTS",
    "FILE_STATES",
    "LAYER_FIELDS",
    "PARTY_LEVELS",
    "SCORERS",
    "TURNS",
    "effects_under",
    "first_points_label",
    "fits_lowered",
    "gist",
    "layer_names",
    "layers_under",
    "paper_number",
    "proof_line",
    "verdict_tone",
    "verdict_words",
]

PAPER_KINDS: Final = names_of(ReprimandKind)
CONFLICTS: Final = names_of(Conflict)


def is_own_decision(event: EventTold) -> bool:
    """Return whether to warn that an event's author had a conflict of interest.

    There is no warning for a cluster's joint choice, a completed review, or a loss of own points.
    """
    is_routine = event.topic == ReviewCompleted.topic or is_clusters_choice(event)
    return bool(event.conflict and not (is_routine or event.is_own_loss))


def attributed_sentence(event: EventTold) -> str:
    """Return an event's sentence, with its real author's title where it says "cluster head"."""
    if event.topic in {SelfScoreMissing.topic, ScorecardReturned.topic, ExplanationAnswered.topic}:
        author = event.author  # `reword_for_officials` chooses between a head's two titles
        title = author.role_name if author.role == "STANDING_BODY" else "Cụm, khối trưởng"
        return event.says.replace("Cụm trưởng", title, 1)
    return nomination_sentence(event)


def without_unit_code(text: str) -> str:
    """Return a sentence that gives a unit's code and name with the name alone.

    >>> without_unit_code("chưa có phiếu chấm điểm của đơn vị PG (UBND phường Mẫu G)")
    'chưa có phiếu chấm điểm của UBND phường Mẫu G'
    """
    return re.sub(r"(?<=của )đơn vị [\w.-]+ \(([^()]+)\)", r"\1", text)
