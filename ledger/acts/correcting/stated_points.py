"""Keep the points that a cluster's document states when a unit's self-score is corrected.

The cluster reviews each unit's self-score, and then agrees the points at a meeting. Neither records
an event for a criterion on which it repeats the self-score. If the unit's 138 is corrected to
139.5, the cluster's 138 would silently follow. So the correction adds a restatement of 138, in the
cluster's name and on its document. That is neither a raise nor a cut.

If the cluster's steps were entered together as a table of points, its document is known to state
them. A review or agreement that was recorded on its own may cite a document that states them or
one that does not, so the author of the correction is asked.
"""

from collections.abc import Iterator, Sequence

from ledger.acts.correcting.replaying import PastJournal
from ledger.acts.correcting.requests import is_table
from ledger.aggregates.scorecard import (
    CriterionAdjusted,
    Layer,
    Scorecard,
    ScoresAgreed,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.review import ChangeOrigin
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded
from ledger.kernel.refusals import LedgerError, Refused
from ledger.kernel.values import viet, viet_day
from ledger.questions.answer import event_view
from ledger.rulebook.unitemised import enclosing_groups, group_label, inner_first

KEEP_STATED = "corrects.keep_stated"
"""The field of a correction that answers the question."""
FOLLOW_CHOICE = "chon-doi-tong"
"""The key of the opposite question (should the points follow?), for a correction by file."""
FOLLOW_ANSWERS = {"khong": "giữ điểm của cụm, khối", "co": "đổi theo điểm tự chấm"}


def keep_stated(follow_answer: str | None) -> bool | None:
    """Convert an answer to `FOLLOW_CHOICE` to the value of `KEEP_STATED`."""
    return follow_answer == "khong" if follow_answer in FOLLOW_ANSWERS else None


def asks_to_keep(refusal: LedgerError) -> bool:
    """Return whether a correction was refused because it lacks the answer `KEEP_STATED`."""
    return refusal.field == "keep_stated"


def restatements(
    closing: AnyRecorded,
    entry: Sequence[AnyRecorded],
    present: PastJournal,
    rewritten: PastJournal,
    *,
    keep: bool | None,
    may_ask: bool,
) -> Iterator[CriterionAdjusted]:
    """Yield the restatements to put before a completed review or an agreement.

    Args:
        closing: The event that completed the review, or agreed the points.
        entry: The events that were entered with it.
        present: The ledger as it is stored.
        rewritten: The ledger with the corrected self-score, up to `closing`.
        keep: The author's answer to whether the document states the points.
        may_ask: False if the points cannot follow the self-score in any case.

    Raises:
        Refused: The points would change, and only the author knows whether they should.
    """
    stream, meeting = closing.stream, vars(closing.facts).get("meeting")
    steps = [event for event in entry if type(event.facts) is not SelfScoreSubmitted]
    card_steps = [event for event in steps if event.stream == stream]
    citations = (event_view(event).documents for event in (closing, *card_steps, *steps))
    documents = next(filter(None, citations), ())
    is_known = keep or is_table(steps) or is_table(card_steps)
    if keep is False or not (documents or meeting) or not (is_known or may_ask):
        return
    present.go_to(closing)
    stated_card = Scorecard.folded(stream, present.history(stream))
    card = Scorecard.folded(stream, rewritten.history(stream))
    by_meeting = type(closing.facts) is ScoresAgreed or closing.facts.implied
    codes = sorted(
        (*stated_card.leaves, *stated_card.groups), key=lambda c: inner_first(stated_card.groups, c)
    )
    for code in codes:
        if code not in stated_card.groups and enclosing_groups(stated_card.groups, code):
            continue  # The document states the group's figure, and not the points of its parts.
        points, current = (state.figure(code, Layer.AGREED) for state in (stated_card, card))
        if points is None or current is None or points == current:
            continue
        if not is_known:
            raise _question(closing, code, stated_card, card)
        adjustment = card.adjust(
            code, points, seen=current, documents=documents, origin=ChangeOrigin(by_meeting),
            meeting=meeting or card.meeting_that_set(code), for_other=True,
            with_deputy=bool(vars(closing.facts).get("with_deputy")),
            reason="Điểm tự chấm được sửa sai; văn bản của cụm, khối vẫn ghi điểm này",
        )  # fmt: skip
        yield adjustment.model_copy(update={"restates": code})
        card = card.with_move(adjustment)


def restatement_notice(closing: AnyRecorded, restatement: CriterionAdjusted) -> str:
    """Return the notice that tells the author of a correction about one restatement."""
    unit = Scorecard.part(closing.stream, "unit")
    label = (
        group_label(restatement.criterion)
        if restatement.covers
        else f"tiêu chí {restatement.criterion}"
    )
    return both(
        f"{unit}: {label} giữ nguyên {viet(restatement.after)} điểm như văn bản của cụm, khối ngày "
        f"{viet_day(closing.on)}",
        f"{unit}: {restatement.criterion} stays at {restatement.after}, as the cluster's document "
        f"of {closing.on} states.",
    )


def _question(
    closing: AnyRecorded, code: str, stated_card: Scorecard, corrected_card: Scorecard
) -> Refused:
    unit = stated_card.code(2)
    old, new = (card.figure(code, Layer.AGREED) for card in (stated_card, corrected_card))
    says = both(
        f"văn bản của cụm, khối ngày {viet_day(closing.on)} (sự kiện số {closing.position}) có ghi "
        f"{code} của {unit} là {viet(old)} điểm không? Nếu có, điểm đó giữ nguyên; nếu không, nó "
        f"đổi theo điểm tự chấm thành {viet(new)}",
        f"Does the cluster's document of {closing.on} (event {closing.position}) state {old} for "
        f"{code} of {unit}? If so, that figure stays; if not, it follows the self-score to {new}.",
    )
    return Refused(says, path=("corrects", "keep_stated"), code="required-here")
