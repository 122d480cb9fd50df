"""Describe an override and its effects in Vietnamese, for pages and signals to inspectors.

An override is a command that overrules another organisation ("body") or a settled result. Each of
its `links` is (kind, event, earlier, dependent): `event` voids, replaces or restates `earlier`,
and `dependent` is a notice, vote, decision or reply that had relied on what it changes. The kind
OTHERS changes another body's event; BACKDATED was recorded after a decision but dated before it;
LATE was recorded late and changes a later-dated event.

The "deed" is the verb phrase: «gạch bỏ» voided, «sửa» corrected, «khôi phục» restored, «ghi muộn»
recorded late, «ghi lùi ngày» backdated, «ghi thay» recorded for another body. `phrase` fills in a
template and attaches its English translation.
"""

from collections.abc import Sequence

from ledger.aggregates.erasure_register import ErasureRegister
from ledger.aggregates.name_register import NameRegister
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit
from ledger.english.phrases import phrase
from ledger.inspection.signals.override_effects import OverrideEffect
from ledger.journal.reckoning import Reckoning
from ledger.kernel.bilingual import both, join_messages
from ledger.kernel.events import AnyRecorded, EnteredInError, NameCorrected
from ledger.kernel.values import DocumentRef
from ledger.projections.history import units_of
from ledger.questions.answer import documents_of
from ledger.questions.inspecting.override_tracker import OverrideLink
from ledger.questions.inspecting.overrides import (
    Override,
    has_day_of_document,
    replaces,
)
from ledger.questions.quotations import (
    event_name,
    with_others,
)


def describe_override(override: Override) -> str:
    """Return what was done, as the end of a sentence about who did it."""
    owner = phrase(" của nơi khác") if names_other_body(override) else ""
    return join_messages("", (override_deed(override), owner, cleared_by_day(override)))


def cleared_by_day(override: Override) -> str:
    """Return a clause with both dates if correcting a date hid a breach of rules; else ""."""
    for _, new, old, _ in override.links:
        # Only some events, such as grants and grades, record whether they contradict the rules.
        complies_now = vars(new.facts).get("contradicts") is False
        if complies_now and old and old.on != new.on and vars(old.facts).get("contradicts"):
            return phrase(
                ", đổi ngày {old} thành {new} nên hết trái quy định", old=old.on, new=new.on
            )
    return ""


def names_other_body(override: Override) -> bool:
    """Return whether `override_deed` ends with an act of another body, whose name may follow."""
    kind, event, earlier, _ = override.links[0]
    restores = override.undoes or (earlier and type(earlier.facts) is EnteredInError)
    renames = NameRegister.owns(event.stream) and not earlier
    return kind == "OTHERS" and not (restores or renames)


def override_deed(override: Override) -> str:
    """Describe what an override did, without naming whose event it overrode."""
    kind, event, earlier, dependent = override.links[0]
    new, old = map(_event_phrase, (event, earlier or event))
    if undone := override.undoes:
        # "Restored" or "dropped" a late document (`makes_room`), or else a correction.
        target = phrase(
            "một văn bản ghi muộn" if undone.declaration.makes_room else "lần sửa {entry}",
            entry=_event_phrase(undone.fact),
        )
        return phrase("khôi phục {what}" if undone.is_redo else "bỏ {what}", what=target)
    if earlier and type(earlier.facts) is EnteredInError:
        return phrase("khôi phục một việc đã bỏ")  # "restored a voided event"
    # A correction that keeps the date, or moves the event off a unit, is worded as a correction.
    keeps_day = event.corrects and (earlier is None or earlier.on == event.on)
    if kind == "BACKDATED" and dependent and not (override.losing_units or keeps_day):
        # "… when there was already a decision of {day}"; only late if its document has that date.
        return phrase(
            "ghi muộn {entry} khi đã có quyết định ngày {day}"
            if has_day_of_document(event)
            else "ghi lùi ngày {entry} khi đã có quyết định ngày {day}",
            entry=new,
            day=dependent.on,
        )
    if NameRegister.owns(event.stream) and not earlier:
        # "Changed or erased the name" of a member who had voted, or else of a person.
        return phrase(
            "sửa hoặc xóa họ tên một thành viên đã biểu quyết"
            if dependent
            else "sửa hoặc xóa họ tên một người"
        )
    deed = _describe_link(override.links[0], new, old)
    # Add "after «{dependent}»", unless the deed already names that event, or one of its type.
    names_dependent = dependent == earlier or (
        dependent and replaces(override.links[0]) and dependent.topic == event.topic
    )
    if kind in {"OTHERS", "LATE"} or not dependent or names_dependent:
        return deed
    return phrase("{deed} sau «{event}»", deed=deed, event=event_name(dependent.facts))


