"""A cluster's review that is sent again. A row is one criterion of one unit, or its total.

Figures that a review left as they were have no events, so its rows are the cards just after it.
"""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from functools import partial

from ledger.acts.act import ACTIONS
from ledger.acts.correcting.errors import ABOVE_THE_LOCK
from ledger.acts.correcting.requests import Known, acts_that_record
from ledger.aggregates.award import Award, AwardNominated
from ledger.aggregates.meeting import Meeting, MeetingHeld, MeetingKind
from ledger.aggregates.paper import same_paper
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
from ledger.aggregates.scorecard.movements import lines_set
from ledger.aggregates.scorecard.stages import TAKES
from ledger.desk.forms.choices import Choices
from ledger.importing.documents.minutes.attendance import IN_PROSE, MeetingRows
from ledger.importing.documents.plan import HEAD, NEW, FilePlan, Key
from ledger.importing.documents.resent.entries import (
    PaperEntry,
    correction,
    entries_in,
    headings,
    of_paper,
    paper_of,
    with_heading,
)
from ledger.importing.documents.resent.review_lines import MendedTable, is_self_score, with_lines
from ledger.importing.documents.scores.cards import ReadLine
from ledger.importing.matching import UNSTATED, Values
from ledger.kernel.events import AnyRecorded, standing
from ledger.rulebook.total_line import TOTAL_LINE

ACT = "cluster.adjust"
_MOVES = (CriterionAdjusted, CriterionScored, ReprimandApplied)
_STEPS = (*_MOVES, SelfScoreSubmitted, ReviewOpened, ReviewCompleted, ScoresAgreed, MeetingHeld)
_POINTS, _REASON, _OWN = "", "lý do", "điểm tự chấm"
_ABSENT, _CHAIR = "vắng", "chủ trì"
_NOMINATED = "suy tôn"
"""Begins the key of a nomination, which goes on with unit and award. No unit's code has a space."""
_AT, _ASSUMED = frozenset({"at_preparatory", "at_conference"}), "attendance_assumed"
_UNFINISHED = frozenset({CardStage.SUBMITTED, CardStage.REVIEW})


