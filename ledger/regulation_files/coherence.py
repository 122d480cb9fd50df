"""Check that the tables of a regulation's TOML file are consistent with each other.

For example, a cited clause must exist, thresholds must fall from row to row, and dates must
be real. A level is an award or a grade. A ground is a circumstance that limits awards, such
as a disciplinary measure. A tariff is a standard deduction, and a lead is a notice period.

Faulty values were removed from the tables beforehand, so any key may be missing.
"""

from calendar import monthrange
from collections.abc import Collection, Iterator, Mapping
from decimal import Decimal
from fractions import Fraction
from typing import Any, NamedTuple

from ledger.kernel import patterns as re
from ledger.kernel.refusals import Path
from ledger.kernel.topics import topics
from ledger.kernel.values import MAX_POINTS, is_code, viet, viet_day
from ledger.regulation_files.faults import (
    FaultList,
    closest_spelling,
    describe_choices,
    quote_value,
)
from ledger.regulation_files.summary import TOPIC_GROUPS
from ledger.rulebook.formulas import KINDS
from ledger.rulebook.quota import share_of
from ledger.rulebook.regulation import PARTY_LEVELS, SHIPPED, ShareLimit

Table = Mapping[str, Any]

_CODE_ADVICE = "chỉ dùng chữ không dấu, số và dấu gạch, tối đa 64 ký tự"
_SHARE = re.compile(r"[0-9]{1,3}(/[1-9][0-9]{0,2}|(\.[0-9]{1,2})?%?)")
_MANY = 10_000
"""A large number of units, on which a share is tried to see that it lies between 0 and 1."""
_LEAP_YEAR = 2028
_HUNDRED = 100
_LONGEST_LEAD = 180
_LONGEST_CONDITION = 40
"""The longest code of a condition, as its answer stores it in the same way as a clause's id."""
_UNIQUE_KEYS = {
    "clauses": ("id",),
    "party_levels": ("code",),
    "shortcomings": ("code",),
    "conditions": ("code",),
    "deferrals": ("status",),
    "matters": ("code",),
    "discipline_forms": ("code", "who"),
    "tariffs": ("on", "from_days", "form", "who"),
    "deadlines": ("code", "applies_to"),
    "leads": ("code",),
    "windows": ("code",),
}
"""The keys by which the rows of a table must differ."""
_ABOVE_ZERO = frozenset(
    {"present", "of", "per_year", "term_years", "steps", "places", "count", "years", "total"}
)


def check_coherence(tables: Table, faults: FaultList) -> None:
    """Add a fault for each inconsistency between values."""
    _check_identity(tables, faults)
    _check_topics(tables, faults)
    clauses = {
        row["id"]: row.get("cited", "") for _, row in _rows(tables, "clauses") if "id" in row
    }
    levels = _levels(tables, faults)
    _check_condition_codes(tables, faults)
    for path, row in _rows(tables, *(name for name in tables if name not in {"cases", "names"})):
        _check_figures(path, row, faults)
        _check_reference(tables, "clauses", clauses, (*path, "clause"), row.get("clause"), faults)
        _check_reference(tables, "levels", levels, (*path, "ceiling"), row.get("ceiling"), faults)
    for name, keys in _UNIQUE_KEYS.items():
        _check_unique(tables, name, keys, faults)
    _check_scale(tables, faults)
    _check_thresholds(tables, "awards", faults)
    _check_thresholds(tables, "grades", faults)
    _check_level_conditions(tables, levels, faults)
    _check_ties(tables, faults)
    _check_grounds(tables, faults)
    _check_tariffs(tables, faults)
    _check_days(tables, faults)
    _check_periods(tables, faults)


def _rows(tables: Table, *names: str) -> Iterator[tuple[Path, Table]]:
    """Yield (path, row) for each row of the named tables. A plain table counts as one row."""
    for name in names:
        value = tables.get(name)
        if isinstance(value, dict):
            yield (name,), value
        elif isinstance(value, list):
            yield from (
                ((name, index), row) for index, row in enumerate(value) if isinstance(row, dict)
            )


def _check_reference(
    tables: Table,
    kind: str,
    known_codes: Collection[str],
    path: Path,
    code: str | None,
    faults: FaultList,
) -> None:
    """Add a fault if `code` names no clause, award or grade, unless a faulty row may define it."""
    if code is None or code in known_codes:
        return
    table_names, key = (("clauses",), "id") if kind == "clauses" else (("awards", "grades"), "code")
    if any(faults.has_at_or_above(home) for home in table_names):
        return
    if any(key not in row for _, row in _rows(tables, *table_names)):
        return
    label = "điều khoản" if kind == "clauses" else "hình thức khen thưởng hay bậc xếp loại"
    faults.add(
        f"quy định không có {label} {quote_value(code)}; {describe_choices(code, known_codes)}",
        *path,
    )


