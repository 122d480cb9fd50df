"""Read attendance (thành phần dự họp), the chair and nominations from a cluster's minutes.

`roll_in` parses sentences such as «Có mặt 02/03 đơn vị, vắng: Thôn Trung» (2 of 3 units
present, Thôn Trung absent). `meeting_rows` uses the result as the default answer to one
question per unit, and turns the answers into form fields. An answer is `YES` (present), `NO`
(absent), `_UNSTATED`, `_UNCLEAR`, or the nominated awards, each as «+CODE».
"""

from collections.abc import Callable, Mapping, Sequence
from functools import partial
from typing import NamedTuple

from ledger.aggregates.meeting.terms import NO_ATTENDANCE
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.form_fields import FormField
from ledger.importing.documents.filled_form import DEFAULT, FilledForm
from ledger.importing.documents.minutes.nominees import Nominee, nominees_in, paragraphs_of
from ledger.importing.documents.stated_days import heads_of
from ledger.kernel import patterns as re
from ledger.kernel.values import printed_day
from ledger.rulebook.quorum import share_missed
from ledger.rulebook.steps import has_meeting
from ledger.tables.candidates import NO, YES, choose
from ledger.tables.faults import FileFault
from ledger.tables.headings import plain
from ledger.tables.table import TableReading
from ledger.text.names import near_names, units_mentioned

MeetingRows = dict[str, dict[str, str]]
"""The form fields for attendance, chair and nominations, by unit code."""
IN_PROSE = "in_prose"
"""A marker, not a form field: the row's nomination is stated in the text of the minutes."""
_UNSTATED, _UNCLEAR = "khong-ghi", "chua-ro"
_FEW = 3
"""The most options, besides «không ghi», shown as radio buttons rather than a drop-down list.

`_clauses` also uses it as the length up to which a text fragment is ignored.
"""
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
_COUNT = re.compile(
    r"(?i)^\W*(?:(?:có|đầy|đủ|đại diện(?= \d+ ?/)) )*(\d{1,3})"
    r"(?: ?(?:/|trên) ?\d{1,3}|(?= đơn vị| thành viên|\W*$| ?\())"
    r"(?![\d/]| (?:đại biểu|đồng chí|đ/c|người))"
)
_OF_ALL = re.compile(r"(?i)\b(?:có mặt|tham dự|dự họp)\W+\d{1,3} ?/ ?(\d{1,3}) đơn vị")
_EVERYBODY = re.compile(r"(?i)^\W*(?:đầy )?đủ\b|\b(?:tất cả|toàn thể|toàn bộ)\b")
_NOBODY = re.compile(r"(?i)\W*(?:không(?: có| ai)?(?: đơn vị nào)?|0+)\W*")
_UNNAMED = re.compile(r"(?i)\bcác (?:cơ quan|đơn vị|thành viên)|\b(?:trong|thuộc) (?:cụm|khối)")
_AWAY = re.compile(r"(?i)\bvắng\b|\bkhông (?:tham )?dự\b")
_NONE_AWAY = re.compile(
    r"(?i)\b(?:không (?:có )?(?:ai |đơn vị nào |thành viên nào )?|(?:trừ|điểm) (?:do|vì) )vắng\b"
)
_BUT = re.compile(r"(?i)\b(?:trừ|thiếu)\b")
_OTHER = re.compile(r"(?i)điểm|suy tôn|đề nghị|nhất trí|chủ trì|nội dung")
"""Words that mark a sentence as another topic, not a continuation of an attendance list."""
_AND = re.compile(r"[,;]| và ")


class Roll(NamedTuple):
    """What minutes say of a meeting; `came` is how many units came, None if they do not say."""

    absent: frozenset[str] = frozenset()
    came: int | None = None
    chair: str | None = None
    is_unclear: bool = False
    """Whether the minutes mention attendance, but it is unclear which units came."""


