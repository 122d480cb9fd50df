"""Read attendance (thành phần dự họp), the chair and nominations from a cluster's minutes.

`read_attendance` parses sentences such as «Có mặt 02/03 đơn vị, vắng: Thôn Trung» (2 of 3 units
present, Thôn Trung absent). `meeting_rows` uses the result as the default answer to one
question per unit, and turns the answers into form fields. An answer is `YES` (present), `NO`
(absent), `_UNSTATED`, `_UNCLEAR`, or the nominated awards, each as «+CODE».

The text is cut into clauses at labels that mean «present», «absent» and «chair», and each clause is
searched for unit names and a count. A cluster is a group of units; it agrees their scores at a
preparatory meeting (họp trù bị) and nominates (suy tôn) at its year-end conference. `form.read` and
`form.doubts` are the notes and the warnings on the import's preview page.
"""

from collections.abc import Callable, Collection, Mapping, Sequence
from functools import partial
from typing import NamedTuple

from ledger.aggregates.meeting.terms import NO_ATTENDANCE
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.form_fields import FormField
from ledger.importing.documents.filled_form import DEFAULTED_PREFIX, FilledForm
from ledger.importing.documents.minutes.nominees import Nominee, nominees_in, paragraphs_of
from ledger.importing.documents.stated_days import heads_of
from ledger.kernel import patterns as re
from ledger.kernel.values import printed_day
from ledger.rulebook.quorum import share_missed
from ledger.rulebook.steps import has_meeting
from ledger.tables.choice_questions import NO, YES, choose
from ledger.tables.faults import FileFault
from ledger.tables.headings import normalised_text
from ledger.tables.table import TableReading
from ledger.text.names import near_names, units_mentioned

MeetingRows = dict[str, dict[str, str]]
"""The form fields for attendance, chair and nominations, by unit code."""
IN_PROSE = "in_prose"
"""A marker, not a form field: the row's nomination is stated in the text of the minutes."""
_UNSTATED, _UNCLEAR = "khong-ghi", "chua-ro"
_MIN_CLAUSE_LENGTH = 4
_MAX_RADIO_OPTIONS = 3
"""The most options, besides «không ghi», shown as radio buttons rather than a drop-down list."""
_AGREED = re.compile(r"(?<!chua )(?<!khong )\bthong nhat (?:\w+ ){0,5}diem\b|\bdiem thong nhat\b")
_PREPARED = re.compile(r"(?<!khong )\bhop tru bi\b")
_LABEL = re.compile(
    r"(?i)\b(?:(?P<absent>vắng(?: mặt)?(?: (?:không )?có (?:lý do|phép))?)"
    r"|(?P<present>có mặt|thành phần(?: tham dự| tham gia| dự họp| dự| cuộc họp| hội nghị)?"
    r"|tham dự|dự họp)|(?P<chair>chủ (?:trì|tọa|toạ)(?: cuộc họp| hội nghị)?)|thư ký)"
    r"(?:(?: gồm(?: có)?)? ?:| gồm\b| của\b|(?= \d| đủ| đầy đủ))"
)
_CHAIRED_BY = re.compile(r"(?i)\bdo ([^.;\n]{1,200}?) chủ trì")
_NEXT_ITEM = re.compile(r"(?i)[.;]?\n[-+•–] ?(?!.*(?:\d điểm|suy tôn|đề nghị|nhất trí))")
"""The start of a bullet that continues a list, unless it is about points or nominations."""
_END = re.compile(r"\.(?:\s|$)|\n")
# A number of units (not of persons) at the start of a clause, as in «02/03» or «5 đơn vị».
_COUNT = re.compile(
    r"(?i)^\W*(?:(?:có|đầy|đủ|đại diện(?= \d+ ?/)) )*(\d{1,3})"
    r"(?: ?(?:/|trên) ?\d{1,3}|(?= đơn vị| thành viên|\W*$| ?\())"
    r"(?![\d/]| (?:đại biểu|đồng chí|đ/c|người))"
)
_MEMBER_COUNT = re.compile(r"(?i)\b(?:có mặt|tham dự|dự họp)\W+\d{1,3} ?/ ?(\d{1,3}) đơn vị")
_EVERYBODY = re.compile(r"(?i)^\W*(?:đầy )?đủ\b|\b(?:tất cả|toàn thể|toàn bộ)\b")
_NOBODY = re.compile(r"(?i)\W*(?:không(?: có| ai)?(?: đơn vị nào)?|0+)\W*")
# Collective phrases such as «the units» or «in the cluster»: the list does not name everybody.
_UNNAMED = re.compile(r"(?i)\bcác (?:cơ quan|đơn vị|thành viên)|\b(?:trong|thuộc) (?:cụm|khối)")
_AWAY = re.compile(r"(?i)\bvắng\b|\bkhông (?:tham )?dự\b")
# Uses of «vắng» (absent) that report no absence: «nobody absent», «points off for absence».
_NONE_AWAY = re.compile(
    r"(?i)\b(?:không (?:có )?(?:ai |đơn vị nào |thành viên nào )?|(?:trừ|điểm) (?:do|vì) )vắng\b"
)
_EXCEPT = re.compile(r"(?i)\b(?:trừ|thiếu)\b")
_OTHER_TOPIC = re.compile(r"(?i)điểm|suy tôn|đề nghị|nhất trí|chủ trì|nội dung")
"""Words that mark a sentence as another topic, not a continuation of an attendance list."""
_AND = re.compile(r"[,;]| và ")


