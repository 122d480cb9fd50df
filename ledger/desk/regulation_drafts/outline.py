"""The outline of the web form that edits a regulation's TOML file: pages, sections and fields.

A page (`Step`) has sections (`FormTopic`), each of which edits one TOML table or a list of them.
A field is a `RuleEntry(path in the table, label, kind, hint)`. A space in the path separates two
values that one input fills. `means` maps what is typed to what is stored, `seldom` folds the field
away, and `beside` names a path without whose value this one is not written. A field that the file
format gains needs one `RuleEntry` here; until then a draft preserves it without showing it.

A case is a worked example that tests the rules. The «topics» of `about` are not sections of the
form, but the subjects in `ledger/kernel/topics.toml` that a clause can be cited for.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Any, NamedTuple

from ledger.desk.regulation_drafts.entries import NOBODY, RuleEntry
from ledger.kernel.code_names import names_of
from ledger.kernel.topics import topics
from ledger.rulebook.eligibility import ANY_HEADLINES
from ledger.rulebook.regulation import (
    DISCIPLINES,
    PARTY_LEVELS,
    PROSECUTION_ENDINGS,
    PROSECUTIONS,
    SHORTCOMINGS,
    InspectionStatus,
    MatterKind,
    ProsecutionOutcome,
)


@dataclass(frozen=True, kw_only=True)
class FormTopic:
    """A table of the file, or a list of them, as the form asks for it.

    `row` is what one row is called; without it there is a single table. `table` is its name in
    the file, "" for the top level. `about` names the topics of its clause, for all rows or by the
    code of a row. `marked_by` is the key that tells its rows from others in the same list.
    """

    name: str
    title: str
    entries: tuple[RuleEntry, ...]
    table: str
    hint: str = ""
    row: str = ""
    optional: bool = True
    """Whether it can be switched off."""
    cited: bool = True
    """Whether the form asks which clause of the document states the rule."""
    about: Mapping[str, str] = field(default_factory=dict)
    coded: bool = False
    """Whether the ledger makes a code for each row, by which other rows name it."""
    ordered: bool = False
    folded: bool = False
    more: str = "Mục ít dùng"
    """The heading of the collapsed part of a row, which holds its `seldom` fields."""
    given: Mapping[str, Any] = field(default_factory=dict)
    """Fixed values that the file needs and the form does not ask for."""
    marked_by: str = ""

    def owns_row(self, row: Mapping[str, Any]) -> bool:
        """Return whether a row of a list that several topics share belongs to this one."""
        # A test case that adds up points may give them by criterion instead of as `figures`.
        return self.marked_by in row or (self.marked_by == "figures" and "criteria" in row)


class Step(NamedTuple):
    """A page of the form."""

    name: str
    title: str
    topics: tuple[FormTopic, ...]


def _topic(
    table: str,
    title: str,
    *entries: RuleEntry,
    about: Any = "",  # noqa: ANN401
    **options: Any,  # noqa: ANN401
) -> FormTopic:
    """Return a form topic for the file's table `table`; by default optional, with a citation."""
    by_code = about if isinstance(about, dict) else {"": about}
    name = options.pop("name", table)
    return FormTopic(name=name, table=table, title=title, entries=entries, about=by_code, **options)


def _fixed_topic(
    name: str,
    title: str,
    *entries: RuleEntry,
    table: str = "",
    **options: Any,  # noqa: ANN401
) -> FormTopic:
    """Return a topic that is always there, and has no clause."""
    return _topic(table, title, *entries, name=name, optional=False, cited=False, **options)


def _select(path: str, label: str, choices: Any, **options: Any) -> RuleEntry:  # noqa: ANN401
    return RuleEntry(path, label, "select", choices=choices, **options)


def _citation_entry(topic: str, label: str, hint: str = "") -> RuleEntry:
    """Return the field for the clause about a topic of `ledger/kernel/topics.toml`."""
    return RuleEntry(f"{ABOUT}.{topic.replace('.', ':')}", label, hint=hint)