def _check_identity(tables: Table, faults: FaultList) -> None:
    for key in ("id", "replaces"):
        if key in tables and not is_code(tables[key]):
            faults.add(f"mã {quote_value(tables[key])} không dùng được; {_CODE_ADVICE}", key)
    if tables.get("id") in SHIPPED:
        faults.add(f"«{tables['id']}» là mã của quy định kèm chương trình; hãy đặt mã khác", "id")
    if "replaces" in tables and tables["replaces"] == tables.get("id"):
        faults.add("bản sửa phải mang mã mới, khác mã của quy định mà nó thay thế", "replaces")
    first, last = tables.get("valid_from"), tables.get("valid_to")
    if first and last and last < first:
        faults.add(f"ngày cuối {viet_day(last)} ở trước ngày đầu {viet_day(first)}", "valid_to")
    if "paper" not in tables:
        says = "chưa ghi văn bản ban hành: cần bảng «paper» có issuer, symbol, year, subject"
        faults.add(says, "paper")


def _check_topics(tables: Table, faults: FaultList) -> None:
    """Check that topics (`about`) exist and have one clause each, and manual clauses a text."""
    clause_by_topic: dict[str, str] = {}
    for path, clause in _rows(tables, "clauses"):
        if clause.get("by_hand") and not clause.get("text", "").strip():
            says = "điều khoản do người phụ trách xác nhận thì phải có lời văn để người đó đọc"
            faults.add(says, *path, "text")
        for index, topic in enumerate(clause.get("about", ())):
            if topic in clause_by_topic:
                subject = topics()[topic].says if "." in topic else TOPIC_GROUPS[topic]
                says = (
                    f"{clause_by_topic[topic]} đã nói về «{subject}»; "
                    "mỗi nội dung chỉ gắn với một chỗ"
                )
                faults.add(says, *path, "about", index)
            elif topic in TOPIC_GROUPS or topic in topics():
                clause_by_topic[topic] = (
                    f"điều khoản {quote_value(clause.get('cited') or clause.get('id'))}"
                )
            elif topic is not None:
                hint = _suggest_topics(topic)
                faults.add(f"không có nội dung {quote_value(topic)}; {hint}", *path, "about", index)


def _suggest_topics(unknown_topic: str) -> str:
    """Offer the topics (`group.name`) of the group that was probably meant, or else all groups."""
    likely_topic = closest_spelling(unknown_topic, [*TOPIC_GROUPS, *topics()]) or unknown_topic
    group, _, _ = likely_topic.partition(".")
    members = {name: topic.says for name, topic in topics().items() if name.startswith(f"{group}.")}
    choices = {group: "cả nhóm", **members} if members else TOPIC_GROUPS  # "the whole group"
    return describe_choices(unknown_topic, choices)


def _levels(tables: Table, faults: FaultList) -> dict[str, str]:
    """Return the names of awards and grades by their codes, which they must not share."""
    names: dict[str, str] = {}
    for path, row in _rows(tables, "awards", "grades"):
        if (code := row.get("code")) is None:
            continue
        if not is_code(code) or code == "CLUSTER":
            faults.add(
                f"mã {quote_value(code)} không dùng được; {_CODE_ADVICE}, như CO-TP", *path, "code"
            )
        elif code in names:
            says = f"mã «{code}» đã là của {quote_value(names[code])}; hãy đặt mã khác"
            faults.add(says, *path, "code")
        names.setdefault(code, row.get("name", ""))
    return names


def _check_condition_codes(tables: Table, faults: FaultList) -> None:
    for path, row in _rows(tables, "conditions"):
        if "code" not in row:
            continue
        if not is_code(code := row["code"]):
            faults.add(f"mã {quote_value(code)} không dùng được; {_CODE_ADVICE}", *path, "code")
        elif len(code) > _LONGEST_CONDITION:
            faults.add(f"mã này dài quá {_LONGEST_CONDITION} ký tự", *path, "code")