class StatedAttendance(NamedTuple):
    """What minutes say of a meeting; `present_count` is how many units came, None if unstated."""

    absent: frozenset[str] = frozenset()
    present_count: int | None = None
    chair: str | None = None
    is_unclear: bool = False
    """Whether the minutes mention attendance, but it is unclear which units came."""


def read_attendance(lines: Sequence[str], units: Mapping[str, str]) -> StatedAttendance:
    """Return the attendance and the chair that the first lines of some minutes state.

    >>> units = {"A": "Thôn Đông", "B": "Thôn Đoài", "C": "Thôn Trung"}
    >>> read_attendance(["Có mặt 02/03 đơn vị, vắng: Thôn Trung. Chủ trì: Trưởng thôn Đoài"], units)
    StatedAttendance(absent=frozenset({'C'}), present_count=2, chair='B', is_unclear=False)
    """
    text = _NEXT_ITEM.sub("; ", "\n".join(lines))
    clauses, is_incomplete = _clauses(text, units)
    chairs, absent, came = (
        units_mentioned("; ".join(clauses[part]), units) for part in ("chair", "absent", "present")
    )
    counts = [int(match[1]) for clause in clauses["present"] if (match := _COUNT.match(clause))]
    chair = min(chairs) if len(chairs) == 1 else None
    absent_counts = [_absent_count(clause) for clause in clauses["absent"]]
    if absent_counts and None not in absent_counts:
        counts.append(len(units) - sum(filter(None, absent_counts)))
    present_text = "; ".join(clauses["present"])
    is_unclear = None in absent_counts and not absent  # absences, neither counted nor named
    if is_incomplete or _EXCEPT.search(present_text):
        return StatedAttendance(
            present_count=min(counts, default=None), chair=chair, is_unclear=True
        )
    if not (counts or absent) and (
        came == {*units} or any(map(_EVERYBODY.search, clauses["present"]))
    ):
        counts = [len(units)]
    elif came and not absent and not _UNNAMED.search(present_text):
        # Whoever a list of those present omits was absent, if all of the list could be read.
        items = filter(str.strip, _AND.split(present_text))
        is_whole = len(came) in counts if counts else all(units_mentioned(i, units) for i in items)
        if is_whole:
            absent = units.keys() - came
            if not counts:  # unless a count confirms the list, the chair is taken as present
                absent -= chairs
        is_unclear |= not (is_whole or counts)
    return StatedAttendance(
        absent=frozenset(absent),
        present_count=min(counts, default=len(units) - len(absent) if absent else None),
        chair=chair,
        is_unclear=is_unclear or len({*counts}) > 1,  # the counts may contradict each other
    )


def _absent_count(clause: str) -> int | None:
    """Return how many units a clause on absences counts; None if it gives no number."""
    if _NOBODY.fullmatch(clause):
        return 0
    match = _COUNT.match(clause)
    return int(match[1]) if match else None


def members_at(table: TableReading, choices: Choices) -> Mapping[str, str]:
    """Return the units that were in the cluster on the day of a paper."""
    days = (head.day or printed_day(head.document) for head in heads_of(table))
    return choices.members_on(next(filter(None, days), None))


