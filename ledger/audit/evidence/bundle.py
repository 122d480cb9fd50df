"""Create an evidence bundle: a zip with which an outsider can verify a score offline.

A command first records an `EvidenceBundleMade` event, which fixes where each stream ends.

The bundle contains the streams up to the ends that this event recorded, and the first published
checkpoint that covers all of them. So the same bundle can be created again at any time, byte for
byte, until a part of it is lawfully erased or its time is declared doubtful.
"""

import json
from bisect import bisect_left
from collections.abc import Sequence
from contextlib import suppress
from importlib.resources import files
from typing import Any

from ledger.aggregates.dispute import CouncilDecisionIssued, Dispute
from ledger.aggregates.evidence_bundle import EvidenceBundleMade, StreamHead
from ledger.aggregates.issued_regulation import IssuedRegulation
from ledger.aggregates.log import STREAM, ClockConfirmed
from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.aggregates.season import Season
from ledger.audit.evidence.assembling import Materials, StoredRow, assemble_bundle
from ledger.audit.evidence.awards import rules_name
from ledger.audit.evidence.selection import positions_referred_to
from ledger.audit.evidence.stamps import STAMP
from ledger.english.phrases import phrase
from ledger.journal.journal import Cut
from ledger.journal.signed_events import SealedEvent, erasures, heads, sealed_events, stream_keys
from ledger.kernel.events import AnyRecorded, standing
from ledger.kernel.refusals import Refused, Unknown
from ledger.ledger import Ledger
from ledger.log.view import LogView, TrustedCheckpoint
from ledger.projections.eligibility import case, known_in_memory, streams_about, verdicts
from ledger.projections.scores import has_zero
from ledger.proofs.merkle.note import Note
from ledger.proofs.merkle.reading import NoteError, base64_of
from ledger.proofs.merkle.tiles import WIDTH, unpack_entries
from ledger.questions.inspecting.proof import published_log
from ledger.questions.scoring.scorecard import ScorecardTold, scorecard
from ledger.rulebook.eligibility import CaseVerdict
from ledger.rulebook.regulation import SHIPPED

_LAYERS = {"SELF": "own", "REVIEW": "review", "AGREED": "agreed", "COUNCIL": "council"}


def ends(ledger: Ledger, streams: Sequence[str]) -> list[StreamHead]:
    """Return the last event of each stream; streams without events are left out.

    Raises Refused if the events have no signed entries yet, so nothing could be proven.
    Raises Damaged if one of the streams is damaged, or if any event was deleted, since it may
    have been the only one of such a stream.
    """
    checks = ledger.checked
    with ledger.reading() as connection:
        last_events = heads(connection, streams)
        keys = stream_keys(connection, streams)
    histories = ledger.journal.histories(streams, whole=True)
    with ledger.glancing() as connection:
        checks.expect_no_gaps(connection, on_damage=checks.raise_unless_lost)
        for stream, last in last_events.items():
            if last.entry is not None or last.leaf is not None:
                event = histories[stream][: last.version][-1]
                checks.expect_link(connection, event, last.entry, last.leaf, keys.get(stream))
    stream_ends = []
    for stream in sorted(last_events):
        last = last_events[stream]
        if last.leaf is None:
            raise Refused(
                phrase(
                    "sổ cái chưa có mục nhật ký cho các sự kiện này nên chưa lập được gói chứng "
                    "cứ; mở bằng «thidua log begin»"
                )
            )
        stream_ends.append(
            StreamHead(stream=stream, version=last.version, leaf=base64_of(last.leaf))
        )
    return stream_ends


def made_at(ledger: Ledger, position: int) -> AnyRecorded:
    """Return the `EvidenceBundleMade` event at a position. Raises Unknown if there is none."""
    event = ledger.journal.at(position)
    if not isinstance(event.facts, EvidenceBundleMade):
        raise Unknown(
            phrase("sự kiện số {position} không phải là việc lập gói chứng cứ", position=position)
        )
    return event


def council_of(ledger: Ledger, position: int) -> str | None:
    """Return the council whose season a bundle is about. Raises Unknown like `made_at`."""
    return ledger.state(Season, made_at(ledger, position).facts.season).council or None


