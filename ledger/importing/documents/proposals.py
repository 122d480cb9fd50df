"""Prefill the forms for an award ballot, proposals or decisions from a document's list.

The council votes on each award (`level`), the awards are proposed, and a decision grants them.
Rows that the ledger already has are left out of the form.

Each fill function takes the uploaded `table`, the form's `choices` (a view of the ledger) and the
fields typed so far, named like `lines.0.unit`. On the returned form, `read` summarises the file,
`doubts` are warnings, and `sent` lists differences from the ledger, whose reason goes into the
fields `reason_in`. A row's `PREFILLED_MARKER` field names its fields that the user did not type.
`plan` compares the file with what was recorded from the same document before; changed rows are
corrected through the plan, not through the form.
"""

from collections.abc import Callable, Iterator, Mapping
from functools import partial

from ledger.aggregates.season import Season
from ledger.desk.drafts.forms import Typed, with_values
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.form_fields import PREFILLED_MARKER, FormInput
from ledger.desk.forms.non_proposal_reasons import with_reasons_moved
from ledger.importing.documents.filled_form import FILE_KINDS, FileDifference, FileKind, FilledForm
from ledger.importing.documents.minutes.council_minutes import (
    RULING,
    attendance_in,
    is_council_minutes,
)
from ledger.importing.documents.plan import HEADING_KEY, FilePlan
from ledger.importing.documents.resent import decisions
from ledger.importing.documents.yearly_awards import (
    ask_which_decision_is_yearly,
    is_long_before_season_end,
    yearly_proposals,
)
from ledger.kernel import patterns as re
from ledger.tables.cells import cell_text
from ledger.tables.files.sheets import Sheet
from ledger.tables.headings import normalised_text
from ledger.tables.paper_head import paper_head
from ledger.tables.proposals import (
    COLUMNS,
    Proposal,
    ProposalList,
    choose_award_columns,
    proposals_in,
    remark_on_prose_grants,
)
from ledger.tables.prose_lists.prose_names import leading_names
from ledger.tables.table import TableReading
from ledger.text.names import unit_named

BALLOT, ACT, DECISION = "award.record-ballot", "award.propose-all", "award.decide-all"
_SENTENCE_ENDS = re.compile(r";\s+|(?<!\bTP)(?<!\b\w)\.\s+(?=[^a-z])|(?<=\d)\.\s+(?=\D)")
# A sentence of the form "the council does not propose <whom>, because <reason>".
_NOT_PROPOSED = re.compile(
    r"(?i)(?:[-+] |\w\) )?(?:hội đồng )?(?:thống nhất |nhất trí )?(?:không|chưa) đề nghị "
    r"(?:(?:xét )?(?:tặng|khen thưởng) (?:.{0,80}?\b(?:cho|đối với) )?|đối với )?"
    r"(?P<whom>.{1,300}?),? (?:do|vì|lý do:?) (?P<reason>.+)"
)


def has_rulings(sheet: Sheet) -> bool:
    """Return whether a sheet is the council's minutes or conclusions and mentions disputes."""
    cells = (normalised_text(cell_text(cell)) for row in sheet.rows for cell in row.cells or ())
    return is_council_minutes(paper_head(sheet)) and any(map(RULING.search, cells))


def _read_proposals(
    table: TableReading,
    choices: Choices,
    select: Callable[[ProposalList], list[Proposal]] = lambda read: read.proposals,
) -> tuple[ProposalList, list[Proposal]]:
    """Return a file's content, and the rows that `select` picks, one per unit and award."""
    choose_award_columns(table)
    table.report_ignored()
    names = choices.named_in_season(*choices.names("unit"))
    content = proposals_in(table, names, choices.names("award"), [*choices.names("body").values()])
    remark_on_prose_grants(table, content, names, choices.names("award"))
    rows = select(content)
    unique_rows = list({(row.unit, row.level): row for row in rows}.values())
    if twice := [str(row.line) for row in rows if row not in unique_rows]:
        table.remarks.append(f"bỏ qua dòng {', '.join(twice)}: đề nghị này được ghi lại ở dưới")
    return content, unique_rows


def _add_summary(
    form: FilledForm,
    content: ProposalList,
    file_rows: list[Proposal],
    new: list[Proposal],
    row_noun: str,
) -> FilledForm:
    """Note on the form which rows were left out, set `is_empty` and `is_known`; return it.

    `row_noun` is what the notes call a row, such as «đề nghị».
    """
    if known_count := len(file_rows) - len(new):
        form.read.append(f"{known_count} đơn vị sổ đã có đúng {row_noun} này, không ghi lại")
    if content.skipped_persons:
        form.read.append(f"cá nhân không ghi vào sổ này: {', '.join(content.skipped_persons)}")
    form.is_empty = not new
    form.is_known = bool(file_rows) and not new and not content.faults
    return form


