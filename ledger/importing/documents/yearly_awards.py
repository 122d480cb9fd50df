"""Keep campaign awards (khen thưởng chuyên đề, đột xuất) apart from the yearly awards.

The ledger records only yearly awards, and a unit gets each at most once a year. So a campaign's
decision that was recorded as the yearly one must be voided before the real one is recorded.
"""

from collections.abc import Collection
from datetime import date, timedelta

from ledger.aggregates.award import Award
from ledger.aggregates.season import Season
from ledger.desk.forms.choices import Choices
from ledger.importing.documents.filled_form import FilledForm
from ledger.importing.documents.plan import FilePlan, Key, PlannedAct
from ledger.importing.documents.resent.entries import PaperEntry, paper_of
from ledger.kernel.values import viet_day
from ledger.tables.choice_questions import choose
from ledger.tables.faults import FileFault
from ledger.tables.proposals import Proposal, ProposalList
from ledger.tables.questions import CHOICE_PREFIX
from ledger.tables.table import TableReading

YEAR, CAMPAIGN = "nam", "chuyen-de"
_OCCASIONS = {
    YEAR: "Khen thưởng tổng kết năm: ghi vào sổ",
    CAMPAIGN: "Khen thưởng theo đợt, chuyên đề, đột xuất: không ghi",
}
USE_FILE, KEEP_RECORDED = "tep", "so"
_KEY = "khen-thuong"


def is_long_before_season_end(season: Season | None, day: date | None) -> bool:
    """Return whether a date is at least 3 months (for schools, 4) before the season's end."""
    if not (day and season and season.ends_on):
        return False
    return day <= season.ends_on - timedelta(days=123 if season.kind == "SCHOOL" else 92)


def yearly_proposals(
    table: TableReading,
    form: FilledForm,
    content: ProposalList,
    choices: Choices,
    early: date | None,
) -> list[Proposal]:
    """Return the rows of an imported award list that are yearly awards.

    `early` is the document's date if it `is_long_before_season_end`, and else None.
    If the wording or the date suggests a campaign, the user must answer first. If the document
    names no occasion, the question is shown with «yearly» as its default.
    """
    groups: dict[tuple[str, bool], list[Proposal]] = {}
    for proposal in content.proposals:
        words, names_year = content.occasions[proposal]
        cause = f"Tệp ghi «{words}». " if words else ""
        if early and not cause:
            cause = f"Văn bản đề ngày {viet_day(early)}, khi chưa hết năm. "
        is_open = bool(cause) or not names_year
        groups.setdefault((cause, is_open), []).append(proposal)
    names = choices.named_in_season(*choices.names("unit"))
    yearly_rows: list[Proposal] = []
    for number, ((cause, is_open), rows) in enumerate(groups.items(), 1):
        units = ", ".join(dict.fromkeys(names[row.unit] for row in rows))
        key = f"{_KEY}-{number}" if number > 1 else _KEY
        question = f"{cause}Đây là khen thưởng nào?"
        answer: str | None = YEAR
        if cause:
            fault = FileFault(table.file, 0, "", "sổ chỉ ghi khen thưởng tổng kết năm")
            question += f" ({units})" if len(groups) > 1 else ""
            answer = choose(table, fault, question, _OCCASIONS, CHOICE_PREFIX + key)
        elif is_open:
            answer = form.ask(table, key, "Tệp không ghi khen về việc gì. Đây là", _OCCASIONS)
        if answer == CAMPAIGN:
            form.leave_out(f"khen thưởng theo đợt, chuyên đề không ghi vào sổ này: {units}")
        yearly_rows += rows if answer == YEAR else ()
    return yearly_rows


def ask_which_decision_is_yearly(
    table: TableReading,
    form: FilledForm,
    plan: FilePlan,
    choices: Choices,
    other_grants: dict[PaperEntry, Collection[Key]],
) -> None:
    """Ask which decision is the yearly one, for each other decision that grants the same awards.

    If it is the file's, plan to void the other decision's entry.
    """
    names = choices.named_in_season(*choices.names("unit"))
    awards = choices.names("award")
    for entry, keys in other_grants.items():
        paper, position = paper_of(entry.lead_event), entry.events[0].position
        citation = f"«{paper.printed}»" if paper else f"sự kiện số {position}"
        shared_awards = "; ".join(f"{awards[level]} của {names[unit]}" for unit, level in keys)
        units = dict.fromkeys(Award.part(r.stream, "unit") for r in entry.events)
        unit_names = ", ".join(names.get(unit, unit) for unit in units)
        answers = {
            USE_FILE: f"Tệp này: bỏ cả lần ghi trước vì ghi nhầm ({unit_names}), rồi ghi theo tệp",
            KEEP_RECORDED: "Quyết định đã ghi: giữ như sổ, không ghi những dòng này của tệp",
        }
        fault = FileFault(table.file, 0, "", "mỗi năm, một đơn vị chỉ được tặng mỗi mức một lần")
        question = (
            f"Sổ đã ghi {shared_awards} theo {citation}. "
            "Quyết định nào là khen thưởng tổng kết năm?"
        )
        answer = choose(table, fault, question, answers, f"{CHOICE_PREFIX}quyet-dinh-{position}")
        plan.is_unfinished |= answer != KEEP_RECORDED
        if answer == KEEP_RECORDED:
            form.leave_out(
                f"không ghi, vì sổ đã có theo quyết định khác là {citation}: {shared_awards}"
            )
        elif answer == USE_FILE:
            fields = [
                ("reason", f"{citation} không phải khen thưởng tổng kết năm"),
                ("along", "ACT"),  # void all events of that command
            ]
            place = {"position": str(position)}
            plan.acts.append(PlannedAct("event.declare-error", place, fields))
            plan.has_more_to_record = True