class ResentReview:
    """The entries of a cluster's table, beside the cards that a file has."""

    def __init__(self, plan: FilePlan, choices: Choices, meeting: MeetingRows) -> None:
        """Read the cluster's cards and meetings; `meeting` is what the file says of its own."""
        self._came = {u for u, row in meeting.items() if row.keys() & _AT and _ASSUMED not in row}
        self._chair = next((unit for unit, row in meeting.items() if "chaired" in row), None)
        self._plan, self._names, season = plan, choices.names_of_units, choices.season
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
        ours = (h for h in meetings if any(vars(r.facts).get("cluster") == cluster for r in h))
        awards = journal.histories([Award.stream_id(season, u) for u in self._names], whole=True)
        histories = *self._histories.values(), *ours, *awards.values()
        entries = entries_in(histories, (*_STEPS, LineRecomputed, AwardNominated))
        self._entries = [entry for entry in entries if _is_review_entry(entry)]
        self.own: list[PaperEntry] = []
        self._of_unit: dict[str, PaperEntry] = {}
        self._of_nomination: dict[Key, PaperEntry] = {}

    def compare(
        self, rows: Mapping[Key, Values], kind: str, *, is_whole: bool, listed: Collection[str]
    ) -> set[str]:
        """Plan a file's rows; return the units that its paper has entered already.

        `kind` is as `kind_of` gives it. `is_whole`: the file lists every line, not only changes.
        """
        plan = self._plan

        def is_probable(entry: PaperEntry) -> bool:
            if kind_of(entry) != kind or not (entered := self._rows(entry)):
                return False
            is_alike = all(entered.get(k, {}).get(_POINTS) == r[_POINTS] for k, r in rows.items())
            is_its_day = entry.lead.on == (plan.day or plan.ledger.today())
            return (is_its_day and any(unit in listed for unit, _ in entered)) or (
                bool(kind) and is_alike
            )

        def shares(events: Sequence[AnyRecorded]) -> bool:
            return not {r.stream for r in events}.isdisjoint(map(self._streams.get, listed))

        self.own = own = of_paper(plan, self._entries, shares_a_row=shares, is_probable=is_probable)
        entered = dict[Key, Values]()
        for entry in own:
            entered |= (its := self._rows(entry))
            self._of_unit |= {unit: entry for unit, _ in its}
        stated, standing_, former = headings(plan, own, self._roll, self._roll_of)
        moved = [key for entry in own for key, _ in self._moves(entry.events)]
        known = {key: row for key, row in rows.items() if key[0] in self._of_unit}
        added: dict[Key, Values] = {(unit,): {} for unit in sorted({*listed} - {*self._of_unit})}
        sharing = {entry for entry in own if is_whole and shares(entry.events)}
        nominated = {key: entry for entry in own for key in _nominations(entry.events)}
        voided = [key for entry in own for key in _nominations(entry.void)]
        # Only a paper that has nominated before can differ in that.
        nominees = self._nominees if nominated or voided else {}
        self._of_nomination = nominated
        former += ((key, {}) for key in voided)
        plan.compare(
            stated | known | added | nominees,
            standing_ | entered | {key: {} for key in nominated},
            [*former, *(row for entry in own for row in self._former(entry))],
            self._name,
            omitted=[
                key
                for key in moved
                if (key[0], TOTAL_LINE) not in rows and (key[0] in listed or not is_whole)
            ],
            may_go=[
                *((u,) for u, e in self._of_unit.items() if e in sharing and u not in listed),
                *(nominated if self._names_nominees else ()),
            ],
            barred=self._barred,
        )
        if plan.answer == NEW:
            self.own, self._of_unit, self._of_nomination = [], {}, {}
        return {*self._of_unit}

    @property
    def planned_nominations(self) -> set[Key]:
        """Return unit and award of the nominees that stay out of the act's own form."""
        plan = self._plan
        waiting = plan.added if plan.gone & self._of_nomination.keys() else set()
        is_held = plan.corrects or plan.unanswered
        kept = plan.replaced | (waiting if is_held else set()) if self.own else set()
        return {key[1:] for key in kept if key[0] == _NOMINATED}

    def _barred(self, keys: Collection[Key]) -> str:
        """Return the way on for figures that a head has recorded and locked; else nothing."""
        for unit in sorted({key[0] for key in keys} & self._of_unit.keys()):
            lead = self._of_unit[unit].lead
            if lead.by.role not in ABOVE_THE_LOCK and self._card_of(unit).stage not in TAKES:
                return (
                    "phiếu đã khóa, nên cụm, khối không tự sửa điểm được. Nếu đã ghi nhầm tệp, nhờ "
                    f"Thường trực Hội đồng mở sự kiện số {lead.position}, chọn «Sửa sai» và bỏ cả "
                    "lần ghi, rồi gửi lại tệp này"
                )
        return ""

    def correct(self, table: MendedTable) -> None:
        """Plan the corrections. On a locked card, number and figures cannot change in one."""
        plan = self._plan
        for entry in (entry for entry in self.own if entry.events and plan.corrects):
            if entry.head in plan.changed:
                patch = partial(self._with_heading, entry)
                plan.acts.append(correction(plan, entry, ACT, partial(_patched, entry, patch)))
            keys = [k for k in plan.changed | plan.dropped if self._of_unit.get(k[0]) is entry]
            if keys:
                patch = partial(with_lines, plan, entry, table, sorted(keys))
                plan.acts.append(correction(plan, entry, ACT, partial(_patched, entry, patch)))
            if any(self._of_nomination.get(key) is entry for key in plan.dropped):
                patch = partial(_patched, entry, self._with_nominees)
                plan.acts.append(correction(plan, entry, ACT, patch))

    def _with_nominees(self, known: Known) -> None:
        """Take the dropped nominations out of a request, and put the added ones in."""
        plan, rows = self._plan, {row["unit"]: row for row in known["table"]}
        for _, unit, level in sorted(plan.added & self._nominees.keys()):
            row = rows.setdefault(unit, {"unit": unit})
            row["nominated"] = (*row.get("nominated", ()), level)
        for unit, row in rows.items():
            levels = row.get("nominated") or ()
            row["nominated"] = tuple(n for n in levels if (_NOMINATED, unit, n) not in plan.dropped)
        known["table"] = [row for row in rows.values() if any(row[n] for n in row if n != "unit")]

    @property
    def _roll(self) -> Values:
        """Return who was absent and who chaired, as far as the file states it."""
        absent = self._named(self._names.keys() - self._came) if self._came else None
        return {_ABSENT: absent, _CHAIR: self._names.get(self._chair or "")}

    def _roll_of(self, events: Sequence[AnyRecorded]) -> Values:
        for e in (r.facts for r in events if isinstance(r.facts, MeetingHeld)):
            roll = {"present": self._named(self._names.keys() - {*e.present})}
            roll["chair"] = self._names.get(e.chair, e.chair)
            roll |= dict.fromkeys(e.stand_ins, UNSTATED)
            return {_ABSENT: roll["present"], _CHAIR: roll["chair"]}
        return {}

    def _named(self, units: Collection[str]) -> str:
        return ", ".join(name for unit, name in self._names.items() if unit in units) or "không ai"

    def _with_heading(self, entry: PaperEntry, known: Known) -> None:
        with_heading(self._plan, entry, known)
        rows = {row["unit"]: row for row in known["table"]}
        for at in _AT & {name for row in rows.values() for name in row}:
            for unit in self._names:
                row = rows.setdefault(unit, {"unit": unit})
                row.update({at: unit in self._came or None, _ASSUMED: None} if self._came else {})
                row.update({"chaired": unit == self._chair or None} if self._chair else {})
        known["table"] = [row for row in rows.values() if any(row[n] for n in row if n != "unit")]

    def _name(self, key: Key) -> str:
        if key[0] == HEAD:
            return "Văn bản"
        if key[0] == _NOMINATED:
            return f"{self._names[key[1]]}, suy tôn {self._award_name(key[2])}"
        line = (f", {'tổng điểm' if code == TOTAL_LINE else code}" for code in key[1:])
        return self._names[key[0]] + "".join(line)

    def _rows(self, entry: PaperEntry) -> dict[Key, Values]:
        """Return the lines and totals of the cards whose review an entry left complete."""
        rows, last = dict[Key, Values](), {r.stream: r for r in entry.events}
        reasons = {key: row.get(_REASON) for key, row in self._moves(entry.events)}
        sent = {r.stream for r in entry.events if is_self_score(r)}
        for unit, stream in ((u, s) for u, s in self._streams.items() if s in last):
            past = [r for r in standing(self._histories[stream]) if r.order <= last[stream].order]
            card = Scorecard.folded(stream, past)
            if card.stage in _UNFINISHED or not card.leaves:
                continue
            rows[unit, TOTAL_LINE] = {_POINTS: card.sum(Layer.AGREED)[0]}
            for code, group in self._groups_of(unit).items():
                card = card.knowing(code, group.covers if {*group.covers} <= {*card.leaves} else ())
            for code in (*card.leaves, *card.groups):
                if (figure := card.figure(code, Layer.AGREED)) is None or (unit, code) in rows:
                    continue
                own = card.own.get(code) if stream in sent else None
                rows[unit, code] = {_POINTS: figure, _REASON: reasons.get((unit, code)), _OWN: own}
        return rows

    def _moves(self, events: Sequence[AnyRecorded]) -> Iterator[tuple[Key, Values]]:
        for r in (r for r in events if isinstance(r.facts, _MOVES)):
            key = Scorecard.part(r.stream, "unit"), r.facts.criterion
            yield key, {_POINTS: r.facts.after, _REASON: vars(r.facts).get("reason")}

    def _former(self, entry: PaperEntry) -> Iterator[tuple[Key, Values]]:
        """Yield the lines and totals as they were before each correction."""
        versions = dict[tuple[object, Key], Values]()
        for r in (r for r in entry.void if Scorecard.owns(r.stream)):
            unit = Scorecard.part(r.stream, "unit")
            if isinstance(r.facts, SelfScoreSubmitted) and r.facts.entered_by:
                lines = lines_set(r.facts)
                versions |= {(r.act, (unit, n.criterion)): {_POINTS: n.after} for n in lines}
            versions |= {(r.act, key): row for key, row in self._moves([r])}
            if r.facts.settles or isinstance(r.facts, ReviewCompleted):
                versions[r.act, (unit, TOTAL_LINE)] = {_POINTS: r.facts.total}
        yield from ((key, row) for (_, key), row in versions.items())
        for r in (r for r in entry.events if r.corrects and not r.corrects.replaced):
            before = vars(r.facts).get("before")
            yield from (
                (key, {_POINTS: before}) for key, _ in self._moves([r]) if before is not None
            )


