"""Pinning (ghim): adding to a case a snapshot of a signal, a figure or an event.

The snapshot is computed from the ledger, at the position that the inspector's page showed.

A signal is a computed hint of an irregularity, a finding is a breach of a rule, and a figure is
a unit's total or its points for one criterion. Each pin becomes a "matter" of the case.
"""

from datetime import date
from typing import NamedTuple
from zlib import crc32

from pydantic import TypeAdapter

from ledger.inspection.case_files.cases import case_heading, case_transaction, random_id
from ledger.inspection.case_files.contents import PinKind, PinnedFigure, PinnedSignal
from ledger.inspection.scrutiny.matters import SeasonMatter, season_matters
from ledger.inspection.signals.view import SignalKind, SignalView
from ledger.kernel import patterns as re
from ledger.kernel.refusals import Refused, Unknown
from ledger.kernel.values import parse_position, viet_day
from ledger.ledger import Ledger
from ledger.projections.card_score import LAYER_FIELDS
from ledger.questions.inspecting.history import event
from ledger.questions.organising.directory import directory
from ledger.questions.scoring.explanation import explanation
from ledger.questions.working_year.calendar import DutyFinding
from ledger.questions.working_year.finding_kinds import TITLES, basis_of, kind_by_code

STORED_SIGNAL = TypeAdapter(PinnedSignal)
"""Pins are read for ever, so a new field of a signal needs a default."""

_IDENTICAL_PIN = """
    select id from desk.case_pins
     where case_id = %s and kind = %s and subject = %s and snapshot = %s::jsonb
"""
_PIN = """
    insert into desk.case_pins (case_id, kind, subject, snapshot, id, position, valid_on, person)
    values (%s, %s, %s, %s::jsonb, %s, %s, %s, %s)
"""
_WORKED_ON = """
    select from desk.case_notes where pin = %(pin)s union all
    select from desk.case_closings where pin = %(pin)s union all
    select from desk.case_questions where pin = %(pin)s
"""


class PinTarget(NamedTuple):
    """What a page showed, and at which point in time.

    `subject` is the key of a signal, `unit` or `unit/criterion`, or the position of an event.
    """

    kind: PinKind
    subject: str
    position: int
    valid_on: date | None = None


def pin(ledger: Ledger, case: str, person: str, target: PinTarget) -> str:
    """Pin something from the case's season, and return the id of the new matter.

    If an identical snapshot is already pinned, return its id. Raises Unknown if the target
    did not exist at its position.
    """
    season = case_heading(ledger, case, person).season
    identity = (case, target.kind, target.subject, snapshot_of(ledger, season, target))
    with case_transaction(ledger, case, person) as connection:
        if row := connection.execute(_IDENTICAL_PIN, identity).fetchone():
            return str(row[0])
        matter = random_id()
        connection.execute(_PIN, (*identity, matter, target.position, target.valid_on, person))
    return matter


def unpin(ledger: Ledger, case: str, person: str, matter: str) -> None:
    """Remove a matter from a case. Raises Refused if it has notes, questions or closings."""
    with case_transaction(ledger, case, person) as connection:
        delete_sql = "delete from desk.case_pins where case_id = %s and id = %s"
        worked_on = connection.execute(_WORKED_ON, {"pin": matter}).rowcount
        # Raising rolls the deletion back.
        if connection.execute(delete_sql, (case, matter)).rowcount and worked_on:
            raise Refused("nội dung này đã có ghi chú, câu hỏi hoặc kết luận, nên không gỡ được")


def snapshot_of(ledger: Ledger, season: str, target: PinTarget) -> str:
    """Return the JSON snapshot to store for a pin; `{}` for an event, which the journal has.

    Raises Unknown if the target did not exist at its position.
    """
    point_in_time = (target.position, target.valid_on)
    if target.kind == "FIGURE":
        return figure_at(ledger, season, target.subject, *point_in_time).model_dump_json()
    if target.kind == "SIGNAL":
        signal = signals_at(ledger, season, *point_in_time).get(target.subject)
        if signal is None:
            raise Unknown("ở mốc đã xem không có dấu hiệu này")
        return STORED_SIGNAL.dump_json(signal).decode()
    position = parse_position(target.subject)
    if not position or str(position) != target.subject:
        raise Unknown("không có sự kiện này")
    # Called only to raise Unknown if the event did not exist then.
    event(ledger, position, as_of=target.position, valid_on=target.valid_on)
    return "{}"