def _accept_former(table: TableReading, form: FilledForm, former: Mapping[str, str]) -> None:
    """Accept an answer that a former member was absent. Only scripts give it; no page asks."""
    for unit, name in former.items():
        if f"{DEFAULTED_PREFIX}hop-{unit}" in dict(table.answers.chosen):
            form.ask(table, f"hop-{unit}", name, dict.fromkeys((NO, _UNSTATED), "Đã rời cụm, khối"))


def _clauses(text: str, units: Mapping[str, str]) -> tuple[dict[str | None, list[str]], bool]:
    """Return the text after each label («absent», «present», «chair»), grouped by label.

    The second result is true if the text says more about attendance than these clauses hold.
    """
    clauses: dict[str | None, list[str]] = {"absent": [], "present": [], None: []}
    clauses["chair"] = _CHAIRED_BY.findall(text)
    labels = [*_LABEL.finditer(text)]
    is_incomplete = bool(_AWAY.search(_LABEL.sub("", _NONE_AWAY.sub("", text))))
    for label, end in zip(labels, [*(m.start() for m in labels[1:]), None], strict=False):
        clause, *rest = _END.split(text[label.end() : end])
        if clause := clause.strip(" ,;(-"):
            clauses[label.lastgroup].append(clause)
        if label.lastgroup in {"absent", "present"}:  # a list may go on in the next line
            following = next((part for part in rest if len(part.strip()) >= _MIN_CLAUSE_LENGTH), "")
            is_incomplete |= bool(units_mentioned(following, units)) and not _OTHER_TOPIC.search(
                following
            )
    return clauses, is_incomplete


def states_agreement(table: TableReading, choices: Choices) -> bool:
    """Return whether minutes say that their own meeting agreed scores, and it had a quorum."""
    lines = [line for head in heads_of(table) for line in head.lines]
    names = members_at(table, choices)
    roll = read_attendance(lines, names)
    plain_lines = [*map(normalised_text, lines)]
    came = roll.present_count or len(names) - len(roll.absent)
    is_quorate = share_missed(came, len(names), choices.rules, council=False) is None
    is_earlier = any(_PREPARED.search(line) for line in plain_lines)
    return is_quorate and not is_earlier and any(map(_AGREED.search, plain_lines))


def _member_count_doubts(lines: Sequence[str], members: int) -> list[str]:
    """Return a doubt if minutes count another number of members, as in «có mặt 06/08 đơn vị»."""
    counts = {*map(int, _MEMBER_COUNT.findall(" ".join(lines)))} - {members}
    return [f"biên bản ghi có {count} đơn vị, sổ có {members}" for count in sorted(counts)]


def _read_nominees(
    table: TableReading, form: FilledForm, names: Mapping[str, str], awards: Mapping[str, str]
) -> tuple[dict[str, list[Nominee]], dict[str, list[str]]]:
    """Return the nominees found in the text, and the award codes resolved by asking, both by unit.

    The user is asked which unit is meant by each name that matches no member.
    """
    preview = table.answers.preview
    paragraphs = paragraphs_of(preview.sheets.values() if preview else table.sheets.sheets)
    nominees: dict[str, list[Nominee]] = {}
    chosen_awards: dict[str, list[str]] = {}
    for listing in nominees_in(paragraphs, names, awards):
        read_names = [*dict.fromkeys(nominee.name for nominee in listing.nominees)]
        if listing.count not in {None, len(read_names)}:
            says = f"biên bản ghi {listing.count} đơn vị được suy tôn «{listing.award}»"
            form.doubts.append(f"{says}, sổ đọc được {len(read_names)}")
        for nominee in listing.nominees:
            if nominee.unit:
                nominees.setdefault(nominee.unit, []).append(nominee)
                continue
            fault = FileFault(table.file, 0, "", f"biên bản ghi «{nominee.says}»")
            near = dict(near_names(nominee.name, names)) | {**names}
            question = f"«{nominee.name}» được suy tôn là đơn vị nào?"
            unit = choose(table, fault, question, near | {NO: "không phải đơn vị nào ở đây"})
            if unit == NO:
                form.read.append(f"không ghi suy tôn «{nominee.name}»")
            elif unit and nominee.level:
                chosen_awards.setdefault(unit, []).append(nominee.level)
            elif unit:
                form.doubts.append(f"chưa rõ {names[unit]} được suy tôn gì; hãy chọn ở dưới")
    return nominees, chosen_awards


