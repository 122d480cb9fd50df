"""Who came to a cluster's meeting (thành phần dự họp) and who chaired it, by its minutes."""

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
"""What a meeting puts into each unit's row of the table."""
IN_PROSE = "in_prose"
"""No field: marks a row whose nomination the minutes' own words state."""
_UNSTATED, _UNCLEAR = "khong-ghi", "chua-ro"
_FEW = 3
"""So many answers for each unit, besides «không ghi», are all shown; more go into a list."""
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
"""A further item of a list, but not one of the meeting's business."""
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
"""Tells a sentence that names a unit from a further line of a list."""
_AND = re.compile(r"[,;]| và ")


class Roll(NamedTuple):
    """What minutes say of a meeting; `came` is how many units came, None if they do not say."""

    absent: frozenset[str] = frozenset()
    came: int | None = None
    chair: str | None = None
    is_unclear: bool = False
    """They speak of attendance in words that do not tell the units."""


def roll_in(lines: Sequence[str], units: Mapping[str, str]) -> Roll:
    """Return the attendance and the chair that the first lines of some minutes state.

    >>> units = {"A": "Thôn Đông", "B": "Thôn Đoài", "C": "Thôn Trung"}
    >>> roll_in(["Có mặt 02/03 đơn vị, vắng: Thôn Trung. Chủ trì: Trưởng thôn Đoài"], units)
    Roll(absent=frozenset({'C'}), came=2, chair='B', is_unclear=False)
    """
    text = _NEXT_ITEM.sub("; ", "\n".join(lines))
    said, is_cut = _clauses(text, units)
    chairs, absent, came = (
        units_mentioned("; ".join(said[part]), units) for part in ("chair", "absent", "present")
    )
    counts = [int(m[1]) for clause in said["present"] if (m := _COUNT.match(clause))]
    away = [
        0 if _NOBODY.fullmatch(c) else int(m[1]) if (m := _COUNT.match(c)) else None
        for c in said["absent"]
    ]
    if away and None not in away:
        counts.append(len(units) - sum(filter(None, away)))
    listed = "; ".join(said["present"])
    is_unclear = None in away and not absent
    if is_cut or _BUT.search(listed):
        stated = min(counts, default=None)
        return Roll(came=stated, chair=chairs.pop() if len(chairs) == 1 else None, is_unclear=True)
    if not (counts or absent) and (
        came == {*units} or any(map(_EVERYBODY.search, said["present"]))
    ):
        counts = [len(units)]
    elif came and not absent and not _UNNAMED.search(listed):
        # Whoever a list of those present omits was absent, if all of the list could be read.
        items = filter(str.strip, _AND.split(listed))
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
    """Let a script still answer that a unit which has left did not come; nobody is asked that."""
    for unit, name in former.items():
        if f"{DEFAULT}hop-{unit}" in dict(table.answers.chosen):
            form.ask(table, f"hop-{unit}", name, dict.fromkeys((NO, _UNSTATED), "Đã rời cụm, khối"))


def _clauses(text: str, units: Mapping[str, str]) -> tuple[dict[str | None, list[str]], bool]:
    """Return what follows each kind of label, and whether more is said of who came than that."""
    said: dict[str | None, list[str]] = {"absent": [], "present": [], None: []}
    said["chair"], labels = _CHAIRED_BY.findall(text), [*_LABEL.finditer(text)]
    is_cut = bool(_AWAY.search(_LABEL.sub("", _NONE_AWAY.sub("", text))))
    for label, end in zip(labels, [*(m.start() for m in labels[1:]), None], strict=False):
        clause, *rest = _END.split(text[label.end() : end])
        if clause := clause.strip(" ,;(-"):
            said[label.lastgroup].append(clause)
        if label.lastgroup in {"absent", "present"}:  # a list may go on in the next line
            following = next((part for part in rest if len(part.strip()) > _FEW), "")
            is_cut |= bool(units_mentioned(following, units)) and not _OTHER.search(following)
    return said, is_cut