ABOUT = "about"
"""The table in which a draft gathers citations by topic; the file has them on its clauses."""
COMMENT = "comment"
"""The key under which a draft stores the comments of the TOML file."""
CITATION = RuleEntry("clause", "Theo điều khoản", hint="Như Điều 7 khoản 2.", required=True)
OWN_CITATION = RuleEntry("clause", "Điều khoản riêng của dòng này", seldom=True)
NAME = RuleEntry("name", "Tên gọi trong văn bản", hint="Chỉ ghi nếu gọi khác.", seldom=True)
"""The name of a row whose first entry is a choice; left empty, it is the name of that choice."""

_ON_BY_DEFAULT = {"1": None, "": False}
"""`means` of a checkbox for a rule that is on by default: only unticking it writes a value."""
_POINTS_THRESHOLD = RuleEntry("threshold", "Mốc điểm", "points", "Từ số điểm này trở lên.")
_PERCENT_THRESHOLD = RuleEntry(
    "threshold_percent", "Hoặc mốc theo %", "points", "% của tổng điểm.", seldom=True
)
_AT_MOST = (
    RuleEntry("at_most.share", "Tỷ lệ tối đa", hint="Như 1/3 hoặc 20/100.", seldom=True),
    _select(
        "at_most.of", "Tỷ lệ tính trên", "outcomes", blank="Số đơn vị của cụm, khối",
        means={"": "CLUSTER"}, beside="at_most.share", seldom=True,
    ),
    RuleEntry("at_most.least", "Nhưng ít nhất", "count", "Số đơn vị.", seldom=True),
    RuleEntry("at_most.with_higher", "Tỷ lệ tính chung với các mức cao hơn", "check", seldom=True),
)  # fmt: skip
_CEILING = _select("ceiling", "Cao nhất chỉ được", "outcomes")
_EFFECT = (_CEILING, RuleEntry("excludes", "Hoặc không xét khen thưởng", "check"))
_WHO = _select(
    "who", "Người bị kỷ luật",
    {"CHIEFS": "Chỉ người đứng đầu và cấp phó", "ANYONE": "Bất kỳ ai trong đơn vị"},
    blank="Người lãnh đạo, quản lý", means={"": "LEADERS"},
)  # fmt: skip
_SHARE = RuleEntry("present of", "Phải dự ít nhất", "fraction", "Như 2/3.", required=True)
_DUTIES = {
    "CRITERIA": "Ban hành bộ tiêu chí",
    "MODELS": "Đăng ký mô hình, chuyên đề thi đua",
    "SIGNING": "Hội nghị ký giao ước thi đua",
    "MIDYEAR": "Hội nghị sơ kết",
    "SELF_SCORE": "Gửi điểm tự chấm",
    "PARTY_CUTOFF": "Mốc tính xếp loại tổ chức đảng",
    "YEAREND": "Hội nghị tổng kết",
    "REVIEW": "Hội đồng thẩm định điểm",
    "FILE": "Nộp hồ sơ khen thưởng",
    "REPORT_HALF_YEAR": "Đơn vị gửi báo cáo 6 tháng",
    "REPORT_YEAR": "Đơn vị gửi báo cáo năm",
}
_LEADS = {"NOTICE": "Thông báo kết quả rà soát", "PREPARATORY": "Họp trừ bị thống nhất điểm"}