def _is_review_entry(entry: PaperEntry) -> bool:
    """Return whether the command for a cluster's table can have recorded this entry."""
    events = [event for event in entry.events or entry.void if isinstance(event.facts, _STEPS)]
    return bool(events) and ACTIONS[ACT] in acts_that_record(events)


def _nominations(events: Sequence[AnyRecorded]) -> Iterator[Key]:
    for r in (r for r in events if isinstance(r.facts, AwardNominated)):
        yield _NOMINATED, Award.part(r.stream, "unit"), r.facts.level


def row_of(line: ReadLine, own: ReadLine | None = None) -> Values:
    """Return a line of a file as a row; `own` is the self-score that the file repeats."""
    return {_POINTS: line.figure, _REASON: line.note or None, _OWN: own.figure if own else None}


def kind_of(entry: PaperEntry) -> str:
    """Return the meeting whose minutes an entry is; empty for a mere review."""
    held = {r.facts.kind for r in entry.events if isinstance(r.facts, MeetingHeld)}
    if MeetingKind.YEAREND in held:
        return "tong-ket"
    return "thong-nhat" if held or any(type(r.facts) is ScoresAgreed for r in entry.events) else ""


def _patched(entry: PaperEntry, patch: Callable[[Known], None], known: Known) -> None:
    """Patch a table's request, after giving each line its own papers and the figure that it saw."""
    paper = paper_of(entry.lead)
    for line in known["lines"]:
        cited = line["documents"] or known["documents"]
        is_plain = paper and all(same_paper(one, paper) for one in cited)
        line |= {"documents": () if is_plain else cited, "seen": line["before"]}
    known["documents"] = () if known["source"] or not paper else (paper,)
    for row in (row for steps in known["table"] for row in steps.get("reprimands", ())):
        row["seen"] = None if row["points"] is None else row["before"]
    patch(known)
