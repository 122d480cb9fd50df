"""Fill in a ballot, proposals or decisions on awards from the list in their paper."""

from collections.abc import Callable, Iterator, Mapping
from functools import partial

from ledger.aggregates.season import Season
from ledger.desk.drafts.forms import Typed, with_values
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.form_fields import GIVEN, Filled
from ledger.desk.forms.unproposed import with_reasons_moved
from ledger.importing.documents.filled_form import KINDS, FileDifference, FileKind, FilledForm
from ledger.importing.documents.minutes.council_minutes import RULING, attendance_in, is_minutes
from ledger.importing.documents.plan import HEAD, FilePlan
from ledger.importing.documents.resent import decisions
from ledger.importing.documents.yearly_awards import ask_which_stands, is_early, of_the_year
from ledger.kernel import patterns as re
from ledger.tables.cells import words
from ledger.tables.files.sheets import Sheet
from ledger.tables.headings import plain
from ledger.tables.paper_head import paper_head
from ledger.tables.proposals import (
    COLUMNS,
    Proposal,
    ProposalList,
    name_prose_grants,
    proposals_in,
    settle_awards,
)
from ledger.tables.prose_lists.prose_names import names_in_row
from ledger.tables.table import TableReading
from ledger.text.names import unit_named

BALLOT, ACT, DECISION = "award.record-ballot", "award.propose-all", "award.decide-all"
_SENTENCE_ENDS = re.compile(r";\s+|(?<!\bTP)(?<!\b\w)\.\s+(?=[^a-z])|(?<=\d)\.\s+(?=\D)")
_NOT_PROPOSED = re.compile(
    r"(?i)(?:[-+] |\w\) )?(?:hội đồng )?(?:thống nhất |nhất trí )?(?:không|chưa) đề nghị "
    r"(?:(?:xét )?(?:tặng|khen thưởng) (?:.{0,80}?\b(?:cho|đối với) )?|đối với )?"
    r"(?P<whom>.{1,300}?),? (?:do|vì|lý do:?) (?P<reason>.+)"
)


def has_rulings(sheet: Sheet) -> bool:
    """Tell whether a sheet is the council's minutes or conclusions, and speaks of disagreements."""
    cells = (plain(words(cell)) for row in sheet.rows for cell in row.cells or ())
    return is_minutes(paper_head(sheet)) and any(map(RULING.search, cells))


def _read(
    table: TableReading,
    choices: Choices,
    meant: Callable[[ProposalList], list[Proposal]] = lambda read: read.proposals,
) -> tuple[ProposalList, list[Proposal]]:
    """Return what a file has, and of the rows that are `meant` each award of a unit once."""
    settle_awards(table)
    table.name_ignored()
    names = choices.named_in_season(*choices.names("unit"))
    read = proposals_in(table, names, choices.names("award"), [*choices.names("body").values()])
    name_prose_grants(table, read, names, choices.names("award"))
    rows = meant(read)
    listed = list({(one.unit, one.level): one for one in rows}.values())
    if twice := [str(one.line) for one in rows if one not in listed]:
        table.remarks.append(f"bỏ qua dòng {', '.join(twice)}: đề nghị này được ghi lại ở dưới")
    return read, listed


def _told(
    form: FilledForm, read: ProposalList, listed: list[Proposal], new: list[Proposal], what: str
) -> FilledForm:
    """Return a form that says what is left out of it; `what` is the ledger's word for a row."""
    if same := len(listed) - len(new):
        form.read.append(f"{same} đơn vị sổ đã có đúng {what} này, không ghi lại")
    if read.left_out:
        form.read.append(f"cá nhân không ghi vào sổ này: {', '.join(read.left_out)}")
    form.is_empty = not new
    form.is_known = bool(listed) and not new and not read.faults
    return form


