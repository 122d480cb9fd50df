"""Findings about duties: what was done late, too early, on the boundary day, or not at all.

A duty is an obligation in a cluster's calendar, and knows when it was due and whether it was done.
This module turns it into a finding: a reported breach, which is "cured" once the duty is done. A
finding cites a rule card, such as R-06: the ledger's documented interpretation of a clause.

For a duty due "before 30 July", `due.last` is 29 July and `due.boundary` is 30 July. Doing it on
that boundary day is reported, but not as late.
"""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from ledger.english.phrases import phrase
from ledger.kernel.events import EnteredInError
from ledger.kernel.values import ONE_DAY
from ledger.questions.quotations import bilingual_days
from ledger.questions.working_year.dossier import Dossier
from ledger.questions.working_year.duties import Duty, duties
from ledger.questions.working_year.duties.duty import NOT_KNOWN_IF_DONE
from ledger.questions.working_year.findings.finding import Finding


def findings_on_duties(all_duties: Iterable[Duty]) -> Iterator[Finding]:
    """Return what was done late, too early, on the boundary day, or not at all (R-06, R-28)."""
    for duty in all_duties:
        if duty.due is None or duty.state not in _MESSAGE_BY_STATE:
            continue
        is_done = duty.state != "MISSING"
        if duty.done_on == duty.due.boundary:
            arose_on = duty.due.boundary
        elif duty.state == "TOO_EARLY" and duty.done_on:
            arose_on = duty.done_on
        else:  # late or missing: the first day on which it was overdue
            arose_on = duty.due.boundary + ONE_DAY
        facts = {"about": _duty_label(duty), "last": duty.due.last}
        says = phrase(
            _MESSAGE_BY_STATE[duty.state],
            days=bilingual_days(duty.days),
            opens=duty.due.opens or "",
            **facts,
        )
        if note := duty.note:
            says = phrase("{says}; {note}", says=says, note=note)
        unknown = ""
        if duty.before_ledger:  # shown instead of `says`: "not recorded, unknown whether done"
            unknown = phrase(
                "{about}, hạn đến hết ngày {last}: {state}", state=NOT_KNOWN_IF_DONE, **facts
            )
        yield Finding(
            code=f"{duty.state}_{duty.code}", clause=duty.clause,
            rule=_RULE_CARDS.get(duty.code, "R-06"), says=says,
            unit=duty.unit, positions=(*filter(None, [duty.rests_on]), *duty.done_by),
            arose_on=arose_on, cured_on=duty.done_on if is_done else None,
            cured_by=duty.done_by if is_done else (), before_ledger=duty.before_ledger,
            as_unknown=unknown,
        )  # fmt: skip


def voided_before_ledger(dossier: Dossier, all_duties: Iterable[Duty]) -> Iterator[Finding]:
    """Yield findings on duties due before the ledger began, whose only entries were voided.

    Such a duty is excused if nothing is recorded, so voiding a late entry would otherwise leave no
    finding at all. They are found by computing the duties again as if nothing had been voided.
    These findings are not frozen into hearing files (the sealed records for a council's hearing).
    """
    excused_duties = {duty.key: duty for duty in all_duties if duty.state == "BEFORE_LEDGER"}
    if not (excused_duties and dossier.void):
        return
    with_void_events = {
        stream: [r for r in history if not isinstance(r.facts, EnteredInError)]
        for stream, history in dossier.with_errors.items()
        if stream in dossier.streams
    }
    as_if_valid = replace(dossier, streams={**dossier.streams, **with_void_events}, by_class={})
    for unvoided_duty in duties(as_if_valid):
        duty = excused_duties.get(unvoided_duty.key)
        void = dossier.void.intersection(unvoided_duty.done_by)
        if duty and duty.due and unvoided_duty.done_on and void:
            yield Finding(
                code=f"VOIDED_{duty.code}", clause=duty.clause,
                rule=_RULE_CARDS.get(duty.code, "R-06"),
                says=phrase(  # "Voided as a mistake and not entered again; was done on {day}"
                    "Đã bỏ vì ghi nhầm, chưa ghi lại: {about}, từng ghi là làm ngày {day}, "
                    "hạn đến hết ngày {last}",
                    about=_duty_label(duty), day=unvoided_duty.done_on, last=duty.last_day,
                ),
                unit=duty.unit, positions=tuple(sorted(void)),
                arose_on=duty.due.boundary + ONE_DAY,
            )  # fmt: skip


def _duty_label(duty: Duty) -> str:
    return phrase("{duty} ({unit})", duty=duty.name, unit=duty.unit) if duty.unit else duty.name


_MESSAGE_BY_STATE = {
    "MISSING": phrase("Quá hạn {days} ngày: {about}, hạn đến hết ngày {last}"),
    "LATE": phrase("Muộn {days} ngày: {about}, hạn đến hết ngày {last}"),
    "SPECIAL": phrase("Chỉ đúng hạn nếu là trường hợp đặc biệt: {about}, hạn đến hết ngày {last}"),
    "ON_BOUNDARY_DAY": phrase(
        "Đúng vào ngày mốc: {about}, phải xong trước ngày này (đến hết ngày {last})"
    ),
    "TOO_EARLY": phrase("Sớm {days} ngày: {about}, thời gian quy định bắt đầu từ ngày {opens}"),
}
_RULE_CARDS = {
    "NOTICE": "R-13", "NOTICE_COUNCIL": "R-13", "PREPARATORY": "R-14", "AGREED_REPORT": "R-14",
    "REPRIMANDS": "R-28", "PARTY_RATING": "R-19", "MODELS": "R-08", "SELF_SCORE": "R-11",
    "LEADERSHIP_HEAD": "R-02", "LEADERSHIP_DEPUTY": "R-02", "NEXT_HEAD": "R-31",
    "NEXT_DEPUTY": "R-31", "CONCURRENCE_SIGNING": "R-07", "CONCURRENCE_MIDYEAR": "R-07",
}  # fmt: skip
"""The rule card by duty code. Other duties, such as holding a conference, fall under R-06."""
