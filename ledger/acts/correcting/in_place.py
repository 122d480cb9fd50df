"""Correct a wrong entry (sửa sai) by running the right command at its position (ADR 51).

An "entry" is the events that one command ("act") recorded; a "step" is one event. No stored event
is edited. The right command is dry-run on a `PastJournal`, which shows only the valid events before
the wrong entry. Each later event that the correction may affect is replayed by
`history_rewrite.py`, and the outcome is recorded in one transaction: the old events are voided, and
their replacements and replayed copies are appended, but sort where the originals did (`stands_at`).

`carried_from(event)` is the position of the event that a replayed copy repeats, or None. An event
that `makes_room` was recorded only so that a late document could be inserted before it. A `Desk` is
a command's context, and a `Mandate` its metadata (author, date).

Two limits: a list of party ratings is corrected without the organisations that it founded,
and the form for an upload of units cannot be filled in again, because its file is not kept.
"""

from collections.abc import Callable
from dataclasses import replace
from datetime import date
from itertools import groupby
from operator import attrgetter
from typing import Any

from ledger.acts.act import Action, Corrects, Desk
from ledger.acts.administering.administrators import require_remaining_admin
from ledger.acts.correcting.errors import (
    require_one_cluster_per_unit,
)
from ledger.acts.correcting.history_rewrite import (
    HistoryRewrite,
    Steps,
    describe_step,
    first_entry,
    is_single_adjustment,
)
from ledger.acts.correcting.insertion import agreed_total_warnings
from ledger.acts.correcting.late_papers import insertion_error
from ledger.acts.correcting.past_of_day import PastOfDay
from ledger.acts.correcting.redating import Redating, passes_other_steps
from ledger.acts.correcting.replaying import (
    PastJournal,
    agreed_units_for_replay,
    reproduce,
    valid_events_from,
)
from ledger.acts.correcting.requests import acts_that_record, lead_event
from ledger.acts.days import inversion_error
from ledger.acts.policy import holds_role, require
from ledger.acts.rights import RECORDER
from ledger.acts.scope import Scope, scope_of
from ledger.acts.scoring.recomputing import (
    stream_versions,
)
from ledger.aggregates.award import (
    NominationEnded,
)
from ledger.aggregates.dispute import DisagreementSettled
from ledger.aggregates.meeting import MeetingHeld
from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.role_binding import RoleBinding, RoleGranted
from ledger.aggregates.scorecard import (
    Scorecard,
    ScoresAgreed,
)
from ledger.journal.journal import Cut, Mandate, Receipt
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import both, extend_message
from ledger.kernel.events import (
    AnyRecorded,
    resuming_folds,
    standing,
    voided,
)
from ledger.kernel.refusals import (
    Conflict,
    Faults,
    NotAllowed,
    Refused,
    Unknown,
    WrongStage,
)
from ledger.kernel.values import LAST_POSITION, viet_day
from ledger.ledger import Ledger
from ledger.projections.inversions import inversions
from ledger.projections.versions import carried_from
from ledger.questions.inspecting.corrections import copies_from, original_entry_key


def entry_at(ledger: Ledger, position: int, *, whole: bool = False) -> list[AnyRecorded]:
    """Return the valid events that a correction of the event at `position` replaces.

    That is its `whole` entry, or else the event and those that cannot be recorded without it.
    Raises Refused if the event is void, was replaced, or was derived by the ledger.
    """
    journal, target = ledger.journal, ledger.journal.at(position, "corrects")
    if position not in {other.position for other in standing(journal.history(target.stream))}:
        raise Refused(f"sự kiện số {position} đã được sửa hoặc đã bỏ", field="corrects")
    if target.facts.nature == "DERIVED":
        raise Refused(f"sự kiện số {position} do phần mềm tự ghi", field="corrects")
    events = _current_entry(ledger, target)
    if PartyRating.owns(target.stream):  # the organisations that its list founded stay
        events = [other for other in events if not PartyOrganisation.owns(other.stream)]
    # The settlement of a disagreement is always corrected together with the points that it set.
    if whole or len(events) <= 1 or type(events[-1].facts) is DisagreementSettled:
        return events or [target]
    return _inseparable_from(ledger, target, events)


