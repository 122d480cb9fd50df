"""Write the account (bản tường thuật): a verified bundle's events, told for an outsider.

A bundle is a zip of signed events about one unit's score. The account reads only checked
events. The bundle's subject, its complete ("whole") streams and its `story` come from the signed
event that recorded its making, never from the manifest. The story lists the single events taken
from other streams, and the overrides: links from an `event` to the `earlier` one that it voids or
replaces, and to one that had already relied (`rested`) on the matter.

A step is an event that gets its own passage. A declaration is an event that voids another as
entered in error; voiding the declaration restores that event. A correction voids events and records
replacements, whose `corrects` metadata lists the replaced positions and the changes. A replacement
without changes is a copy. Inserting a late document also records copies of the events dated after
it. A body is an organisation. The account is in Vietnamese; comments give the gist.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from datetime import datetime, timedelta, timezone
from typing import Any, NamedTuple

from ledger.audit.evidence.card import LAYERS, card_of
from ledger.audit.evidence.claims import ERASURE_ORDERED
from ledger.audit.evidence.events import BundleEvent
from ledger.audit.evidence.findings import ERASED, SOUND, BundleFindings
from ledger.audit.evidence.phrases import REGISTERS, Glossary, Phrases, format_day

_DECLARATION_TOPIC = "fact.entered-in-error.v1"
_OBJECTION_TOPIC = "objection.raised.v1"
_LAYER_NAMES = ("tự chấm", "sau rà soát", "thống nhất", "ở Hội đồng")
"""The stages of scoring: self-scored, reviewed, agreed, at the council."""
_SELF_SCORE_TOPIC = "scorecard.self-score-submitted.v1"
_DECISION_EVENT_NAMES = (
    "ballot-recorded",
    "decided",
    "cancelled",
    "review-flagged",
    "review-closed",
    "council-decision-issued",
)
_SUMMARY_FIELDS = ("outcome", "level", "voters", "members", "in_favour", "met", "motion", "ballot")
_OMITTED_FIELDS = {"dispute.hearing-file-frozen.v1": "file", "regulation.issued.v1": "text"}
"""By topic, a long field to omit. A hearing file repeats events, without later objections."""
_UNREADABLE = (ArithmeticError, AttributeError, LookupError, RecursionError, TypeError, ValueError)
_ACCOUNT_LIMITS = (
    "Điều đã ghi có đúng sự thật và đúng văn bản không. Ngày của việc do người ghi khai.",
    "Điều ghi sau lúc lập gói, kể cả phản đối và sửa sai.",
    "Ngoài các hồ sơ trình đủ, sổ còn sự kiện nào khác không.",
    "Sổ cái đã chọn đủ các phản đối, ghi đè và sự kiện trích lẻ chưa. Gói chỉ có những gì nó chọn.",
    "Họ tên của từng người: gói chỉ có mã; hãy hỏi Thường trực Hội đồng.",
)
"""What a bundle does not show: whether its records are true, later or omitted events, and names."""


class Passage(NamedTuple):
    """A heading with its lines. `depth` is 0 for a bundle, 1 for a part and 2 for a step."""

    depth: int
    heading: str
    lines: Sequence[str] = ()


def account_of(findings: BundleFindings, words: Glossary) -> list[Passage]:
    """Return the account of each bundle, or only a refusal if verification failed.

    Control characters are replaced, so that text from a bundle cannot forge a new line.
    """
    if findings.code not in {SOUND, ERASED}:
        return [Passage(0, "Không có bản tường thuật, vì gói không được chứng thực")]
    passages: list[Passage] = []
    for position, events in findings.checked:
        try:
            passages += [*_Account(position, events, words).passages()]
        except _UNREADABLE:
            passages.append(Passage(0, f"Không tường thuật được gói số {position}: có sự kiện lạ"))
    return [
        Passage(depth, _printable_line(heading), [*map(_printable_line, lines)])
        for depth, heading, lines in passages
    ]


def report_of(findings: BundleFindings, words: Glossary | None, *, as_json: bool) -> str:
    """Return what a verifier prints; with `words`, the account too. The verdict stays last."""
    passages = account_of(findings, words) if words else []
    if as_json:
        extra = {"account": [passage._asdict() for passage in passages]} if words else {}
        return findings.as_json(**extra)
    blocks = (
        "\n  - ".join([f"{'#' * (depth + 1)} {heading}", *lines])
        for depth, heading, lines in passages
    )
    return "\n\n".join([*blocks, findings.text()])


class _Account:
    """The events of one bundle, and what they say about each other."""

    def __init__(self, made_at: int, events: Sequence[BundleEvent], words: Glossary) -> None:
        """`made_at` is the position of the event that recorded the making of the bundle."""
        self.glossary = words
        # Of later events, keep only erasure orders: they explain why some text is missing.
        self.by_position = {
            event.position: event
            for event in events
            if event.position <= made_at or event.topic == ERASURE_ORDERED
        }
        self.bundle_event = self.by_position.pop(made_at)
        self.unit = self.bundle_event.facts["unit"]
        self.story = self.bundle_event.facts.get("story", {})
        self.whole_streams = [head["stream"] for head in self.bundle_event.facts["streams"]]
        self.streams: dict[str, list[BundleEvent]] = defaultdict(list)
        self.voided_by: dict[int, BundleEvent] = {}
        self.follow_ups: dict[object, list[BundleEvent]] = defaultdict(list)
        """By position: the later events that void, replace, erase or otherwise refer to it."""
        self.objections_by_command: dict[object, list[BundleEvent]] = defaultdict(list)
        # Go from the newest event back, so that a declaration is known to be void before it is met.
        for event in reversed(self.by_position.values()):
            self._index_event(event)

    def _index_event(self, event: BundleEvent) -> None:
        """File an event under its stream and under what it refers to, before all later events."""
        self.streams[event.stream].insert(0, event)
        if event.topic == _DECLARATION_TOPIC and event.position not in self.voided_by:
            self.voided_by[event.facts["position"]] = event
        erased_positions = event.facts["positions"] if event.topic == ERASURE_ORDERED else ()
        cited_position = event.facts.get("position")
        for position in (*_replaced_positions(event), *erased_positions, cited_position):
            self.follow_ups[position].insert(0, event)
        if event.topic == _OBJECTION_TOPIC and event.facts["entry"] in self.by_position:
            contested_event = self.by_position[event.facts["entry"]]
            self.objections_by_command[_command_key(contested_event)].insert(0, event)

    def passages(self) -> Iterator[Passage]:
        """Yield the account: title, outcome, contested events, limits, then every step."""
        phrases = self.phrases(self.bundle_event)
        season = self.bundle_event.facts["season"]
        scorecard_events = self.streams[f"scorecard/{season}/{self.unit}"]
        yield self.title(season, scorecard_events, phrases)

        outcome = [*_layer_totals(scorecard_events, phrases), *self.decisions(season, phrases)]
        yield Passage(1, "Kết quả", outcome)

        steps = sorted(
            filter(self.is_step, self.by_position.values()), key=lambda event: event.order
        )
        marked_steps = [self.summary(event) for event in steps if any(self.warning_labels(event))]
        yield Passage(
            1,
            "Việc bị phản đối, sửa, vô hiệu hoặc ghi đè",  # contested, corrected, void, overridden
            marked_steps or ["Không thấy trong gói."],
        )
        # An old-style bundle has no story, so it may lack votes, awards, objections and overrides.
        old_style = "Gói lập theo cách cũ, có thể thiếu bỏ phiếu, khen thưởng, phản đối và ghi đè."
        limits = [*_ACCOUNT_LIMITS] if self.story else [old_style, *_ACCOUNT_LIMITS]
        yield Passage(1, "Điều gói này không cho biết", limits)

        # "The course of events, as recorded; corrections and late entries stand where they belong."
        yield Passage(
            1, "Diễn biến, theo thứ tự ghi sổ; việc sửa sai hoặc ghi muộn đứng ở đúng chỗ của nó"
        )
        for event in steps:
            yield Passage(
                2,
                self.citation(event.position),
                [*self.warning_labels(event), *self.authorship(event), *self.contents(event)],
            )

    def title(self, season: str, scorecard_events: list[BundleEvent], phrases: Phrases) -> Passage:
        """Return the opening: the unit and season, who made the bundle, and its whole streams."""
        # Call the unit by the name that it had when its scorecard began.
        naming_event = scorecard_events[0] if scorecard_events else self.bundle_event
        unit_name = self.phrases(naming_event).value(self.unit, "unit")
        stream_names = "; ".join(map(phrases.stream, self.whole_streams))
        return Passage(
            0,
            f"Bản tường thuật: {unit_name}, {phrases.stream(f'season/{season}')}",
            [
                f"Gói lập theo sự kiện số {self.bundle_event.position}",
                *self.authorship(self.bundle_event, lead="Nơi lập gói:"),
                f"Hồ sơ trình đủ: {stream_names}.",
            ],
        )

    def decisions(self, season: str, phrases: Phrases) -> Iterator[str]:
        """Yield a summary of each vote and decision on the bundle's disputes and on the award."""
        dispute_streams = [stream for stream in self.whole_streams if stream.startswith("dispute/")]
        dispute_events = [event for stream in dispute_streams for event in self.streams[stream]]
        for event in [*dispute_events, *self.streams[f"award/{season}/{self.unit}"]]:
            # A topic is `<aggregate>.<event name>.<version>`.
            if self.is_step(event) and event.topic.split(".")[1] in _DECISION_EVENT_NAMES:
                key_facts = {name: event.facts.get(name) for name in _SUMMARY_FIELDS}
                fact_texts = self.phrases(event).fields(key_facts, event.topic)
                dispute_name = [phrases.stream(event.stream)] if event in dispute_events else []
                yield self.summary(event, *dispute_name, *fact_texts)

    def phrases(self, event: BundleEvent) -> Phrases:
        return Phrases(event, self.streams, self.glossary)

    def citation(self, position: int) -> str:
        """Return "event <position> (<what happened>)"."""
        event = self.by_position.get(position)
        if not event:
            return f"sự kiện số {position} (không có trong gói)"  # not in the bundle
        topic_name = self.glossary["topics"].get(event.topic, event.topic)
        if event.topic == _SELF_SCORE_TOPIC and event.facts.get("entered_by"):
            topic_name = "chấm điểm ban đầu"  # "initial scoring": the unit did not score itself
        return f"sự kiện số {position} ({topic_name})"

    def summary(self, event: BundleEvent, *facts: str) -> str:
        """Return one line: an event's citation, its two dates, `facts`, and its warning labels."""
        days = (
            f"đề ngày {format_day(event.envelope['on'])}, "
            f"ghi sổ {_vietnam_time(event.envelope['recorded_at'])}"
        )
        stream_note = (
            ""
            if event.stream in self.whole_streams
            else f", {self.phrases(event).stream(event.stream)}"
        )
        return (
            f"{self.citation(event.position)}{stream_note}, {days}. "
            f"{_printable_line('; '.join([*facts, *self.warning_labels(event)]))}"
        )

    def is_step(self, event: BundleEvent) -> bool:
        """Return whether an event gets a passage of its own."""
        if event.topic == _DECLARATION_TOPIC:
            # A correction's declarations are told with the events that they void.
            return "corrects" not in event.envelope
        if (successor := self.successor(event)) and _is_copy(successor):
            # The copy is told instead, unless this event itself overrode or corrected something.
            return bool(self.overrides_made_by(event) or _correction(event).get("changes"))
        # The first event (`ov` is the stream version) of a unit, cluster etc. gives its name.
        only_gives_name = event.stream.partition("/")[0] in REGISTERS and event.entry.ov == 1
        return not only_gives_name or any(self.warning_labels(event))

    def successor(self, event: BundleEvent) -> BundleEvent | None:
        """Return the event that replaced `event` in a still valid correction, or None."""
        voiding = self.voided_by.get(event.position)
        for follow_up in self.follow_ups[event.position]:
            may_be_replacement = follow_up.topic != _DECLARATION_TOPIC
            # One command both voids an event and records its replacement.
            if may_be_replacement and voiding and _command_key(follow_up) == _command_key(voiding):
                return follow_up
        return None

    def attribution(self, event: BundleEvent) -> str:
        """Return the phrase "by <organisation>, at event <position>"."""
        # For an event that a correction recorded, name who made the correction.
        body = _correction(event).get("by", event.envelope["by"])["body"]
        return f"bởi {self.phrases(event).actor(body, None)}, tại sự kiện số {event.position}"

    def overrides_made_by(self, event: BundleEvent) -> list[dict[str, Any]]:
        links = self.story.get("overrides", ())
        return [link for link in links if link.get("event") == event.position]

    def warning_labels(self, event: BundleEvent) -> Iterator[str]:
        """Yield labels saying that an event is contested, corrected, void or an override."""
        yield from self.objection_labels(event)
        yield from self.later_changes(event)
        yield from self.overridden_labels(event)
        if "inserted_at" in event.envelope:
            yield "GHI MUỘN, vào trước các việc có ngày muộn hơn"  # RECORDED LATE
        if changes := _correction(event).get("changes"):
            yield f"SỬA SAI {self.attribution(event)}: {'; '.join(changes)}"  # CORRECTION
        yield from self.changed_total_labels(event)
        for link in self.overrides_made_by(event):
            yield self.override_label(event, link)

    def overridden_labels(self, event: BundleEvent) -> Iterator[str]:
        """Yield a label for each override of an event, or of a version that it replaced."""
        versions = (*_replaced_positions(event), event.position)
        for link in self.story.get("overrides", ()):
            if link.get("earlier") not in versions:
                continue
            overriding_event = self.by_position[link["event"]]
            follow_up_commands = map(_command_key, self.follow_ups[link["earlier"]])
            # An override that voids or corrects the event is told by `later_changes`.
            if _command_key(overriding_event) not in follow_up_commands:
                yield f"BỊ GHI ĐÈ {self.attribution(overriding_event)}"  # OVERRIDDEN

    def objection_labels(self, event: BundleEvent) -> Iterator[str]:
        """Yield a label for each objection to an event, or to a version that it replaced."""
        for position in (*_replaced_positions(event), event.position):
            if position not in self.by_position or _is_copy(self.by_position[position]):
                continue
            for objection in self.objections(self.by_position[position]):
                objector = self.attribution(objection)
                # "was once contested; the objection was dropped", or else "CONTESTED"
                if voiding := self.voided_by.get(objection.position):
                    yield f"từng bị phản đối {objector}; phản đối đã bỏ {self.attribution(voiding)}"
                else:
                    yield f"BỊ PHẢN ĐỐI {objector}"

    def changed_total_labels(self, event: BundleEvent) -> Iterator[str]:
        """Yield a label if an event that confirms a total was recorded again with another total."""
        versions = (
            self.by_position[old] for old in _replaced_positions(event) if old in self.by_position
        )
        original = next((version for version in versions if version.stream == event.stream), None)
        # An event that sets points has only a running total, which nobody confirmed.
        sets_points = event.facts.keys() & {"criterion", "lines"}
        if original is None or sets_points:
            return
        old_total: Any = original.facts.get("total")
        if old_total not in {None, event.facts.get("total")}:
            # "THE TOTAL THEN was <old total>; the one shown here was recomputed when <cause>."
            yield (
                f"TỔNG KHI ĐÓ là {old_total.replace('.', ',')} (sự kiện số {original.position}); "
                f"tổng trong mục này được tính lại khi {_rewrite_cause(event)} "
                f"{self.attribution(event)}"
            )

    def override_label(self, event: BundleEvent, link: dict[str, Any]) -> str:
        """Return "OVERRIDE (<kind>), of <earlier event>, after <event that relied on it>"."""
        # Keyed by position, so that an event in both roles is cited once, with "of" (lên).
        prepositions = {link.get("rested"): "sau", link.get("earlier"): "lên"}
        citations = "".join(
            f", {preposition} {self.citation(position)}"
            for position, preposition in reversed(prepositions.items())
            if position
        )
        kind_name = self.glossary["overrides"].get(link["kind"], link["kind"])
        changes_other_body = link["kind"] == "OTHERS"
        if changes_other_body and self.restores_own(event):
            kind_name = "khôi phục việc của chính mình"  # "restoring its own event"
        return f"GHI ĐÈ ({kind_name}){citations}"

    def restores_own(self, event: BundleEvent) -> bool:
        """Return whether an event undoes the voiding of an event of the same organisation."""
        # Follow the chain of declarations back to the ordinary event at its start.
        target = event
        is_valid_again = True
        while target.topic == _DECLARATION_TOPIC:
            position = target.facts["position"]
            if position not in self.by_position or position >= target.position:
                return False
            target = self.by_position[position]
            is_valid_again = not is_valid_again  # each declaration undoes the one before
        author = target.envelope.get("on_behalf_of") or target.envelope["by"]["body"]
        return is_valid_again and target is not event and author == event.envelope["by"]["body"]

    def objections(self, event: BundleEvent) -> Iterator[BundleEvent]:
        """Yield the objections to an event's command that apply to this event.

        If an organisation objects to what was entered on its behalf, only such events are
        affected.
        """
        for objection in self.objections_by_command[_command_key(event)]:
            objector = objection.envelope["by"]["body"]
            contested_event = self.by_position[objection.facts["entry"]]
            covers_whole_command = contested_event.envelope.get("on_behalf_of") != objector
            if covers_whole_command or event.envelope.get("on_behalf_of") == objector:
                yield objection

    def later_changes(self, event: BundleEvent) -> Iterator[str]:
        """Yield what happened to an event later: corrected, voided, erased or restored."""
        voiding = self.voided_by.get(event.position)
        if successor := self.successor(event):
            fate = "được chép lại" if _is_copy(successor) else "ĐÃ SỬA"  # copied, or CORRECTED
            yield f"{fate} {self.attribution(successor)}"
        elif voiding and _correction(voiding).get("late"):
            # It was no mistake: "a late document has already taken this step".
            yield f"một văn bản ghi muộn đã làm bước này, ghi {self.attribution(voiding)}"
        elif voiding:
            yield f"VÔ HIỆU: bị tuyên bố ghi nhầm {self.attribution(voiding)}"  # VOID
        for follow_up in self.follow_ups[event.position]:
            undone_by = self.voided_by.get(follow_up.position)
            if follow_up.topic == ERASURE_ORDERED:
                yield f"phần lời ĐÃ XÓA {self.attribution(follow_up)}"  # free text ERASED
            elif follow_up.topic == "fact.name-corrected.v1" and not undone_by:
                yield f"tên ĐÃ SỬA thành «{follow_up.facts['name']}» {self.attribution(follow_up)}"
            elif follow_up.topic == _DECLARATION_TOPIC and undone_by and not voiding:
                # "was once void; RESTORED"
                yield (
                    f"từng bị vô hiệu {self.attribution(follow_up)}; "
                    f"ĐÃ KHÔI PHỤC {self.attribution(undone_by)}"
                )

    def authorship(self, event: BundleEvent, lead: str = "Việc của") -> Iterator[str]:
        """Yield lines on who made an event, for whom, when, and from which document.

        `lead` opens the first line; the default means "an action of".
        """
        phrases = self.phrases(event)
        envelope = event.envelope
        author = envelope["by"]
        actor = phrases.actor(author["body"], author["role"])
        person = f"người ghi mang mã {author['person']}"  # the code of the person who typed it
        if represented_body := envelope.get("on_behalf_of"):
            # The council's secretariat RECORDS for a body; anybody else "acts" for it.
            manner = "GHI THAY" if author["role"] == "STANDING_BODY" else "làm thay"
            principal = phrases.actor(represented_body, envelope.get("represented"))
            actor = f"{principal}, do {actor} {manner}"
        if self.glossary["natures"].get(event.topic) == "DERIVED":
            lead = "Sổ tự ghi theo việc của"  # "recorded automatically after an action of"
        yield f"{lead} {actor}; {person}"
        yield _dates_line(event)
        if source_document := envelope.get("source"):
            yield f"Ghi theo văn bản {phrases.value(source_document, form='')}"

    def contents(self, event: BundleEvent) -> Iterator[str]:
        """Yield lines on an event's stream, its data, and how it differs from what it overrides."""
        phrases = self.phrases(event)
        is_in_story = event.position in self.story.get("events", ())
        if event.stream in self.whole_streams:
            excerpt_note = ""
        elif is_in_story:  # It comes with the events that voided or corrected it.
            excerpt_note = " (trích lẻ)"  # "an excerpt"
        else:
            excerpt_note = " (trích lẻ, không rõ còn hiệu lực không)"  # "… which may be void"
        yield f"Hồ sơ: {phrases.stream(event.stream)}{excerpt_note}"

        # `private` is the event's erasable free text. A field that is None is not printed.
        omitted_field = {_OMITTED_FIELDS.get(event.topic, ""): None}
        yield from phrases.fields(event.facts | (event.private or {}) | omitted_field, event.topic)
        if event.topic == "dispute.disagreement-settled.v1":
            # Say whether the body that disagreed recorded the settlement itself.
            is_by_raiser = event.envelope["by"]["body"] == event.facts["matter"]["raised_by"]
            yield f"Nơi nêu ý kiến {'đã' if is_by_raiser else 'KHÔNG'} tự ghi việc thống nhất này"
        had_free_text = "commitment" in event.envelope  # the hash of that text
        if had_free_text and event.private is None:
            yield "Phần lời (lý do, nội dung) không có trong gói"  # "it is not in the bundle"
        yield from self.override_differences(event, phrases)

    def override_differences(self, event: BundleEvent, phrases: Phrases) -> Iterator[str]:
        """Yield "compared with event N: from […] to […]" for each like event that it overrides."""
        for link in self.overrides_made_by(event):
            if "earlier" not in link:
                continue
            earlier = self.by_position[link["earlier"]]
            before = "; ".join(phrases.fields(_differing_facts(earlier, event), event.topic))
            after = "; ".join(phrases.fields(_differing_facts(event, earlier), event.topic))
            if earlier.topic == event.topic and before != after:
                yield f"So với sự kiện số {earlier.position}: từ [{before}] thành [{after}]"


