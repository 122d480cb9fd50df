"""Describe a regulation's rules in Vietnamese prose, for comparison with the signed document.

Every regulation gives the same sections in the same order, so two can be laid side by side.
`_SECTIONS` lists them. Each has a generator of sentences, paired with their clauses' ids.
`_join_parts` drops falsy parts, so `condition and "text"` is an optional part of a sentence.
"""

from collections.abc import Callable, Iterable, Iterator
from decimal import Decimal
from typing import NamedTuple

from ledger.kernel.topics import clause_about, topics
from ledger.kernel.values import viet, viet_day
from ledger.regulation_files.idle_rules import idle_rules
from ledger.rulebook.construction import with_symbol
from ledger.rulebook.eligibility import exclusion_phrase
from ledger.rulebook.formulas import KINDS
from ledger.rulebook.regulation import (
    DISCIPLINES,
    PARTY_LEVELS,
    PROSECUTION_ENDINGS,
    AwardRule,
    Condition,
    DayOfYear,
    Deadline,
    DisciplineRung,
    GradeRule,
    NamedBody,
    PartyRung,
    Regulation,
    ShareLimit,
    ShortcomingName,
)

_Lines = Iterator[tuple[str, str | None]]
"""Sentences, each with the id of its clause."""

_STAFF_CATEGORIES = {
    "CHIEFS": "người đứng đầu hoặc cấp phó",
    "LEADERS": "người giữ chức vụ lãnh đạo, quản lý",
    "ANYONE": "bất kỳ người nào của đơn vị",
}
TOPIC_GROUPS = {
    "cluster": "Tổ chức cụm, khối",
    "dispute": "Ý kiến khác nhau",
    "meeting": "Hội nghị",
    "year": "Công việc trong năm",
    "model": "Mô hình, điển hình",
    "criteria": "Tiêu chí",
    "score": "Chấm điểm",
    "award": "Khen thưởng",
    "party": "Xếp loại tổ chức đảng",
    "conduct": "Kỷ luật, khởi tố",
    "council": "Hội đồng",
    "evidence": "Tài liệu của cơ quan phối hợp",
    "reprimand": "Phê bình, nhắc nhở",
}
"""The names of the parts of `topics.toml`."""
_BODIES: dict[NamedBody, str] = {
    "DISTRICT": "Cơ quan tổ chức thi đua",
    "CHAIR": "Người quyết định khen thưởng",
    "COUNCIL": "Hội đồng",
    "STANDING_BODY": "Thường trực Hội đồng",
    "CITY": "Cơ quan cấp trên",
    "PARTY": "Cấp ủy xếp loại tổ chức đảng",
    "OFFICE": "Văn phòng",
    "FINANCE": "Cơ quan tài chính",
}
_STEPS = {
    "NOMINATED": "cụm, khối bình chọn",
    "PROPOSED": "Hội đồng đề nghị",
    "STANDARDS": "xác nhận đủ tiêu chuẩn",
    "BALLOT": "Hội đồng bỏ phiếu",
    "PUBLISHED": "công khai",
}
_SEASONS = {None: "", "CALENDAR": " (năm công tác)", "SCHOOL": " (năm học)"}
_BY_DEFAULT = "mặc định của sổ"
"""Stands in the place of a clause, for a rule that the regulation does not state."""
_FEBRUARY_ENDS = (2, 29)


class SummaryLine(NamedTuple):
    """One rule in a sentence, with the id of its clause and what people call that.

    For a default of the ledger, `cited` says so, and there is no `clause`.
    """

    says: str
    clause: str | None = None
    cited: str | None = None


class SummarySection(NamedTuple):
    """One subject. `silent` says what follows where the regulation has no rule on it."""

    key: str
    title: str
    lines: tuple[SummaryLine, ...]
    silent: str | None = None


def summary(rules: Regulation) -> tuple[SummarySection, ...]:
    """Return a regulation's rules, as the ledger applies them, in sections of sentences.

    >>> from ledger.rulebook.regulation import regulation
    >>> {section.key: section for section in summary(regulation())}["quorum"].lines[0].says
    'Cuộc họp của cụm, khối hợp lệ khi có ít nhất 2/3 số đơn vị thành viên dự'
    """
    sections = []
    for key, title, sentences, text_if_empty in _SECTIONS:
        lines = tuple(_summary_line(rules, says, clause) for says, clause in sentences(rules))
        sections.append(SummarySection(key, title, lines, silent=None if lines else text_if_empty))
    return tuple(sections)