def roll_in(lines: Sequence[str], units: Mapping[str, str]) -> Roll:
    """Return the attendance and the chair that the first lines of some minutes state.

    >>> units = {"A": "Thôn Đông", "B": "Thôn Đoài", "C": "Thôn Trung"}
    >>> roll_in(["Có mặt 02/03 đơn vị, vắng: Thôn Trung. Chủ trì: Trưởng thôn Đoài"], units)
    Roll(absent=frozenset({'C'}), came=2, chair='B', is_unclear=False)
    """
    text = _NEXT_ITEM.sub("; ", "\n".join(lines))
    clauses, is_cut = _clauses(text, units)
    chairs, absent, came = (
        units_mentioned("; ".join(clauses[part]), units) for part in ("chair", "absent", "present")
    )
    counts = [int(match[1]) for clause in clauses["present"] if (match := _COUNT.match(clause))]
    away = [
        0
        if _NOBODY.fullmatch(clause)
        else int(match[1])
        if (match := _COUNT.match(clause))
        else None
        for clause in clauses["absent"]
    ]
    if away and None not in away:
        counts.append(len(units) - sum(filter(None, away)))
    present_text = "; ".join(clauses["present"])
    is_unclear = None in away and not absent
    if is_cut or _BUT.search(present_text):
        stated_count = min(counts, default=None)
        return Roll(
            came=stated_count, chair=chairs.pop() if len(chairs) == 1 else None, is_unclear=True
        )
    if not (counts or absent) and (
        came == {*units} or any(map(_EVERYBODY.search, clauses["present"]))
    ):
        counts = [len(units)]
    elif came and not absent and not _UNNAMED.search(present_text):
        # Whoever a list of those present omits was absent, if all of the list could be read.
        items = filter(str.strip, _AND.split(present_text))
        is_whole = len(came) in counts if counts else all(units_mentioned(i, units) for i in items)
        absent = units.keys() - came - (set() if counts else chairs) if is_whole else absent
        is_unclear |= not (is_whole or counts)
    return Roll(
        frozenset(absent),
        min(counts, default=len(units) - len(absent) if absent else None),
        chairs.pop() if len(chairs) == 1 else None,
        is_unclear or len({*counts}) > 1,
    )


def members_at(table: TableReading, choices: Choices) -> Mapping[str, str]:
    """Return the units that were in the cluster on the day of a paper."""
    days = (head.day or printed_day(head.document) for head in heads_of(table))
    return choices.members_on(next(filter(None, days), None))


def _accept_former(table: TableReading, form: FilledForm, former: Mapping[str, str]) -> None:
    """Accept an answer that a former member was absent. Only scripts give it; no page asks."""
    for unit, name in former.items():
        if f"{DEFAULT}hop-{unit}" in dict(table.answers.chosen):
            form.ask(table, f"hop-{unit}", name, dict.fromkeys((NO, _UNSTATED), "Đã rời cụm, khối"))


def _clauses(text: str, units: Mapping[str, str]) -> tuple[dict[str | None, list[str]], bool]:
    """Return the text after each label («absent», «present», «chair»), grouped by label.

    The second result is true if the text says more about attendance than these clauses hold.
    """
    clauses: dict[str | None, list[str]] = {"absent": [], "present": [], None: []}
    clauses["chair"], labels = _CHAIRED_BY.findall(text), [*_LABEL.finditer(text)]
    is_cut = bool(_AWAY.search(_LABEL.sub("", _NONE_AWAY.sub("", text))))
    for label, end in zip(labels, [*(m.start() for m in labels[1:]), None], strict=False):
        clause, *rest = _END.split(text[label.end() : end])
        if clause := clause.strip(" ,;(-"):
            clauses[label.lastgroup].append(clause)
        if label.lastgroup in {"absent", "present"}:  # a list may go on in the next line
            following = next((part for part in rest if len(part.strip()) > _FEW), "")
            is_cut |= bool(units_mentioned(following, units)) and not _OTHER.search(following)
    return clauses, is_cut


def states_agreement(table: TableReading, choices: Choices) -> bool:
    """Return whether minutes say that their own meeting agreed scores, and it had a quorum."""
    lines = [line for head in heads_of(table) for line in head.lines]
    names = members_at(table, choices)
    roll, plain_lines = roll_in(lines, names), [*map(plain, lines)]
    came = roll.came or len(names) - len(roll.absent)
    is_quorate = share_missed(came, len(names), choices.rules, council=False) is None
    is_earlier = any(_PREPARED.search(line) for line in plain_lines)
    return is_quorate and not is_earlier and any(map(_AGREED.search, plain_lines))