PAPER = _fixed_topic(
    "paper", "Văn bản ban hành",
    RuleEntry("title", "Tên quy định", "line", "Như Quy chế thi đua năm 2026.", required=True),
    RuleEntry("paper.issuer", "Cơ quan ban hành", hint="Ghi đầy đủ tên.", required=True),
    RuleEntry("paper.number", "Số", hint="Như 12."),
    RuleEntry("paper.symbol", "Ký hiệu", hint="Như QĐ-UBND.", required=True),
    RuleEntry("paper.date", "Ngày ký", "day"),
    RuleEntry("valid_from", "Áp dụng từ ngày", "day", required=True),
    RuleEntry("valid_to", "Đến hết ngày", "day"),
    RuleEntry(
        "paper.legal_bases", "Căn cứ pháp lý", "lines", "Để trống thì sổ lấy ở văn bản dán vào.",
    ),
    RuleEntry(
        "paper.unwritten", "Cơ quan chưa có văn bản: tạm dùng theo mẫu", "check", seldom=True
    ),
    RuleEntry("paper.subject", "Trích yếu", "area", "Chỉ ghi nếu khác tên quy định.", seldom=True),
    RuleEntry("paper.year", "Năm ký", "count", "Chỉ ghi nếu không rõ ngày ký.", seldom=True),
    RuleEntry("paper.author", "Cơ quan soạn thảo", seldom=True),
    RuleEntry("paper.signer", "Chức vụ người ký", seldom=True),
    RuleEntry("paper.purpose", "Mục đích", "area", seldom=True),
    RuleEntry(COMMENT, "Ghi chú để ở đầu tệp", "area", seldom=True),
    _select("replaces", "Thay thế quy định", "regulations", blank="Không thay thế", seldom=True),
)  # fmt: skip
_NAMES = _fixed_topic(
    "names", "Tên các cơ quan",
    RuleEntry(
        "DISTRICT", "Cơ quan mình, nơi tổ chức thi đua", hint="Như UBND phường …", required=True,
    ),
    RuleEntry("CHAIR", "Người quyết định khen thưởng", hint="Như Chủ tịch UBND phường …"),
    RuleEntry("CITY", "Cơ quan cấp trên", hint="Như UBND thành phố …"),
    RuleEntry("COUNCIL", "Hội đồng", hint="Như Hội đồng TĐKT phường …"),
    RuleEntry("STANDING_BODY", "Cơ quan thường trực", hint="Như Phòng Văn hóa - Xã hội."),
    RuleEntry("PARTY", "Cấp ủy xếp loại tổ chức đảng", hint="Như Đảng ủy phường …"),
    RuleEntry("OFFICE", "Nơi chuyển văn bản phê bình, nhắc nhở", seldom=True),
    RuleEntry("FINANCE", "Cơ quan tài chính", seldom=True),
    table="names", hint="Các trang và văn bản của sổ sẽ gọi đúng như ghi ở đây.",
)  # fmt: skip
LETTER = _fixed_topic(
    "clauses", "Các điều khoản đã tách",
    RuleEntry("cited", "Điều khoản", required=True), RuleEntry("text", "Nguyên văn", "area"),
    table="clauses", row="điều khoản", folded=True,
)  # fmt: skip
SCALE = _topic(
    "scale", "Thang điểm",
    RuleEntry(
        "total", "Không có thang chung: mỗi bộ tiêu chí có tổng điểm riêng", "check",
        means={"1": "CRITERIA"}, called="of_criteria",
    ),
    RuleEntry("total", "Thang điểm", "points", "Như 100 hoặc 1000."),
    RuleEntry(
        "highest", "Tổng điểm cao nhất", "points",
        "Kể cả điểm thưởng. Để trống thì tổng không vượt thang điểm.",
    ),
    RuleEntry("bonus_highest", "Điểm thưởng tối đa", "points"),
    RuleEntry("penalty_highest", "Điểm trừ tối đa", "points"),
    RuleEntry("bonus_inside", "Điểm thưởng nằm trong thang điểm", "check", means=_ON_BY_DEFAULT),
    RuleEntry("surplus_highest", "Thưởng vượt kế hoạch tối đa", "points", seldom=True),
    RuleEntry(
        "ranked", "Xếp hạng theo tổng điểm đã chặn ở mức cao nhất", "check",
        means={"1": "CAPPED"}, seldom=True,
    ),
    optional=False, about="criteria.scale",
)  # fmt: skip
_SCORING = _fixed_topic(
    "scoring", "Các bước chấm điểm",
    RuleEntry("scoring.self", "Đơn vị tự chấm điểm", "check", means=_ON_BY_DEFAULT),
    RuleEntry(
        "scoring.review", "Cụm, khối có trưởng và chấm điểm các đơn vị", "check",
        "Dù chấm khi rà soát hay chỉ trong cuộc họp. Bỏ đánh dấu thì sổ không ghi trưởng, phó, "
        "và điểm chấm lại đứng tên Thường trực Hội đồng.",
        means=_ON_BY_DEFAULT,
    ),
    RuleEntry("scoring.agreed", "Cụm, khối họp thống nhất điểm", "check", means=_ON_BY_DEFAULT),
    RuleEntry(
        "scoring.at_conference", "Thống nhất điểm ngay tại hội nghị tổng kết", "check",
        "Khi không có cuộc họp riêng trước hội nghị.",
    ),
    _citation_entry("score.self", "Điều khoản về tự chấm"),
    _citation_entry("score.review", "Điều khoản về rà soát"),
    _citation_entry("score.agree", "Điều khoản về họp thống nhất"),
    _citation_entry("score.council", "Điều khoản về Hội đồng quyết định điểm"),
    hint="Bỏ đánh dấu bước không có. Sau cùng, Hội đồng quyết định điểm.",
)  # fmt: skip
AWARDS = _topic(
    "awards", "Danh hiệu, hình thức khen thưởng",
    RuleEntry("name", "Tên danh hiệu, hình thức", required=True),
    RuleEntry("places", "Số lượng", "count", "Của mỗi cụm, khối."),
    _POINTS_THRESHOLD,
    _select(
        "granted_by", "Ai quyết định",
        {"CITY": "Cơ quan cấp trên", "PRIME_MINISTER": "Thủ tướng Chính phủ"},
        blank="Cơ quan mình", means={"": "DISTRICT"},
    ),
    RuleEntry("by_place", "Xét theo thứ hạng, từ đơn vị cao điểm nhất trở xuống", "check"),
    _select("party_least", "Tổ chức đảng ít nhất phải", PARTY_LEVELS, blank="Không đòi hỏi"),
    RuleEntry("ballot_percent", "Tỷ lệ phiếu", "share", "Như 80% hoặc 2/3.", seldom=True),
    _PERCENT_THRESHOLD,
    RuleEntry(
        "before", "Trước khi khen phải có", "checks", seldom=True,
        choices={
            "NOMINATED": "Cụm, khối suy tôn", "PROPOSED": "Hội đồng đề nghị",
            "STANDARDS": "Xét tiêu chuẩn", "BALLOT": "Hội đồng bỏ phiếu", "PUBLISHED": "Công khai",
        },
    ),
    RuleEntry("short", "Tên ngắn", hint="Dùng ở đầu cột.", seldom=True),
    RuleEntry("cluster_ballot_percent", "Cụm, khối tán thành từ (%)", "share", seldom=True),
    RuleEntry("ballot_law", "Căn cứ của việc bỏ phiếu", seldom=True),
    RuleEntry("publication_law", "Căn cứ của việc công khai", seldom=True),
    *_AT_MOST,
    RuleEntry("needs", "Trong cùng năm phải đạt", "checks", choices="outcomes", seldom=True),
    RuleEntry("beside", "Là danh hiệu được nhận cùng với khen thưởng khác", "check", seldom=True),
    RuleEntry("lowered_only", "Chỉ dành cho đơn vị bị hạ mức", "check", seldom=True),
    row="khen thưởng", coded=True, ordered=True, about="award",
    more="Suy tôn, bỏ phiếu, xếp loại phải đạt, tỷ lệ tối đa",
    hint="Ghi từ cao xuống thấp. Không ghi mốc điểm thì không đòi mốc nào.",
)  # fmt: skip
_TIES = _fixed_topic(
    "ties", "Khi các đơn vị bằng điểm",
    RuleEntry(
        "ties", "Thứ tự xét", "ordered", "Không nêu thì Hội đồng quyết định.",
        choices={
            "CRITERIA": "So điểm của từng tiêu chí",
            "WOMEN": "Ưu tiên tập thể có nhiều nữ", "BALLOT": "Theo số phiếu của cụm, khối",
            "COUNCIL": "Hội đồng quyết định",
        },
    ),
    RuleEntry("tie_criteria", "Mã các tiêu chí đem so, theo thứ tự", "lines", "Như I hoặc II.1."),
    RuleEntry("women_percent", "Nhiều nữ là từ (%)", "count"),
)  # fmt: skip
GRADES = _topic(
    "grades", "Xếp loại đơn vị",
    RuleEntry("name", "Tên loại", required=True), _POINTS_THRESHOLD, _PERCENT_THRESHOLD,
    RuleEntry("no_zero", "Không được có tiêu chí nào 0 điểm", "check", seldom=True), *_AT_MOST,
    more="Tỷ lệ tối đa, điều kiện khác",
    row="loại", coded=True, ordered=True, about="award",
    hint="Ghi từ cao xuống thấp; loại cuối có mốc 0 điểm.",
)  # fmt: skip
_PARTY = _topic(
    "party_levels", "Xếp loại tổ chức đảng",
    _select("code", "Mức xếp loại", PARTY_LEVELS, required=True), *_EFFECT, NAME,
    row="mức", ordered=True, about="party", hint="Ghi đủ bốn mức, từ cao xuống thấp.",
)  # fmt: skip
_DISCIPLINE = _topic(
    "discipline_forms", "Có người bị kỷ luật",
    _select("code", "Hình thức kỷ luật", DISCIPLINES, required=True), _WHO, *_EFFECT, NAME,
    row="hình thức", ordered=True, about="conduct.exclude",
    hint="Ghi từ nhẹ đến nặng. Hình thức không ghi thì theo hình thức nhẹ hơn gần nhất.",
)  # fmt: skip
_PROSECUTION = _topic(
    "prosecution", "Có người bị khởi tố, truy tố",
    replace(_CEILING, blank="Không xét khen thưởng"),
    RuleEntry("lifted_by", "Lại được xét khi", "checks", choices=names_of(ProsecutionOutcome)),
    about="conduct.exclude", given={"stages": PROSECUTIONS, "outcomes": PROSECUTION_ENDINGS},
)  # fmt: skip
_SHORTCOMINGS = _topic(
    "shortcomings", "Hạn chế, khuyết điểm",
    _select("code", "Trường hợp", SHORTCOMINGS, required=True), *_EFFECT, NAME,
    row="trường hợp", about="award.lower", hint="Không chọn hậu quả nào thì đơn vị bị hạ mức.",
)  # fmt: skip
_DOWNGRADE = _topic(
    "downgrade", "Hạ mức khen thưởng",
    RuleEntry("steps", "Hạ mấy mức", "count", "Dù có mấy vụ việc.", required=True),
    about="award.lower",
)  # fmt: skip
DEFERRALS = _topic(
    "deferrals", "Chưa xét vì thanh tra, kiểm tra",
    _select("status", "Cuộc thanh tra, kiểm tra", names_of(InspectionStatus), required=True),
    RuleEntry("with_signs_only", "Chỉ khi có dấu hiệu vi phạm", "check"), NAME,
    row="trường hợp", about="award.defer",
)  # fmt: skip
_MATTERS = _topic(
    "matters", "Chưa xét vì vụ việc chưa kết luận",
    _select("code", "Vụ việc", names_of(MatterKind), required=True), NAME,
    row="vụ việc", about="award.defer",
)  # fmt: skip
CONDITIONS = _topic(
    "conditions", "Điều kiện khác",
    RuleEntry("name", "Trường hợp", hint="Như: không đăng ký thi đua.", required=True),
    _select(
        "fact", "Ai xác định", {"NO_SELF_SCORE": "Sổ tự biết: đơn vị không tự chấm"},
        blank="Người phụ trách xác nhận",
    ),
    *_EFFECT,
    RuleEntry("steps", "Hoặc hạ mấy mức", "count"),
    RuleEntry("count", "Từ mấy lần trở lên", "count", seldom=True),
    RuleEntry("years", "Trong mấy năm liền", "count", seldom=True),
    row="điều kiện", coded=True, about="award.conditions",
)  # fmt: skip
_YEAR = _fixed_topic(
    "year", "Cách hiểu ngày, tháng",
    RuleEntry(
        "days", "Ngày, tháng đúng như trên lịch, kể cả khi tính theo năm học", "check",
        "Bỏ đánh dấu thì «tháng 1» là tháng đầu của năm học.", means={"1": "AS_PRINTED"},
    ),
    table="year",
)  # fmt: skip
_DEADLINES = _topic(
    "deadlines", "Thời hạn trong năm",
    _select("code", "Việc", _DUTIES, required=True),
    RuleEntry("day month", "Hạn", "day_of_year", "Ngày/tháng, như 20/12.", required=True),
    RuleEntry("inclusive", "Văn bản ghi «trước ngày» đó, không phải «chậm nhất»", "check",
          means={"1": False}),
    RuleEntry("after_season", "Là ngày của năm sau", "check"),
    NAME,
    RuleEntry("from.day from.month", "Sớm nhất từ ngày", "day_of_year", seldom=True),
    RuleEntry(
        "special.day special.month", "Hạn của trường hợp đặc biệt", "day_of_year", seldom=True,
    ),
    _select(
        "applies_to", "Chỉ dùng cho", {"CALENDAR": "Năm công tác", "SCHOOL": "Năm học"},
        blank="Mọi năm thi đua", seldom=True,
    ),
    row="thời hạn",
    about={
        "MODELS": "model.register", "SIGNING": "meeting.signing", "MIDYEAR": "meeting.midyear",
        "SELF_SCORE": "score.self", "PARTY_CUTOFF": "party.rating", "YEAREND": "meeting.yearend",
        "REVIEW": "score.council", "FILE": "award.file",
    },
)  # fmt: skip
_LEAD_TIMES = _topic(
    "leads", "Việc phải xong trước hội nghị tổng kết",
    _select("code", "Việc", _LEADS, required=True),
    RuleEntry("days", "Trước mấy ngày", "count", required=True),
    RuleEntry("working_days", "Tính ngày làm việc", "check"),
    RuleEntry("clear_days", "Phải đủ từng ấy ngày trọn ở giữa", "check"), NAME,
    row="việc", about={"NOTICE": "score.notice", "PREPARATORY": "score.agree"},
)  # fmt: skip
_WINDOWS = _topic(
    "windows", "Chuyển văn bản phê bình, nhắc nhở hằng tháng",
    RuleEntry("first_day", "Từ ngày", "count", "Ngày trong tháng.", required=True),
    RuleEntry("last_day", "Đến hết ngày", "count", "Ngày trong tháng.", required=True),
    row="đợt", about="reprimand.batch",
    given={"code": "REPRIMANDS", "name": "Chuyển văn bản phê bình, nhắc nhở hằng tháng"},
)  # fmt: skip
_MEETINGS = (
    _topic("quorum", "Số đơn vị phải dự họp cụm, khối", _SHARE, about="cluster.quorum"),
    _topic("council", "Số thành viên phải dự họp Hội đồng", _SHARE, name="council_quorum"),
    _topic(
        "sessions", "Số hội nghị của cụm, khối",
        RuleEntry("per_year", "Mỗi năm họp mấy lần", "count", required=True), about="meeting",
    ),
    _topic(
        "leadership", "Nhiệm kỳ cụm trưởng, khối trưởng",
        RuleEntry("term_years", "Mấy năm", "count", required=True), about="cluster.leadership",
    ),
)  # fmt: skip
_DEDUCTION_CAUSE = _select(
    "on", "Trừ khi",
    {
        "REPRIMAND": "Bị phê bình, nhắc nhở", "REMINDER": "Bị nhắc nhở, nếu có mức riêng",
        "DISCIPLINE": "Có người bị kỷ luật", "LATE_REPORT": "Nộp báo cáo chậm",
    },
    required=True,
)  # fmt: skip
_TARIFFS = _topic(
    "tariffs", "Mức trừ điểm",
    _DEDUCTION_CAUSE,
    RuleEntry("points", "Số điểm trừ", "minus", "Mỗi lần.", required=True),
    RuleEntry("from_days", "Báo cáo chậm từ mấy ngày", "count"),
    _select("form", "Hình thức kỷ luật", DISCIPLINES), _WHO,
    row="mức trừ", hint="Sổ đề nghị số điểm trừ; người chấm quyết định.",
)  # fmt: skip
BY_HAND = _topic(
    "by_hand", "Quy định do người phụ trách xác nhận",
    CITATION, RuleEntry("text", "Nội dung", "area", "Không cần ghi nếu đã dán nguyên văn."),
    row="quy định", cited=False,
    hint="Điều mà các trang trước không ghi được: sổ trích lại và hỏi người phụ trách khi xét.",
)  # fmt: skip
_GROUPS = {
    "cluster": "cụm, khối", "dispute": "ý kiến khác nhau", "meeting": "hội nghị",
    "year": "công việc trong năm", "model": "mô hình", "criteria": "tiêu chí", "score": "chấm điểm",
    "award": "khen thưởng", "party": "tổ chức đảng", "conduct": "kỷ luật", "council": "Hội đồng",
    "evidence": "tài liệu", "reprimand": "phê bình, nhắc nhở",
}  # fmt: skip
_ASKED_ELSEWHERE = {entry.at for entry in _SCORING.entries}