def _check_figures(path: Path, row: Table, faults: FaultList) -> None:
    """Find figures that cannot be meant, whichever table has them."""
    for key, value in row.items():
        if isinstance(value, int | Decimal) and key in _ABOVE_ZERO and value <= 0:
            faults.add(f"ghi {value}; cần một số lớn hơn 0", *path, key)
        elif key.endswith("_percent") and isinstance(value, str):
            if not 0 < Fraction(value) <= 1:
                faults.add(f"ghi {value}; cần phân số trên 0, không quá 1, như 2/3", *path, key)
        elif key.endswith("_percent") and key != "threshold_percent" and not 0 < value <= _HUNDRED:
            faults.add(f"ghi {value}; phần trăm là số từ 1 đến 100", *path, key)
    if "of" in row and row.get("present", 0) > row["of"]:
        says = f"số phải dự là {row['present']}/{row['of']}, hơn cả số thành viên; ví dụ đúng: 2/3"
        faults.add(says, *path, "present")


def _check_unique(tables: Table, name: str, keys: tuple[str, ...], faults: FaultList) -> None:
    first: dict[tuple[object, ...], int] = {}
    for number, (path, row) in enumerate(_rows(tables, name), 1):
        if keys[0] not in row or any(faults.has_at_or_above(*path, key) for key in keys):
            continue
        identity = tuple(row.get(key, "LEADERS" if key == "who" else None) for key in keys)
        if first.setdefault(identity, number) != number:
            says = (
                f"{quote_value(row[keys[0]])} đã có ở mục thứ {first[identity]} của bảng này; "
                "chỉ giữ một"
            )
            faults.add(says, *path, keys[0])


def _check_scale(tables: Table, faults: FaultList) -> None:
    scale = tables.get("scale", {})
    total, highest = scale.get("total"), scale.get("highest")
    if isinstance(total, Decimal) and highest is not None and highest < total:
        says = f"tổng điểm cao nhất {viet(highest)} thấp hơn thang điểm {viet(total)}"
        faults.add(says, "scale", "highest")
    for key in ("total", "highest", "bonus_highest", "surplus_highest", "penalty_highest"):
        if isinstance(scale.get(key), Decimal) and not 0 <= scale[key] <= MAX_POINTS:
            says = (
                f"ghi {viet(scale[key])}; chấp nhận từ 0 đến {viet(MAX_POINTS)}, không có dấu trừ"
            )
            faults.add(says, "scale", key)
    for key in ("leaf_types", "outside"):
        for index, kind in enumerate(scale.get(key, ())):
            if kind is not None and kind not in KINDS:
                says = (
                    f"không có loại tiêu chí {quote_value(kind)}; {describe_choices(kind, KINDS)}"
                )
                faults.add(says, "scale", key, index)
    # Penalties always count outside the scale; bonuses may only if `bonus_inside` is false.
    outside = {*scale.get("outside", ["penalty"])}
    allowed_types = {"penalty"} if scale.get("bonus_inside", True) else {"penalty", "bonus"}
    is_valid = {"penalty"} <= outside <= allowed_types
    if not faults.has_at_or_below("scale", "outside") and not is_valid:
        says = 'chỉ ghi ["penalty"]; muốn điểm thưởng nằm ngoài thang thì ghi bonus_inside = false'
        faults.add(says, "scale", "outside")


class _Threshold(NamedTuple):
    """A row's threshold: its value for comparison, and its label as the author wrote it."""

    value: Decimal
    label: str
    row: Table


def _is_out_of_order(threshold: _Threshold, previous: _Threshold, table_name: str) -> bool:
    """Return whether a threshold exceeds the previous level's, or wrongly equals it."""
    # Two grades may share a threshold only if the higher has a further condition or a quota.
    may_equal = table_name == "awards" or previous.row.get("no_zero") or "at_most" in previous.row
    return threshold.value > previous.value or (threshold.value == previous.value and not may_equal)