def states_agreement(table: TableReading, choices: Choices) -> bool:
    """Return whether minutes say that their own meeting agreed scores, and it had a quorum."""
    lines = [line for head in heads_of(table) for line in head.lines]
    names = members_at(table, choices)
    roll, said = roll_in(lines, names), [*map(plain, lines)]
    came = roll.came or len(names) - len(roll.absent)
    is_quorate = share_missed(came, len(names), choices.rules, council=False) is None
    is_earlier = any(_PREPARED.search(line) for line in said)
    return is_quorate and not is_earlier and any(map(_AGREED.search, said))


def _miscounted(lines: Sequence[str], members: int) -> list[str]:
    """Return a doubt if minutes count another number of members, as in «có mặt 06/08 đơn vị»."""
    counts = {*map(int, _OF_ALL.findall(" ".join(lines)))} - {members}
    return [f"biên bản ghi có {count} đơn vị, sổ có {members}" for count in sorted(counts)]


def _nominated(
    table: TableReading, form: FilledForm, names: Mapping[str, str], awards: Mapping[str, str]
) -> tuple[dict[str, list[Nominee]], dict[str, list[str]]]:
    """Return what the prose says of each member, and the awards of names that were asked."""
    preview = table.answers.preview
    paragraphs = paragraphs_of(preview.sheets.values() if preview else table.sheets.sheets)
    told: dict[str, list[Nominee]] = {}
    explained: dict[str, list[str]] = {}
    for listed in nominees_in(paragraphs, names, awards):
        read = [*dict.fromkeys(one.name for one in listed.nominees)]
        if listed.count not in {None, len(read)}:
            says = f"biên bản ghi {listed.count} đơn vị được suy tôn «{listed.award}»"
            form.doubts.append(f"{says}, sổ đọc được {len(read)}")
        for one in listed.nominees:
            if one.unit:
                told.setdefault(one.unit, []).append(one)
                continue
            at = FileFault(table.file, 0, "", f"biên bản ghi «{one.says}»")
            near = dict(near_names(one.name, names)) | {**names}
            asks = f"«{one.name}» được suy tôn là đơn vị nào?"
            unit = choose(table, at, asks, near | {NO: "không phải đơn vị nào ở đây"})
            if unit == NO:
                form.read.append(f"không ghi suy tôn «{one.name}»")
            elif unit and one.level:
                explained.setdefault(unit, []).append(one.level)
            elif unit:
                form.doubts.append(f"chưa rõ {names[unit]} được suy tôn gì; hãy chọn ở dưới")
    return told, explained


def _ask_about_unit(
    ask: Callable[..., str],
    options: Mapping[str, str],
    awards: Mapping[str, str],
    told: Sequence[Nominee],
    *,
    is_absent: bool,
) -> str:
    """Ask whether a unit came, and for what it is nominated; the prose presets the answer."""
    levels = [code for code in awards if any(one.level == code for one in told)]
    first, more = "".join(f"+{code}" for code in levels) or NO * is_absent, {}
    if not levels and any(one.is_for_award for one in told):
        first, more = _UNCLEAR, {_UNCLEAR: "Chưa rõ được suy tôn gì; hãy chọn"}
    elif levels[1:]:
        more = {first: f"Được suy tôn: {' và '.join(map(awards.__getitem__, levels))}"}
    hint = " ".join(dict.fromkeys(f"Biên bản ghi «{one.says}»." for one in told))
    return ask({**more, **options}, first=first, hint=hint)


def _nomination(
    form: FilledForm, name: str, levels: Mapping[str, str], *, is_told: bool
) -> dict[str, str]:
    """Say for what a unit is nominated, and return that part of its row."""
    if levels or is_told:
        called = ", ".join(levels.values()) or "không ghi, dù biên bản có nêu"
        form.read.append(f"suy tôn {name}: {called}")
    row = {"nominated": "\n".join(levels), IN_PROSE: "1" * (is_told and bool(levels))}
    return {part: value for part, value in row.items() if value}