def _current_entry(ledger: Ledger, target: AnyRecorded) -> list[AnyRecorded]:
    """Return the entry of `target` as earlier corrections left it, without derived events."""
    first = first_entry(ledger, target)
    transaction = ledger.journal.with_its_act(first)
    start = transaction[0].position
    # Collect the original command's events, and the versions that corrections have made of them.
    versions = [event for event in transaction if not event.makes_room]
    versions += [
        event
        for event in copies_from(ledger, start)
        if event.corrects and event.corrects.act_from == start
    ]
    entry_of = original_entry_key(versions)  # An import records many entries in one transaction.
    versions = [event for event in versions if entry_of(event) == entry_of(first)]
    streams = [*{event.stream for event in versions}]
    void = voided(ledger.journal.error_declarations(streams, Cut(LAST_POSITION)))
    events = []
    for event in sorted(versions, key=attrgetter("order")):
        if event.position in void or event.facts.nature == "DERIVED":
            continue
        # No command records `NominationEnded` alone; a decision does.
        if acts_that_record([event]) or type(event.facts) is NominationEnded:
            events.append(event)
    return events


def _inseparable_from(ledger: Ledger, target: AnyRecorded, entry: Steps) -> list[AnyRecorded]:
    """Return the events of `entry` that can only be recorded together with `target`, and itself.

    A dry run of one event's command shows what comes with it, as points do with the decision on a
    dispute. `target` may come with the entry's first event, or may bring others itself.
    """
    past = PastJournal(ledger)
    for lead in (entry[0], target):
        _, dry_run = reproduce(lead, past)
        companions = {_matching_key(event) for event in dry_run if event.subject != lead.subject}
        group = [
            event
            for event in entry
            if event.position == lead.position or _matching_key(event) in companions
        ]
        if any(event.position == target.position for event in group):
            return group
    return [target]


def _matching_key(event: AnyRecorded) -> object:
    """Return the key that matches a stored event with its counterpart in a dry run.

    An adjustment that only holds points steady (`restates`) must not match a real change of them.
    """
    return event.subject, vars(event.facts).get("restates")


def adjustments_with_new_start(ledger: Ledger, events: Steps) -> Steps:
    """Return the single adjustments whose starting points a correction changes."""
    corrections = (event for event in events if not event.makes_room)
    copies = (
        (ledger.journal.at(position), event)
        for event in corrections
        if (position := carried_from(event))
    )
    return [
        old
        for old, new in copies
        if vars(old.facts).get("before") != vars(new.facts).get("before")
        and is_single_adjustment(ledger, old)
    ]


def correction_warnings(ledger: Ledger, events: Steps) -> list[str]:
    """Return the warnings to confirm before a correction, given the events of its dry run.

    It may change an agreed total, or bring back a text that was lawfully erased.
    """
    retyped_positions: list[int] = []
    for event in events:
        has_text = any(getattr(event.facts, name) for name in event.facts.erasable)
        if event.corrects and has_text and not carried_from(event):
            retyped_positions += event.corrects.replaced
    return agreed_total_warnings(ledger, events) + [
        f"lời ở sự kiện số {old.position} đã xóa theo luật; bản sửa có thể ghi lại lời ấy"
        for old in ledger.journal.events_at(retyped_positions)
        if old.erased
    ]


