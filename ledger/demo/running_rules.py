"""Demo: the dates and regulation (quy chế) of the running season, relative to the load date.

The regulation is a bundled example, rewritten with the demo's names and deadlines.
"""

import re
import tomllib
from datetime import date, timedelta

from ledger.regulation_files.copies import examples
from ledger.regulation_files.toml_writer import to_toml

REGULATION = "quy-che-mau"
EXAMPLE = "vi-du-phuong-2026"
FIRST_DAY_AGO, LAST_DAY_IN = 343, 21
"""A season of 365 days that ends three weeks after the day of loading."""
DUE_IN = {"SIGNING": -285, "MIDYEAR": -150, "PARTY_CUTOFF": 5, "YEAREND": 18}
"""The day that each deadline names, counted from the day of loading. Models are left out."""
_NAMES = {
    "Phòng Văn hóa - Xã hội": "Phòng Nội vụ",
    "thành phố Hà Nội": "Thành phố Mẫu",
    "Đảng ủy phường": "Quận ủy",
    "phường": "quận",
    "trong tháng 02": "chậm nhất ngày 29/02",
}
"""The example's words, and those for the demo's bodies."""


def season_span(loaded_on: date) -> tuple[date, date]:
    """Return the season's first and last day."""
    return loaded_on - timedelta(FIRST_DAY_AGO), loaded_on + timedelta(LAST_DAY_IN)


def years(loaded_on: date) -> str:
    """Return the years of the season, as its name has them.

    >>> years(date(2026, 12, 26)), years(date(2026, 12, 10))
    ('2026-2027', '2026')
    """
    return "-".join(dict.fromkeys(str(day.year) for day in season_span(loaded_on)))


def regulation_text(loaded_on: date) -> str:
    """Return a copy of the example with the demo's bodies, and with deadlines in the season."""
    text = examples()[EXAMPLE].replace("năm 2026", f"năm {years(loaded_on)}")
    for example_name, demo_name in _NAMES.items():
        text = text.replace(example_name, demo_name)
    first, _ = season_span(loaded_on)
    tables = tomllib.loads(text)
    tables.update(id=REGULATION, valid_from=first)
    tables["paper"] |= {"date": first, "year": first.year}
    tables["deadlines"] = [row for row in tables["deadlines"] if row["code"] in DUE_IN]
    tables["clauses"] = [row for row in tables["clauses"] if row.get("about") != ["model"]]
    clauses = {clause["id"]: clause for clause in tables["clauses"]}
    for deadline in tables["deadlines"]:
        day = loaded_on + timedelta(DUE_IN[deadline["code"]])
        deadline |= {"month": day.month, "day": day.day}
        clause = clauses[deadline["clause"]]
        clause["text"] = re.sub(r"ngày \d+/\d+", f"ngày {day:%d/%m}", clause["text"])
    tables["cases"] = [case for case in tables["cases"] if "due" not in case]
    return to_toml(tables, "VÍ DỤ, KHÔNG PHẢI VĂN BẢN THẬT. Quy chế của dữ liệu mẫu.")