def signals_at(
    ledger: Ledger, season: str, position: int, valid_on: date | None = None
) -> dict[str, PinnedSignal]:
    """Return a season's signals and findings by key, in the order of the inspectors' list.

    That list groups those about the same thing into a `SeasonMatter`. The first of each group
    carries the others, so that one pin keeps the whole group.
    """
    season_list = season_matters(ledger, season, position, valid_on, whole=True)
    pinnable = {}
    for matter in season_list.matters:
        signals = signals_of(matter)
        for signal in signals:
            others = tuple(signals[1:]) if signal is signals[0] else ()
            pinnable[signal.key] = PinnedSignal(**vars(signal), others=others)
    findings = map(finding_as_signal, season_list.findings.findings)
    for signal in (*season_list.signals.signals, *findings):  # steps that nobody recorded
        pinnable.setdefault(signal.key, PinnedSignal(**vars(signal)))
    return pinnable


def signals_of(matter: SeasonMatter) -> list[SignalView]:
    """Return a matter's signals and findings in the form in which they are pinned, lead first."""
    return [
        remark.item if remark.source == "signal" else finding_as_signal(remark.item)
        for remark in dict.fromkeys((matter.lead, *matter.remarks))
        if remark.source in {"signal", "finding"}
    ]


def finding_as_signal(finding: DutyFinding) -> SignalView:
    """Convert a finding to a signal, so that a case can pin, track and close it likewise."""
    title = TITLES.get(finding.finding) or kind_by_code(finding.finding).name
    cure_note = f"; đã khắc phục ngày {viet_day(finding.cured_on)}" if finding.cured_on else ""
    says = finding.says.removesuffix(finding.detail)
    # The key must stay the same while the days overdue grow, so hash the text without them.
    wording = crc32(re.sub(r"[\d.]+ ngày", "", says).encode())
    subject = finding.unit or ("" if finding.positions else finding.cluster)
    key_parts = finding.finding, subject, finding.arose_on, *finding.positions[:1], wording
    # The innocent explanation: it was done on paper, but is not recorded yet.
    rule_out = "Việc đã làm trên giấy mà chưa ghi vào sổ."
    return SignalKind("FINDING", title, rule_out, basis_of(finding.finding)).signal(
        f"{finding.says}{cure_note}.",
        cluster=finding.cluster or "",
        units=[finding.unit] if finding.unit else [],
        positions=(*finding.positions, *finding.cured_by),
        strong=False,
        about=[str(part) for part in key_parts if part],
    )


def figure_at(
    ledger: Ledger, season: str, subject: str, position: int, valid_on: date | None = None
) -> PinnedFigure:
    """Return a unit's total or criterion points from the latest scoring stage that has them.

    `subject` is `unit` or `unit/criterion`. Raises Unknown if there were no points at
    `position`.
    """
    unit, _, criterion = subject.partition("/")
    card = explanation(ledger, season, unit, criterion or None, as_of=position, valid_on=valid_on)
    layers = card.lines[0] if criterion else card.totals
    scored_layers = [
        layer for layer, name in LAYER_FIELDS.items() if getattr(layers, name) is not None
    ]
    if not scored_layers:
        raise Unknown("ở mốc đã xem chưa có số điểm này")
    layer, points = scored_layers[-1], getattr(layers, LAYER_FIELDS[scored_layers[-1]])
    if not criterion and card.layer and card.figure is not None:
        layer, points = card.layer, card.figure
    steps = (step for line in card.lines for step in line.steps if not step.voided_by)
    return PinnedFigure(
        unit=unit,
        criterion=criterion or None,
        name=card.lines[0].name if criterion else "",
        points=points,
        layer=layer,
        own=layers.own,
        positions=tuple(
            sorted({step.position for step in steps if criterion or step.before != step.after})
        ),
    )


def season_of_event(ledger: Ledger, target: PinTarget) -> str | None:
    """Return the season of the target event's stream; None if it belongs to no season."""
    # Called only to raise Unknown if there is no such event.
    snapshot_of(ledger, "", target)
    code = ledger.journal.at(int(target.subject)).stream.split("/")[1:2]
    return next(
        (entry.season for entry in directory(ledger).seasons if [entry.season] == code), None
    )