def _ask_about_unit(
    ask: Callable[..., str],
    options: Mapping[str, str],
    awards: Mapping[str, str],
    nominees: Sequence[Nominee],
    *,
    is_absent: bool,
) -> str:
    """Ask whether a unit came, and for what it is nominated; the prose presets the answer."""
    levels = [code for code in awards if any(nominee.level == code for nominee in nominees)]
    first = "".join(f"+{code}" for code in levels) or (NO if is_absent else "")
    extra_options = {}
    if not levels and any(nominee.is_for_award for nominee in nominees):
        first, extra_options = _UNCLEAR, {_UNCLEAR: "Chưa rõ được suy tôn gì; hãy chọn"}
    elif len(levels) > 1:
        extra_options = {first: f"Được suy tôn: {' và '.join(map(awards.__getitem__, levels))}"}
    hint = " ".join(dict.fromkeys(f"Biên bản ghi «{nominee.says}»." for nominee in nominees))
    return ask({**extra_options, **options}, first=first, hint=hint)


def _nomination(
    form: FilledForm, name: str, levels: Mapping[str, str], *, is_told: bool
) -> dict[str, str]:
    """Add a preview note on a unit's nominations, and return their form fields.

    `is_told` is whether the text of the minutes names the unit as a nominee.
    """
    if levels or is_told:
        award_names = ", ".join(levels.values()) or "không ghi, dù biên bản có nêu"
        form.read.append(f"suy tôn {name}: {award_names}")
    row = {"nominated": "\n".join(levels), IN_PROSE: "1" if is_told and levels else ""}
    return {part: value for part, value in row.items() if value}


def _ask_for_chair(
    table: TableReading, form: FilledForm, names: Mapping[str, str], roll: StatedAttendance
) -> str:
    chairs = {_UNSTATED: "Biên bản không ghi", **names}
    return form.ask(table, "chu-tri", "Đơn vị chủ trì", chairs, "select", first=roll.chair or "")


def _group_questions(
    form: FilledForm, first: int, *, has_nominees: bool, meets: bool, is_shown: bool
) -> None:
    """Replace the form's questions from index `first` on with one field that holds them all."""
    verb = "xem lại" if has_nominees else "chọn"
    label = f"Theo phần lời của biên bản, hãy {verb} ai được suy tôn"
    label += ", ai vắng" if meets else ""
    parts = tuple(form.defaults[first:])
    form.defaults[first:] = [
        FormField("minutes", "fold" if is_shown else "preset", label, parts=parts)
    ]


def _unit_options(
    awards: Mapping[str, str], *, meets: bool, is_read: bool
) -> tuple[str, dict[str, str]]:
    """Return the kind of field and the answers for the question about each unit."""
    options = {YES: "Dự họp", NO: "Vắng"} if meets else {YES: "Chưa ghi suy tôn"}
    options |= {f"+{code}": f"Được suy tôn: {name}" for code, name in awards.items()}
    kind = "select" if len(options) > _MAX_RADIO_OPTIONS else "radio"
    return kind, ({_UNSTATED: "Biên bản không ghi"} if meets and not is_read else {}) | options


def _attendance_rows(
    names: Mapping[str, str], absent: set[str], chair: str | None, field: str, *, is_assumed: bool
) -> MeetingRows:
    """Return a row per unit, with `field` set unless it is absent, and the chair marked."""
    rows: MeetingRows = {unit: {} for unit in names}
    for unit, row in rows.items():
        if field and unit not in absent:
            row[field] = "1"
            if is_assumed:
                row["attendance_assumed"] = "1"
        if unit == chair:
            row["chaired"] = "1"
    return rows