def _member_count_doubts(lines: Sequence[str], members: int) -> list[str]:
    """Return a doubt if minutes count another number of members, as in «có mặt 06/08 đơn vị»."""
    counts = {*map(int, _OF_ALL.findall(" ".join(lines)))} - {members}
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
    first, extra_options = "".join(f"+{code}" for code in levels) or NO * is_absent, {}
    if not levels and any(nominee.is_for_award for nominee in nominees):
        first, extra_options = _UNCLEAR, {_UNCLEAR: "Chưa rõ được suy tôn gì; hãy chọn"}
    elif levels[1:]:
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
    row = {"nominated": "\n".join(levels), IN_PROSE: "1" * (is_told and bool(levels))}
    return {part: value for part, value in row.items() if value}


def _ask_for_chair(
    table: TableReading, form: FilledForm, names: Mapping[str, str], roll: Roll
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
    kind = "select" if len(options) > _FEW else "radio"
    return kind, ({_UNSTATED: "Biên bản không ghi"} if meets and not is_read else {}) | options


def _attendance_rows(
    names: Mapping[str, str], absent: set[str], chair: str | None, field: str, *, is_assumed: bool
) -> MeetingRows:
    """Return a row for each unit, which marks it as present in `field` and as the chair."""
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
    first = len(form.defaults)
    confers = has_meeting(rules, "YEAREND")
    meets = confers or has_meeting(rules, "PREPARATORY")
    awards = choices.names("requestable-award") if confers or rules.scoring.agreed else {}
    if not (meets or awards):
        return {}
    lines = [line for head in heads_of(table) for line in head.lines]
    roll = roll_in(lines, names)
    may_nominate = is_minutes and awards and (attendance_field == "at_conference" or not confers)
    nominees, chosen_awards = (
        _read_nominees(table, form, names, awards) if may_nominate else ({}, {})
    )
    is_read = roll.came == len(names) - len(roll.absent) and not roll.is_unclear
    kind, options = _unit_options(awards, meets=meets, is_read=is_read)
    read_absent = roll.absent if meets else ()
    answers = {
        unit: _ask_about_unit(
            ask, options, awards, nominees.get(unit, ()), is_absent=unit in read_absent
        )
        for unit, name in names.items()
        for ask in [partial(form.ask, table, f"hop-{unit}", name, kind=kind)]
    }
    questions = form.defaults[first:]
    former = {unit: name for unit, name in choices.names_of_units.items() if unit not in names}
    _accept_former(table, form, former)
    chair = _ask_for_chair(table, form, names, roll) if attendance_field else None
    absent = {
        unit
        for unit, answer in answers.items()
        if answer == NO or (unit in read_absent and answer[0] == "+")
    }
    # A nomination that was only read does not say that its unit came.
    is_answered = _UNSTATED not in answers.values() and (is_read or nominees.keys() != names.keys())
    is_other = roll.came not in {None, len(names) - len(absent)}
    is_open = (
        attendance_field and not is_answered and (is_other or (roll.is_unclear and not absent))
    )
    is_assumed = not (is_answered or absent or roll.came)

    is_shown = is_minutes or any(answer not in {YES, _UNSTATED} for answer in answers.values())
    _group_questions(form, first, has_nominees=bool(nominees), meets=meets, is_shown=is_shown)
    count_note = f"biên bản ghi {roll.came} trên {len(names)} đơn vị có mặt"
    if unclear := [field for field in questions if field.value == _UNCLEAR]:
        form.unanswered += unclear
        form.leave("cuộc họp", f"chưa rõ {', '.join(f.label for f in unclear)} được suy tôn gì")
        return None
    if is_open:
        form.unanswered += [field for field in questions if field.value == _UNSTATED]
        form.leave(
            "cuộc họp", f"{count_note if is_other else 'chưa rõ ai dự'}; hãy chọn đơn vị vắng"
        )
        return None
    if attendance_field and is_other:
        form.doubts.append(f"{count_note}, khác với lựa chọn")
    form.doubts += _member_count_doubts(lines, len(names)) if attendance_field else ()
    if attendance_field and is_assumed:
        form.read.append(f"{NO_ATTENDANCE}: vẫn ghi cuộc họp, không coi là đã đủ số dự họp")

    rows = _attendance_rows(names, absent, chair, attendance_field, is_assumed=is_assumed)
    for unit, answer in answers.items():
        levels = {
            code: awards[code] for code in (*answer.split("+")[1:], *chosen_awards.get(unit, ()))
        }
        rows[unit] |= _nomination(form, names[unit], levels, is_told=unit in nominees)
    return {unit: row for unit, row in rows.items() if row}