def _summary_line(rules: Regulation, says: str, clause: str | None) -> SummaryLine:
    sentence = says[0].upper() + says[1:]
    if clause in {None, _BY_DEFAULT}:
        return SummaryLine(sentence, clause=None, cited=clause)
    return SummaryLine(sentence, clause=clause, cited=rules.citation(clause))


def level_name(rules: Regulation, code: str) -> str:
    """Return the name of an award or a grade, as a sentence has it."""
    grades = {grade.code: f"loại {grade.name}" for grade in rules.grades}
    return grades.get(code) or next((a.name for a in rules.awards if a.code == code), code)


def _join_parts(parts: Iterable[object], between: str = "; ") -> str:
    return between.join(str(part) for part in parts if part)


def _percent(number: Decimal | int | str) -> str:
    if isinstance(number, str):
        return number
    return f"{Decimal(number).normalize():f} %".replace(".", ",")


def _paper(rules: Regulation) -> _Lines:
    if (paper := rules.paper) and not paper.unwritten:
        if paper.example:
            yield rules.status, None
        number = f"số {with_symbol(paper.number or '…', paper.symbol)}"
        day = f"ngày {viet_day(paper.date)}" if paper.date else f"năm {paper.year}"
        yield f"Văn bản {number} {day} của {paper.issuer}: {paper.subject}", None
        for label, text in (
            ("Soạn", paper.author),
            ("Ký", paper.signer),
            ("Mục đích", paper.purpose),
        ):
            if text:
                yield f"{label}: {text}", None
    else:
        yield rules.status, None
    last = f" đến hết ngày {viet_day(rules.valid_to)}" if rules.valid_to else ""
    yield f"Áp dụng từ ngày {viet_day(rules.valid_from)}{last}", None
    if rules.replaces:
        yield f"Thay thế một quy định có trước (mã {rules.replaces})", None
    if rules.checked_on:
        yield f"Đã đối chiếu với nguồn ngày {viet_day(rules.checked_on)}", None
    if source := rules.paper or rules.construction:
        for basis in source.legal_bases:
            yield basis if basis.startswith("Căn cứ") else f"Căn cứ {basis}", None
        yield from ((f"Còn thiếu: {lacking}", None) for lacking in source.not_found)


def _names(rules: Regulation) -> _Lines:
    yield from ((f"{_BODIES[body]}: {name}", None) for body, name in rules.names.items())


def _scale(rules: Regulation) -> _Lines:
    """Describe the full score, the caps on bonuses and penalties, and the total used to rank."""
    scale = rules.scale

    def clause_or_default(key: str) -> str:
        # A regulation shipped with the program counts as stating every setting.
        return scale.clause if rules.is_shipped or key in scale.model_fields_set else _BY_DEFAULT

    total = f"{viet(scale.total)} điểm" if isinstance(scale.total, Decimal) else ""
    yield f"Thang điểm: {total or 'tổng điểm của từng bộ tiêu chí'}", scale.clause
    placement = "trong" if scale.bonus_inside else "ngoài"
    yield f"Điểm thưởng nằm {placement} thang điểm", clause_or_default("bonus_inside")
    for label, limit in (
        ("Điểm thưởng do vượt chỉ tiêu", scale.surplus_highest),
        ("Điểm thưởng", scale.bonus_highest),
        ("Điểm trừ", scale.penalty_highest),
    ):
        if limit is not None:
            yield f"{label} cộng lại không quá {viet(limit)} điểm", scale.clause
    top = f"{viet(scale.highest)} điểm" if scale.highest else (total or "thang điểm")
    yield (
        f"Sau khi cộng thưởng và trừ điểm, tổng không dưới 0 và không quá {top}",
        clause_or_default("highest"),
    )
    when = "sau" if scale.ranked else "trước"  # units are ranked after, or before, the cap
    yield f"Xếp thứ tự theo tổng điểm {when} khi chặn ở mức cao nhất", clause_or_default("ranked")
    if {*scale.leaf_types} != {*KINDS}:
        kinds = _join_parts((KINDS[kind] for kind in scale.leaf_types), ", ")
        yield f"Chỉ dùng các loại tiêu chí: {kinds}", scale.clause
    if scale.outside != ("penalty",):
        kinds = _join_parts((KINDS[kind] for kind in scale.outside), ", ")
        yield f"Loại tiêu chí không tính vào thang điểm: {kinds}", scale.clause