def meeting_rows(
    table: TableReading, choices: Choices, form: FilledForm, attended: str, *, is_minutes: bool
) -> MeetingRows | None:
    """Ask who came, who chaired and who is nominated; return the fields of each unit's row.

    `attended` is the field that says that a unit came; empty if the paper records no meeting.
    None: the minutes speak of absent units or of awards that nobody has identified yet.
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
    may_nominate = is_minutes and awards and (attended == "at_conference" or not confers)
    told, explained = _nominated(table, form, names, awards) if may_nominate else ({}, {})
    is_read = roll.came == len(names) - len(roll.absent) and not roll.is_unclear
    options = {YES: "Dự họp", NO: "Vắng"} if meets else {YES: "Chưa ghi suy tôn"}
    options |= {f"+{code}": f"Được suy tôn: {name}" for code, name in awards.items()}
    kind, gone = "select" if len(options) > _FEW else "radio", roll.absent if meets else ()
    options = ({_UNSTATED: "Biên bản không ghi"} if meets and not is_read else {}) | options
    answers = {
        unit: _ask_about_unit(ask, options, awards, told.get(unit, ()), is_absent=unit in gone)
        for unit, name in names.items()
        for ask in [partial(form.ask, table, f"hop-{unit}", name, kind=kind)]
    }
    asked, chair = form.defaults[first:], None
    _accept_former(table, form, {u: n for u, n in choices.names_of_units.items() if u not in names})
    if attended:
        chairs = {_UNSTATED: "Biên bản không ghi", **names}
        chair = form.ask(
            table, "chu-tri", "Đơn vị chủ trì", chairs, "select", first=roll.chair or ""
        )
    absent = {u for u, says in answers.items() if says == NO or (u in gone and says[0] == "+")}
    # A nomination that was only read does not say that its unit came.
    is_answered = _UNSTATED not in answers.values() and (is_read or told.keys() != names.keys())
    is_other = roll.came not in {None, len(names) - len(absent)}
    is_open = attended and not is_answered and (is_other or (roll.is_unclear and not absent))
    is_assumed = not (is_answered or absent or roll.came)

    label = f"Theo phần lời của biên bản, hãy {'xem lại' if told else 'chọn'} ai được suy tôn"
    label += ", ai vắng" if meets else ""
    is_shown = is_minutes or any(says not in {YES, _UNSTATED} for says in answers.values())
    parts = tuple(form.defaults[first:])
    form.defaults[first:] = [
        FormField("minutes", "fold" if is_shown else "preset", label, parts=parts)
    ]
    counted = f"biên bản ghi {roll.came} trên {len(names)} đơn vị có mặt"
    if unclear := [field for field in asked if field.value == _UNCLEAR]:
        form.unanswered += unclear
        form.leave("cuộc họp", f"chưa rõ {', '.join(f.label for f in unclear)} được suy tôn gì")
        return None
    if is_open:
        form.unanswered += [field for field in asked if field.value == _UNSTATED]
        form.leave("cuộc họp", f"{counted if is_other else 'chưa rõ ai dự'}; hãy chọn đơn vị vắng")
        return None
    if attended and is_other:
        form.doubts.append(f"{counted}, khác với lựa chọn")
    form.doubts += _miscounted(lines, len(names)) if attended else ()
    if attended and is_assumed:
        form.read.append(f"{NO_ATTENDANCE}: vẫn ghi cuộc họp, không coi là đã đủ số dự họp")

    rows: MeetingRows = {unit: {} for unit in names}
    for unit, says in answers.items():
        if attended and unit not in absent:
            rows[unit] |= {attended: "1"} | ({"attendance_assumed": "1"} if is_assumed else {})
        if unit == chair:
            rows[unit]["chaired"] = "1"
        levels = {code: awards[code] for code in (*says.split("+")[1:], *explained.get(unit, ()))}
        rows[unit] |= _nomination(form, names[unit], levels, is_told=unit in told)
    return {unit: row for unit, row in rows.items() if row}
