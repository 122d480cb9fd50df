"""Put the fields of verified events into Vietnamese words, for a bundle's readable account.

A bundle is the exported evidence about one unit, which a standalone verifier checks and describes.
Codes are replaced by names only where a verified event gives the name. A field's "form" comes
from the glossary and says how to print it, for example as a day, a number or a unit.
"""

import re
from collections.abc import Iterator, Sequence
from typing import Any

from ledger.audit.evidence.card import valid_events
from ledger.audit.evidence.events import BundleEvent

Glossary = dict[str, dict[str, Any]]
"""The verifier's own words, as `ledger.audit.evidence.glossary` makes them."""

REGISTERS = ("unit", "body", "council", "cluster")
"""The kinds of streams that give a name to their code."""
_MAX_ROWS, _MAX_CHARACTERS = 30, 4_000
"""A longer table, such as a set of criteria, is only counted; a longer text is cut."""
_DIGEST = re.compile(r"[0-9a-f]{64}")


def format_day(day: str) -> str:
    """Return an ISO date as it is written in Vietnam."""
    return "/".join(reversed(day.split("-")))


class Phrases:
    """The words for one event of a unit's bundle; `streams` has all events by stream."""

    def __init__(
        self, event: BundleEvent, streams: dict[str, list[BundleEvent]], words: Glossary
    ) -> None:
        """Take the names of awards from the event, if it carries them."""
        self.event, self.streams, self.glossary = event, streams, words
        entries = (entry for group in event.facts.get("wording", {}).values() for entry in group)
        self.codes = words["codes"] | {entry["code"]: entry["name"] for entry in entries}

    def name(self, code: str, kind: str = "unit") -> str:
        """Return a body's name on the event's date, plus any newer name; empty if unknown."""
        histories = (self.streams.get(f"{register}/{code}") for register in (kind, *REGISTERS))
        history = next(filter(None, histories), [])
        before = [e for e in history if e.position < self.event.position]
        # "9999" sorts after every ISO date, so it selects the latest name.
        now = _name_on(valid_events(history), "9999") or _name_on(history, "9999")
        old_name = _name_on(valid_events(before), self.event.envelope["on"]) or now
        return old_name if old_name == now else f"{old_name} (nay sổ ghi là {now})"

    def actor(self, body: str, role: str | None) -> str:
        """Return a body with its role."""
        name = self.value(body, "body")
        return f"{name} ({self.glossary['roles'].get(role, role)})" if role else name

    def stream(self, stream: str) -> str:
        """Return what a stream is about, without the season, which is the bundle's."""
        kind, *codes = stream.split("/")
        if kind not in self.glossary["streams"]:
            return stream
        year = valid_events(self.streams.get(stream, [])) if kind == "season" else ()
        if season_names := [e.facts["name"] for e in year if "name" in e.facts]:
            return str(season_names[-1])
        template, keys = self.glossary["streams"][kind]
        names = [
            self.value(code, key) if key in REGISTERS else code
            for code, key in zip(codes, keys, strict=True)
        ]
        if kind in REGISTERS:
            return names[0]
        short_template: str = re.sub(r",? năm \{0\}|Hội đồng (?=\{0\})", "", template)
        return short_template.format(*names)

    def fields(self, record: dict[str, Any], kind: str) -> Iterator[str]:
        """Yield "label: text" for each non-empty field; an unknown field keeps its stored name."""
        known_fields = self.glossary["records"].get(kind, {})
        texts = {}
        for name in {**known_fields, **record}:
            label, form, codes = known_fields.get(name, (name, "", {}))
            if form != "hidden" and (text := self.value(record.get(name), form, codes)):
                texts[name] = label, text
        if "before" in texts and (after := texts.pop("after", None) or texts.pop("name", None)):
            texts["before"] = "Đổi", f"từ {texts['before'][1]} thành {after[1]}"
        yield from (f"{label}: {text}" for label, text in texts.values())

    def value(self, value: object, form: str, codes: dict[str, str] | None = None) -> str:
        """Return a value in its field's form: a kind of record, of code or of plain value."""
        if isinstance(value, dict):
            inner = "; ".join(self.fields(value, form))
            return f"«{value['printed']}»" if "printed" in value else f"[{inner}]"
        if isinstance(value, list):
            return self._list_text(value, form, codes)
        if isinstance(value, bool):
            return "có" if value else "không"
        if isinstance(value, int):
            return f"số {value}" if form == "event" else str(value)
        if value is None or _DIGEST.fullmatch(text := str(value)):
            return ""
        return (codes or {}).get(text) or self._text(text, form)

    def _should_print(self, value: object, form: str) -> bool:
        """Return whether to print a list item: not if it is only about unnamed organisations."""
        if isinstance(value, dict):
            forms = {
                name: field[1] for name, field in self.glossary["records"].get(form, {}).items()
            }
            body_fields = [name for name in value if forms.get(name) in REGISTERS]
            are_named = [self._should_print(value[name], forms[name]) for name in body_fields]
            is_about_person = not {"person", "member"}.isdisjoint(forms.values())
            return not body_fields or any(are_named) or is_about_person
        codes = value if isinstance(value, list) else [value]
        return form not in REGISTERS or any(self.name(str(code), form) for code in codes)

    def _list_text(self, items: list[Any], form: str, codes: dict[str, str] | None) -> str:
        rows = [item for item in items if self._should_print(item, form)]
        if len(rows) > _MAX_ROWS:
            rows = []
        texts = [self.value(row, form, codes) for row in rows]
        if omitted_count := len(items) - len(rows):
            texts.append(f"{omitted_count} mục không kể ở đây")
        return ("/" if form == "fraction" else ", ").join(texts)

    def _text(self, text: str, form: str) -> str:
        ellipsis = "…" if len(text) > _MAX_CHARACTERS else ""
        wording = f"«{text[:_MAX_CHARACTERS]}{ellipsis}»"
        if form in {*REGISTERS, "scorer", "person", "member"}:
            wording = self.name(text, form) or self.codes.get(text) or f"mã {text}"
        elif table := {"criterion": "criteria", "dossier-item": "dossier_items"}.get(form):
            names = self._names_in_table(table)
            wording = f"{text} «{names[text]}»" if text in names else text
        elif form == "stream":
            wording = self.stream(text)
        elif form != "verbatim":
            wording = self.codes.get(text) or self.name(text) or wording
        return {"day": format_day(text), "number": text.replace(".", ",")}.get(form, wording)

    def _names_in_table(self, table: str) -> dict[str, str]:
        """Return the names of criteria or dossier items by code, as earlier events give them."""
        names: dict[str, str] = {}
        for stream, history in self.streams.items():
            if not stream.startswith(("criteria/", "guidance/")):
                continue
            for event in history:
                if event.position < self.event.position:
                    names |= {row["code"]: row["name"] for row in event.facts.get(table, ())}
        return names


def _name_on(history: Sequence[BundleEvent], day: str) -> str:
    """Return the last name that some events of a register give up to a day."""
    naming = (".registered.v1", ".established.v1", ".renamed.v1", ".name-corrected.v1")
    namings = (e for e in history if e.topic.endswith(naming) and e.facts["from_day"] <= day)
    last = max(namings, key=lambda e: (e.facts["from_day"], e.position), default=None)
    return last.facts["name"] if last else ""