def _scoring(rules: Regulation) -> _Lines:
    """Say which scoring steps exist: self-score, head's review, agreement, council's decision."""
    # The topics of the steps that the file sets explicitly; the others are the ledger's defaults.
    stated_topics = {f"score.{key}" for key in rules.scoring.model_fields_set}
    if "score.agreed" in stated_topics or rules.scoring.at_conference:
        stated_topics.add("score.agree")
    venue = " tại hội nghị tổng kết" if rules.scoring.at_conference else ""
    for has_step, step, topic in (
        (rules.scoring.self, "đơn vị tự chấm điểm", "score.self"),
        (rules.scoring.review, "cụm trưởng, khối trưởng rà soát điểm", "score.review"),
        (rules.scoring.agreed, f"cụm, khối họp thống nhất điểm{venue}", "score.agree"),
        (True, "Hội đồng quyết định điểm", "score.council"),
    ):
        is_stated = rules.is_shipped or topic in stated_topics
        clause = rules.cite(clause_about(topic)) or (None if is_stated else _BY_DEFAULT)
        yield (step, clause) if has_step else (f"Không có bước {step}", None)
    if not rules.scoring.review:
        yield f"Việc của cụm trưởng, khối trưởng do {rules.name_of('STANDING_BODY')} làm", None


def _threshold(level: AwardRule | GradeRule) -> str | None:
    if level.threshold:
        return f"từ {viet(level.threshold)} điểm"
    if level.threshold_percent:
        return f"từ {_percent(level.threshold_percent)} thang điểm"
    return None


def _share(rules: Regulation, share: ShareLimit | None) -> str | None:
    if share is None:
        return None
    base = "của cụm, khối" if share.of == "CLUSTER" else f"đạt {level_name(rules, share.of)}"
    return _join_parts(
        [
            f"không quá {share.share} số đơn vị {base}",
            "tính riêng trong từng cụm, khối và làm tròn xuống",
            share.with_higher and "tính cả các mức cao hơn",
            share.least and f"ít nhất được {share.least}",
        ],
        ", ",
    )


def _needs(rules: Regulation, award: AwardRule) -> Iterator[str]:
    """Yield an award's prerequisites: the lowest grade that suffices, then each required title."""
    grades = [grade.code for grade in rules.grades if grade.code in award.needs]  # best first
    if grades:
        lowest_grade = grades[-1]
        or_higher = " trở lên" if rules.grade_rank[lowest_grade] > 0 else ""
        yield f"phải đạt {level_name(rules, lowest_grade)}{or_higher}"
    yield from (f"phải đạt {level_name(rules, code)}" for code in award.needs if code not in grades)


def _ballot(award: AwardRule) -> str | None:
    """Return the share of votes, and whether the council must vote at all."""
    is_required, percent = "BALLOT" in award.before, award.ballot_percent
    if not (is_required or percent):
        return None
    share = f"từ {_percent(percent)}" if percent else "quá nửa"
    law = f" ({award.ballot_law})" if award.ballot_law else ""
    says = f"Hội đồng bỏ phiếu {share} tổng số thành viên{law}"
    return says if is_required else f"{says}, nhưng không bắt buộc bỏ phiếu"


def _without_request(award: AwardRule) -> str:
    """Say how a unit gets an award that cannot be requested: by a downgrade, or by its rank."""
    if not award.at_discretion:  # only an award without a threshold can be given by rank
        return "chỉ có khi bị hạ mức"
    by_rank = "xét theo thứ hạng cho đơn vị không có suất cao hơn"
    return by_rank if award.is_limited else f"có khi bị hạ mức; được giao số lượng thì {by_rank}"