@resuming_folds()
def correct(
    desk: Desk, action: Action, corrects: Corrects, decide: Callable[[Desk], Receipt]
) -> Receipt:
    """Record a command in place of a wrong entry, and replay the later events that it affects.

    Raises:
        NotAllowed: Another organisation typed the entry, or its scorecard is locked.
        Refused: The command or a later event would be refused in the corrected history, or the
            correction would change a decision or another organisation's entry.
    """
    ledger, actor = desk.ledger, desk.mandate.by
    present, past = PastJournal(ledger), PastJournal(ledger)
    wrong = entry_at(ledger, corrects.position, whole=corrects.whole)
    first = wrong[0]
    corrector = Mandate(by=actor, on=ledger.today(), command=desk.mandate.command)
    scope = scope_of(ledger, first, corrector.on)
    _require_recorder(ledger, wrong, corrector, scope)
    faults = Faults()
    if action not in acts_that_record(wrong):
        raise Refused(f"«{action.says}» không ghi việc {describe_step(first)}", field="corrects")
    faults.require_justification(
        corrects.reason, "sửa sai phải nêu lý do", path=("corrects", "reason")
    )

    # Dry-run the right command where the wrong entry stands.
    candidates = valid_events_from(ledger.journal, first.stands_at)
    later = [event for event in candidates if event.order >= first.order]
    past_mandate = _original_mandate(desk, wrong)
    by_meeting = _by_meeting(wrong, whole=corrects.whole)
    agreed_units = agreed_units_for_replay(first, present)

    def decide_in(past_ledger: Ledger) -> Receipt:
        past_desk = Desk(
            past_ledger,
            past_mandate,
            scope,
            by_meeting=by_meeting,
            agreed_units=agreed_units,
            replays=True,
        )
        return decide(past_desk)

    mandate = replace(corrector, regulation=scope.regulation, rules=scope.rules)
    desk = replace(desk, mandate=mandate, scope=replace(scope, act=action.name))
    wrong_positions = {event.position for event in wrong}
    if past_mandate.dated and passes_other_steps(desk, wrong, past_mandate.on):
        rewound = PastOfDay(ledger, past_mandate.on, wrong)
        with faults.at():
            corrected_receipt = _decide_on_new_day(rewound, decide_in)
        faults.refuse()
        redating = Redating(desk, rewound, corrected_receipt, keep_agreed=False, corrects=corrects)
        redating.replay()
        moved_steps = [
            event for event in redating.events_to_void if event.position not in wrong_positions
        ]
        if obstacle := insertion_error(desk, redating.late_events, moved_steps):
            raise obstacle
        return redating.record(corrects.reason)
    with faults.at():
        event_to_follow, corrected_receipt, writes = _decide_in_place(
            ledger,
            wrong,
            later,
            decide_in,
            present,
            past_mandate.on if past_mandate.dated else None,
            only_reads_cards="late" not in action.body.model_fields,
        )
    faults.refuse()

    # Put its events there, and replay the later ones, entry by entry.
    rewriting = HistoryRewrite(
        desk, present, past, keep_size=corrects.keep_size, keep_stated=corrects.keep_stated
    )
    rewriting.queue_corrections(
        wrong, corrected_receipt.events, event_to_follow, keep_files=bool(corrects.keep_files)
    )
    for _, steps in groupby(later, original_entry_key(later)):
        for step in steps:
            rewriting.process_event(step, is_wrong=step.position in wrong_positions)
        rewriting.recompute()
    _require_date_order(ledger, past)
    rewriting.flag_new_grants()

    # Record the result, provided that nothing that was read has changed meanwhile.
    acts = rewriting.build_acts(corrects.reason)
    relies_on = stream_versions(present.base_histories)
    relies_on |= past.versions_read(rewriting.affected_keys)
    if role_acts := [act for act in acts if RoleBinding.owns(act.stream)]:
        first_role_act, *other_role_acts = role_acts
        relies_on |= require_remaining_admin(desk, first_role_act, "corrects", other_role_acts)
    relies_on = require_one_cluster_per_unit(desk, acts) | relies_on
    # An award whose decision is rewritten gets no automatic flag for review.
    redecided_streams = {
        event.stream for event in rewriting.events_to_void if event.facts.nature == "DECISION"
    }
    receipt = desk.record(acts, relies_on=relies_on, beside=writes, unflagged=redecided_streams)
    return receipt._replace(notices=(*corrected_receipt.notices, *rewriting.notices))


def _require_recorder(ledger: Ledger, wrong: Steps, corrector: Mandate, scope: Scope) -> None:
    """Raise NotAllowed unless the author may act as the recorder of all the wrong events."""
    actor = corrector.by
    event_by_typist = {event.by: event for event in wrong}
    for event in event_by_typist.values():
        if event.by.body != actor.body:
            raise NotAllowed(
                both(
                    f"việc này do {event.by.body} ghi vào sổ, nên chỉ nơi đó sửa được",
                    f"{event.by.body} entered this event, so only that body may correct it.",
                )
            )
        event_scope = replace(scope, recorded=event)
        require(ledger, "Sửa sai", None, (RECORDER,), actor, corrector.on, event_scope)


def _original_mandate(desk: Desk, wrong: Steps) -> Mandate:
    """Return the command's metadata with the wrong entry's typist and, by default, its date.

    Rights are those of the first typist, because the corrector may have had no role then.
    """
    first = wrong[0]
    typist = first.by.model_copy(update={"person": first_entry(desk.ledger, first).by.person})
    mandate = replace(desk.mandate, by=typist, command=None)
    if mandate.dated:
        return mandate
    return replace(mandate, on=lead_event(wrong).on, dated=lead_event(wrong).dated)