def meeting_rows(
    table: TableReading,
    choices: Choices,
    form: FilledForm,
    attendance_field: str,
    *,
    is_minutes: bool,
) -> MeetingRows | None:
    """Ask who came, who chaired and who is nominated; return the fields of each unit's row.

    `attendance_field` is the field that marks a unit as present; empty if no meeting is recorded.
    Return None if the user must first say which units were absent, or which award is meant.
    """
    rules = choices.rules
    names = members_at(table, choices)
    first_question = len(form.defaults)
    has_conference = has_meeting(rules, "YEAREND")
    holds_meetings = has_conference or has_meeting(rules, "PREPARATORY")
    awards = choices.names("requestable-award") if has_conference or rules.scoring.agreed else {}
    if not (holds_meetings or awards):
        return {}
    lines = [line for head in heads_of(table) for line in head.lines]
    attendance = read_attendance(lines, names)
    may_nominate = (
        is_minutes and awards and (attendance_field == "at_conference" or not has_conference)
    )
    nominees, chosen_awards = (
        _read_nominees(table, form, names, awards) if may_nominate else ({}, {})
    )
    is_attendance_known = (
        attendance.present_count == len(names) - len(attendance.absent)
        and not attendance.is_unclear
    )
    kind, options = _unit_options(awards, meets=holds_meetings, is_read=is_attendance_known)
    stated_absent = attendance.absent if holds_meetings else ()
    answers = {}
    for unit, name in names.items():
        ask = partial(form.ask, table, f"hop-{unit}", name, kind=kind)
        answers[unit] = _ask_about_unit(
            ask, options, awards, nominees.get(unit, ()), is_absent=unit in stated_absent
        )
    questions = form.defaults[first_question:]
    former = {unit: name for unit, name in choices.names_of_units.items() if unit not in names}
    _accept_former(table, form, former)
    chair = _ask_for_chair(table, form, names, attendance) if attendance_field else None
    absent = _absent_units(answers, stated_absent=stated_absent)
    # A nomination that was only read does not say that its unit came.
    is_answered = _UNSTATED not in answers.values() and (
        is_attendance_known or nominees.keys() != names.keys()
    )
    # Whether the answers give another number of units present than the minutes do.
    count_differs = attendance.present_count not in {None, len(names) - len(absent)}
    must_ask_absent = (
        attendance_field
        and not is_answered
        and (count_differs or (attendance.is_unclear and not absent))
    )
    is_assumed = not (is_answered or absent or attendance.present_count)

    is_shown = is_minutes or any(answer not in {YES, _UNSTATED} for answer in answers.values())
    _group_questions(
        form, first_question, has_nominees=bool(nominees), meets=holds_meetings, is_shown=is_shown
    )
    count_note = f"biên bản ghi {attendance.present_count} trên {len(names)} đơn vị có mặt"
    if unclear := [field for field in questions if field.value == _UNCLEAR]:
        form.unanswered += unclear
        form.postpone("cuộc họp", f"chưa rõ {', '.join(f.label for f in unclear)} được suy tôn gì")
        return None
    if must_ask_absent:
        form.unanswered += [field for field in questions if field.value == _UNSTATED]
        problem = count_note if count_differs else "chưa rõ ai dự"  # "unclear who came"
        form.postpone("cuộc họp", f"{problem}; hãy chọn đơn vị vắng")
        return None
    if attendance_field:
        if count_differs:
            form.doubts.append(f"{count_note}, khác với lựa chọn")
        form.doubts += _member_count_doubts(lines, len(names))
        if is_assumed:  # the meeting is recorded, but is not taken to have had a quorum
            form.read.append(f"{NO_ATTENDANCE}: vẫn ghi cuộc họp, không coi là đã đủ số dự họp")

    rows = _attendance_rows(names, absent, chair, attendance_field, is_assumed=is_assumed)
    for unit, answer in answers.items():
        award_codes = (*_awards_in_answer(answer), *chosen_awards.get(unit, ()))
        levels = {code: awards[code] for code in award_codes}
        rows[unit] |= _nomination(form, names[unit], levels, is_told=unit in nominees)
    return {unit: row for unit, row in rows.items() if row}


def _absent_units(answers: Mapping[str, str], *, stated_absent: Collection[str]) -> set[str]:
    """Return the absent units. For a nominee, whose answer is its awards, the minutes decide."""
    return {
        unit
        for unit, answer in answers.items()
        if answer == NO or (unit in stated_absent and answer[0] == "+")
    }


def _awards_in_answer(answer: str) -> list[str]:
    """Return the award codes in an answer such as «+A+B»; other answers have none."""
    return answer.split("+")[1:]
