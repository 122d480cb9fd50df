"""The account (bản tường thuật) of a valid bundle: its events in words, for an outsider.

It reads only checked events. What the bundle is about, which streams are whole and which events
override others are taken from the signed event of its making, never from the manifest.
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
"""Whole documents in events. A hearing file repeats other events, without later objections."""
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
    """Return the account of each bundle; none unless all is proven. No text can end its line."""
    if findings.code not in {SOUND, ERASED}:
        return [Passage(0, "Không có bản tường thuật, vì gói không được chứng thực")]
    passages: list[Passage] = []
    for made, events in findings.checked:
        try:
            passages += [*_Account(made, events, words).passages()]
        except _UNREADABLE:
            passages.append(Passage(0, f"Không tường thuật được gói số {made}: có sự kiện lạ"))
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

    def __init__(self, made: int, events: Sequence[Shown], words: Glossary) -> None:
        self.words = words
        self.at = {e.position: e for e in events if e.position <= made or e.topic == ORDERED}
        self.made = self.at.pop(made)
        self.unit, self.story = self.made.facts["unit"], self.made.facts.get("story", {})
        self.whole = [head["stream"] for head in self.made.facts["streams"]]
        self.streams: dict[str, list[Shown]] = defaultdict(list)
        self.voided_by: dict[int, Shown] = {}
        self.later: dict[object, list[Shown]] = defaultdict(list)
        """The events that say something about a position, or object to an act."""
        for e in reversed(self.at.values()):
            self.streams[e.stream].insert(0, e)
            if e.topic == _DECLARED and e.position not in self.voided_by:
                self.voided_by[e.facts["position"]] = e
            about = [*_replaced(e), *(e.facts["positions"] if e.topic == ORDERED else ())]
            if e.topic == _OBJECTED and e.facts["entry"] in self.at:
                about.append(_act(self.at[e.facts["entry"]]))
            for key in (*about, e.facts.get("position")):
                self.later[key].insert(0, e)

    def passages(self) -> Iterator[Passage]:
        say, season = self.say(self.made), self.made.facts["season"]
        history = self.streams[f"scorecard/{season}/{self.unit}"]
        unit = self.say([*history, self.made][0]).value(self.unit, "unit")
        whole = f"Hồ sơ trình đủ: {'; '.join(map(say.stream, self.whole))}."
        yield Passage(
            0,
            f"Bản tường thuật: {unit}, {say.stream(f'season/{season}')}",
            [
                f"Gói lập theo sự kiện số {self.made.position}",
                *self.who(self.made, "Nơi lập gói:"),
                whole,
            ],
        )

        outcome = [*_layer_totals(history, say)]
        heard = [e for s in self.whole if s.startswith("dispute/") for e in self.streams[s]]
        for e in filter(self.is_step, [*heard, *self.streams[f"award/{season}/{self.unit}"]]):
            if e.topic.split(".")[1] in _OUTCOMES:
                brief = self.say(e).fields({name: e.facts.get(name) for name in _BRIEF}, e.topic)
                matter = [say.stream(e.stream)] if e in heard else []
                outcome.append(self.summed_up(e, *matter, *brief))
        yield Passage(1, "Kết quả", outcome)

        steps = sorted(filter(self.is_step, self.at.values()), key=lambda e: e.order)
        marked = [self.summed_up(e) for e in steps if any(self.marks(e))]
        yield Passage(
            1, "Việc bị phản đối, sửa, vô hiệu hoặc ghi đè", marked or ["Không thấy trong gói."]
        )
        scope = "Gói lập theo cách cũ, có thể thiếu bỏ phiếu, khen thưởng, phản đối và ghi đè."
        yield Passage(
            1, "Điều gói này không cho biết", [*([] if self.story else [scope]), *_UNKNOWN]
        )

        yield Passage(
            1, "Diễn biến, theo thứ tự ghi sổ; việc sửa sai hoặc ghi muộn đứng ở đúng chỗ của nó"
        )
        for e in steps:
            yield Passage(2, self.cited(e.position), [*self.marks(e), *self.who(e), *self.what(e)])

    def say(self, e: Shown) -> Phrases:
        return Phrases(e, self.streams, self.words)

    def cited(self, position: int) -> str:
        e = self.at.get(position)
        called = self.words["topics"].get(e.topic, e.topic) if e else "không có trong gói"
        if e and e.topic == _FIRST_POINTS and e.facts.get("entered_by"):
            called = "chấm điểm ban đầu"
        return f"sự kiện số {position} ({called})"

    def summed_up(self, e: Shown, *facts: str) -> str:
        days = f"đề ngày {day_said(e.envelope['on'])}, ghi sổ {_local(e.envelope['recorded_at'])}"
        where = "" if e.stream in self.whole else f", {self.say(e).stream(e.stream)}"
        return (
            f"{self.cited(e.position)}{where}, {days}. {_line('; '.join([*facts, *self.marks(e)]))}"
        )

    def is_step(self, e: Shown) -> bool:
        """Leave out what only gives a name, and what a correction voided to record it unchanged."""
        if e.topic == _DECLARED:
            return "corrects" not in e.envelope
        if (successor := self.successor(e)) and _is_copy(successor):
            return bool(self.links(e) or _correction(e).get("changes"))
        is_name = e.stream.partition("/")[0] in REGISTERS and e.entry.ov == 1
        return not is_name or any(self.marks(e))

    def successor(self, e: Shown) -> Shown | None:
        """Return what a correction that still counts recorded in an event's place."""
        gone = self.voided_by.get(e.position)
        anew = (n for n in self.later[e.position] if n.topic != _DECLARED)
        return next((n for n in anew if gone and _act(n) == _act(gone)), None)

    def by(self, e: Shown) -> str:
        body = _correction(e).get("by", e.envelope["by"])["body"]
        return f"bởi {self.say(e).actor(body, None)}, tại sự kiện số {e.position}"

    def links(self, e: Shown, end: str = "event") -> list[dict[str, Any]]:
        return [link for link in self.story.get("overrides", ()) if link.get(end) == e.position]

    def marks(self, e: Shown) -> Iterator[str]:
        """Yield whether an event is contested, corrected or void, and what it overrides."""
        by = self.by
        versions = (self.at[p] for p in (*_replaced(e), e.position) if p in self.at)
        for objection in (o for v in versions if not _is_copy(v) for o in self.objections(v)):
            gone = self.voided_by.get(objection.position)
            yield (
                f"từng bị phản đối {by(objection)}; phản đối đã bỏ {by(gone)}"
                if gone
                else f"BỊ PHẢN ĐỐI {by(objection)}"
            )
        yield from self.fate(e)
        for link in self.links(e, "earlier") if not self.later[e.position] else ():
            yield f"BỊ GHI ĐÈ {by(self.at[link['event']])}"
        if "inserted_at" in e.envelope:
            yield "GHI MUỘN, vào trước các việc có ngày muộn hơn"
        if changes := _correction(e).get("changes"):
            yield f"SỬA SAI {by(e)}: {'; '.join(changes)}"
        own = (self.at[p] for p in _replaced(e) if p in self.at and self.at[p].stream == e.stream)
        first = next(own, None)
        total = e.facts.get("total")
        is_running = e.facts.keys() & {"criterion", "lines"}
        if first and not is_running and (told := first.facts.get("total")) not in {None, total}:
            yield (
                f"TỔNG KHI ĐÓ là {told.replace('.', ',')} (sự kiện số {first.position}); "
                f"tổng trong mục này được tính lại khi {_rewritten(e)} {by(e)}"
            )
        for link in self.links(e):
            ends = {link.get("rested"): "sau", link.get("earlier"): "lên"}
            over = "".join(
                f", {says} {self.cited(at)}" for at, says in reversed(ends.items()) if at
            )
            kind = self.words["overrides"].get(link["kind"], link["kind"])
            is_own = link["kind"] == "OTHERS" and self.restores_own(e)
            yield f"GHI ĐÈ ({'khôi phục việc của chính mình' if is_own else kind}){over}"

    def restores_own(self, e: Shown) -> bool:
        meant, restores = e, True
        while meant.topic == _DECLARED:
            if (at := meant.facts["position"]) not in self.at or at >= meant.position:
                return False
            meant, restores = self.at[at], not restores
        author = meant.envelope.get("on_behalf_of") or meant.envelope["by"]["body"]
        return restores and meant is not e and author == e.envelope["by"]["body"]

    def objections(self, e: Shown) -> Iterator[Shown]:
        """Yield the objections to an event's act, except those to what it entered for others."""
        for objection in self.later[_act(e)]:
            body, entry = objection.envelope["by"]["body"], self.at[objection.facts["entry"]]
            if entry.envelope.get("on_behalf_of") != body or e.envelope.get("on_behalf_of") == body:
                yield objection

    def fate(self, e: Shown) -> Iterator[str]:
        gone = self.voided_by.get(e.position)
        if successor := self.successor(e):
            yield f"{'được chép lại' if _is_copy(successor) else 'ĐÃ SỬA'} {self.by(successor)}"
        elif gone and _correction(gone).get("late"):
            yield f"một văn bản ghi muộn đã làm bước này, ghi {self.by(gone)}"
        elif gone:
            yield f"VÔ HIỆU: bị tuyên bố ghi nhầm {self.by(gone)}"
        for n in self.later[e.position]:
            undone = self.voided_by.get(n.position)
            if n.topic == ORDERED:
                yield f"phần lời ĐÃ XÓA {self.by(n)}"
            elif n.topic == "fact.name-corrected.v1" and not undone:
                yield f"tên ĐÃ SỬA thành «{n.facts['name']}» {self.by(n)}"
            elif n.topic == _DECLARED and undone and not gone:
                yield f"từng bị vô hiệu {self.by(n)}; ĐÃ KHÔI PHỤC {self.by(undone)}"

    def who(self, e: Shown, lead: str = "Việc của") -> Iterator[str]:
        say, envelope, by = self.say(e), e.envelope, e.envelope["by"]
        typist = say.actor(by["body"], by["role"])
        person = f"người ghi mang mã {by['person']}"
        if body := envelope.get("on_behalf_of"):
            how = "GHI THAY" if by["role"] == "STANDING_BODY" else "làm thay"
            typist = f"{say.actor(body, envelope.get('represented'))}, do {typist} {how}"
        is_derived = self.words["natures"].get(e.topic) == "DERIVED"
        yield f"{'Sổ tự ghi theo việc của' if is_derived else lead} {typist}; {person}"
        recorded = _local(envelope["recorded_at"])
        if first := _correction(e).get("first_recorded_at"):
            was = "".join(f" (sự kiện số {position})" for position in _replaced(e)[:1])
            recorded = f"{_local(first)}{was}, ghi lại khi {_rewritten(e)} lúc {recorded}"
        yield f"Đề ngày {day_said(envelope['on'])}; ghi sổ lúc {recorded}"
        if paper := envelope.get("source"):
            yield f"Ghi theo văn bản {say.value(paper, '')}"

    def what(self, e: Shown) -> Iterator[str]:
        say = self.say(e)
        listed = e.position in self.story.get("events", ())
        single = " (trích lẻ)" if listed else " (trích lẻ, không rõ còn hiệu lực không)"
        yield f"Hồ sơ: {say.stream(e.stream)}{'' if e.stream in self.whole else single}"
        yield from say.fields(
            e.facts | (e.private or {}) | {_UNSAID.get(e.topic, ""): None}, e.topic
        )
        if e.topic == "dispute.disagreement-settled.v1":
            is_own = e.envelope["by"]["body"] == e.facts["matter"]["raised_by"]
            yield f"Nơi nêu ý kiến {'đã' if is_own else 'KHÔNG'} tự ghi việc thống nhất này"
        if e.private is None and "commitment" in e.envelope:
            yield "Phần lời (lý do, nội dung) không có trong gói"
        for old in (self.at[link["earlier"]] for link in self.links(e) if "earlier" in link):
            was, now = (
                "; ".join(say.fields(_unlike(a, b), e.topic)) for a, b in ((old, e), (e, old))
            )
            if old.topic == e.topic and was != now:
                yield f"So với sự kiện số {old.position}: từ [{was}] thành [{now}]"


def _unlike(event: Shown, other: Shown) -> dict[str, Any]:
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


def _correction(e: Shown) -> dict[str, Any]:
    return dict(e.envelope.get("corrects", {}))


def _rewritten(e: Shown) -> str:
    return "có văn bản ghi muộn" if _correction(e).get("late") else "sửa sai"


def _replaced(e: Shown) -> list[Any]:
    return [*_correction(e).get("replaced", ())]


def _is_copy(e: Shown) -> bool:
    return bool(_replaced(e)) and not _correction(e).get("changes")


def _act(e: Shown) -> tuple[object, ...]:
    return tuple(e.envelope.get(name) for name in ("act_from", "recorded_at", "command"))


def _local(instant: str) -> str:
    return (
        f"{datetime.fromisoformat(instant).astimezone(timezone(timedelta(hours=7))):%H:%M %d/%m/%Y}"
    )


def _line(text: str) -> str:
    line = "".join(c if c.isprintable() else " " for c in text)
    return line[:1].upper() + line[1:]
