"""The story of one ward's score, as acts. `in_python.py` and `over_http.py` record them."""

from typing import NamedTuple

from examples.district import CITY, CLERK, COUNCIL, HEAD, OFFICE, PARTY, WARD
from ledger.public import Actor


class Step(NamedTuple):
    """An act: what it means, who does it, its name, the parameters of its address, its request."""

    says: str
    by: Actor
    act: str
    path: dict[str, str]
    body: dict[str, object]


SEASON = {"season": "2024"}
CARD = SEASON | {"unit": "PA"}
CLUSTER = SEASON | {"cluster": "C1"}
DISPUTE = SEASON | {"dispute": "D1"}

STORY = [
    Step("Ward PA scores itself 930. The city's flag needs 900.",
         WARD, "scorecard.submit", CARD,
         {"on": "2024-11-15", "document": {"printed": "Report 15"},
          "lines": [{"criterion": "I", "points": "560"}, {"criterion": "II", "points": "370"}]}),
    Step("The cluster's head opens the review,",
         HEAD, "scorecard.open-review", CARD, {"on": "2024-11-18"}),
    Step("and cuts 30 points.",
         HEAD, "scorecard.adjust", CARD,
         {"on": "2024-11-18", "criterion": "I", "seen": "560", "points": "530",
          "reason": "Two targets lack evidence.", "documents": [{"printed": "Review note 4"}]}),
    Step("The district's office sends a reprimand,",
         OFFICE, "reprimand.forward", SEASON | {"batch": "2024-11"},
         {"on": "2024-11-22", "month": "2024-11",
          "documents": [{"code": "R1", "kind": "PHE_BINH", "units": ["PA"],
                         "document": {"printed": "Reprimand 412", "date": "2024-11-05"}}]}),
    Step("for which the head deducts 10 more.",
         HEAD, "scorecard.apply-reprimand", CARD,
         {"on": "2024-11-25", "batch": "2024-11", "document": "R1", "criterion": "II",
          "seen": "370", "points": "360", "reason": "A report came late."}),
    Step("The review is complete.",
         HEAD, "scorecard.complete-review", CARD, {"on": "2024-11-25"}),
    Step("The ward's party organisation is rated excellent.",
         PARTY, "party-rating.record", SEASON | {"organisation": "DB-PA"},
         {"on": "2024-11-30", "level": "EXCELLENT", "status": "OFFICIAL", "rated_by": "Quận ủy",
          "as_of": "2024-11-30", "document": {"printed": "Notice 88"}}),
    Step("The ward disagrees with the cut.",
         WARD, "dispute.raise", CLUSTER,
         {"on": "2024-12-02", "code": "D1", "kind": "SCORE", "unit": "PA", "criterion": "I",
          "claimed": "560", "reason": "The evidence was sent in time."}),
    Step("The cluster meets, and agrees all but that line.",
         HEAD, "cluster.hold-preparatory", CLUSTER,
         {"on": "2024-12-05", "meeting": "M1", "chair": "PB", "minutes": {"printed": "Minutes 3"},
          "attendance": [{"unit": "PA", "came": ["LEADER"]}, {"unit": "PB", "came": ["LEADER"]}],
          "standing_body_present": True, "cards": [{"unit": "PA", "unsettled": ["I"]}]}),
    Step("The head takes it to the council,",
         HEAD, "dispute.escalate", DISPUTE,
         {"on": "2024-12-06", "reason": "No agreement.", "document": {"printed": "Report 21"}}),
    Step("which gives 20 points back, by 7 votes to 2.",
         COUNCIL, "dispute.decide", DISPUTE,
         {"on": "2024-12-12", "reasons": "One target was proven.",
          "effects": [{"unit": "PA", "criterion": "I", "seen": "530", "points": "550"}],
          "ballot": {"members": 9, "votes_for": 7, "votes_against": 2},
          "document": {"printed": "Decision 5"}}),
    Step("The council's clerk verifies the card.",
         CLERK, "scorecard.verify", CARD, {"on": "2024-12-13"}),
    Step("The city grants its flag.",
         CITY, "award.decide", CARD,
         {"on": "2024-12-27", "outcome": "GRANTED", "level": "CITY_FLAG",
          "document": {"printed": "Decision 77"}}),
]  # fmt: skip
