"""Handle names in an imported list that match no unit of the ledger (nơi ngoài sổ).

Each such "outsider" is an error at first. The user is asked once whether to skip them all, and the
file is then read again with that answer.
"""

from collections.abc import Mapping

from ledger.tables.choice_questions import NO, YES, choose, confirmed_unit
from ledger.tables.faults import FileFault, printable_excerpt
from ledger.tables.questions import CHOICE_PREFIX
from ledger.tables.table import TableReading

OUTSIDERS_QUESTION_KEY = f"{CHOICE_PREFIX}ngoai-so"
NOT_IN_LEDGER = "không thuộc sổ này"  # "does not belong to this ledger"
_SKIPPED = ""


def listed_unit(
    table: TableReading, fault: FileFault, name: str, units: Mapping[str, str], full_name: str = ""
) -> str | None:
    """Return the code of the unit meant by `name`; "" if it is skipped, None if it is unresolved.

    `units` maps codes to names. `fault` is the error to report if `name` is none of them.
    `full_name` is the name in the file, if `name` is only a part of it.
    """
    # Ask about similar names first, so that no typo drops a unit. This appends `fault` to
    # `table.faults` only if no unit is similar, or the user rejected them all.
    if unit := confirmed_unit(table, fault, name, units):
        return unit
    is_outsider = bool(table.faults) and table.faults[-1] == fault
    if not is_outsider:
        return None  # the question about similar names is still unanswered
    outsider_name = " ".join((full_name or name).split())
    table.outsiders[outsider_name] = None  # a dict used as an ordered set
    user_agreed_to_skip = (OUTSIDERS_QUESTION_KEY, YES) in table.answers.chosen
    if not user_agreed_to_skip:
        return None
    table.faults.pop()  # withdraw `fault`
    return _SKIPPED


def ask_about_outsiders(table: TableReading) -> None:
    """Ask once whether to skip all the names that `listed_unit` did not know."""
    if not table.outsiders:
        return
    names = ", ".join(f"«{printable_excerpt(name)}»" for name in table.outsiders)
    problem = f"{len(table.outsiders)} tên không có trong sổ"  # "N names are not in the ledger"
    whole_file_fault = FileFault(table.file, 0, "", problem)  # no row, no column
    # "Skip these names?" The answers: "skip them, record the rest" and "no, a name is misspelt".
    question = f"Bỏ qua {names}, vì {NOT_IN_LEDGER}?"
    options = {YES: "bỏ qua, ghi phần còn lại", NO: "không, có tên viết sai"}
    # `choose` returns the answer if it was given already; otherwise it reports the question.
    answer = choose(table, whole_file_fault, question, options, OUTSIDERS_QUESTION_KEY)
    if answer == YES:
        table.remark(f"bỏ qua {names}: {NOT_IN_LEDGER}")  # tell the user what was skipped