def _dates_line(event: BundleEvent) -> str:
    """Return "dated <day>; recorded at <time>"; for a replacement, with the original time first."""
    recording = _vietnam_time(event.envelope["recorded_at"])
    if first_recorded_at := _correction(event).get("first_recorded_at"):
        positions = _replaced_positions(event)
        original_note = f" (sự kiện số {positions[0]})" if positions else ""
        recording = (
            f"{_vietnam_time(first_recorded_at)}{original_note}, "
            f"ghi lại khi {_rewrite_cause(event)} lúc {recording}"
        )
    return f"Đề ngày {format_day(event.envelope['on'])}; ghi sổ lúc {recording}"


def _differing_facts(event: BundleEvent, other: BundleEvent) -> dict[str, Any]:
    """Return the facts in which an event differs from another; of a table, only such rows."""
    if event.topic != other.topic:
        return {}
    differences = {}
    for name, value in event.facts.items():
        if value == other.facts.get(name):
            continue
        if isinstance(value, list):
            differences[name] = [row for row in value if row not in other.facts.get(name, ())]
        else:
            differences[name] = value
    return differences


def _layer_totals(history: list[BundleEvent], phrases: Phrases) -> Iterator[str]:
    """Yield a line with a scorecard's total for each stage of scoring that it has reached."""
    card = card_of(history)
    for layer, name in zip(LAYERS, _LAYER_NAMES, strict=True):
        is_unsent_self_score = layer == "SELF" and card.unsent
        if layer in card.layers and not is_unsent_self_score:
            total = phrases.value(card.total(layer), form="number") or "chưa đủ"  # "incomplete"
            yield f"Điểm {name}: {total}"


