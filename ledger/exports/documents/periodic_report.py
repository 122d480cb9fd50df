"""A cluster's half-year or annual report (báo cáo), with placeholders for the prose.

Each section is a generator of document parts, and is omitted if it yields none. A "model"
is an exemplary initiative that a unit registers; a "duty" is a task that the regulation sets.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from datetime import date
from decimal import ROUND_HALF_UP, Decimal

from ledger.aggregates.meeting.terms import NO_ATTENDANCE
from ledger.aggregates.year import VIET_ADOPTED, ModelSpread
from ledger.aggregates.year.terms import VIET_MODEL
from ledger.exports.documents.legal_basis import legal_basis
from ledger.exports.documents.office import BLANK, Letterhead
from ledger.exports.documents.parts import (
    Align,
    Cell,
    Heading,
    Paragraph,
    Part,
    PrintedPaper,
    PrintedRow,
    PrintedTable,
    header_row,
)
from ledger.exports.documents.period_facts import PeriodFacts, ReportFacts
from ledger.exports.documents.scores import ClusterNames
from ledger.kernel.actors import Role
from ledger.kernel.topics import clause_about
from ledger.kernel.values import fold_accents, upper_first, viet, viet_day, viet_whole
from ledger.questions.plain_words import reword_for_officials, sentence
from ledger.questions.scoring.season_overview import has_completed_layer
from ledger.questions.scoring.standings import Standing
from ledger.questions.working_year.calendar import DutyTold
from ledger.rulebook.steps import layer_names

_NO_FIGURE = "—"
_CENT = Decimal("0.01")
_LATE = frozenset({"LATE", "SPECIAL"})

Section = Callable[[ReportFacts], Iterator[Part]]
_ScoreColumn = tuple[tuple[float | None, Align], Callable[[Standing], str]]
"""A column's (width in mm, alignment), and the function that gives a row's text in it."""


def periodic_report(facts: ReportFacts, letter: Letterhead) -> PrintedPaper:
    """Return the report (A.II.2.1.a), without the sections that have no content."""
    names, now = facts.names, facts.current
    half = facts.period == "HALF_YEAR"
    period = f"6 tháng đầu {letter.year}" if half else letter.year
    coming = f"6 tháng cuối {letter.year}" if half else "năm tiếp theo"
    sections: list[tuple[str, Section]] = [
        ("Xây dựng văn bản, đăng ký thi đua", _registrations),
        ("Hội nghị và hoạt động chung", _meetings),
        ("Thực hiện nhiệm vụ theo quy định", _duties),
        ("Văn bản phê bình, nhắc nhở", _reprimands),
        ("Kết quả chấm điểm, xếp hạng", _scores),
        ("Ý kiến khác nhau", _disputes),
        ("Đề nghị khen thưởng", _awards),
        ("So với cùng kỳ năm trước" if half else "So với năm trước", _comparison),
    ]
    filled_sections = [(title, parts) for title, build in sections if (parts := [*build(facts)])]
    # Clusters have a head only if they review scores. Then they report through the secretariat.
    secretariat = names.standing_body if names.rules.scoring.review else ""
    reporter = names.cluster if secretariat else letter.issuer
    of_cluster = "" if secretariat else f" của {names.cluster}"
    preamble = _pursuant_to_clause(names)
    return letter.paper(
        title="Báo cáo",
        about=f"Kết quả thi đua {period}, phương hướng {coming}",
        to=(f"{names.council} (qua {secretariat})" if secretariat else names.council,),
        parts=(
            *(Paragraph(ground, italic=True) for ground in legal_basis(names.rules)),
            Paragraph(
                f"{preamble}{reporter} báo cáo kết quả thi đua {period}{of_cluster} (từ ngày "
                f"{viet_day(now.first_day)} đến ngày {viet_day(now.last_day)}; "
                f"số liệu theo sổ thi đua, "
                f"tính đến ngày {viet_day(now.until)}) như sau:"
            ),
            Heading("I. ĐẶC ĐIỂM, TÌNH HÌNH"),
            *_members(facts),
            _placeholder("thuận lợi, khó khăn trong kỳ"),
            Heading("II. KẾT QUẢ THỰC HIỆN"),
            Heading("1. Các phong trào thi đua"),
            _placeholder("phong trào đã phát động, kết quả nổi bật, điển hình tiên tiến"),
            *(
                part
                for number, (title, parts) in enumerate(filled_sections, start=2)
                for part in (Heading(f"{number}. {title}"), *parts)
            ),
            Heading("III. ĐÁNH GIÁ CHUNG"),
            _placeholder("ưu điểm; tồn tại, hạn chế và nguyên nhân"),
            Heading(f"IV. PHƯƠNG HƯỚNG, NHIỆM VỤ {coming.upper()}"),
            _placeholder("nhiệm vụ trọng tâm và giải pháp"),
            Heading("V. ĐỀ XUẤT, KIẾN NGHỊ"),
            _placeholder("đề xuất, kiến nghị, nếu có"),
            letter.closing(
                f"Trên đây là báo cáo kết quả thi đua {period} của {names.cluster}, kính gửi "
                f"{names.council} xem xét, tổng hợp",
                ("Như trên", "Các đơn vị thành viên"),
            ),
        ),
    )


def _pursuant_to_clause(names: ClusterNames) -> str:
    """Return the opening "Pursuant to <clause>, "; empty if no clause asks for reports."""
    clause = names.rules.cite(clause_about("year.report"))
    citation = names.rules.citation(clause)
    is_bare_id = citation == clause and names.rules.is_shipped  # only in a built-in regulation
    section_word = "mục " if is_bare_id else ""
    return f"Thực hiện {section_word}{citation} của văn bản nêu trên, " if clause else ""


def _placeholder(topic: str) -> Paragraph:
    return Paragraph(f"{topic} {BLANK}]", lead="[Cần viết thêm:", italic=True)


def _members(facts: ReportFacts) -> Iterator[Part]:
    names, rows = facts.names, facts.current.standings.rows
    present = _sorted_names(names, (row.unit for row in rows if row.left_on is None))
    if present:
        yield Paragraph(f"{names.cluster} có {len(present):02d} đơn vị: {'; '.join(present)}.")
    else:
        yield Paragraph(f"{names.cluster} không có đơn vị thành viên.")
    for row in rows:
        if row.left_on:
            yield Paragraph(
                f"{_name(names, row.unit)} là thành viên đến hết ngày {viet_day(row.left_on)}."
            )
    for role, unit in ((Role.HEAD, names.head_unit), (Role.DEPUTY, names.deputy_unit)):
        if unit:
            yield Paragraph(f"{names.titles[role]}: {_name(names, unit)}.")


def _registrations(facts: ReportFacts) -> Iterator[Part]:
    names, now = facts.names, facts.current
    for adoption in now.documents:
        action = (
            f"{len(adoption.signers):02d} đơn vị ký" if adoption.kind == "PLEDGE" else "thông qua"
        )
        yield Paragraph(
            f"Ngày {viet_day(adoption.adopted_on)}, {action} {VIET_ADOPTED[adoption.kind]} "
            f"({adoption.document.printed})."
        )
    if not now.models:
        yield Paragraph("Sổ chưa ghi mô hình, chuyên đề thi đua nào được đăng ký trong kỳ.")
    else:
        yield Paragraph(
            f"Có {len({model.unit for model in now.models}):02d} đơn vị đăng ký "
            f"{len(now.models):02d} mô hình, chuyên đề thi đua:"
        )
        yield _table(
            {"Đơn vị": (52, "left"), "Nội dung": (None, "left"), "Ngày đăng ký": (30, "center")},
            sorted(
                (
                    _name(names, model.unit),
                    f"{VIET_MODEL[model.kind].capitalize()} «{model.title}»",
                    viet_day(model.registered_on),
                )
                for model in now.models
            ),
        )
        yield from _unsent_registrations(facts)
    for model_event in now.shared_models:
        description = (
            f"mô hình, cách làm «{model_event.title}» của {_name(names, model_event.unit)}"
        )
        if isinstance(model_event, ModelSpread):
            yield Paragraph(f"Đã nhân rộng {description} tới {len(model_event.units):02d} đơn vị.")
        else:
            yield Paragraph(f"Đã giới thiệu {description}.")


def _unsent_registrations(facts: ReportFacts) -> Iterator[Part]:
    """Yield which units registered a model, but not with the council or the cluster's head.

    Only the regulations that come with the program require both.
    """
    names, models = facts.names, facts.current.models
    if not names.rules.is_shipped:
        return
    for addressee, name in (("COUNCIL", names.council), ("HEAD", names.titles[Role.HEAD])):
        senders = {model.unit for model in models if addressee in model.sent_to}
        if others := _sorted_names(names, {model.unit for model in models} - senders):
            yield Paragraph(f"Chưa gửi bản đăng ký tới {name}: {'; '.join(others)}.")


def _meetings(facts: ReportFacts) -> Iterator[Part]:
    now = facts.current
    rows = [
        (
            meeting.held_on or date.max,
            meeting.kind_name,
            NO_ATTENDANCE
            if meeting.attendance_assumed
            else f"{len(meeting.present)}/{len(meeting.members)}",
        )
        for meeting in now.meetings
    ]
    rows += [
        (activity.held_on, activity.title, str(len(activity.took_part) or _NO_FIGURE))
        for activity in now.activities
    ]
    if not rows:
        yield Paragraph("Sổ chưa ghi hội nghị, hoạt động nào trong kỳ.")
        return
    counts = {"hội nghị, cuộc họp": len(now.meetings), "hoạt động chung": len(now.activities)}
    count_text = " và ".join(f"{count:02d} {label}" for label, count in counts.items() if count)
    yield Paragraph(f"Đã tổ chức {count_text}:")
    yield _table(
        {"Nội dung": (None, "left"), "Ngày": (26, "center"), "Số đơn vị dự": (30, "center")},
        [
            (upper_first(title), viet_day(day), attendance)
            for day, title, attendance in sorted(rows)
        ],
    )


def _duties(facts: ReportFacts) -> Iterator[Part]:
    """Yield a table of the duties that were due or met; for the year, also those still open."""
    groups: dict[tuple[str, date | None], list[DutyTold]] = {}
    for duty in facts.duties:
        groups.setdefault((duty.name, duty.due), []).append(duty)
    unreported_states = {"NOT_YET_DUE", "BEFORE_LEDGER"}
    if facts.period == "HALF_YEAR":
        unreported_states.add("OPEN")
    rows = [
        (name, viet_day(due) if due else _NO_FIGURE, _duty_outcome(duties, facts.names))
        for (name, due), duties in groups.items()
        if any(duty.state not in unreported_states for duty in duties)
    ]
    if rows:
        yield _table(
            {"Nhiệm vụ": (None, "left"), "Thời hạn": (26, "center"), "Kết quả": (62, "left")}, rows
        )


def _duty_outcome(duties: Sequence[DutyTold], names: ClusterNames) -> str:
    """Describe how a duty was met; for a duty per unit, name who was late or is overdue."""
    if not all(duty.unit for duty in duties):
        states = (
            duty.state_name.removesuffix(", không quy định thời hạn")
            if duty.done_on
            else "chưa hoàn thành"
            for duty in duties
        )
        return sentence("; ".join(dict.fromkeys(states)))
    done_count = sum(duty.done_on is not None for duty in duties)
    late = _sorted_names(names, (duty.unit or "" for duty in duties if duty.state in _LATE))
    missing = _sorted_names(names, (duty.unit or "" for duty in duties if duty.state == "MISSING"))
    share = f"{done_count}/{len(duties)} đơn vị"
    is_members_duty = duties[0].owed_by.role == Role.MEMBER
    sentences = [f"{share} hoàn thành." if is_members_duty else f"Đã làm đối với {share}."]
    if late:
        sentences.append(f"Muộn: {'; '.join(late)}.")
    if missing and done_count:
        sentences.append(f"Chưa hoàn thành: {'; '.join(missing)}.")
    return " ".join(sentences)


def _reprimands(facts: ReportFacts) -> Iterator[Part]:
    papers = facts.current.reprimands
    if not papers:
        yield Paragraph("Sổ không ghi văn bản phê bình, nhắc nhở nào trong kỳ.")
        return
    counts = Counter((paper.unit, paper.kind) for paper in papers)
    units = {paper.unit for paper in papers}
    yield Paragraph(
        f"Có {len(papers):02d} lượt phê bình, nhắc nhở đối với {len(units):02d} đơn vị, không kể "
        "văn bản đã thu hồi:"
    )
    yield _table(
        {"Đơn vị": (None, "left"), "Phê bình": (26, "center"), "Nhắc nhở": (26, "center")},
        sorted(
            (_name(facts.names, unit), str(counts[unit, "PHE_BINH"]), str(counts[unit, "NHAC_NHO"]))
            for unit in units
        ),
    )


def _scores(facts: ReportFacts) -> Iterator[Part]:
    """Yield the ranking of the present members. A row's `figure` is its total, if it has one."""
    standings = facts.current.standings
    rows = [row for row in standings.rows if row.left_on is None]
    scored_rows = [row for row in rows if row.figure is not None]
    if not scored_rows:
        if facts.period == "YEAR":
            yield Paragraph("Chưa có đơn vị nào được chấm điểm.")
        return
    scales = _scales(scored_rows)
    columns = _score_columns(facts, rows, scales)
    scale = f", theo thang {viet_whole(min(scales))} điểm" if len(scales) == 1 else ""
    yield Paragraph(f"Có {len(scored_rows)}/{len(rows)} đơn vị đã có điểm{scale}:")
    yield _table(
        {heading: shape for heading, (shape, _) in columns.items()},
        [tuple(cell_text(row) for _, cell_text in columns.values()) for row in rows],
    )
    unverified_units = (row.unit for row in scored_rows if not has_completed_layer(row, "COUNCIL"))
    if provisional := _sorted_names(facts.names, unverified_units):
        is_everyone = len(provisional) == len(scored_rows)
        unit_names = "các đơn vị" if is_everyone else "; ".join(provisional)
        if any(row.granted for row in rows):  # awards were granted: "no verification is recorded"
            yield Paragraph(f"Chưa ghi nhận việc thẩm định điểm của {unit_names}.")
        else:  # "the points are provisional, so ranks may change"
            yield Paragraph(f"Điểm của {unit_names} còn là tạm tính, nên thứ hạng có thể thay đổi.")
    if standings.compared:  # a note that the units are ranked by percentage
        yield Paragraph(sentence(standings.compared))