def _awards(rules: Regulation) -> _Lines:
    """Describe each award: its threshold, quota, prerequisites, ballots, grantor and procedure."""
    for award in rules.awards:
        party = award.party_least and PARTY_LEVELS[award.party_least].lower()
        of_cluster = award.cluster_ballot_percent
        parts = [
            award.lowered_only and _without_request(award),
            award.beside and "được tặng cùng hình thức khác, không bị hạ mức",
            award.by_place and "xét theo thứ tự điểm từ cao xuống",
            _threshold(award) or (not award.lowered_only and "không đòi mốc điểm"),
            award.places and f"mỗi cụm, khối {award.places} đơn vị",
            _share(rules, award.at_most),
            award.by_place and not award.is_limited and "số lượng theo hướng dẫn hằng năm",
            *_needs(rules, award),
            party and f"tổ chức đảng từ mức {party}",
            of_cluster and f"cụm, khối bỏ phiếu từ {_percent(of_cluster)}",
            _ballot(award),
            f"do {rules.grantor_name(award.granted_by)} quyết định",
            award.publication_law and f"công khai theo {award.publication_law}",
            award.before and f"trước đó: {_join_parts((_STEPS[s] for s in award.before), ', ')}",
        ]
        short = f" (gọi tắt: {award.short})" if award.short not in {None, award.name} else ""
        yield f"{award.name}{short}: {_join_parts(parts)}", award.clause


def _grades(rules: Regulation) -> _Lines:
    for grade in rules.grades:
        takes_all = grade is rules.grades[-1] and not (grade.no_zero or grade.at_most)
        parts = [
            _threshold(grade) or ("các đơn vị còn lại" if takes_all else "không đòi mốc điểm"),
            grade.no_zero and "không có tiêu chí nào bị 0 điểm",
            _share(rules, grade.at_most),
        ]
        yield f"{grade.name}: {_join_parts(parts)}", grade.clause
    if rules.grades and (least := _threshold(rules.grades[-1])):
        yield f"Đơn vị không đạt {least}: không thuộc loại nào", None


def _ties(rules: Regulation) -> _Lines:
    ways = {
        "WOMEN": f"ưu tiên tập thể có từ {rules.women_percent} % là nữ",
        "BALLOT": "ưu tiên đơn vị được nhiều phiếu hơn ở cụm, khối",
        "COUNCIL": "Hội đồng quyết định",
        "CRITERIA": f"ưu tiên đơn vị cao điểm hơn ở tiêu chí {', rồi '.join(rules.tie_criteria)}",
    }
    if rules.ties and "ties" in rules.model_fields_set:
        yield _join_parts((ways[tie] for tie in rules.ties), "; sau đó "), None
    yield from ((f"Căn cứ: {source}", None) for source in rules.tie_sources.values())


def _effect(
    rules: Regulation, row: PartyRung | DisciplineRung | ShortcomingName | Condition
) -> str:
    """Say what a circumstance does to a unit's award: exclude it, cap it or downgrade it."""
    return _join_parts(
        [
            row.excludes and exclusion_phrase(rules),
            row.ceiling and f"cao nhất là {level_name(rules, row.ceiling)}",
            isinstance(row, Condition) and row.steps and f"hạ {row.steps} mức",
        ]
    )


def _party(rules: Regulation) -> _Lines:
    for level in rules.party_levels:
        yield f"{level.name}: {_effect(rules, level) or 'không hạn chế gì thêm'}", level.clause
    if rules.party_committee_rates:
        yield "Chỉ xếp loại của cấp ủy có thẩm quyền mới đáp ứng điều kiện khen thưởng", None


def _discipline(rules: Regulation) -> _Lines:
    for row in rules.discipline_forms:
        effect = _effect(rules, row) or "không tự làm đổi kết quả"
        yield f"{_STAFF_CATEGORIES[row.who]} bị {row.name}: {effect}", row.clause
    if rules.discipline_forms and {row.code for row in rules.discipline_forms} != {*DISCIPLINES}:
        yield "Hình thức kỷ luật không ghi ở đây thì theo hình thức nhẹ hơn gần nhất có ghi", None


def _prosecution(rules: Regulation) -> _Lines:
    if rule := rules.prosecution:
        effect = exclusion_phrase(rules)
        if rule.ceiling:
            effect = f"cao nhất là {level_name(rules, rule.ceiling)}"
        yield f"Có người bị {_join_parts(rule.stages.values(), ', ')}: {effect}", rule.clause
        lifting = {outcome: PROSECUTION_ENDINGS[outcome] for outcome in rule.lifted_by}
        for outcome, name in {**lifting, **rule.outcomes}.items():
            yield (
                f"Khi {name}: {'không còn' if outcome in rule.lifted_by else 'vẫn'} tính",
                rule.clause,
            )