def _other_clauses(group: str) -> FormTopic:
    """Return the form topic that asks for the clauses on one group of `topics.toml`."""
    group_name = _GROUPS.get(group, group)
    entries = (
        _citation_entry(name, topic.says[0].upper() + topic.says[1:])
        for name, topic in topics().items()
        if name.startswith(f"{group}.")
    )
    return _fixed_topic(
        f"about_{group}",
        f"Điều khoản khác về {group_name}",
        _citation_entry(group, f"Nói chung về {group_name}"),
        *(entry for entry in entries if entry.at not in _ASKED_ELSEWHERE),
        folded=True,
        hint="Ghi điều khoản của việc nào thì sổ dẫn điều khoản đó và nhắc việc đó.",
    )


_OTHER_CLAUSES = tuple(
    _other_clauses(group) for group in dict.fromkeys(name.partition(".")[0] for name in topics())
)


def _cases(marked_by: str, title: str, *entries: RuleEntry) -> FormTopic:
    """Return the topic for one kind of test case, recognised in the file by the key `marked_by`."""
    says = RuleEntry("says", "Nói bằng lời", "line", required=True)
    return _fixed_topic(
        f"cases_{marked_by}", title, says, *entries, table="cases", row="trường hợp",
        marked_by=marked_by,
    )  # fmt: skip