def bundle(ledger: Ledger, position: int) -> bytes:
    """Return the zip of the bundle that was recorded at a position.

    Raises Unknown if there is none, or if no published checkpoint covers it yet.
    """
    making = made_at(ledger, position)
    facts: EvidenceBundleMade = making.facts
    log = published_log(ledger)
    full_streams = [head.stream for head in facts.streams]
    single = [position, *(facts.story.events if facts.story else ())]
    single += _later_doubts(ledger, position)
    with ledger.reading() as connection:
        rows = sealed_events(connection, full_streams, position, [position])
        rows = sealed_events(
            connection, full_streams, position, [*single, *positions_referred_to(rows)]
        )
        orders = erasures(connection, _missing_erasable_parts(rows))
        rows = [*{row.position: row for row in (*rows, *orders.values())}.values()]
        keys = stream_keys(connection, {row.stream for row in rows})
    rows.sort(key=lambda row: row.position)
    # These reads refuse a forged or missing event, which the outsider would only find later.
    ledger.journal.histories(full_streams, Cut(position))
    ledger.journal.chosen([*single, *(row.position for row in rows)])
    erasure_orders = {position: orders[position].position for position in sorted(orders)}
    if facts.without_reasons:
        rows = [row._replace(erasable=None, erasable_salt=None) for row in rows]
    size = _covering(log, rows[-1].position)
    return assemble_bundle(
        Materials(
            about=_about(facts),
            made=position,
            rows=[_row(row) for row in rows],
            keys=keys,
            whole=frozenset(full_streams),
            size=size,
            sizes=log.sizes(),
            note_at=lambda tree_size: _note(log, tree_size),
            read=log.tile,
            entry_at=lambda position: _entry(log, position),
            policy=log.policy_text() or b"",
            result=result_of(ledger, _about(facts), position),
            withheld=tuple(
                event_at
                for event_at in _missing_erasable_parts(rows)
                if event_at not in erasure_orders and facts.without_reasons
            ),
            erased=erasure_orders,
            extra=_rules(rows) | _stamp(log, size),
        )
    )


def _later_doubts(ledger: Ledger, made_position: int) -> list[int]:
    """Return the positions of later log events, up to the last that doubts an earlier time.

    After a wrong clock, `ClockConfirmed` declares some events' times doubtful. The verifier
    needs it even if it was recorded after the bundle.
    """
    later = [r for r in ledger.journal.histories([STREAM])[STREAM] if r.position > made_position]
    steps = (r for r in later if isinstance(r.facts, ClockConfirmed))
    last = max((r.position for r in steps if 0 < (r.facts.first or 0) <= made_position), default=0)
    return [r.position for r in later if r.position <= last]


def _about(facts: EvidenceBundleMade) -> dict[str, str]:
    subject = {"season": facts.season, "unit": facts.unit}
    return subject | {"dispute": facts.dispute} if facts.dispute else subject


def _row(event: SealedEvent) -> StoredRow:
    if event.entry is None:
        raise Refused(
            phrase(
                "sự kiện số {position} chưa có mục nhật ký nên chưa chứng minh được",
                position=event.position,
            )
        )
    return StoredRow(
        event.position,
        event.stream,
        event.entry,
        event.state,
        event.salt,
        event.erasable,
        event.erasable_salt,
    )


def _missing_erasable_parts(rows: Sequence[SealedEvent]) -> tuple[int, ...]:
    """Return the positions whose erasable part is missing."""
    return tuple(
        row.position
        for row in rows
        if row.erasable is None and "commitment" in json.loads(row.state)
    )


def _covering(log: LogView, position: int) -> int:
    """Return the size of the first valid published checkpoint that covers a position."""
    sizes = log.sizes()
    for size in sizes[bisect_left(sizes, position) :]:
        if _note(log, size) is not None:
            return size
    raise Unknown(
        phrase(
            "chưa có điểm kiểm nào bao gồm sự kiện số {position}; hãy hỏi lại sau ít giây",
            position=position,
        )
    )


def _note(log: LogView, size: int) -> Note | None:
    """Return the checkpoint of a size; None if the current policy does not accept it."""
    checkpoint: TrustedCheckpoint | None = None
    with suppress(NoteError):
        checkpoint = log.checkpoint(size)
    return None if checkpoint is None else checkpoint.note


def _entry(log: LogView, position: int) -> bytes | None:
    """Return the published entry at a position; None if its bundle of entries is missing."""
    tile, offset = divmod(position - 1, WIDTH)
    entries = log.bundle(tile, offset + 1)
    return None if entries is None else unpack_entries(entries)[offset]