def _check_thresholds(tables: Table, name: str, faults: FaultList) -> None:
    """Find thresholds that nobody can reach, or that do not fall from row to row."""
    scale = tables.get("scale", {})
    total = scale["total"] if isinstance(scale.get("total"), Decimal) else None
    highest = None if faults.has_at_or_above("scale", "highest") else scale.get("highest", total)
    highest_percent = None if "highest" in scale else Decimal(_HUNDRED)
    # Points ("điểm") and percentages can be compared only if the scale's total is known.
    previous_by_unit: dict[str, _Threshold] = {}
    for path, row in _rows(tables, name):
        key = "threshold" if "threshold" in row else "threshold_percent"
        if key not in row:
            continue
        if "threshold" in row and "threshold_percent" in row:
            faults.add("ghi mốc bằng điểm hoặc bằng phần trăm, không ghi cả hai", *path, key)
        value = row[key]
        unit = "điểm" if key == "threshold" else "%"
        label = f"{viet(value)} {unit}"
        if unit == "%" and total:
            value, unit = value * total / _HUNDRED, "điểm"
        most = highest if unit == "điểm" else highest_percent
        if value < 0 or (most and value > most):
            limit = f" đến {viet(most)} {unit}" if most else ""
            faults.add(f"mốc {label} nằm ngoài thang điểm; chấp nhận từ 0{limit}", *path, key)
        elif not row.get("beside"):  # a title held beside an award is outside the order
            threshold = _Threshold(value, label, row)
            previous = previous_by_unit.get(unit)
            if previous and _is_out_of_order(threshold, previous, name):
                says = (
                    f"mốc {label} của {quote_value(row.get('name', ''))} "
                    f"không thấp hơn mốc {previous.label} của "
                    f"{quote_value(previous.row.get('name', ''))} đứng trên; ghi từ cao xuống thấp"
                )
                faults.add(says, *path, key)
            previous_by_unit[unit] = threshold


def _check_level_conditions(tables: Table, levels: Mapping[str, str], faults: FaultList) -> None:
    """Check the prerequisites and quotas of awards and grades, and that their order makes sense."""
    for path, row in _rows(tables, "awards", "grades"):
        others = {code: name for code, name in levels.items() if code != row.get("code")}
        for index, code in enumerate(row.get("needs", ())):
            _check_reference(tables, "levels", others, (*path, "needs", index), code, faults)
        share = row.get("at_most", {})
        wholes = {"CLUSTER": "cả cụm, khối", **others}
        _check_reference(
            tables, "levels", wholes, (*path, "at_most", "of"), share.get("of"), faults
        )
        share_text = share.get("share", "1").replace(" ", "")
        if (
            not _SHARE.fullmatch(share_text)
            or not 0 < share_of(ShareLimit(share=share_text), _MANY) <= _MANY
        ):
            says = f"ghi {quote_value(share['share'])}; cần một tỷ lệ không quá 1, như 1/3 hoặc 20%"
            faults.add(says, *path, "at_most", "share")
        if "party_least" in row and not tables.get("party_levels"):
            says = "đòi xếp loại tổ chức đảng, nhưng quy định chưa ghi các mức xếp loại đảng"
            faults.add(says, *path, "party_least")
    awards = [row for _, row in _rows(tables, "awards")]
    if awards and awards[0].get("lowered_only"):
        says = "hình thức cao nhất không thể là hình thức chỉ có khi bị hạ mức"
        faults.add(says, "awards", 0, "lowered_only")
    for path, row in [*_rows(tables, "grades")][:-1]:
        limits = ("threshold", "threshold_percent", "at_most", "no_zero")
        if not any(key in row for key in limits) and not faults.has_at_or_below(*path):
            says = "chưa ghi mốc điểm, nên mọi đơn vị đều đạt bậc này; chỉ bậc cuối không cần mốc"
            faults.add(says, *path, "threshold")


def _check_ties(tables: Table, faults: FaultList) -> None:
    ties = [tie for tie in tables.get("ties", ()) if tie]
    if len(ties) != len({*ties}):
        faults.add("mỗi cách phân định khi bằng điểm chỉ ghi một lần", "ties")
    criteria = tables.get("tie_criteria", ())
    if "CRITERIA" in ties and not criteria and not faults.has_at_or_above("tie_criteria"):
        faults.add("so điểm tiêu chí thì phải ghi mã các tiêu chí (tie_criteria)", "tie_criteria")
    if criteria and "CRITERIA" not in ties and not faults.has_at_or_below("ties"):
        says = "đã ghi tiêu chí để so, nhưng thứ tự xét chưa có bước CRITERIA (so điểm tiêu chí)"
        faults.add(says, "ties")
    for index, code in enumerate(criteria):
        if code is not None and (not is_code(code) or code in criteria[:index]):
            says = f"{quote_value(code)}: cần mã của tiêu chí, như II hoặc II.1; mỗi mã một lần"
            faults.add(says, "tie_criteria", index)
    if "WOMEN" in ties and not 0 < tables.get("women_percent", 0) <= _HUNDRED:
        faulty_key = "women_percent" if "women_percent" in tables else "ties"
        if not faults.has_at_or_above("women_percent"):
            says = "ưu tiên tập thể nhiều nữ thì phải ghi tỷ lệ nữ (women_percent), từ 1 đến 100"
            faults.add(says, faulty_key)


