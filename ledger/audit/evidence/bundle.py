"""Create an evidence bundle: a zip with which an outsider can verify a score offline.

A command first records an `EvidenceBundleMade` event, which fixes where each stream ends.

The bundle contains the streams up to the ends that this event recorded, and the first published
checkpoint that covers all of them. So the same program, under the same policy, creates the same
bytes again later, until a part of the bundle is lawfully erased or its time is declared doubtful.
An event's "entry" is its signed record, a leaf of the public Merkle log; a checkpoint is that log's
signed size and root. An event's "erasable part" holds its free-text reasons.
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
from ledger.aggregates.log import LOG_STREAM, ClockConfirmed
from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.aggregates.season import Season
from ledger.audit.evidence.assembling import BundleMaterials, StoredRow, assemble_bundle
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
from ledger.projections.eligibility import (
    build_unit_case,
    eligibility_streams,
    fold_known_facts,
    verdicts,
)
from ledger.projections.scores import has_zero
from ledger.proofs.merkle.note import Note
from ledger.proofs.merkle.strict_parsing import NoteError, base64_of
from ledger.proofs.merkle.tiles import WIDTH, unpack_entries
from ledger.questions.inspecting.proof import published_log
from ledger.questions.scoring.scorecard import ScorecardTold, scorecard
from ledger.rulebook.eligibility import CaseVerdict
from ledger.rulebook.regulation import SHIPPED

_LAYERS = {"SELF": "own", "REVIEW": "review", "AGREED": "agreed", "COUNCIL": "council"}


def stream_heads(ledger: Ledger, streams: Sequence[str]) -> list[StreamHead]:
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
        # The bundle will rely on each last event's stored entry and leaf hash, so check them.
        for stream, last in last_events.items():
            if last.entry is not None or last.leaf is not None:
                event = histories[stream][: last.version][-1]  # the stream may have grown since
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


def bundle_event_at(ledger: Ledger, position: int) -> AnyRecorded:
    """Return the `EvidenceBundleMade` event at a position. Raises Unknown if there is none."""
    event = ledger.journal.at(position)
    if not isinstance(event.facts, EvidenceBundleMade):
        raise Unknown(
            phrase("sự kiện số {position} không phải là việc lập gói chứng cứ", position=position)
        )
    return event


def council_of(ledger: Ledger, position: int) -> str | None:
    """Return the council whose season a bundle is about. Raises Unknown like `bundle_event_at`."""
    return ledger.state(Season, bundle_event_at(ledger, position).facts.season).council or None


def bundle(ledger: Ledger, position: int) -> bytes:
    """Return the zip of the bundle that was recorded at a position.

    Raises Unknown if there is none, or if no published checkpoint covers it yet.
    """
    bundle_event = bundle_event_at(ledger, position)
    facts: EvidenceBundleMade = bundle_event.facts
    log = published_log(ledger)
    full_streams = [head.stream for head in facts.streams]
    single_positions = facts.story.events if facts.story else ()  # shown without their streams
    extra_positions = [position, *single_positions, *_later_doubts(ledger, position)]
    with ledger.reading() as connection:
        # Read twice: the first read finds the events that the streams refer to.
        stream_rows = sealed_events(connection, full_streams, position, [position])
        other_positions = [*extra_positions, *positions_referred_to(stream_rows)]
        rows = sealed_events(connection, full_streams, position, other_positions)
        # An erased part is justified by the event that ordered it, which may be a row already.
        orders = erasures(connection, _missing_erasable_parts(rows))
        rows_by_position = {row.position: row for row in (*rows, *orders.values())}
        rows = list(rows_by_position.values())
        keys = stream_keys(connection, {row.stream for row in rows})
    rows.sort(key=lambda row: row.position)
    # These reads refuse a forged or missing event, which the outsider would only find later.
    ledger.journal.histories(full_streams, Cut(position))
    ledger.journal.events_at([*extra_positions, *(row.position for row in rows)])
    erasure_orders = {erased_at: orders[erased_at].position for erased_at in sorted(orders)}
    withheld: tuple[int, ...] = ()  # the positions of reasons that exist but are left out
    if facts.without_reasons:
        rows = [row._replace(erasable=None, erasable_salt=None) for row in rows]
        omitted_positions = _missing_erasable_parts(rows)
        withheld = tuple(
            event_at for event_at in omitted_positions if event_at not in erasure_orders
        )
    size = _covering_checkpoint_size(log, rows[-1].position)
    return assemble_bundle(
        BundleMaterials(
            subject=_subject_of(facts),
            made_position=position,
            rows=[_row(row) for row in rows],
            keys=keys,
            whole_streams=frozenset(full_streams),
            size=size,
            sizes=log.sizes(),
            note_at=lambda tree_size: _note(log, tree_size),
            read_tile=log.tile,
            entry_at=lambda position: _entry(log, position),
            policy=log.policy_text() or b"",
            result=result_of(ledger, _subject_of(facts), position),
            withheld=withheld,
            erased=erasure_orders,
            extra=_regulation_parts(rows) | _timestamp_parts(log, size),
        )
    )


def _later_doubts(ledger: Ledger, made_position: int) -> list[int]:
    """Return the positions of later log events, up to the last that doubts an earlier time.

    After a wrong clock, `ClockConfirmed` declares some events' times doubtful. The verifier
    needs it even if it was recorded after the bundle.
    """
    log_events = ledger.journal.histories([LOG_STREAM])[LOG_STREAM]
    later_events = [event for event in log_events if event.position > made_position]
    last_needed = 0
    for event in later_events:
        first_doubtful = event.facts.first if isinstance(event.facts, ClockConfirmed) else None
        if first_doubtful and 0 < first_doubtful <= made_position:
            last_needed = max(last_needed, event.position)
    return [event.position for event in later_events if event.position <= last_needed]


def _subject_of(facts: EvidenceBundleMade) -> dict[str, str]:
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


def _covering_checkpoint_size(log: LogView, position: int) -> int:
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
    """Return the published entry at a position; None if the log's file for it is missing."""
    tile, offset = divmod(position - 1, WIDTH)
    entries = log.bundle(tile, offset + 1)
    return None if entries is None else unpack_entries(entries)[offset]