def _score_columns(
    facts: ReportFacts, rows: Sequence[Standing], scales: set[Decimal]
) -> dict[str, _ScoreColumn]:
    """Return unit, points, scoring stage and rank; also grade and last season, if there are any."""
    names = facts.names
    layers = layer_names(names.rules.scoring)
    columns: dict[str, _ScoreColumn] = {
        "Đơn vị": ((None, "left"), lambda row: _name(names, row.unit)),
        "Điểm": ((24, "right"), lambda row: _points(row, scales)),
        "Bước chấm": ((32, "center"), lambda row: upper_first(layers.get(row.layer or "", ""))),
        "Xếp thứ": ((13, "center"), lambda row: str(row.rank or _NO_FIGURE)),
    }
    if any(row.grade and row.grade.grade for row in rows):
        grades = {grade.code: grade.name for grade in names.rules.grades}
        columns["Xếp loại"] = (
            (26, "center"),
            lambda row: grades.get(row.grade.grade or "", "") if row.grade else "",
        )
    if not facts.previous:
        return columns
    previous_rows = {row.unit: row for row in facts.previous.standings.rows}
    if previously_scored := [row for row in previous_rows.values() if row.figure is not None]:
        all_scales = scales | _scales(previously_scored)
        columns[facts.previous.season_name] = (
            (24, "right"),
            lambda row: _points(previous_rows.get(row.unit), all_scales, rank=True),
        )
    return columns


