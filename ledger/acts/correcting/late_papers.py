"""A paper that is typed late (văn bản ghi muộn) goes onto its cards at its own day (ADR 66).

It is decided on the cards without their steps of later days; other streams count as they are now.
Those steps are then voided and recorded anew after it, as a correction does it.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date
from itertools import groupby
from typing import Literal, NamedTuple

from ledger.acts.act import Desk
from ledger.acts.correcting.errors import ABOVE_THE_LOCK
from ledger.acts.correcting.in_place import Rewriting, Steps, agreements_moved, said, typed_with
from ledger.acts.correcting.replaying import (
    Histories,
    Past,
    decided_again,
    renumbered,
    valid_from,
)
from ledger.acts.correcting.requests import is_table
from ledger.acts.correcting.sizes import Move, resized
from ledger.acts.days import BehindLaterStep, is_later
from ledger.acts.judging import rehearsing
from ledger.aggregates.scorecard import (
    CardStage,
    Layer,
    ReprimandApplied,
    ResultNotified,
    ReviewCompleted,
    ReviewOpened,
    Scorecard,
    ScorecardClosed,
    ScoresAgreed,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.movements import starts_from
from ledger.journal.journal import Cut, Mandate, Receipt
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import AnyRecorded, Event, InPlace, standing
from ledger.kernel.refusals import (
    Conflict,
    KeyReused,
    LedgerError,
    Moved,
    NotAllowed,
    Refused,
    Stale,
    Unjustified,
    WrongStage,
)
from ledger.kernel.topics import clause_about
from ledger.kernel.values import LAST_POSITION, viet, viet_day
from ledger.ledger import Ledger
from ledger.projections.inversions import stated_day
from ledger.projections.versions import carried_from, keeps_agreed
from ledger.questions.answer import event_view
from ledger.questions.inspecting.corrected import first_acts
from ledger.questions.inspecting.entry import positions_named

Decide = Callable[[Desk], Receipt]


class CardAtDay(NamedTuple):
    """A card's valid steps: those before its first of a later day, and the rest.

    `ahead` were entered after that step, but have no later day and do not go on from a `later` one.
    """

    kept: Steps
    ahead: Steps
    later: Steps

    @property
    def place(self) -> int:
        """Return where a paper of the day stands in the order of all events."""
        return max(self.kept[-1].stands_at if self.kept else 0, self.later[0].stands_at - 1)


def card_at_day(valid: Steps, day: date) -> CardAtDay:
    """Split a card at a day. Nothing is put before its first points."""
    first = next((n for n, r in enumerate(valid) if is_later(r, day)), len(valid))
    if not any(type(r.facts) is SelfScoreSubmitted for r in valid[:first]):
        return CardAtDay(valid, (), ())
    ahead, later = list[AnyRecorded](), list[AnyRecorded]()
    for r in valid[first:]:
        named = {*positions_named(r.facts)}
        goes_on = any(starts_from(r.facts, one.facts) or one.position in named for one in later)
        is_due = r.facts.nature != "DERIVED" and (stated_day(r) or date.max) <= day
        (ahead if is_due and not goes_on else later).append(r)
    return CardAtDay(valid[:first], ahead, later)


class PastOfDay(Past):
    """The ledger as it is now, but each card as it was on a day."""

    def __init__(self, ledger: Ledger, day: date, *, opens: bool = False) -> None:
        """With `opens`, a review that was opened on a later day is open on this one."""
        super().__init__(ledger)
        self.before, self._day, self._opens = (LAST_POSITION, 0), day, opens
        self.cards: dict[str, CardAtDay] = {}
        """The cards that were read and have later steps."""
        self.openings: dict[str, AnyRecorded] = {}

    def histories(
        self, streams: Sequence[str], until: Cut | None = None, *, whole: bool = False
    ) -> Histories:
        """Return the valid events of some streams."""
        histories = super().histories(streams, until, whole=whole)
        for stream in filter(Scorecard.owns, [*histories]):
            if (card := card_at_day(histories[stream], self._day)).later:
                self.cards[stream], then = card, (*card.kept, *card.ahead)
                histories[stream] = (*then, *self._opening(stream, then, card.later))
        return histories

    def _opening(self, stream: str, then: Steps, later: Steps) -> Steps:
        opened = next((r for r in later if type(r.facts) is ReviewOpened), None)
        card = Scorecard.folded(stream, then)
        if not (self._opens and opened and card.stage is CardStage.SUBMITTED):
            return ()
        own = {"on": self._day, "facts": card.open_review(implied=True)}
        return [self.openings.setdefault(stream, opened.model_copy(update=own))]


def at_its_day(
    desk: Desk,
    append: Decide,
    decide: Decide,
    seen: Callable[[], Mapping[str, int]],
    *,
    late: bool | None,
    keep_agreed: bool | None,
) -> Receipt:
    """Record a dated act after its cards' last steps, or before those of later days.

    Unless `late` says which, it is inserted if it cannot be appended, or if it shares a line with
    a later step and today's points come out the same. `decide` runs it in another ledger, and
    `seen` checks the versions that its author named.
    """
    refusal: LedgerError | None = None
    try:
        if not late:
            return append(replace(desk, minds_days=late is None))
    except BehindLaterStep:
        pass
    except (Refused, Conflict) as answer:
        if late is False or isinstance(answer, Stale | Moved | KeyReused):
            raise
        refusal = answer
    appended, refusal = ((), refusal) if late or refusal else _rehearsed(desk, append)
    desk = replace(desk, versions=seen())
    try:
        insertion = _insertion(desk, decide, refusal, keep_agreed=keep_agreed)
    except (Refused, Conflict, NotAllowed):
        if not appended:
            raise
        insertion = None
    if insertion and (not appended or insertion.ends_like(appended)):
        return insertion.record()
    if refusal:
        raise refusal
    return append(desk)


def _rehearsed(desk: Desk, append: Decide) -> tuple[Steps, LedgerError | None]:
    """Return the events that an act would append, or why it cannot."""
    try:
        return append(replace(desk, ledger=rehearsing(desk.ledger))).events, None
    except (Refused, Conflict) as refusal:
        return (), refusal


def _insertion(
    desk: Desk, decide: Decide, refusal: LedgerError | None, *, keep_agreed: bool | None
) -> "_Insertion | None":
    """Return a paper's insertion, ready to record; None if its cards have no later steps.

    `refusal` is why it cannot be appended. That is raised if it tells its author more.
    """
    ledger, mandate = desk.ledger, replace(desk.mandate, command=None)
    failures: list[LedgerError] = []
    for opens in (False, True):
        past = PastOfDay(ledger, mandate.on, opens=opens)
        try:
            paper = decide(Desk(past.ledger, mandate, desk.scope, inserts=True))
            break
        except (Refused, Conflict) as answer:
            if not past.cards:
                raise refusal or answer from None
            failures.append(answer)
    else:
        failure = failures[isinstance(failures[0], WrongStage)]
        raise _of_its_day(failure, refusal, mandate) from None
    own = [r for r in paper.events if r.facts.nature != "DERIVED"]
    if not (cards := {r.stream: past.cards[r.stream] for r in own if r.stream in past.cards}):
        return None

    def pass_by(later: Steps) -> None:
        if hindrance := _hindrance(desk, own, later):
            if refusal is None:
                raise hindrance
            *others, last = refusal.errors
            refusal.tell([*others, last._replace(says=f"{last.says}. {hindrance.says}")])
            raise refusal

    # A step ahead is recorded anew too, and no head voids a decision.
    decisions = (r for card in cards.values() for r in card.ahead if r.facts.nature == "DECISION")
    pass_by([*(r for card in cards.values() for r in card.later), *decisions])
    insertion = _Insertion(desk, past, cards, keep_agreed=keep_agreed)
    insertion.put(own, paper.notices)
    # A formula can reach the cards of other units, and only the replay tells which.
    pass_by([r for r in insertion.void if Scorecard.owns(r.stream) and r.stream not in cards])
    return insertion


def _of_its_day(failure: LedgerError, refusal: LedgerError | None, under: Mandate) -> LedgerError:
    """Return what is wrong with a paper on its own day, unless today's refusal is the one to mend.

    That is so if only the figures that were seen are in the way, or if the author cannot pass it.
    """
    if refusal:
        is_passable = under.by.role in ABOVE_THE_LOCK or refusal.field == "on"
        is_seen = all(fault.standing is not None for fault in refusal.errors)
        if is_seen or not is_passable or refusal.errors == failure.errors:
            return refusal
    day = f"theo phiếu của ngày {viet_day(under.on)}"
    failure.tell([fault._replace(says=f"{day}, {fault.says}") for fault in failure.errors])
    return failure


def in_the_way(by: Actor, later: Steps) -> AnyRecorded | None:
    """Return the first step that somebody may not pass: a notice, a lock or another body's."""
    for r in () if by.role in ABOVE_THE_LOCK else later:
        if r.facts.settles or type(r.facts) is ScorecardClosed or r.whose not in {None, by.body}:
            return r
    return None