def _check_grounds(tables: Table, faults: FaultList) -> None:
    """Find party levels out of order, and grounds without an effect or with two."""
    party = [row.get("code") for _, row in _rows(tables, "party_levels")]
    if party and None not in party and party != [*PARTY_LEVELS]:
        level_names = ", ".join(f"{code} ({name})" for code, name in PARTY_LEVELS.items())
        faults.add(
            f"ghi đủ bốn mức xếp loại đảng, từ cao xuống thấp: {level_names}", "party_levels"
        )
    if tables.get("prosecution", {}).get("stages") == {}:
        says = "chưa ghi tính từ giai đoạn nào: INVESTIGATION (khởi tố) hay PROSECUTED (truy tố)"
        faults.add(says, "prosecution", "stages")
    awards = {row.get("code") for _, row in _rows(tables, "awards")} - {None}
    for path, row in _rows(
        tables, "party_levels", "discipline_forms", "shortcomings", "conditions"
    ):
        # A unit that is excluded from awards can still have its grade capped, but not its award.
        if row.get("excludes") and "ceiling" in row and (row["ceiling"] in awards or not awards):
            says = "đã không xét khen thưởng thì không còn hình thức cao nhất nào; chỉ giữ một"
            faults.add(says, *path, "ceiling")
        has_effect = row.get("excludes") or "ceiling" in row or "steps" in row
        if has_effect or faults.has_at_or_below(*path):
            continue
        table_name, *_ = path
        if table_name == "conditions":
            says = (
                "chưa ghi hệ quả: không xét (excludes), mức cao nhất (ceiling) hay hạ mức (steps)"
            )
            faults.add(says, *path)
        elif table_name == "shortcomings" and "downgrade" not in tables:
            says = (
                "chưa ghi hệ quả: hạ mấy mức (bảng downgrade), không xét (excludes) "
                "hay mức cao nhất (ceiling)"
            )
            faults.add(says, *path)


def _check_tariffs(tables: Table, faults: FaultList) -> None:
    for path, row in _rows(tables, "tariffs"):
        if "points" in row and not -MAX_POINTS <= row["points"] < 0:
            says = f'ghi {viet(row["points"])}; điểm trừ viết là số âm, như "-10.00"'
            faults.add(says, *path, "points")
        for key, on, misuse_message in (
            ("from_days", "LATE_REPORT", "số ngày chậm chỉ dùng cho báo cáo chậm"),
            ("form", "DISCIPLINE", "hình thức kỷ luật chỉ dùng cho điểm trừ do kỷ luật"),
        ):
            if key in row and row.get("on", on) != on:
                faults.add(misuse_message, *path, key)


def _check_days(tables: Table, faults: FaultList) -> None:
    """Check that a deadline's first, last and special-case days exist.

    Their order is checked only where they fall in the same month.
    """
    for path, row in _rows(tables, "deadlines"):
        first, special = row.get("from", {}), row.get("special", {})
        for place, day in ((path, row), ((*path, "from"), first), ((*path, "special"), special)):
            last = monthrange(_LEAP_YEAR, day.get("month", 1))[1]
            if day.get("day", 1) > last:
                says = (
                    f"không có ngày {day['day']}/{day['month']:02d}; chấp nhận từ 1 đến {last}, "
                    f"và ngày cuối tháng {day['month']} thì ghi {last}"
                )
                faults.add(says, *place, "day")
        for key, earlier, later, says in (
            ("from", first, row, "ngày đầu ở sau ngày cuối của thời hạn"),
            ("special", row, special, "ngày cho trường hợp đặc biệt ở trước ngày của thời hạn"),
        ):
            same_month = earlier.get("month", 0) == later.get("month")
            if same_month and earlier.get("day", 0) > later.get("day", 31):
                faults.add(says, *path, key)


def _check_periods(tables: Table, faults: FaultList) -> None:
    for path, row in _rows(tables, "leads"):
        if row.get("clear_days") and row.get("working_days"):
            says = "tính theo ngày làm việc hoặc theo ngày trọn, không dùng cả hai"
            faults.add(says, *path, "clear_days")
        if row.get("days", 0) > _LONGEST_LEAD:
            faults.add(f"ghi {row['days']} ngày; chấp nhận từ 0 đến {_LONGEST_LEAD}", *path, "days")
    for path, row in _rows(tables, "windows"):
        if row.get("first_day", 0) > row.get("last_day", 31):
            says = f"ngày đầu {row['first_day']} ở sau ngày cuối {row['last_day']}"
            faults.add(says, *path, "first_day")