def _scales(rows: Iterable[Standing]) -> set[Decimal]:
    return {row.out_of for row in rows if row.out_of is not None}


def _points(row: Standing | None, scales: set[Decimal], *, rank: bool = False) -> str:
    """Return a unit's points, with its scale where several are compared."""
    if row is None or row.figure is None:
        return _NO_FIGURE
    out_of = f" trên {viet_whole(row.out_of)}" if row.out_of and len(scales) > 1 else ""
    return viet(row.figure) + out_of + (f" (thứ\u00a0{row.rank})" if rank and row.rank else "")


def _disputes(facts: ReportFacts) -> Iterator[Part]:
    rows = facts.current.disputes
    if not rows:
        if facts.period == "YEAR":
            yield Paragraph("Sổ không ghi ý kiến khác nhau nào trong kỳ.")
        return
    waiting = sum(row.is_unresolved for row in rows)
    status = f"còn {waiting:02d} ý kiến đang giải quyết" if waiting else "đã giải quyết xong"
    yield Paragraph(f"Có {len(rows):02d} ý kiến khác nhau; {status}:")
    yield _table(
        {"Nội dung": (None, "left"), "Ngày nêu": (26, "center"), "Kết quả": (46, "left")},
        [
            (
                sentence(reword_for_officials(row.says, facts.names.names)),
                viet_day(row.raised_on),
                sentence(
                    (row.outcome_says or row.settlement or row.stage_name)
                    + facts.names.within(row.declined_suffix)
                ),
            )
            for row in sorted(rows, key=lambda row: row.raised_on)
        ],
    )