_GRADE = _select("expect.grade", "Phải ra: xếp loại", "grades")
_DISCIPLINED, _INSPECTED = "facts.disciplines.0.form", "facts.inspections.0.status"
_YES_OR_NO = {"1": True, "": False}
_CHOSEN = {"1": True, "0": False}
_CASES = (
    _cases(
        "facts", "Một đơn vị được xét thế nào",
        RuleEntry("facts.points", "Tổng điểm", "points", required=True),
        _select("facts.requested", "Đề nghị xét", "awards"),
        _select("facts.party_rating", "Tổ chức đảng", PARTY_LEVELS, blank="Chưa xếp loại"),
        _select("expect.headline", "Phải ra: kết luận", ANY_HEADLINES),
        _select("expect.award", "Phải ra: được", "awards or nothing", means={"-": ""}),
        _GRADE,
        *(
            replace(entry, seldom=True)
            for entry in (
                RuleEntry("facts.scale", "Thang điểm của phiếu", "points"),
                _select("facts.shortcomings.0.kind", "Hạn chế, khuyết điểm", SHORTCOMINGS),
                _select("facts.prosecutions.0.stage", "Có người bị", PROSECUTIONS),
                _select(_DISCIPLINED, "Có người bị kỷ luật", DISCIPLINES),
                RuleEntry(
                    "facts.disciplines.0.leader", "Người đó là lãnh đạo, quản lý", "check",
                    means=_YES_OR_NO, beside=_DISCIPLINED,
                ),
                _select(
                    "facts.disciplines.0.chief", "Là người đứng đầu hoặc cấp phó",
                    {"1": "Đúng", "0": "Không"}, means=_CHOSEN, beside=_DISCIPLINED,
                ),
                _select(_INSPECTED, "Thanh tra, kiểm tra", names_of(InspectionStatus)),
                RuleEntry(
                    "facts.inspections.0.signs_of_violation", "Có dấu hiệu vi phạm", "check",
                    means=_YES_OR_NO, beside=_INSPECTED,
                ),
                RuleEntry("facts.zero", "Có tiêu chí 0 điểm", "check"),
                RuleEntry("facts.no_self_score", "Không tự chấm điểm", "check"),
                RuleEntry("facts.conditions", "Thuộc trường hợp", "checks", choices="conditions"),
            )
        ),
    ),
    _cases(
        "units", "Nhiều đơn vị: ai được gì",
        RuleEntry("units", "Các đơn vị và điểm", "units", "Như A: 96,5", required=True),
    ),
    _cases(
        "figures", "Cộng điểm",
        RuleEntry("figures.base", "Điểm các tiêu chí", "points"),
        RuleEntry("figures.bonus", "Điểm thưởng", "points"),
        RuleEntry("figures.penalty", "Điểm trừ", "minus"),
        RuleEntry("expect.total", "Phải ra: tổng điểm", "points"),
        _GRADE,
        RuleEntry("figures.scale", "Thang điểm của phiếu", "points", seldom=True),
        RuleEntry("figures.reach", "Chỉ áp dụng mấy điểm tiêu chí", "points", seldom=True),
    ),
    _cases(
        "due", "Thời hạn",
        _select("due", "Việc", _DUTIES | _LEADS | {"REPRIMANDS": _WINDOWS.title}, required=True),
        RuleEntry("season.starts_on", "Năm thi đua từ ngày", "day"),
        RuleEntry("season.ends_on", "Đến ngày", "day"),
        RuleEntry("conference", "Ngày hội nghị tổng kết", "day"),
        RuleEntry("done_on", "Ngày đã làm", "day"),
        RuleEntry("expect.last", "Phải ra: ngày cuối còn hạn", "day"),
        _select(
            "expect.timing", "Phải ra: việc đã làm",
            {
                "IN_TIME": "Đúng hạn", "ON_BOUNDARY_DAY": "Vào đúng ngày giới hạn",
                "TOO_EARLY": "Quá sớm", "SPECIAL": "Chỉ còn hạn đặc biệt", "LATE": "Chậm",
            },
        ),
        RuleEntry("expect.days", "Phải ra: chậm mấy ngày", "count"),
    ),
    _cases(
        "meeting", "Số đơn vị dự họp",
        RuleEntry("meeting.members", "Số thành viên", "count", required=True),
        RuleEntry("meeting.present", "Số có mặt", "count", required=True),
        _select(
            "expect.quorate", "Phải ra", {"1": "Đủ số", "0": "Không đủ số"},
            means=_CHOSEN, required=True,
        ),
        RuleEntry("meeting.council", "Là cuộc họp của Hội đồng", "check"),
    ),
    _cases(
        "ballot", "Bỏ phiếu",
        _select("ballot.award", "Bỏ phiếu về", "awards", required=True),
        RuleEntry("ballot.members", "Số thành viên", "count", required=True),
        RuleEntry("ballot.votes", "Số phiếu tán thành", "count", required=True),
        _select(
            "expect.passed", "Phải ra", {"1": "Đủ phiếu", "0": "Thiếu phiếu"}, means=_CHOSEN,
            required=True,
        ),
        RuleEntry("ballot.cluster", "Là phiếu của cụm, khối", "check"),
    ),
    _cases(
        "tariff", "Trừ điểm",
        replace(_DEDUCTION_CAUSE, at="tariff.on"),
        RuleEntry("tariff.days", "Báo cáo chậm mấy ngày", "count"),
        _select("tariff.form", "Hình thức kỷ luật", DISCIPLINES),
        RuleEntry("expect.penalty", "Phải ra: điểm trừ", "minus", required=True),
        RuleEntry("tariff.leader", "Người bị kỷ luật là lãnh đạo, quản lý", "check"),
        RuleEntry("tariff.chief", "Là người đứng đầu hoặc cấp phó", "check"),
    ),
)  # fmt: skip