def _lowering(rules: Regulation) -> _Lines:
    lowers = "hạ mức khen thưởng" if rules.awards else "hạ bậc xếp loại"
    for kind in rules.shortcomings:
        yield f"Có {kind.name}: {_effect(rules, kind) or lowers}", kind.clause
    if rule := rules.downgrade:
        yield f"Hạ {rule.steps} mức, một lần, dù có mấy vụ việc", rule.clause


def _deferrals(rules: Regulation) -> _Lines:
    for row in rules.deferrals:
        signs = " (chỉ khi đã ghi nhận dấu hiệu vi phạm)" if row.with_signs_only else ""
        yield f"Chưa xét đơn vị {row.name}{signs}", row.clause
    yield from ((f"Chưa xét đơn vị {matter.name}", matter.clause) for matter in rules.matters)


def _conditions(rules: Regulation) -> _Lines:
    for row in rules.conditions:
        extent = _join_parts(
            [row.count and f"{row.count} lần", row.years and f"{row.years} năm"], ", "
        )
        confirmer = (
            "sổ tự biết khi đơn vị không tự chấm" if row.fact else "người phụ trách xác nhận"
        )
        name = f"{row.name} ({extent})" if extent else row.name
        yield f"{name}: {_effect(rules, row)}; {confirmer}", row.clause


def _tariffs(rules: Regulation) -> _Lines:
    """Describe the standard deductions. A reminder without its own costs as a reprimand does."""
    has_reminder_tariff = any(row.on == "REMINDER" for row in rules.tariffs)
    reprimand = "mỗi văn bản phê bình" if has_reminder_tariff else "mỗi văn bản phê bình, nhắc nhở"
    for row in rules.tariffs:
        form = f" từ {DISCIPLINES[row.form]} trở lên" if row.form else ""
        ground = {
            "REPRIMAND": reprimand,
            "REMINDER": "mỗi văn bản nhắc nhở",
            "DISCIPLINE": f"{_STAFF_CATEGORIES[row.who]} bị kỷ luật{form}",
            "LATE_REPORT": f"báo cáo chậm từ {row.from_days or 1} ngày",
        }[row.on]
        yield f"{ground}: trừ {viet(abs(row.points))} điểm", row.clause
    if rules.tariffs:
        yield "Sổ chỉ đề xuất mức trừ; người có thẩm quyền ghi điểm", None


def _meetings(rules: Regulation) -> _Lines:
    if rule := rules.sessions:
        yield f"Mỗi năm cụm, khối họp {rule.per_year} lần", rule.clause


def _quorum(rules: Regulation) -> _Lines:
    if rule := rules.quorum:
        share = f"{rule.present}/{rule.of} số đơn vị thành viên"
        yield f"Cuộc họp của cụm, khối hợp lệ khi có ít nhất {share} dự", rule.clause


def _council(rules: Regulation) -> _Lines:
    rule = rules.quorum if rules.is_shipped else rules.council  # as in `share_needed`
    if rule:
        share = f"{rule.present}/{rule.of} số thành viên"
        yield f"Cuộc họp của Hội đồng hợp lệ khi có ít nhất {share} dự", rule.clause


def _leadership(rules: Regulation) -> _Lines:
    if rule := rules.leadership:
        yield f"Nhiệm kỳ {rule.term_years} năm", rule.clause


def _day(day: Deadline | DayOfYear) -> str:
    if (day.month, day.day) == _FEBRUARY_ENDS:
        return "ngày cuối tháng 02"
    return f"ngày {day.day:02d}/{day.month:02d}"


def _deadlines(rules: Regulation) -> _Lines:
    for row in rules.deadlines:
        after = " sau khi năm thi đua kết thúc" if row.after_season else ""
        parts = [
            row.opens and f"từ {_day(row.opens)}",
            f"{'chậm nhất' if row.inclusive else 'trước'} {_day(row)}{after}",
            row.special and f"trường hợp đặc biệt đến {_day(row.special)}",
        ]
        yield f"{row.name}{_SEASONS[row.applies_to]}: {_join_parts(parts, ', ')}", row.clause
    if rules.deadlines and rules.year.days == "AS_PRINTED":
        yield "Ngày, tháng là theo lịch, kể cả trong năm học", None
    elif rules.deadlines:
        yield "Trong năm học, tháng 01 ở trên là tháng đầu của năm học", None


def _leads(rules: Regulation) -> _Lines:
    for row in rules.leads:
        calendar_days = "ngày trọn" if row.clear_days else "ngày"
        days = "ngày làm việc" if row.working_days else calendar_days
        yield f"{row.name}: chậm nhất {row.days} {days} trước hội nghị tổng kết", row.clause