def _declined_units(table: TableReading, units: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield each unit that a sentence of the paper declines to propose, with the reason."""
    cells = (c for sheet in table.sheets.visible for row in sheet.rows for c in row.cells or ())
    for text in (" ".join(cell_text(cell).split()) for cell in cells):
        for match in filter(None, map(_NOT_PROPOSED.fullmatch, _SENTENCE_ENDS.split(text))):
            named_units = (
                unit_named(name, units, keep_brackets=True)
                for name in leading_names(match["whom"]).bodies
            )
            yield from ((unit, match["reason"].rstrip("./;")) for unit in named_units if unit)


def fill(
    table: TableReading, choices: Choices, typed_fields: Typed, plan: FilePlan | None = None
) -> FilledForm:
    """Fill the bulk proposal form from a file, skipping the proposals already recorded."""
    content, file_rows = _read_proposals(table, choices)
    names = choices.named_in_season(*choices.names("unit"))
    proposed_levels = choices.proposed_levels
    form = FilledForm(typed_fields)
    awards = choices.names("award")
    if any(entry.in_favour is not None for entry in file_rows):
        table.remarks.append("số phiếu trong tệp không đưa vào phiếu này")
    new = [entry for entry in file_rows if entry.level not in proposed_levels.get(entry.unit, ())]
    if plan:
        keys = [(entry.unit, entry.level) for entry in file_rows]
        new_keys = decisions.compare_proposals(plan, choices, keys, is_whole=not table.faults)
        corrections = [entry for entry in new if (entry.unit, entry.level) not in new_keys]
        file_rows = [entry for entry in file_rows if entry not in corrections]
        new = [entry for entry in new if entry not in corrections]
    reasons = []
    typed_form = FormInput(typed_fields)
    rows = {
        typed_form.value(f"lines.{index}.unit"): index for index in typed_form.row_numbers("lines")
    }
    first_free_row = max(rows.values()) + 1
    fields: dict[str, str] = {}
    for index, entry in enumerate(new):
        row = f"lines.{rows.pop(entry.unit, first_free_row + index)}."
        cells = {
            PREFILLED_MARKER: "unit about",
            "unit": entry.unit,
            "about": "",
            "level": entry.level,
        }
        fields |= {f"{row}{part}": value for part, value in cells.items()}
        # Titles aside, a new proposal differs from the unit's earlier ones, and needs a reason.
        titles = choices.rules.titles
        before = [level for level in proposed_levels.get(entry.unit, ()) if level not in titles]
        if before and entry.level not in titles:
            old_awards = ", ".join(awards.get(level, level) for level in before)
            form.sent.append(FileDifference(names[entry.unit], old_awards, awards[entry.level]))
            reasons.append(f"{row}reason")
    form.read.append(f"{len({entry.unit for entry in file_rows})} đơn vị được đề nghị khen thưởng")
    refusals = dict(_declined_units(table, names)) if new else {}
    for index, (unit, reason) in enumerate(refusals.items(), first_free_row + len(new)):
        cells = {PREFILLED_MARKER: "unit about", "unit": unit, "about": "", "reason": reason}
        fields |= {f"lines.{index}.{part}": value for part, value in cells.items()}
        form.read.append(f"lý do không đề nghị {names[unit]}: {reason}")
    form.typed = with_values(typed_fields, fields)
    if refusals:
        form.typed = with_reasons_moved(choices.ledger, choices.season, form.typed)
    form.reason_in = reasons
    return _add_summary(form, content, file_rows, new, "đề nghị")


def fill_ballot(table: TableReading, choices: Choices, typed_fields: Typed) -> FilledForm:
    """Fill the ballot form for the first unrecorded award; other awards need another pass."""
    content, file_rows = _read_proposals(table, choices)
    new = [
        entry
        for entry in file_rows
        if not choices.has_ballot(entry.unit, entry.level, entry.in_favour)
    ]
    form = FilledForm([field for field in typed_fields if not field[0].startswith("results.")])
    if any(has_rulings(part.sheet) for part in table.parts):
        form.doubts.append("biên bản còn nói về kiến nghị; phiếu này chỉ ghi số phiếu khen thưởng")
    if not new:
        return _add_summary(form, content, file_rows, new, "số phiếu")
    fields = {"level": new[0].level}
    ballot_rows = [entry for entry in new if entry.level == new[0].level]
    for index, entry in enumerate(ballot_rows):
        votes = "" if entry.in_favour is None else str(entry.in_favour)
        row = {PREFILLED_MARKER: "unit", "unit": entry.unit, "in_favour": votes}
        fields |= {f"results.{index}.{part}": value for part, value in row.items()}
    form.read.append(
        f"{len(ballot_rows)} đơn vị được bỏ phiếu {choices.names('award')[new[0].level]}"
    )
    above = (line for part in table.parts for line in paper_head(part.sheet, part.header).lines)
    voters = {entry.voters for entry in ballot_rows if entry.voters}
    if came := attendance_in(above):
        fields |= came
        form.read.append(f"có mặt {came['present']} trên {came['members']} thành viên")
    elif len(voters) == 1 and not dict(typed_fields).get("members"):
        fields["members"] = str(*voters)
        form.doubts.append(f"lấy số sau dấu «/», {fields['members']}, làm tổng số thành viên")
    form.waits = ballot_rows != new
    if form.waits:
        form.read.append("các mức khen thưởng khác: ghi xong mức này, hãy mở lại tệp")
    form.typed = with_values(form.typed, fields)
    return _add_summary(form, content, file_rows, new, "số phiếu")


def fill_decision(
    table: TableReading, choices: Choices, typed_fields: Typed, plan: FilePlan | None = None
) -> FilledForm:
    """Fill the bulk decision form so that it grants the file's yearly awards."""
    form = FilledForm(typed_fields)
    # A decision dated long before the season's end may reward a campaign rather than the year.
    early = partial(
        is_long_before_season_end, plan.ledger.state(Season, choices.season) if plan else None
    )
    day = plan.day if plan and early(plan.day) else None
    content, file_rows = _read_proposals(
        table, choices, lambda content: yearly_proposals(table, form, content, choices, day)
    )
    units = {entry.unit for entry in file_rows}
    known_rows: list[Proposal] = []
    if plan:
        keys = [(entry.unit, entry.level) for entry in file_rows]
        is_whole = not (table.faults or form.leaves_out)
        new_keys, held_awards = decisions.compare(
            plan, choices, keys, is_whole=is_whole, is_early=early
        )
        if not plan.unanswered:
            ask_which_decision_is_yearly(table, form, plan, choices, held_awards)
        known_rows = _rows_already_recorded(plan, form, file_rows)
        plan.is_unfinished |= any(not choices.is_granted(*key) for key in new_keys)
        file_rows = [
            entry
            for entry in file_rows
            if (entry.unit, entry.level) in new_keys and not plan.has_more_to_record
        ]
    new = [entry for entry in file_rows if not choices.is_granted(entry.unit, entry.level)]
    form.typed = _with_granted_rows(typed_fields, new)
    if units:
        form.read.insert(0, f"{len(units)} đơn vị được tặng")
    form.doubts += _substitution_warnings(new, content.proposals, choices)
    _add_summary(form, content, [*known_rows, *new], new, "quyết định")
    form.is_known = bool(content.proposals) and not new and not content.faults
    return form


def _rows_already_recorded(
    plan: FilePlan, form: FilledForm, file_rows: list[Proposal]
) -> list[Proposal]:
    """Return the rows that the ledger surely has from this decision, under the same heading."""
    if not plan.has_recorded_rows or any(key[0] == HEADING_KEY for key in plan.changed):
        return []
    known_rows = [entry for entry in file_rows if (entry.unit, entry.level) in plan.unchanged]
    if known_rows and not plan.paper:  # it may be another decision: advise adding its number
        advice = "nếu tệp là quyết định khác thì ghi số của nó ở đầu tệp, rồi gửi lại"
        form.leave_out(f"{len(known_rows)} dòng sổ đã có, không ghi lại; {advice}")
        return []
    return known_rows


def _with_granted_rows(typed_fields: Typed, grants: list[Proposal]) -> Typed:
    """Return the fields with each grant in the form's row for its unit and award, or a new row."""
    typed_form = FormInput(typed_fields)
    row_indexes = {
        (typed_form.value(f"lines.{index}.unit"), typed_form.value(f"lines.{index}.level")): index
        for index in typed_form.row_numbers("lines")
    }
    fields: dict[str, str] = {}
    for free_index, grant in enumerate(grants, max(row_indexes.values()) + 1):
        row = {PREFILLED_MARKER: "unit about level", "unit": grant.unit, "outcome": "GRANTED"}
        row |= {"about": grant.level, "level": grant.level}
        index = row_indexes.get((grant.unit, grant.level), free_index)
        fields |= {f"lines.{index}.{part}": value for part, value in row.items()}
    return with_values(typed_fields, fields)


def _substitution_warnings(
    new: list[Proposal], file_rows: list[Proposal], choices: Choices
) -> Iterator[str]:
    """Yield a warning for each award that goes to an unproposed unit and omits a proposed one."""
    levels_by_unit = choices.proposed_levels
    names = choices.named_in_season(*choices.names("unit"))
    waiting = levels_by_unit.keys() - {entry.unit for entry in file_rows}
    for level, award in choices.names("award").items():
        newcomers = [
            names[row.unit] for row in new if row.level == level and row.unit not in levels_by_unit
        ]
        left = [
            unit
            for unit in sorted(waiting)
            if level in levels_by_unit[unit] and not choices.is_granted(unit, level)
        ]
        if newcomers and left:
            yield (
                f"{award}: tệp tặng cho {', '.join(newcomers)}, mà sổ không có đề nghị; "
                f"lần này không ghi cho {', '.join(names.get(unit, unit) for unit in left)}, "
                "đã được đề nghị"
            )


FILE_KINDS[BALLOT] = FileKind(BALLOT, "kết quả bỏ phiếu", COLUMNS, fill_ballot)
FILE_KINDS[ACT] = FileKind(ACT, "đề nghị khen thưởng", COLUMNS, fill, is_planned=True)
FILE_KINDS[DECISION] = FileKind(
    DECISION, "quyết định khen thưởng", COLUMNS, fill_decision, is_planned=True
)