def winners_entry(row: str, code: str, name: str) -> RuleEntry:
    """Return the field in which a case of several units says who gets an award or a grade."""
    hint = f"Như A, B; hoặc «{NOBODY}»."
    return RuleEntry("expect", f"Phải ra: {name}", "unit_list", hint, called=f"of.{row}", key=code)


STEPS = (
    Step("paper", "Văn bản, cơ quan", (PAPER, _NAMES)),
    Step("letter", "Nguyên văn", (LETTER,)),
    Step("scale", "Chấm điểm", (SCALE, _SCORING, _TARIFFS)),
    Step("awards", "Khen thưởng", (AWARDS, _TIES)),
    Step("grades", "Xếp loại", (GRADES,)),
    Step(
        "exclusions", "Không xét, hạ mức",
        (
            _PARTY, _DISCIPLINE, _PROSECUTION, _SHORTCOMINGS, _DOWNGRADE, DEFERRALS, _MATTERS,
            CONDITIONS,
        ),
    ),
    Step("days", "Thời hạn", (_DEADLINES, _LEAD_TIMES, _WINDOWS, _YEAR)),
    Step("meetings", "Hội họp", _MEETINGS),
    Step("others", "Quy định khác", (BY_HAND, *_OTHER_CLAUSES)),
    Step("cases", "Tính thử", _CASES),
)  # fmt: skip
TOPICS = {topic.name: topic for step in STEPS for topic in step.topics}
