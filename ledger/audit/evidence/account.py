"""Write the account (bản tường thuật): a verified bundle's events, told for an outsider.

A bundle is a zip of signed events about one unit's score. The account reads only checked
events. The bundle's subject, its complete ("whole") streams and its overrides come from the
signed event that recorded its making, never from the manifest. A step is an event that gets its
own passage, and an act is the events of one command.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from datetime import datetime, timedelta, timezone
from typing import Any, NamedTuple

from ledger.audit.evidence.card import LAYERS, card_of
from ledger.audit.evidence.claims import ORDERED
from ledger.audit.evidence.events import Shown
from ledger.audit.evidence.findings import ERASED, SOUND, BundleFindings
from ledger.audit.evidence.phrases import REGISTERS, Glossary, Phrases, day_said

_DECLARED, _OBJECTED = "fact.entered-in-error.v1", "objection.raised.v1"
_LAYER_NAMES = ("tự chấm", "sau rà soát", "thống nhất", "ở Hội đồng")
_FIRST_POINTS = "scorecard.self-score-submitted.v1"
_OUTCOMES = (
    "ballot-recorded",
    "decided",
    "cancelled",
    "review-flagged",
    "review-closed",
    "council-decision-issued",
)
_BRIEF = ("outcome", "level", "voters", "members", "in_favour", "met", "motion", "ballot")
_UNSAID = {"dispute.hearing-file-frozen.v1": "file", "regulation.issued.v1": "text"}
"""By topic, a long field to omit. A hearing file repeats events, without later objections."""
_UNREADABLE = (ArithmeticError, AttributeError, LookupError, RecursionError, TypeError, ValueError)
_UNKNOWN = (
    "Điều đã ghi có đúng sự thật và đúng văn bản không. Ngày của việc do người ghi khai.",
    "Điều ghi sau lúc lập gói, kể cả phản đối và sửa sai.",
    "Ngoài các hồ sơ trình đủ, sổ còn sự kiện nào khác không.",
    "Sổ cái đã chọn đủ các phản đối, ghi đè và sự kiện trích lẻ chưa. Gói chỉ có những gì nó chọn.",
    "Họ tên của từng người: gói chỉ có mã; hãy hỏi Thường trực Hội đồng.",
)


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
    return [Passage(p.depth, _line(p.heading), [*map(_line, p.lines)]) for p in passages]


def report_of(findings: BundleFindings, words: Glossary | None, *, as_json: bool) -> str:
    """Return what a verifier prints; with `words`, the account too. The verdict stays last."""
    passages = account_of(findings, words) if words else []
    if as_json:
        return findings.as_json(**({"account": [p._asdict() for p in passages]} if words else {}))
    blocks = ("\n  - ".join([f"{'#' * (p.depth + 1)} {p.heading}", *p.lines]) for p in passages)
    return "\n\n".join([*blocks, findings.text()])


class _Account:
    """The events of one bundle, and what they say about each other."""

    def __init__(self, made_at: int, events: Sequence[Shown], words: Glossary) -> None:
        self.words = words
        self.at = {
            event.position: event
            for event in events
            if event.position <= made_at or event.topic == ORDERED
        }
        self.made = self.at.pop(made_at)
        self.unit, self.story = self.made.facts["unit"], self.made.facts.get("story", {})
        self.whole = [head["stream"] for head in self.made.facts["streams"]]
        self.streams: dict[str, list[Shown]] = defaultdict(list)
        self.voided_by: dict[int, Shown] = {}
        self.later: dict[object, list[Shown]] = defaultdict(list)
        """Maps a position to later events that refer to it, and a command's key to objections."""
        for event in reversed(self.at.values()):
            self.streams[event.stream].insert(0, event)
            if event.topic == _DECLARED and event.position not in self.voided_by:
                self.voided_by[event.facts["position"]] = event
            targets = [
                *_replaced_positions(event),
                *(event.facts["positions"] if event.topic == ORDERED else ()),
            ]
            if event.topic == _OBJECTED and event.facts["entry"] in self.at:
                targets.append(_act(self.at[event.facts["entry"]]))
            for key in (*targets, event.facts.get("position")):
                self.later[key].insert(0, event)

    def passages(self) -> Iterator[Passage]:
        say, season = self.phrases(self.made), self.made.facts["season"]
        history = self.streams[f"scorecard/{season}/{self.unit}"]
        unit = self.phrases([*history, self.made][0]).value(self.unit, "unit")
        full_streams = f"Hồ sơ trình đủ: {'; '.join(map(say.stream, self.whole))}."
        yield Passage(
            0,
            f"Bản tường thuật: {unit}, {say.stream(f'season/{season}')}",
            [
                f"Gói lập theo sự kiện số {self.made.position}",
                *self.authorship(self.made, "Nơi lập gói:"),
                full_streams,
            ],
        )

        outcome = [*_layer_totals(history, say)]
        dispute_events = [
            event
            for stream in self.whole
            if stream.startswith("dispute/")
            for event in self.streams[stream]
        ]
        for event in filter(
            self.is_step, [*dispute_events, *self.streams[f"award/{season}/{self.unit}"]]
        ):
            if event.topic.split(".")[1] in _OUTCOMES:
                brief = self.phrases(event).fields(
                    {name: event.facts.get(name) for name in _BRIEF}, event.topic
                )
                matter = [say.stream(event.stream)] if event in dispute_events else []
                outcome.append(self.summary(event, *matter, *brief))
        yield Passage(1, "Kết quả", outcome)

        steps = sorted(filter(self.is_step, self.at.values()), key=lambda event: event.order)
        marked_steps = [self.summary(event) for event in steps if any(self.marks(event))]
        yield Passage(
            1,
            "Việc bị phản đối, sửa, vô hiệu hoặc ghi đè",
            marked_steps or ["Không thấy trong gói."],
        )
        scope = "Gói lập theo cách cũ, có thể thiếu bỏ phiếu, khen thưởng, phản đối và ghi đè."
        yield Passage(
            1, "Điều gói này không cho biết", [*([] if self.story else [scope]), *_UNKNOWN]
        )

        yield Passage(
            1, "Diễn biến, theo thứ tự ghi sổ; việc sửa sai hoặc ghi muộn đứng ở đúng chỗ của nó"
        )
        for event in steps:
            yield Passage(
                2,
                self.citation(event.position),
                [*self.marks(event), *self.authorship(event), *self.contents(event)],
            )

    def phrases(self, event: Shown) -> Phrases:
        return Phrases(event, self.streams, self.words)

    def citation(self, position: int) -> str:
        event = self.at.get(position)
        topic_name = (
            self.words["topics"].get(event.topic, event.topic) if event else "không có trong gói"
        )
        if event and event.topic == _FIRST_POINTS and event.facts.get("entered_by"):
            topic_name = "chấm điểm ban đầu"
        return f"sự kiện số {position} ({topic_name})"

    def summary(self, event: Shown, *facts: str) -> str:
        days = (
            f"đề ngày {day_said(event.envelope['on'])}, "
            f"ghi sổ {_vietnam_time(event.envelope['recorded_at'])}"
        )
        stream_note = (
            "" if event.stream in self.whole else f", {self.phrases(event).stream(event.stream)}"
        )
        return (
            f"{self.citation(event.position)}{stream_note}, {days}. "
            f"{_line('; '.join([*facts, *self.marks(event)]))}"
        )

    def is_step(self, event: Shown) -> bool:
        """Return whether an event gets a passage of its own.

        Events that only give a name do not, nor those that a correction voided only to record
        them again unchanged.
        """
        if event.topic == _DECLARED:
            return "corrects" not in event.envelope
        if (successor := self.successor(event)) and _is_copy(successor):
            return bool(self.links(event) or _correction(event).get("changes"))
        is_name = event.stream.partition("/")[0] in REGISTERS and event.entry.ov == 1
        return not is_name or any(self.marks(event))

    def successor(self, event: Shown) -> Shown | None:
        """Return the event that replaced `event` in a still valid correction, or None."""
        voiding = self.voided_by.get(event.position)
        candidates = (other for other in self.later[event.position] if other.topic != _DECLARED)
        return next(
            (other for other in candidates if voiding and _act(other) == _act(voiding)), None
        )

    def attribution(self, event: Shown) -> str:
        """Return the phrase "by <organisation>, at event <position>"."""
        body = _correction(event).get("by", event.envelope["by"])["body"]
        return f"bởi {self.phrases(event).actor(body, None)}, tại sự kiện số {event.position}"

    def links(self, event: Shown, end: str = "event") -> list[dict[str, Any]]:
        """Return the bundle's override links that have an event in the field `end`."""
        return [link for link in self.story.get("overrides", ()) if link.get(end) == event.position]

    def marks(self, event: Shown) -> Iterator[str]:
        """Yield labels saying that an event is contested, corrected, void or an override."""
        attribution = self.attribution
        versions = (
            self.at[version_at]
            for version_at in (*_replaced_positions(event), event.position)
            if version_at in self.at
        )
        for objection in (o for v in versions if not _is_copy(v) for o in self.objections(v)):
            voiding = self.voided_by.get(objection.position)
            yield (
                f"từng bị phản đối {attribution(objection)}; phản đối đã bỏ {attribution(voiding)}"
                if voiding
                else f"BỊ PHẢN ĐỐI {attribution(objection)}"
            )
        yield from self.fate(event)
        for link in self.links(event, "earlier") if not self.later[event.position] else ():
            yield f"BỊ GHI ĐÈ {attribution(self.at[link['event']])}"
        if "inserted_at" in event.envelope:
            yield "GHI MUỘN, vào trước các việc có ngày muộn hơn"
        if changes := _correction(event).get("changes"):
            yield f"SỬA SAI {attribution(event)}: {'; '.join(changes)}"
        earlier_versions = (
            self.at[version_at]
            for version_at in _replaced_positions(event)
            if version_at in self.at and self.at[version_at].stream == event.stream
        )
        first = next(earlier_versions, None)
        total = event.facts.get("total")
        is_running = event.facts.keys() & {"criterion", "lines"}
        if (
            first
            and not is_running
            and (old_total := first.facts.get("total")) not in {None, total}
        ):
            yield (
                f"TỔNG KHI ĐÓ là {old_total.replace('.', ',')} (sự kiện số {first.position}); "
                f"tổng trong mục này được tính lại khi {_rewrite_cause(event)} {attribution(event)}"
            )
        for link in self.links(event):
            ends = {link.get("rested"): "sau", link.get("earlier"): "lên"}
            over = "".join(
                f", {says} {self.citation(position)}"
                for position, says in reversed(ends.items())
                if position
            )
            kind = self.words["overrides"].get(link["kind"], link["kind"])
            is_own = link["kind"] == "OTHERS" and self.restores_own(event)
            yield f"GHI ĐÈ ({'khôi phục việc của chính mình' if is_own else kind}){over}"

    def restores_own(self, event: Shown) -> bool:
        """Return whether an event undoes the voiding of an event of the same organisation."""
        target, restores = event, True
        while target.topic == _DECLARED:
            if (position := target.facts["position"]) not in self.at or position >= target.position:
                return False
            target, restores = self.at[position], not restores
        author = target.envelope.get("on_behalf_of") or target.envelope["by"]["body"]
        return restores and target is not event and author == event.envelope["by"]["body"]

    def objections(self, event: Shown) -> Iterator[Shown]:
        """Yield the objections to an event's command that apply to this event.

        If an organisation objects to what was entered on its behalf, only such events are
        affected.
        """
        for objection in self.later[_act(event)]:
            body, entry = objection.envelope["by"]["body"], self.at[objection.facts["entry"]]
            if (
                entry.envelope.get("on_behalf_of") != body
                or event.envelope.get("on_behalf_of") == body
            ):
                yield objection

    def fate(self, event: Shown) -> Iterator[str]:
        """Yield what happened to an event later: corrected, voided, erased or restored."""
        voiding = self.voided_by.get(event.position)
        if successor := self.successor(event):
            yield (
                f"{'được chép lại' if _is_copy(successor) else 'ĐÃ SỬA'} "
                f"{self.attribution(successor)}"
            )
        elif voiding and _correction(voiding).get("late"):
            yield f"một văn bản ghi muộn đã làm bước này, ghi {self.attribution(voiding)}"
        elif voiding:
            yield f"VÔ HIỆU: bị tuyên bố ghi nhầm {self.attribution(voiding)}"
        for follow_up in self.later[event.position]:
            undoing = self.voided_by.get(follow_up.position)
            if follow_up.topic == ORDERED:
                yield f"phần lời ĐÃ XÓA {self.attribution(follow_up)}"
            elif follow_up.topic == "fact.name-corrected.v1" and not undoing:
                yield f"tên ĐÃ SỬA thành «{follow_up.facts['name']}» {self.attribution(follow_up)}"
            elif follow_up.topic == _DECLARED and undoing and not voiding:
                yield (
                    f"từng bị vô hiệu {self.attribution(follow_up)}; "
                    f"ĐÃ KHÔI PHỤC {self.attribution(undoing)}"
                )

    def authorship(self, event: Shown, lead: str = "Việc của") -> Iterator[str]:
        """Yield lines on who made an event, for whom, when, and from which document."""
        say, envelope, author = self.phrases(event), event.envelope, event.envelope["by"]
        typist = say.actor(author["body"], author["role"])
        person = f"người ghi mang mã {author['person']}"
        if body := envelope.get("on_behalf_of"):
            manner = "GHI THAY" if author["role"] == "STANDING_BODY" else "làm thay"
            typist = f"{say.actor(body, envelope.get('represented'))}, do {typist} {manner}"
        is_derived = self.words["natures"].get(event.topic) == "DERIVED"
        yield f"{'Sổ tự ghi theo việc của' if is_derived else lead} {typist}; {person}"
        recorded = _vietnam_time(envelope["recorded_at"])
        if first := _correction(event).get("first_recorded_at"):
            original = "".join(
                f" (sự kiện số {position})" for position in _replaced_positions(event)[:1]
            )
            recorded = (
                f"{_vietnam_time(first)}{original}, "
                f"ghi lại khi {_rewrite_cause(event)} lúc {recorded}"
            )
        yield f"Đề ngày {day_said(envelope['on'])}; ghi sổ lúc {recorded}"
        if paper := envelope.get("source"):
            yield f"Ghi theo văn bản {say.value(paper, '')}"

    def contents(self, event: Shown) -> Iterator[str]:
        say = self.phrases(event)
        is_listed = event.position in self.story.get("events", ())
        single = " (trích lẻ)" if is_listed else " (trích lẻ, không rõ còn hiệu lực không)"
        yield f"Hồ sơ: {say.stream(event.stream)}{'' if event.stream in self.whole else single}"
        yield from say.fields(
            event.facts | (event.private or {}) | {_UNSAID.get(event.topic, ""): None}, event.topic
        )
        if event.topic == "dispute.disagreement-settled.v1":
            is_own = event.envelope["by"]["body"] == event.facts["matter"]["raised_by"]
            yield f"Nơi nêu ý kiến {'đã' if is_own else 'KHÔNG'} tự ghi việc thống nhất này"
        if event.private is None and "commitment" in event.envelope:
            yield "Phần lời (lý do, nội dung) không có trong gói"
        for old in (self.at[link["earlier"]] for link in self.links(event) if "earlier" in link):
            before, now = (
                "; ".join(say.fields(_differing_facts(first, second), event.topic))
                for first, second in ((old, event), (event, old))
            )
            if old.topic == event.topic and before != now:
                yield f"So với sự kiện số {old.position}: từ [{before}] thành [{now}]"


