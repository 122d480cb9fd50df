"""The cases that a law lets pass. A run prints how often each occurred, so none grows unseen."""

from collections import Counter
from enum import Enum


class Excuse(Enum):
    """The value begins with the number of the law in docs/programmer/changing.md."""

    FLAG = "2: the flags on an award stay as they were raised while a mistake counted"
    VOID_STEP = "2: a step towards an award stays serious after it was voided"
    VOID_DUTY = "2: a duty from before the ledger that only a void entry met stays a finding"
    TOLD = "2: a notified total that a correction changed stays a finding"
    ROSTER = "2: a corrected meeting gets the members that a later voiding left its cluster"
    AS_KNOWN = "2: verdicts, flags and sealed files differ from those without the corrected slip"
    NO_FORM = "2: the act taken back cannot be corrected, so no form reopens it"
    TWIN_IRREVOCABLE = "2: the twin is dropped, as an act that it would refuse cannot be voided"
    TWIN_UNKNOWN_EVENT = "2: the twin is dropped, as an act names an event of a mistake"
    TWIN_NO_TRACE = "2: the twin is dropped, as it refuses an act on what a mistake left behind"
    TWIN_OTHER_CODE = "2: the twin is dropped, as a mistake used up a party organisation's code"
    FLAG_ONLY = "2: the twin does not get an act that only flagged an award which it never had"
    UNNAMED = "2: an act stays unnamed that the twin refuses for a role or a code in the request"
    NO_ORACLE = "2: the oracle stops, as a mistaken error declaration cannot be taken back"
    REDATED = "2: the oracle judges a late document in a preview, and records it at a later day"
    OTHER_REGULATION = "4: a verdict and its feed go by different regulations"
    NO_SUMMARY = "4: the summary is not drawn before its step"
    VOID_GRANT = "4: the cancellation of a void grant has no effect"
    CHOICE = "5: refused for stage or role, but not with another choice"
    ROW = "5: refused for the stage of a unit that one row names"
    OTHER_RULE = "5: refused by a rule that is about neither stage nor role"
    NOT_FILLED = "5: the clerk could not fill in the form"
    OWN_RIGHT = "6: the standing body's own right allows more than the body's"
    INSERTING = "6: the body itself lacks the right or the document to insert before later steps"
    HIGHER_ROLE = "6: a scorer is represented in its higher role"
    NO_OUTCOME = "7: no outcome can be computed without these acts"
    NOT_REPLAYED = "7: only the first units of a notice are replayed"
    NOT_PRESENT = "8: the page is refused, or shows the past"
    NO_LATE_UNIT = "9: the acts of the late unit are refused"
    FAULTY_FILES = "9: only its files are refused, which restate season and cluster"
    UNDONE = "10: a figure that only followed a correction goes when that is undone"
    KEPT = "11: typed again later, the entry loses a finding or signal that its correction keeps"
    SUPERSEDED = "11: a superseded entry moves an outcome if typed again, and none if corrected"
    ANSWERED = "11: typed again, a nomination comes after the decision that had answered it"
    IMPOSSIBLE = "15: papers are not inserted into a card that is found to be impossible"
    OVERTAKEN = "15: a certificate of coverage is refused for a rating that a later paper revised"

    def covers(self, case: object) -> bool:
        """Return whether the case is true, and count it if so."""
        FIRED[self.value] += bool(case)
        return bool(case)


FIRED = Counter[str]()
"""The counts of the walk under way."""