def result_of(ledger: Ledger, subject: dict[str, str], position: int) -> dict[str, Any]:
    """Return the score and award verdicts at a position. Raises Unknown without a scorecard."""
    card = scorecard(ledger, subject["season"], subject["unit"], as_of=position)
    result = {"about": subject, "score": score_result(card)}
    result |= _eligibility(ledger, subject["season"], subject["unit"], Cut(position))
    if "dispute" in subject:
        result |= _decision(
            ledger, Dispute.stream_id(subject["season"], subject["dispute"]), position
        )
    return result


def _eligibility(ledger: Ledger, season: str, unit: str, cut: Cut) -> dict[str, Any]:
    """Return the verdicts that a unit's own facts give; empty before a regulation is adopted."""
    histories = ledger.journal.histories(streams_about(ledger.journal, season, unit, cut), cut)
    unit_facts = known_in_memory(histories, season, unit)
    # The bundle's format has no provisional totals.
    if unit_facts and unit_facts.lacking and unit_facts.layer:
        stream = Scorecard.stream_id(season, unit)
        card = Scorecard.folded(stream, histories[stream])
        unit_facts = unit_facts._replace(
            points=None, zero=has_zero(card, card.figures(Layer(unit_facts.layer)))
        )
    if unit_facts is None or (unit_case := case(unit_facts)).since is None:
        return {}
    case_verdicts = verdicts(unit_case, ledger.regulations.by_id(unit_case.regulation))
    by_award = {award: _verdict(verdict) for award, verdict in case_verdicts}
    return {"eligibility": {"regulation": unit_case.regulation, "verdicts": by_award}}


def _decision(ledger: Ledger, stream: str, position: int) -> dict[str, Any]:
    """Return the council's last decision on a disagreement; empty if there is none."""
    history = standing(ledger.journal.histories([stream], Cut(position))[stream])
    decisions = [r for r in history if isinstance(r.facts, CouncilDecisionIssued)]
    if not decisions:
        return {}
    facts: CouncilDecisionIssued = decisions[-1].facts
    effects = [e.model_dump(mode="json", exclude_none=True) for e in facts.effects]
    decision = {"effects": effects, "outcome": facts.outcome, "position": decisions[-1].position}
    return {"decision": decision}


def _verdict(verdict: CaseVerdict) -> dict[str, str]:
    words = {"headline": verdict.headline, "award": verdict.award, "merit": verdict.merit}
    return {name: word for name, word in words.items() if word is not None}


def score_result(card: ScorecardTold) -> dict[str, Any]:
    """Return a scorecard in the format of a bundle's result."""
    layers: dict[str, Any] = {}
    for layer, name in _LAYERS.items():
        lines = {
            line.criterion: str(points)
            for line in card.lines
            if not line.heading and (points := getattr(line, name)) is not None
        }
        total = getattr(card.totals, name)
        if lines or total is not None:
            layers[layer] = {"lines": lines} | ({} if total is None else {"total": str(total)})
    # In this format VERIFIED means that the council's layer is reached.
    is_determined = card.stage == "AGREED" and "COUNCIL" in layers
    return {"layers": layers, "stage": "VERIFIED" if is_determined else card.stage}


def _stamp(log: LogView, size: int) -> dict[str, bytes]:
    """Return the timestamp of the checkpoint, if an authority issued one."""
    answer = log.timestamp(size)
    return {} if answer is None else {STAMP: answer}


def _rules(rows: Sequence[SealedEvent]) -> dict[str, bytes]:
    """Return the regulations that the season adopted: as they were issued, or as shipped."""
    facts = [(row.stream, json.loads(row.state)["facts"]) for row in rows]
    regulation_ids = {fields.get("regulation") for _, fields in facts}
    package = files("ledger.rulebook")
    texts = {
        name: (package / f"{SHIPPED[name]}.toml").read_bytes()
        for name in SHIPPED.keys() & regulation_ids
    }
    for name in filter(None, regulation_ids):
        for stream, fields in facts:
            if stream == IssuedRegulation.stream_id(name) and "text" in fields:
                texts[name] = fields["text"].encode()
    return {rules_name(name): texts[name] for name in sorted(texts)}