def _not_proposed(table: TableReading, units: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield each unit that a sentence of the paper declines to propose, with the reason."""
    cells = (c for sheet in table.sheets.visible for row in sheet.rows for c in row.cells or ())
    for text in (" ".join(words(cell).split()) for cell in cells):
        for said in filter(None, map(_NOT_PROPOSED.fullmatch, _SENTENCE_ENDS.split(text))):
            named = (unit_named(n, units, whole=True) for n in names_in_row(said["whom"]).bodies)
            yield from ((unit, said["reason"].rstrip("./;")) for unit in named if unit)


def fill(
    table: TableReading, choices: Choices, typed: Typed, plan: FilePlan | None = None
) -> FilledForm:
    """Return the form of many proposals with the units in a file, without those known already."""
    read, listed = _read(table, choices)
    names, proposed = choices.named_in_season(*choices.names("unit")), choices.proposed_levels
    form = FilledForm(typed)
    awards = choices.names("award")
    if any(one.in_favour is not None for one in listed):
        table.remarks.append("số phiếu trong tệp không đưa vào phiếu này")
    new = [one for one in listed if one.level not in proposed.get(one.unit, ())]
    if plan:
        keys = [(one.unit, one.level) for one in listed]
        taken = decisions.compare_proposals(plan, choices, keys, is_whole=not table.faults)
        corrected = [one for one in new if (one.unit, one.level) not in taken]
        listed, new = ([one for one in rows if one not in corrected] for rows in (listed, new))
    reasons, present = [], Filled(typed)
    rows = {present.value(f"lines.{n}.unit"): n for n in present.rows("lines")}
    free = max(rows.values()) + 1
    fields: dict[str, str] = {}
    for n, one in enumerate(new):
        row = f"lines.{rows.pop(one.unit, free + n)}."
        given = {GIVEN: "unit about", "unit": one.unit, "about": "", "level": one.level}
        fields |= {f"{row}{part}": value for part, value in given.items()}
        titles = choices.rules.titles
        before = [level for level in proposed.get(one.unit, ()) if level not in titles]
        if before and one.level not in titles:
            was = ", ".join(awards.get(level, level) for level in before)
            form.sent.append(FileDifference(names[one.unit], was, awards[one.level]))
            reasons.append(f"{row}reason")
    form.read.append(f"{len({one.unit for one in listed})} đơn vị được đề nghị khen thưởng")
    declined = dict(_not_proposed(table, names)) if new else {}
    for n, (unit, reason) in enumerate(declined.items(), free + len(new)):
        given = {GIVEN: "unit about", "unit": unit, "about": "", "reason": reason}
        fields |= {f"lines.{n}.{part}": value for part, value in given.items()}
        form.read.append(f"lý do không đề nghị {names[unit]}: {reason}")
    form.typed = with_values(typed, fields)
    if declined:
        form.typed = with_reasons_moved(choices.ledger, choices.season, form.typed)
    form.reason_in = reasons
    return _told(form, read, listed, new, "đề nghị")


def fill_ballot(table: TableReading, choices: Choices, typed: Typed) -> FilledForm:
    """Return the form of the council's ballot on one award; a file with more waits for the next."""
    read, listed = _read(table, choices)
    new = [one for one in listed if not choices.has_ballot(one.unit, one.level, one.in_favour)]
    form = FilledForm([field for field in typed if not field[0].startswith("results.")])
    if any(has_rulings(part.sheet) for part in table.parts):
        form.doubts.append("biên bản còn nói về kiến nghị; phiếu này chỉ ghi số phiếu khen thưởng")
    if not new:
        return _told(form, read, listed, new, "số phiếu")
    fields = {"level": new[0].level}
    counted = [one for one in new if one.level == new[0].level]
    for n, one in enumerate(counted):
        votes = "" if one.in_favour is None else str(one.in_favour)
        row = {GIVEN: "unit", "unit": one.unit, "in_favour": votes}
        fields |= {f"results.{n}.{part}": value for part, value in row.items()}
    form.read.append(f"{len(counted)} đơn vị được bỏ phiếu {choices.names('award')[new[0].level]}")
    above = (line for part in table.parts for line in paper_head(part.sheet, part.header).lines)
    voters = {one.voters for one in counted if one.voters}
    if came := attendance_in(above):
        fields |= came
        form.read.append(f"có mặt {came['present']} trên {came['members']} thành viên")
    elif len(voters) == 1 and not dict(typed).get("members"):
        fields["members"] = str(*voters)
        form.doubts.append(f"lấy số sau dấu «/», {fields['members']}, làm tổng số thành viên")
    form.waits = counted != new
    if form.waits:
        form.read.append("các mức khen thưởng khác: ghi xong mức này, hãy mở lại tệp")
    form.typed = with_values(form.typed, fields)
    return _told(form, read, listed, new, "số phiếu")


def fill_decision(
    table: TableReading, choices: Choices, typed: Typed, plan: FilePlan | None = None
) -> FilledForm:
    """Return the form of many decisions, in which the year's awards in a file are granted."""
    form = FilledForm(typed)
    early = partial(is_early, plan.ledger.state(Season, choices.season) if plan else None)
    day = plan.day if plan and early(plan.day) else None
    read, listed = _read(table, choices, lambda read: of_the_year(table, form, read, choices, day))
    units, same = {one.unit for one in listed}, list[Proposal]()
    if plan:
        keys = [(one.unit, one.level) for one in listed]
        is_whole = not (table.faults or form.leaves_out)
        taken, held = decisions.compare(plan, choices, keys, is_whole=is_whole, is_early=early)
        if not plan.unanswered:
            ask_which_stands(table, form, plan, choices, held)
        if plan.has_rows and not any(key[0] == HEAD for key in plan.changed):
            same = [one for one in listed if (one.unit, one.level) in plan.same]
        if same and not plan.paper:
            says = "nếu tệp là quyết định khác thì ghi số của nó ở đầu tệp, rồi gửi lại"
            form.leave_out(f"{len(same)} dòng sổ đã có, không ghi lại; {says}")
            same = []
        plan.is_unfinished |= any(not choices.is_granted(*key) for key in taken)
        listed = [o for o in listed if (o.unit, o.level) in taken and not plan.goes_on]
    new = [one for one in listed if not choices.is_granted(one.unit, one.level)]
    present = Filled(typed)
    fields: dict[str, str] = {}
    rows = {
        (present.value(f"lines.{n}.unit"), present.value(f"lines.{n}.level")): n
        for n in present.rows("lines")
    }
    for n, one in enumerate(new, max(rows.values()) + 1):
        row = {GIVEN: "unit about level", "unit": one.unit, "outcome": "GRANTED"}
        row |= {"about": one.level, "level": one.level}
        at = rows.get((one.unit, one.level), n)
        fields |= {f"lines.{at}.{part}": value for part, value in row.items()}
    form.typed = with_values(typed, fields)
    form.read[:0] = [f"{len(units)} đơn vị được tặng"] if units else []
    form.doubts += _in_place_of_proposed(new, read.proposals, choices)
    _told(form, read, [*same, *new], new, "quyết định")
    form.is_known = bool(read.proposals) and not new and not read.faults
    return form


def _in_place_of_proposed(
    new: list[Proposal], listed: list[Proposal], choices: Choices
) -> Iterator[str]:
    """Yield the awards that go to a unit without a proposal, while a proposed unit is left out."""
    proposed, names = choices.proposed_levels, choices.named_in_season(*choices.names("unit"))
    waiting = proposed.keys() - {one.unit for one in listed}
    for level, award in choices.names("award").items():
        added = [names[o.unit] for o in new if o.level == level and o.unit not in proposed]
        left = [
            u for u in sorted(waiting) if level in proposed[u] and not choices.is_granted(u, level)
        ]
        if added and left:
            yield (
                f"{award}: tệp tặng cho {', '.join(added)}, mà sổ không có đề nghị; "
                f"lần này không ghi cho {', '.join(names.get(u, u) for u in left)}, đã được đề nghị"
            )


KINDS[BALLOT] = FileKind(BALLOT, "kết quả bỏ phiếu", COLUMNS, fill_ballot)
KINDS[ACT] = FileKind(ACT, "đề nghị khen thưởng", COLUMNS, fill, is_planned=True)
KINDS[DECISION] = FileKind(
    DECISION, "quyết định khen thưởng", COLUMNS, fill_decision, is_planned=True
)