def _correction(event: BundleEvent) -> dict[str, Any]:
    return dict(event.envelope.get("corrects", {}))


def _rewrite_cause(event: BundleEvent) -> str:
    """Return why an event was recorded again: "a document came late" or "correcting a mistake"."""
    return "có văn bản ghi muộn" if _correction(event).get("late") else "sửa sai"


def _replaced_positions(event: BundleEvent) -> list[Any]:
    return [*_correction(event).get("replaced", ())]


def _is_copy(event: BundleEvent) -> bool:
    """Return whether this event is a correction's unchanged copy of an earlier event."""
    return bool(_replaced_positions(event)) and not _correction(event).get("changes")


def _command_key(event: BundleEvent) -> tuple[object, ...]:
    """Return a key that is equal for the events of one command."""
    return tuple(event.envelope.get(name) for name in ("act_from", "recorded_at", "command"))


def _vietnam_time(instant: str) -> str:
    return (
        f"{datetime.fromisoformat(instant).astimezone(timezone(timedelta(hours=7))):%H:%M %d/%m/%Y}"
    )


def _printable_line(text: str) -> str:
    """Return text capitalised, with unprintable characters replaced by spaces."""
    line = "".join(c if c.isprintable() else " " for c in text)
    return line[:1].upper() + line[1:]