def _require_date_order(ledger: Ledger, past: PastJournal) -> None:
    """Raise Refused if the correction newly lets an earlier-dated event overwrite a later one.

    Such an "inversion" `is_impossible` if it is outside a scorecard and people gave both dates.
    It does no harm once a further event has set the value again (`ended_by`).
    """
    for stream, history in ledger.journal.histories([*past.rewritten]).items():
        existing = {inversion.older.stands_at for inversion in inversions(standing(history))}
        for inversion in inversions(past.rewritten[stream]):
            is_new = inversion.older.stands_at not in existing
            if is_new and inversion.is_impossible and not inversion.ended_by:
                raise inversion_error(inversion)


def _by_meeting(wrong: Steps, *, whole: bool) -> bool | None:
    """Return whether the corrected command's points are attributed to a meeting.

    The flag is copied from the wrong events. None lets a submitted table of points infer it, from
    whether the table records a meeting or an agreement.
    """
    payloads = [event.facts for event in wrong if event.author.role is not Role.MEMBER]
    flaggable = [facts for facts in payloads if hasattr(facts, "by_meeting")]
    # On a notice, vote or verification (`settles`), the flag counts only if it is set.
    flags = [facts.by_meeting for facts in flaggable if facts.by_meeting or not facts.settles]
    if not flags:
        return None
    was_by_meeting = any(flags)
    would_be_inferred = any(type(facts) in {MeetingHeld, ScoresAgreed} for facts in payloads)
    # Older ledgers have minutes without the flag; inferring it would change their author.
    return None if whole and was_by_meeting == would_be_inferred else was_by_meeting


def _decide_on_new_day(rewound: PastOfDay, decide: Callable[[Ledger], Receipt]) -> Receipt:
    """Run a corrected command on its new day; if a step before it forbids that, say what to do."""
    try:
        return decide(rewound.ledger)
    except WrongStage as error:
        prefix = both(f"ngày {viet_day(rewound.first_day)}, ", f"On {rewound.first_day}:")
        advice = both(". Hãy sửa hoặc bỏ việc đó trước", "Correct or void that step first.")
        (fault,) = error.errors
        error.tell([fault._replace(says=extend_message(fault.says, before=prefix, after=advice))])
        raise


def _decide_in_place(
    ledger: Ledger,
    wrong: Steps,
    later: Steps,
    decide: Callable[[Ledger], Receipt],
    present: PastJournal,
    day: date | None,
    *,
    only_reads_cards: bool,
) -> tuple[AnyRecorded | None, Receipt, Any]:
    """Run the corrected command at the wrong entry's position and on `day`, recording nothing.

    Returns the later event that it has to follow (or None), its receipt, and its other writes.
    If the correction moves the entry to another scorecard, whose events were entered later, the
    command may fail there. It is then retried after each of those events, up to the entry's date.
    """
    first = wrong[0]
    past = PastJournal(ledger, without={event.position for event in wrong})
    if day and only_reads_cards:
        past = PastOfDay(ledger, day, wrong)
        past.last_of_day = first.order
    past.base_histories = present.base_histories
    past.go_to(first)
    if not (first.dated and day == first.on):
        past.day = day
    past.card_cursors = {event.stream: event.order for event in reversed(wrong)}
    _backdate_role(past, first_entry(ledger, first))
    try:
        return None, decide(past.ledger), past.writes
    except (Refused, Conflict, Unknown) as refusal:
        last_refusal = refusal
    cards = {*filter(Scorecard.owns, past.attempted_streams)}
    stays_on_its_card = not cards.isdisjoint(event.stream for event in wrong)
    if stays_on_its_card:
        raise last_refusal
    for step in later:
        if last_refusal.field == "seen":  # The author saw other points, so stop searching.
            break
        if step.stream in cards and step.on <= first.on:
            past.cursor = (step.stands_at, step.position + 1)  # just after `step`
            try:
                return step, decide(past.ledger), past.writes
            except (Refused, Conflict) as refusal:
                if refusal.field:  # Prefer an error that names the field to mend.
                    last_refusal = refusal
    raise last_refusal


def _backdate_role(past: PastJournal, entry: AnyRecorded) -> None:
    """Backdate the typist's role in `past`, since an imported season's entries can predate it."""
    if not holds_role(past.ledger, entry.by, entry.on):
        stream = RoleBinding.stream_id(entry.by.person)
        past.rewritten[stream] = tuple(
            event.model_copy(
                update={"facts": event.facts.model_copy(update={"from_day": date.min})}
            )
            if isinstance(event.facts, RoleGranted) and event.facts.role is entry.by.role
            else event
            for event in past.history(stream)
        )