def result_of(ledger: Ledger, subject: dict[str, str], position: int) -> dict[str, Any]:
    """Return the score, award verdicts and any decision on the dispute, as of a position.

    Raises Unknown without a scorecard.
    """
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
    histories = ledger.journal.histories(
        eligibility_streams(ledger.journal, season, unit, cut), cut
    )
    unit_facts = fold_known_facts(histories, season, unit)
    # While criteria await their scorer, the total is provisional. The bundle's format has no such
    # totals, so drop it, and look for criteria with zero points only among those already scored.
    if unit_facts and unit_facts.unscored_count and unit_facts.layer:
        stream = Scorecard.stream_id(season, unit)
        card = Scorecard.folded(stream, histories[stream])
        unit_facts = unit_facts._replace(
            points=None, has_zero=has_zero(card, card.figures(Layer(unit_facts.layer)))
        )
    if unit_facts is None:
        return {}
    unit_case = build_unit_case(unit_facts)
    if unit_case.since is None:  # no regulation is in force yet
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
        figures = [(line.criterion, getattr(line, name)) for line in card.lines if not line.heading]
        lines = {code: str(points) for code, points in figures if points is not None}
        total = getattr(card.totals, name)
        if lines or total is not None:
            layers[layer] = {"lines": lines} | ({} if total is None else {"total": str(total)})
    # In this format VERIFIED means that the council's layer is reached.
    is_determined = card.stage == "AGREED" and "COUNCIL" in layers
    return {"layers": layers, "stage": "VERIFIED" if is_determined else card.stage}


def _timestamp_parts(log: LogView, size: int) -> dict[str, bytes]:
    """Return the timestamp of the checkpoint, if an authority issued one."""
    answer = log.timestamp(size)
    return {} if answer is None else {STAMP: answer}


def _regulation_parts(rows: Sequence[SealedEvent]) -> dict[str, bytes]:
    """Return the regulations that the season adopted: as they were issued, or as shipped."""
    payloads = [(row.stream, json.loads(row.state)["facts"]) for row in rows]
    regulation_ids = {payload.get("regulation") for _, payload in payloads}
    # The text of a shipped regulation is a file of this program; an office's own is in its event.
    package = files("ledger.rulebook")
    texts = {
        name: (package / f"{SHIPPED[name]}.toml").read_bytes()
        for name in SHIPPED.keys() & regulation_ids
    }
    for name in filter(None, regulation_ids):
        for stream, payload in payloads:
            if stream == IssuedRegulation.stream_id(name) and "text" in payload:
                texts[name] = payload["text"].encode()
    return {rules_name(name): texts[name] for name in sorted(texts)}