def _hindrance(desk: Desk, own: Steps, later: Steps) -> LedgerError | None:
    """Return why a paper may not be put before some steps: it is not cited, or they are others'."""
    if step := in_the_way(desk.mandate.by, later):
        says = f"Chỉ {Role.STANDING_BODY.viet} ghi được văn bản này vào trước việc {said(step)}"
        return NotAllowed(says, under=step.clause)
    if not any(event_view(r).documents for r in own):
        says = f"Muốn ghi vào trước việc {said(later[0])} thì phải dẫn văn bản"
        return Unjustified(says, under=clause_about("score.review"), field="late")
    return None


class _Insertion(Rewriting):
    """The past as it is rewritten around a late paper.

    Later steps on cards keep their figures, and reprimands their sizes. Steps elsewhere stay as
    they were recorded, with what was known then.
    """

    def __init__(
        self,
        desk: Desk,
        of_day: PastOfDay,
        cards: Mapping[str, CardAtDay],
        *,
        keep_agreed: bool | None,
    ) -> None:
        ledger, scope, mandate = desk.ledger, desk.scope, desk.mandate
        present, past = Past(ledger), Past(ledger)
        present.read = past.read = of_day.read
        today = Mandate(
            by=mandate.by, on=ledger.today(), command=mandate.command,
            regulation=scope.regulation, rules=scope.rules,
        )  # fmt: skip
        super().__init__(replace(desk, mandate=today), present, past, keep_size=None)
        self._cards, self._openings, self._keep_agreed = cards, of_day.openings, keep_agreed
        self._own: list[AnyRecorded] = []

    def put(self, paper: Steps, notices: Sequence[str]) -> None:
        """Put a paper's events before the later steps of each card, and decide those again."""
        self._own = [*self._placed(paper)]
        begin = {card.later[0].position: card for card in self._cards.values()}
        ahead = {r.position for card in self._cards.values() for r in card.ahead}
        since = min(card.later[0].stands_at for card in self._cards.values())
        later = [r for r in valid_from(self._desk.ledger.journal, since) if r.position not in ahead]
        for _, steps in groupby(later, first_acts(later)):
            for step in steps:
                if card := begin.get(step.position):
                    self._begin(card)
                self.take(step, is_wrong=False)
            self.recompute()
        own = {r.position for r in self._own}
        if any(r.stream in self._past.rewritten for r in self._own if self._is_appended_card(r)):
            raise Refused("điểm của các đơn vị tính theo nhau, nên hãy ghi từng đơn vị một")
        # Each stream needs its own order; beyond that, a meeting or decision precedes its cards.
        copies = [r for r in self.new if r.position not in own]
        first = [r for r in copies if r.position in ahead or not Scorecard.owns(r.stream)]
        self.new = [*first, *self._own, *(r for r in copies if r not in first)]
        says = (
            f"văn bản được ghi vào đúng ngày {viet_day(paper[-1].on)}, trước các việc có ngày muộn "
            "hơn trên phiếu; sổ nêu rõ là ghi muộn"
        )
        self.notices[:0] = says, *notices, *agreements_moved(self._desk.ledger, copies)

    def ends_like(self, appended: Steps) -> bool:
        """Tell whether today's points are the same as if some events were appended instead."""

        def points(stream: str, history: Steps) -> object:
            return Scorecard.folded(stream, history).figures(Layer.COUNCIL)

        return all(
            points(stream, self._past.rewritten[stream])
            == points(
                stream, [*self._past.read[stream], *(r for r in appended if r.stream == stream)]
            )
            for stream in filter(Scorecard.owns, self._past.rewritten)
        )

    def record(self) -> Receipt:
        """Record the declarations, the paper and the copies in one transaction."""
        paper = next(paper for r in self._own for paper in event_view(r).documents)
        acts = self.acts(f"Ghi muộn {paper.printed}")
        receipt = self._desk.record(acts, relies_on=self._past.relied_on(self.near))
        return receipt._replace(notices=tuple(self.notices))

    def _is_appended_card(self, own: AnyRecorded) -> bool:
        return Scorecard.owns(own.stream) and own.stream not in self._cards

    def _placed(self, paper: Steps) -> Iterator[AnyRecorded]:
        """Yield a paper's events under unused positions, after each opening that it needs."""
        numbers = {r.position: next(self._unused) for r in paper}
        openings = dict(self._openings)
        for r in paper:
            card = self._cards.get(r.stream)
            new = r.model_copy(
                update={
                    "position": numbers[r.position],
                    "causation": numbers.get(r.causation or 0),
                    "facts": renumbered(r.facts, numbers),
                    "inserted_at": card.place if card else None,
                }
            )
            if opened := openings.pop(r.stream, None):
                yield self._beside(new, opened.facts)
            yield new

    def _beside(self, step: AnyRecorded, facts: Event) -> AnyRecorded:
        """Return a further event with a step's author, day and paper."""
        own = {"position": next(self._unused), "topic": facts.topic, "causation": None}
        return step.model_copy(update=own | {"facts": facts})

    def _begin(self, card: CardAtDay) -> None:
        """Put before a card's first later step all that belongs before it."""
        first = card.later[0]
        self._past.go_to(first)
        self._rewrite(first)
        for step in card.ahead:
            facts = self._again(step)
            corrects = self._in_place(step, step).model_copy(update={"stands_at": card.place})
            moved = {"facts": facts, "corrects": corrects, "inserted_at": card.place}
            self._drop(step)
            self._add(step.model_copy(update=moved))
        self._past.go_to(first)
        for new in (r for r in self._own if r.stream == first.stream):
            self._add(new)
            self._last = new
        self.recompute()

    def _again(self, step: AnyRecorded) -> Event | None:
        e: Event = step.facts
        if e.nature == "DERIVED":
            return self._derived(step)
        is_moved = step.stream in self._past.rewritten or self._comparing
        if not (is_moved and Scorecard.owns(step.stream)):
            return e
        if self._is_taken(step):
            return None
        try:
            if type(e) is ScoresAgreed and self._keeps(step):
                self._restore(step)
            keep_size = type(e) is ReprimandApplied
            facts = decided_again(step, self._present, self._past, keep_size=keep_size)
        except LedgerError as refusal:
            own = next((r for r in reversed(self._own) if r.stream == step.stream), self._own[0])
            raise Refused(
                f"sau việc «{own.facts.words()}» ngày {viet_day(own.on)} thì việc {said(step)} "
                f"không còn ghi được: {refusal.says}. Hãy xem lại ngày của hai văn bản",
                under=refusal.under,
                field="on",
            ) from None
        if (
            isinstance(e, ResultNotified)
            and isinstance(facts, ResultNotified)
            and e.total != facts.total
        ):
            told = f"đã thông báo {viet(e.total)} điểm ngày {viet_day(step.on)}"
            unit = Scorecard.part(step.stream, "unit")
            self.notices.append(f"{unit}: {told}, mà theo văn bản này là {viet(facts.total)}")
        if isinstance(e, Move) and isinstance(facts, Move) and (how := resized(e, facts, None)):
            self.notices.append(f"{Scorecard.part(step.stream, 'unit')}: việc {said(step)} {how}")
        return facts

    def _is_taken(self, step: AnyRecorded) -> bool:
        """Tell whether the paper itself opens, completes or deducts what a later step did."""
        kind = type(step.facts)
        own = [r.facts for r in self._own if r.stream == step.stream and type(r.facts) is kind]
        if kind is ReviewCompleted:  # the deputy's word is not dropped
            return any(one.with_deputy or not step.facts.with_deputy for one in own)
        if kind is ReprimandApplied:  # a later table only repeats the deduction
            return step.facts.keeps_figure and step.subject in {r.subject for r in self._own}
        return kind is ReviewOpened and bool(own)

    def _keeps(self, agreed: AnyRecorded) -> bool:
        """Tell whether an agreement's figures stand; unless told, those that came as a table."""
        if not (agreed.facts.meeting or event_view(agreed).documents):
            return False
        if self._keep_agreed is not None:
            return self._keep_agreed
        return bool(agreed.facts.by_meeting) or is_table(typed_with(self._desk.ledger, agreed))

    def _restore(self, agreed: AnyRecorded) -> None:
        """Add the meeting's change to each line that it agreed without one, and that has moved."""
        stream, unit = agreed.stream, Scorecard.part(agreed.stream, "unit")
        self._present.go_to(agreed)
        stated = Scorecard.folded(stream, self._present.history(stream)).figures(Layer.AGREED)
        for criterion, points in stated.items():
            card = Scorecard.folded(stream, self._past.history(stream))
            if (now := card.figure(criterion, Layer.AGREED)) in {None, points}:
                continue
            facts = card.adjust(
                criterion, points, seen=now, reason="Biên bản thống nhất mức điểm này",
                documents=event_view(agreed).documents, meeting=agreed.facts.meeting,
                by_meeting=True, conflict="OWN_UNIT" if agreed.whose == unit else None,
            )  # fmt: skip
            corrects = self._in_place(None, agreed)
            self._add(self._beside(agreed, facts).model_copy(update={"corrects": corrects}))
            self.notices.append(
                f"{unit}: tiêu chí {criterion} vẫn là {viet(points)} điểm như đã thống nhất ngày "
                f"{viet_day(agreed.on)}; sổ ghi là cuộc họp đổi từ {viet(now)}"
            )

    def _in_place(self, old: AnyRecorded | None, place: AnyRecorded) -> InPlace:
        return super()._in_place(old, place).model_copy(update={"late": True})

    def _is_carried(self, old: AnyRecorded) -> bool:
        del old
        return True  # also a step that the paper took itself was no mistake


def agreed_after(ledger: Ledger, events: Steps) -> Literal["KEPT", "MOVED"] | None:
    """Tell what a late paper does to figures that a later meeting agreed without changing them."""
    copies = [r for r in events if r.makes_room]
    if agreements_moved(ledger, copies):
        return "MOVED"
    return "KEPT" if any(map(keeps_agreed, copies)) else None


def as_copied(ledger: Ledger, positions: Sequence[int]) -> dict[int, int]:
    """Return the present position of each of some steps that a late paper has moved."""
    streams = {r.stream for r in ledger.journal.chosen(positions)} if positions else ()
    histories = ledger.journal.histories(sorted(streams)).values() if streams else ()
    moved: dict[int, int] = {}
    for history in histories:
        by_late = {carried_from(r) for r in history if r.makes_room}
        for r in standing(history):
            versions = r.corrects.replaced if r.corrects else ()
            moved |= {at: r.position for n, at in enumerate(versions) if {*versions[n:]} <= by_late}
    return {at: moved[at] for at in positions if at in moved}
