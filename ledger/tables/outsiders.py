"""Handle names in an issued list that are no units of the ledger (nơi ngoài sổ).

One answer leaves them all out.
"""

from collections.abc import Mapping

from ledger.tables.candidates import NO, YES, choose, confirmed_unit
from ledger.tables.faults import FileFault, printable_excerpt
from ledger.tables.questions import CHOICE
from ledger.tables.table import TableReading

KEY, OUTSIDE = f"{CHOICE}ngoai-so", "không thuộc sổ này"


def listed_unit(
    table: TableReading, fault: FileFault, name: str, units: Mapping[str, str], full_name: str = ""
) -> str | None:
    """Return the result of `confirmed_unit`, or "" for a name that a person chose to leave out.

    A name that is like a unit's has its own question first, so that no typo drops a unit.
    `full_name` is the name in the file, if `name` is only a part of it.
    """
    unit = confirmed_unit(table, fault, name, units)
    if unit or table.faults[-1:] != [fault]:
        return unit
    table.outsiders[" ".join((full_name or name).split())] = None
    if (KEY, YES) not in table.answers.chosen:
        return None
    table.faults.pop()
    return ""


def ask_about_outsiders(table: TableReading) -> None:
    """Ask once whether to leave out all the bodies that `listed_unit` did not know."""
    if not (names := ", ".join(f"«{printable_excerpt(name)}»" for name in table.outsiders)):
        return
    fault = FileFault(table.file, 0, "", f"{len(table.outsiders)} tên không có trong sổ")
    candidates = {YES: "bỏ qua, ghi phần còn lại", NO: "không, có tên viết sai"}
    if choose(table, fault, f"Bỏ qua {names}, vì {OUTSIDE}?", candidates, KEY) == YES:
        table.remark(f"bỏ qua {names}: {OUTSIDE}")