def _differing_facts(event: Shown, other: Shown) -> dict[str, Any]:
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


def _layer_totals(history: list[Shown], say: Phrases) -> Iterator[str]:
    """Yield a line with a scorecard's total for each stage of scoring that it has reached."""
    card = card_of(history)
    for layer, name in zip(LAYERS, _LAYER_NAMES, strict=True):
        if layer in card.layers and (layer != "SELF" or not card.unsent):
            yield f"Điểm {name}: {say.value(card.total(layer), 'number') or 'chưa đủ'}"


def _correction(event: Shown) -> dict[str, Any]:
    return dict(event.envelope.get("corrects", {}))


def _rewrite_cause(event: Shown) -> str:
    return "có văn bản ghi muộn" if _correction(event).get("late") else "sửa sai"


def _replaced_positions(event: Shown) -> list[Any]:
    return [*_correction(event).get("replaced", ())]


def _is_copy(event: Shown) -> bool:
    """Return whether a correction only recorded this event again, unchanged."""
    return bool(_replaced_positions(event)) and not _correction(event).get("changes")


def _act(event: Shown) -> tuple[object, ...]:
    """Return a key that is equal for the events of one command."""
    return tuple(event.envelope.get(name) for name in ("act_from", "recorded_at", "command"))


def _vietnam_time(instant: str) -> str:
    return (
        f"{datetime.fromisoformat(instant).astimezone(timezone(timedelta(hours=7))):%H:%M %d/%m/%Y}"
    )


def _line(text: str) -> str:
    """Return text capitalised, with unprintable characters replaced by spaces."""
    line = "".join(c if c.isprintable() else " " for c in text)
    return line[:1].upper() + line[1:]