def _windows(rules: Regulation) -> _Lines:
    for row in rules.windows:
        yield f"{row.name}: từ ngày {row.first_day:02d} đến ngày {row.last_day:02d}", row.clause


def _by_hand(rules: Regulation) -> _Lines:
    yield from ((clause.text, clause.id) for clause in rules.clauses if clause.by_hand)


def _topics_in(group: str) -> dict[str, str]:
    """Return the Vietnamese subject of each topic in a group, by the topic's name."""
    return {name: topic.says for name, topic in topics().items() if name.startswith(f"{group}.")}


def _named_topics(rules: Regulation) -> _Lines:
    """List, by group, the topics that the regulation explicitly requires."""
    for group, title in TOPIC_GROUPS.items():
        if subjects := [says for name, says in _topics_in(group).items() if rules.asks_for(name)]:
            yield f"{title}: {_join_parts(subjects)}", None


def _uncited_topics(rules: Regulation) -> _Lines:
    """List, by group, the topics without a clause to cite; for a whole group, only its title."""
    for group, title in TOPIC_GROUPS.items():
        subjects = _topics_in(group)
        gaps = [says for name, says in subjects.items() if not rules.cite(clause_about(name))]
        if gaps:
            is_whole_group = len(gaps) == len(subjects)
            yield title if is_whole_group else f"{title}: {_join_parts(gaps)}", None


_SECTIONS: tuple[tuple[str, str, Callable[[Regulation], _Lines], str | None], ...] = (
    ("paper", "Văn bản", _paper, None),
    ("names", "Các cơ quan", _names, "Trang và văn bản dùng tên gọi chung."),
    ("scale", "Thang điểm", _scale, None),
    ("scoring", "Các bước chấm điểm", _scoring, None),
    ("awards", "Khen thưởng", _awards, "Sổ không xét khen thưởng."),
    ("grades", "Xếp loại", _grades, "Sổ không xếp loại đơn vị."),
    ("ties", "Khi bằng điểm", _ties, "Hội đồng quyết định."),
    ("party_levels", "Xếp loại tổ chức đảng", _party, "Không cần chờ, không làm đổi kết quả."),
    ("discipline_forms", "Kỷ luật", _discipline, "Kỷ luật không tự làm đổi kết quả."),
    ("prosecution", "Khởi tố, truy tố", _prosecution, "Không tự làm đổi kết quả."),
    ("shortcomings", "Hạ mức khen thưởng", _lowering, "Hạn chế, khuyết điểm không làm hạ mức."),
    ("deferrals", "Chưa xét khen thưởng", _deferrals, "Thanh tra, kiểm tra không làm hoãn xét."),
    ("conditions", "Điều kiện khác", _conditions, "Sổ không hỏi thêm điều kiện nào."),
    ("tariffs", "Mức trừ điểm", _tariffs, "Sổ không đề xuất; người chấm tự ghi điểm trừ."),
    ("sessions", "Số hội nghị", _meetings, "Sổ không đòi số hội nghị trong năm."),
    ("quorum", "Số đơn vị phải dự họp", _quorum, "Cuộc họp không cần đủ một số đơn vị nào."),
    ("council", "Số thành viên Hội đồng phải dự họp", _council, "Sổ không xét số người dự."),
    ("leadership", "Nhiệm kỳ cụm trưởng, khối trưởng", _leadership, "Không có hạn nhiệm kỳ."),
    ("deadlines", "Thời hạn trong năm", _deadlines, "Không việc nào có hạn cố định trong năm."),
    ("leads", "Thời hạn trước hội nghị tổng kết", _leads, "Không có hạn thông báo, họp trước."),
    ("windows", "Thời hạn hằng tháng", _windows, "Không có hạn chuyển văn bản phê bình."),
    ("idle", "Có ghi nhưng không có tác dụng", idle_rules, None),
    ("by_hand", "Điều khoản do người phụ trách xác nhận", _by_hand, None),
    ("topics", "Việc có điều khoản nói riêng", _named_topics, None),
    (
        "uncited",
        "Việc không có điều khoản: sổ vẫn ghi được, không viện dẫn gì",
        _uncited_topics,
        None,
    ),
)
"""Each section's key, title, generator, and the text (or None) to show if it has no sentences."""
