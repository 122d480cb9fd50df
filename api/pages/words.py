"""Names of the codes that templates show, each from the list that declares the codes."""

from typing import Final

from ledger.aggregates.award.procedure import FILE_STATES
from ledger.aggregates.scorecard import SCORERS
from ledger.aggregates.scorecard.stages import CardStage, Layer
from ledger.code_names import names_of
from ledger.questions.award_register import AWARD_STATUSES
from ledger.questions.award_words import AWARDS, RATINGS
from ledger.questions.eligibility import fits_lowered, verdict_tone, verdict_words
from ledger.questions.reprimand_states import STATES, TURNS
from ledger.questions.scorecard import LAYER_FIELDS
from ledger.rulebook.eligibility import EFFECTS, effects_under
from ledger.rulebook.steps import first_points, layer_names, layers_under
from ledger.terms import Conflict

__all__ = [
    "AWARDS",
    "AWARD_STATUSES",
    "EFFECTS",
    "FILE_STATES",
    "LAYER_FIELDS",
    "RATINGS",
    "SCORERS",
    "TURNS",
    "effects_under",
    "first_points",
    "fits_lowered",
    "layer_names",
    "layers_under",
    "verdict_tone",
    "verdict_words",
]

LAYERS: Final = {code: name.capitalize() for code, name in names_of(Layer).items()}
STAGES: Final = names_of(CardStage)
PAPER_STATES: Final = STATES
CONFLICTS: Final = names_of(Conflict)
