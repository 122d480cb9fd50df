"""Compare a cluster's re-uploaded review with the ledger, and plan the corrections.

A row is one criterion (`line`) of one unit, the unit's total, or a nomination. An entry is the
events that one earlier command recorded. Points that a review left unchanged have no events,
so an entry's rows are read from the scorecards as they were just after it. The roll (who was
absent, who chaired) is compared as part of the heading. See `plan.py` for the classification.

A review is the table of points that a cluster gave its units. A row's key is (unit, criterion),
(unit,) for a whole scorecard, or (`_NOMINATED`, unit, award). `compare` finds the entries from the
same source document (`paper`) and compares their rows with the file's. `plan_corrections` then
rebuilds each entry's request, patches it with the file's values, and plans it as a correction.
"""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from functools import partial

from ledger.acts.act import ACTIONS
from ledger.acts.correcting.errors import ABOVE_THE_LOCK
from ledger.acts.correcting.requests import RequestValues, acts_that_record
from ledger.aggregates.award import Award, AwardNominated
from ledger.aggregates.document_register import is_same_document
from ledger.aggregates.meeting import Meeting, MeetingHeld, MeetingKind
from ledger.aggregates.scorecard import (
    CardStage,
    CriterionAdjusted,
    CriterionScored,
    Layer,
    LineRecomputed,
    ReprimandApplied,
    ReviewCompleted,
    ReviewOpened,
    Scorecard,
    ScoresAgreed,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.movements import line_movements
from ledger.aggregates.scorecard.stages import RECOMPUTABLE_STAGES
from ledger.desk.forms.choices import Choices
from ledger.importing.documents.minutes.attendance import IN_PROSE, MeetingRows
from ledger.importing.documents.plan import HEADING_KEY, NEW, FilePlan, Key
from ledger.importing.documents.resent.entries import (
    PaperEntry,
    entries_in,
    entries_of_document,
    heading_rows,
    paper_of,
    patch_heading,
    plan_correction,
)
from ledger.importing.documents.resent.review_lines import (
    CorrectedTable,
    is_self_score,
    patch_review_lines,
)
from ledger.importing.documents.scores.cards import FileLine
from ledger.importing.matching import UNSTATED, Values
from ledger.kernel.events import AnyRecorded, standing
from ledger.rulebook.total_line import TOTAL_LINE

ACT = "cluster.adjust"
_POINT_CHANGES = (CriterionAdjusted, CriterionScored, ReprimandApplied)
_REVIEW_EVENTS = (
    *_POINT_CHANGES,
    SelfScoreSubmitted,
    ReviewOpened,
    ReviewCompleted,
    ScoresAgreed,
    MeetingHeld,
)
_POINTS, _REASON, _SELF_SCORE = "", "lý do", "điểm tự chấm"
_ABSENT, _CHAIR = "vắng", "chủ trì"
"""These and the three above name a row's values, and are also their labels for the user."""
_NOMINATED = "suy tôn"
"""The first part of a nomination's key, before unit and award. Its space sets it off from units."""
_ATTENDANCE_FIELDS, _ASSUMED = frozenset({"at_preparatory", "at_conference"}), "attendance_assumed"
_UNFINISHED = frozenset({CardStage.SUBMITTED, CardStage.REVIEW})


class ResentReview:
    """Compares the recorded entries of a cluster's review with the scorecards in a file."""

    def __init__(self, plan: FilePlan, choices: Choices, meeting: MeetingRows) -> None:
        """Load the cluster's entries. `meeting` is the file's attendance and nominations."""
        self._present_units = {
            unit
            for unit, row in meeting.items()
            if row.keys() & _ATTENDANCE_FIELDS and _ASSUMED not in row
        }
        self._chair = next((unit for unit, row in meeting.items() if "chaired" in row), None)
        season = choices.season
        self._plan = plan
        self._names = choices.names_of_units
        self._card_of, self._award_name = choices.card_of, choices.rules.award_name
        self._groups_of = choices.groups_of
        self._names_nominees = any(IN_PROSE in row for row in meeting.values())
        self._nominees: dict[Key, Values] = {
            (_NOMINATED, unit, level): {}
            for unit, row in meeting.items()
            for level in row.get("nominated", "").split()
        }
        journal, cluster = plan.ledger.journal, plan.place["cluster"]
        self._streams = {unit: Scorecard.stream_id(season, unit) for unit in self._names}
        self._histories = journal.histories([*self._streams.values()], whole=True)
        meetings = journal.below(Meeting.stream_prefix(season)).values()
        own_meetings = (
            history
            for history in meetings
            if any(vars(r.facts).get("cluster") == cluster for r in history)
        )
        awards = journal.histories(
            [Award.stream_id(season, unit) for unit in self._names], whole=True
        )
        histories = *self._histories.values(), *own_meetings, *awards.values()
        entries = entries_in(histories, (*_REVIEW_EVENTS, LineRecomputed, AwardNominated))
        self._entries = [entry for entry in entries if _is_review_entry(entry)]
        self.document_entries: list[PaperEntry] = []
        self._entry_by_unit: dict[str, PaperEntry] = {}
        self._entry_by_nomination: dict[Key, PaperEntry] = {}

    def compare(
        self, rows: Mapping[Key, Values], kind: str, *, is_whole: bool, listed: Collection[str]
    ) -> set[str]:
        """Compare the file's rows with the ledger; return the units already recorded from it.

        `kind` is as in `kind_of`, and `listed` are the units in the file. `is_whole` means that
        the file lists every criterion, not only the changed ones.
        """
        plan = self._plan

        def is_probable(entry: PaperEntry) -> bool:
            """Guess by kind, date and points whether an entry came from this file's document."""
            if kind_of(entry) != kind or not (ledger_rows := self._rows(entry)):
                return False
            is_alike = all(
                ledger_rows.get(key, {}).get(_POINTS) == row[_POINTS] for key, row in rows.items()
            )
            is_its_day = entry.lead_event.on == (plan.day or plan.ledger.today())
            shares_a_unit = any(unit in listed for unit, _ in ledger_rows)
            is_minutes = bool(kind)
            return (is_its_day and shares_a_unit) or (is_minutes and is_alike)

        def shares_a_scorecard(events: Sequence[AnyRecorded]) -> bool:
            return not {event.stream for event in events}.isdisjoint(map(self._streams.get, listed))

        self.document_entries = own_entries = entries_of_document(
            plan, self._entries, shares_a_row=shares_a_scorecard, is_probable=is_probable
        )
        entry_rows = dict[Key, Values]()
        for entry in own_entries:
            its_rows = self._rows(entry)
            entry_rows |= its_rows
            self._entry_by_unit |= {unit: entry for unit, _ in its_rows}
        file_heads, ledger_heads, former = heading_rows(
            plan, own_entries, self._file_attendance, self._recorded_attendance
        )
        changed_keys = [
            key for entry in own_entries for key, _ in self._point_changes(entry.events)
        ]
        known_rows = {key: row for key, row in rows.items() if key[0] in self._entry_by_unit}
        added_rows: dict[Key, Values] = {
            (unit,): {} for unit in sorted({*listed} - {*self._entry_by_unit})
        }
        sharing = {entry for entry in own_entries if is_whole and shares_a_scorecard(entry.events)}
        nominations = {key: entry for entry in own_entries for key in _nominations(entry.events)}
        void_nominations = [
            key for entry in own_entries for key in _nominations(entry.voided_events)
        ]
        # Compare nominations only if some were recorded from this document before.
        nominees = self._nominees if nominations or void_nominations else {}
        self._entry_by_nomination = nominations
        former += ((key, {}) for key in void_nominations)
        unlisted_units = [
            (unit,)
            for unit, entry in self._entry_by_unit.items()
            if entry in sharing and unit not in listed
        ]
        # The file's rows, the valid recorded rows, and voided versions. A recorded row that the
        # file lacks can be voided if it is in `may_go`; if only in `omitted`, it gets a note.
        plan.compare(
            file_heads | known_rows | added_rows | nominees,
            ledger_heads | entry_rows | {key: {} for key in nominations},
            [*former, *(row for entry in own_entries for row in self._former_rows(entry))],
            self._name,
            omitted=[
                key
                for key in changed_keys
                if (key[0], TOTAL_LINE) not in rows and (key[0] in listed or not is_whole)
            ],
            may_go=[*unlisted_units, *(nominations if self._names_nominees else ())],
            barred=self._advice_if_locked,
        )
        if plan.answer == NEW:  # the user says that the file is another document
            self.document_entries, self._entry_by_unit, self._entry_by_nomination = [], {}, {}
        return {*self._entry_by_unit}

    @property
    def planned_nominations(self) -> set[Key]:
        """Return the (unit, award) nominations that the plan handles, to keep out of the form."""
        plan = self._plan
        if not self.document_entries:
            return set()
        held_keys = plan.replaced
        lacks_a_nomination = plan.missing & self._entry_by_nomination.keys()
        if lacks_a_nomination and (plan.corrects or plan.unanswered):
            # The correction that drops a nomination also records the added ones.
            held_keys = held_keys | plan.added
        return {key[1:] for key in held_keys if key[0] == _NOMINATED}

    def _advice_if_locked(self, keys: Collection[Key]) -> str:
        """Return what to do instead if a cluster's head recorded points that are now locked.

        Empty if the file can correct all these rows.
        """
        for unit in sorted({key[0] for key in keys} & self._entry_by_unit.keys()):
            lead = self._entry_by_unit[unit].lead_event
            if (
                lead.by.role not in ABOVE_THE_LOCK
                and self._card_of(unit).stage not in RECOMPUTABLE_STAGES
            ):
                return (
                    "phiếu đã khóa, nên cụm, khối không tự sửa điểm được. Nếu đã ghi nhầm tệp, nhờ "
                    f"Thường trực Hội đồng mở sự kiện số {lead.position}, chọn «Sửa sai» và bỏ cả "
                    "lần ghi, rồi gửi lại tệp này"
                )
        return ""

    def plan_corrections(self, table: CorrectedTable) -> None:
        """Plan separate corrections for an entry's heading, points and nominations.

        On a locked scorecard, one correction cannot change both document number and points.
        """
        plan = self._plan
        for entry in (entry for entry in self.document_entries if entry.events and plan.corrects):
            patches: list[Callable[[RequestValues], None]] = []
            if entry.heading_key in plan.changed:
                patches.append(partial(self._with_heading, entry))
            keys = [
                key
                for key in plan.changed | plan.dropped
                if self._entry_by_unit.get(key[0]) is entry
            ]
            if keys:
                patches.append(partial(patch_review_lines, plan, entry, table, sorted(keys)))
            if any(self._entry_by_nomination.get(key) is entry for key in plan.dropped):
                patches.append(self._with_nominees)
            for patch in patches:
                prepared_patch = partial(_prepare_and_patch, entry, patch)
                plan.acts.append(plan_correction(plan, entry, ACT, prepared_patch))

    def _with_nominees(self, request: RequestValues) -> None:
        """Take the dropped nominations out of a request, and put the added ones in."""
        plan, rows = self._plan, {row["unit"]: row for row in request["table"]}
        for _, unit, level in sorted(plan.added & self._nominees.keys()):
            row = rows.setdefault(unit, {"unit": unit})
            row["nominated"] = (*row.get("nominated", ()), level)
        for unit, row in rows.items():
            levels = row.get("nominated") or ()
            row["nominated"] = tuple(n for n in levels if (_NOMINATED, unit, n) not in plan.dropped)
        request["table"] = [row for row in rows.values() if _has_values(row)]

    @property
    def _file_attendance(self) -> Values:
        """Return who was absent and who chaired, as far as the file states it."""
        absent = (
            self._unit_names(self._names.keys() - self._present_units)
            if self._present_units
            else None
        )
        return {_ABSENT: absent, _CHAIR: self._names.get(self._chair or "")}

    def _recorded_attendance(self, events: Sequence[AnyRecorded]) -> Values:
        for facts in (r.facts for r in events if isinstance(r.facts, MeetingHeld)):
            roll = {"present": self._unit_names(self._names.keys() - {*facts.present})}
            roll["chair"] = self._names.get(facts.chair, facts.chair)
            # The keys are the event's field names, so "present" holds the absentees here.
            roll |= dict.fromkeys(facts.placeholder_fields, UNSTATED)
            return {_ABSENT: roll["present"], _CHAIR: roll["chair"]}
        return {}

    def _unit_names(self, units: Collection[str]) -> str:
        return ", ".join(name for unit, name in self._names.items() if unit in units) or "không ai"

    def _with_heading(self, entry: PaperEntry, request: RequestValues) -> None:
        patch_heading(self._plan, entry, request)
        rows = {row["unit"]: row for row in request["table"]}
        for attendance in _ATTENDANCE_FIELDS & {name for row in rows.values() for name in row}:
            for unit in self._names:
                row = rows.setdefault(unit, {"unit": unit})
                if self._present_units:
                    row |= {attendance: unit in self._present_units or None, _ASSUMED: None}
                if self._chair:
                    row["chaired"] = unit == self._chair or None
        request["table"] = [row for row in rows.values() if _has_values(row)]

    def _name(self, key: Key) -> str:
        if key[0] == HEADING_KEY:
            return "Văn bản"
        if key[0] == _NOMINATED:
            return f"{self._names[key[1]]}, suy tôn {self._award_name(key[2])}"
        line = (f", {'tổng điểm' if code == TOTAL_LINE else code}" for code in key[1:])
        return self._names[key[0]] + "".join(line)

    def _rows(self, entry: PaperEntry) -> dict[Key, Values]:
        """Return the lines and totals of the cards whose review an entry left complete."""
        rows: dict[Key, Values] = {}
        last = {event.stream: event for event in entry.events}
        reasons = {key: row.get(_REASON) for key, row in self._point_changes(entry.events)}
        self_scored_streams = {r.stream for r in entry.events if is_self_score(r)}
        for unit, stream in ((u, s) for u, s in self._streams.items() if s in last):
            past = [r for r in standing(self._histories[stream]) if r.order <= last[stream].order]
            card = Scorecard.folded(stream, past)
            if card.stage in _UNFINISHED or not card.leaves:
                continue
            total, _ = card.total_and_missing(Layer.AGREED)
            rows[unit, TOTAL_LINE] = {_POINTS: total}
            for code, group in self._groups_of(unit).items():
                card = card.with_group(
                    code, group.covers if {*group.covers} <= {*card.leaves} else ()
                )
            for code in (*card.leaves, *card.groups):
                if (figure := card.figure(code, Layer.AGREED)) is None or (unit, code) in rows:
                    continue
                self_score = card.own.get(code) if stream in self_scored_streams else None
                rows[unit, code] = {
                    _POINTS: figure,
                    _REASON: reasons.get((unit, code)),
                    _SELF_SCORE: self_score,
                }
        return rows

    def _point_changes(self, events: Sequence[AnyRecorded]) -> Iterator[tuple[Key, Values]]:
        """Yield the key, new points and reason of each event that changes a criterion's points."""
        for event in (event for event in events if isinstance(event.facts, _POINT_CHANGES)):
            key = Scorecard.part(event.stream, "unit"), event.facts.criterion
            yield key, {_POINTS: event.facts.after, _REASON: vars(event.facts).get("reason")}

    def _former_rows(self, entry: PaperEntry) -> Iterator[tuple[Key, Values]]:
        """Yield the lines and totals as they were before each correction."""
        versions = dict[tuple[object, Key], Values]()
        for event in (event for event in entry.voided_events if Scorecard.owns(event.stream)):
            unit = Scorecard.part(event.stream, "unit")
            if isinstance(event.facts, SelfScoreSubmitted) and event.facts.entered_by:
                lines = line_movements(event.facts)
                versions |= {(event.act, (unit, n.criterion)): {_POINTS: n.after} for n in lines}
            versions |= {(event.act, key): row for key, row in self._point_changes([event])}
            if event.facts.settles or isinstance(event.facts, ReviewCompleted):
                versions[event.act, (unit, TOTAL_LINE)] = {_POINTS: event.facts.total}
        yield from ((key, row) for (_, key), row in versions.items())
        for event in entry.events:
            # If a correction added this event, its `before` was the row's earlier value.
            before = vars(event.facts).get("before")
            if event.corrects and not event.corrects.replaced and before is not None:
                yield from ((key, {_POINTS: before}) for key, _ in self._point_changes([event]))


def _has_values(row: RequestValues) -> bool:
    """Return whether a row of a request's table says anything besides which unit it is for."""
    return any(value for name, value in row.items() if name != "unit")


def _is_review_entry(entry: PaperEntry) -> bool:
    """Return whether the command for a cluster's table can have recorded this entry."""
    events = [
        event
        for event in entry.events or entry.voided_events
        if isinstance(event.facts, _REVIEW_EVENTS)
    ]
    return bool(events) and ACTIONS[ACT] in acts_that_record(events)


def _nominations(events: Sequence[AnyRecorded]) -> Iterator[Key]:
    for event in (event for event in events if isinstance(event.facts, AwardNominated)):
        yield _NOMINATED, Award.part(event.stream, "unit"), event.facts.level


def row_of(line: FileLine, self_score: FileLine | None = None) -> Values:
    """Return a line of a file as a row; `self_score` is the self-score that the file repeats."""
    return {
        _POINTS: line.figure,
        _REASON: line.note or None,
        _SELF_SCORE: self_score.figure if self_score else None,
    }


def kind_of(entry: PaperEntry) -> str:
    """Return "tong-ket" for a year-end meeting, "thong-nhat" for an agreement; else empty."""
    meeting_kinds = {r.facts.kind for r in entry.events if isinstance(r.facts, MeetingHeld)}
    if MeetingKind.YEAREND in meeting_kinds:
        return "tong-ket"
    is_agreement = meeting_kinds or any(type(r.facts) is ScoresAgreed for r in entry.events)
    return "thong-nhat" if is_agreement else ""


def _prepare_and_patch(
    entry: PaperEntry, patch: Callable[[RequestValues], None], request: RequestValues
) -> None:
    """Give each line of a request its own documents and `seen` points, then apply `patch`."""
    paper = paper_of(entry.lead_event)
    for line in request["lines"]:
        documents = line["documents"] or request["documents"]
        is_plain = paper and all(is_same_document(document, paper) for document in documents)
        line |= {"documents": () if is_plain else documents, "seen": line["before"]}
    request["documents"] = () if request["source"] or not paper else (paper,)
    for row in (row for steps in request["table"] for row in steps.get("reprimands", ())):
        row["seen"] = None if row["points"] is None else row["before"]
    patch(request)