def _event_phrase(event: AnyRecorded) -> str:
    return phrase("việc «{event}»", event=event_name(event.facts))


def _describe_link(link: OverrideLink, new: str, old: str) -> str:  # noqa: PLR0911 — one for each deed
    """Describe one link of an override; `new` and `old` are phrases for its two events."""
    kind, event, earlier, dependent = link
    if kind == "LATE" and dependent:
        return phrase(
            "ghi muộn {entry} ngày {day}, vào trước «{later}» ngày {later_day}",
            entry=new,
            day=event.on,
            later=event_name(dependent.facts),
            later_day=dependent.on,
        )
    if type(event.facts) is EnteredInError:
        return phrase("gạch bỏ {entry}", entry=old)
    if type(event.facts) is NameCorrected:
        return both("sửa tên", "corrected a name")
    if ErasureRegister.owns(event.stream):
        return phrase("xóa nội dung {entry}", entry=old)  # "erased the text of"
    if earlier and replaces(link):
        # "Changed the unit in", if the new version drops a unit but still names one.
        changes_unit = not {*units_of(earlier)} <= {*units_of(event)} and units_of(event)
        return phrase("đổi đơn vị trong {entry}" if changes_unit else "sửa {entry}", entry=old)
    if event.corrects:  # part of a correction, but it does not replace `earlier`: "added"
        return phrase("ghi bổ sung {entry}", entry=new)
    if kind == "OTHERS":
        return phrase("sửa {entry}", entry=old)
    entry = phrase("{entry} lần nữa", entry=new) if earlier and new == old else new  # "again"
    if dependent and event.on < dependent.on and has_day_of_document(event):
        return phrase("ghi muộn {entry}", entry=entry)
    return phrase("ghi thay {entry}" if event.entered_for else "ghi {entry}", entry=entry)


def signal_sentence(
    reckoning: Reckoning,
    override: Override,
    units: Sequence[str],
    grave_effects: Sequence[OverrideEffect],
) -> str:
    """Return the sentence of the signal: who did what to which units, and its gravest effects."""
    year = reckoning.state(Season, override.season)
    day = year.clamp_date(override.event.on) if year.starts_on else override.event.on
    role = phrase(override.by.role.called(reckoning.regulations.for_season(year, day).names))

    def name(unit: str) -> str:
        return reckoning.state(Unit, unit).names.on(day) or unit

    sentence = phrase("{who} {deed}.", who=role, deed=describe_override(override))
    if units:
        sentence = join_messages(": ", (with_others(name(units[0]), len(units) - 1), sentence))
    places = [effect for effect in grave_effects if effect.kind == "OUTCOME" and effect.unit]
    breaches = [effect for effect in grave_effects if effect.kind != "OUTCOME"]
    holdings = [
        phrase("{unit} đã được {step}", unit=name(unit), step=stage)
        for _, unit, _, _, stage, _ in places
        if unit and stage
    ]
    sentences = [sentence]
    if grave_effects and (document := _document_of(override)):
        sentences.append(phrase("Việc đó ghi theo {document}.", document=document.printed))
    if holdings:
        held_awards = join_messages("; ", holdings)
        sentences.append(phrase("{held}, nay mất suất đó.", held=held_awards))
    elif places:
        moved_unit = name(places[0].unit or "")
        sentences.append(
            phrase("Kết quả của {unit} đổi: {change}.", unit=moved_unit, change=places[0].says)
        )
    if breaches:
        sentences.append(phrase("Sổ không còn nêu: «{breach}».", breach=breaches[0].says))
    return join_messages(" ", sentences)


def _document_of(override: Override) -> DocumentRef | None:
    """Return the document of the entry that an override records or, failing that, voids."""
    _, event, earlier, _ = override.links[0]
    entry = earlier if earlier and type(event.facts) is EnteredInError else event
    return entry.source or next(iter(documents_of(entry.facts)), None)