def _awards(facts: ReportFacts) -> Iterator[Part]:
    names, rules = facts.names, facts.names.rules
    if not facts.awards:
        if facts.period == "YEAR" and rules.awards:
            yield Paragraph("Sổ chưa ghi đơn vị nào được đề nghị khen thưởng.")
        return
    award_names = {award.code: award.name for award in rules.awards}
    order = rules.in_order(award.level for award in facts.awards)
    yield _table(
        {"Đơn vị": (None, "left"), "Hình thức": (62, "left"), "Kết quả": (32, "left")},
        [
            (
                _name(names, award.unit),
                award_names.get(award.level, award.level_name),
                upper_first(award.status_says),
            )
            for award in sorted(facts.awards, key=lambda award: order.index(award.level))
        ],
    )


def _comparison(facts: ReportFacts) -> Iterator[Part]:
    if facts.previous is None:
        return
    now, before = _figures(facts.current), _figures(facts.previous)
    yield _table(
        {
            "Số liệu theo sổ": (None, "left"),
            facts.previous.season_name: (38, "right"),
            "Kỳ này": (38, "right"),
        },
        [
            (name, before[name], now[name])
            for name in now
            if {before[name], now[name]} != {_NO_FIGURE}
        ],
    )


def _figures(facts: PeriodFacts) -> dict[str, str]:
    """Return the statistics to compare between years; no mean if the scores' scales differ."""
    rows = [row for row in facts.standings.rows if row.left_on is None]
    points = [row.figure for row in rows if row.figure is not None]
    scales = _scales(row for row in rows if row.figure is not None)
    mean = _NO_FIGURE
    if points and len(scales) <= 1:
        mean = viet((sum(points) / Decimal(len(points))).quantize(_CENT, ROUND_HALF_UP))
        mean += "".join(f" trên\u00a0{viet_whole(scale)}" for scale in scales)
    return {
        "Đơn vị thành viên": str(len(rows)),
        "Mô hình, chuyên đề đăng ký": str(len(facts.models)),
        "Hội nghị, hoạt động chung": str(len(facts.meetings) + len(facts.activities)),
        "Lượt phê bình, nhắc nhở": str(len(facts.reprimands)),
        "Ý kiến khác nhau": str(len(facts.disputes)),
        "Điểm bình quân": mean,
    }


def _table(
    columns: Mapping[str, tuple[float | None, Align]], rows: Iterable[Sequence[str]]
) -> PrintedTable:
    """Return a table with numbered rows; `columns` maps a heading to (width in mm, alignment)."""
    alignments = [align for _, align in columns.values()]
    return PrintedTable(
        widths=(12, *(width for width, _ in columns.values())),
        head=header_row("STT", *columns),
        rows=tuple(
            PrintedRow((Cell(str(number), "center"), *map(Cell, row, alignments, strict=False)))
            for number, row in enumerate(rows, start=1)
        ),
    )


def _name(names: ClusterNames, unit: str) -> str:
    return names.names.get(unit, unit)


def _sorted_names(names: ClusterNames, units: Iterable[str]) -> list[str]:
    return sorted((_name(names, unit) for unit in units), key=fold_accents)
