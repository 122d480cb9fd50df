"""What a terminal shows of signals, findings and awards, ranked and worded as on pages.

Names are looked up on the way, so the ledger must still be open.
"""

from collections import Counter
from collections.abc import Iterable, Mapping

from ledger.audit.scrutiny.matters import matters_said, season_matters
from ledger.audit.signals.query import SignalsView
from ledger.cli.screen import ShortAnswer
from ledger.kernel.values import counted
from ledger.ledger import Ledger
from ledger.questions.answer import Moment
from ledger.questions.awarding.award_faults import (
    FAULT_TITLES,
    TASK_TITLES,
    awards_at_fault,
    awards_said,
    awards_with_tasks,
    open_ends,
)
from ledger.questions.awarding.award_register import AwardRegister
from ledger.questions.awarding.loose_ends import loose_ends
from ledger.questions.organising.directory import names_in_season, season_in_words
from ledger.questions.plain_words import for_officials
from ledger.questions.working_year.calendar import (
    Findings,
    borne_out,
    unrecorded_duties_said,
    unrecorded_steps,
)
from ledger.questions.working_year.finding_kinds import KINDS
from ledger.questions.working_year.harm import findings_said, first_to_see, kind_of, topic_name

_FEW_FINDINGS = 5
"""Up to so many findings are told one by one."""


def short_signals(
    ledger: Ledger, answer: SignalsView, as_of: Moment, cluster: str | None
) -> ShortAnswer:
    """Return the inspectors' list, as the start page and «Cần xem» have it."""
    names = names_in_season(ledger, answer.season, as_of, answer.valid_on)
    listed = season_matters(ledger, answer.season, as_of, answer.valid_on).listed(cluster)
    rows = [
        f"{rank}. {matter.lead.title}: "
        + for_officials(
            f"{matter.says} {matter.effect_line(names)}".strip(), names, about=[matter.cluster]
        )
        for rank, matter in enumerate(listed, start=1)
    ]
    caveat = (
        "Việc cần xem chưa phải là kết luận vi phạm."
        if rows
        else "Sổ chỉ xét được những gì đã ghi."
    )
    head = [matters_said(len(rows)), _scope(ledger, answer, _places([cluster], names))]
    return ShortAnswer(head, rows, [caveat], noun="việc", abridged=bool(answer.signals))


def short_findings(
    ledger: Ledger, answer: Findings, as_of: Moment, place: str | None
) -> ShortAnswer:
    """Return the most harmful findings by topic, a count by kind, and what is not recorded."""
    names = names_in_season(ledger, answer.season, as_of, answer.valid_on)
    found = borne_out(answer.findings)
    topics, rows = first_to_see(found), []
    are_few = sum(map(len, topics.values())) <= _FEW_FINDINGS
    for code, alike in topics.items():
        where = _places((finding.unit or finding.cluster for finding in alike), names)
        row = [f"{counted(len(alike)):>4}  {topic_name(code)}{where and f': {where}'}"]
        row += [f"      · {for_officials(finding.says, names)}" for finding in alike if are_few]
        rows.append("\n".join(row))
    counts = Counter(kind_of(finding).code for finding in found)
    kinds = "; ".join(
        f"{k.name.lower()} {counted(counts[k.code])}" for k in KINDS if counts[k.code]
    )
    mended = sum(finding.cured_on is not None for finding in found)
    whole = f"Tất cả {counted(counts.total())} phát hiện, đã khắc phục {counted(mended)}."
    head = [findings_said(found), _scope(ledger, answer, _places([place], names))]
    foot = [f"{whole} Theo loại: {kinds}."] if rows else []
    steps = unrecorded_steps(answer.findings)
    foot += [f"{names.get(code, 'Các cụm, khối')}. {says}." for code, says in steps.items()]
    if answer.unrecorded_duties:
        foot.append(f"{unrecorded_duties_said(answer.unrecorded_duties)}.")
    if foot and not found:
        head[0] += ", ngoài những việc chưa ghi"
    return ShortAnswer(head, rows, foot, noun="nhóm phát hiện", abridged=bool(rows or steps))


def short_awards(ledger: Ledger, answer: AwardRegister, as_of: Moment) -> ShortAnswer:
    """Return how far the awards of each level are, and those against the rules, the worst first."""
    names = names_in_season(ledger, answer.season, as_of, answer.valid_on)
    ends = loose_ends(ledger, answer.season, as_of=as_of, valid_on=answer.valid_on)
    faults = awards_at_fault(answer.awards)
    tasks = awards_with_tasks(answer.awards, open_ends(answer.awards, ends))
    alike: dict[str, list[str]] = {}
    for award, codes in faults:
        alike.setdefault(FAULT_TITLES[codes[0]], []).append(award.unit)
    rows = [f"{len(units):>4}  {title}: {_places(units, names)}" for title, units in alike.items()]
    waiting: dict[str, list[str]] = {}
    for award, codes in tasks:
        waiting.setdefault(TASK_TITLES[codes[0]], []).append(award.unit)
    foot = [f"Việc chưa xong. {task}: {_places(units, names)}." for task, units in waiting.items()]
    for level in dict.fromkeys(award.level_name for award in answer.awards):
        counts = Counter(a.status_name for a in answer.awards if a.level_name == level)
        foot.append(f"{level}: {', '.join(f'{n} {status}' for status, n in counts.most_common())}.")
    foot += (f"{names.get(of, of)}. {says}." for of, says in answer.unrecorded.items())
    head = [awards_said(answer.awards, faults, tasks), _scope(ledger, answer)]
    return ShortAnswer(
        head, rows, foot, noun="loại sai sót", abridged=bool(foot or answer.structure)
    )


def _scope(ledger: Ledger, answer: SignalsView | Findings | AwardRegister, place: str = "") -> str:
    season = season_in_words(ledger, answer.season, "năm" if place else "Năm")
    rules = ledger.regulations.by_id(answer.regulation)
    return f"{place and f'{place}, '}{season}, theo {rules.known_as} ({answer.regulation_status})"


def _places(codes: Iterable[str | None], names: Mapping[str, str]) -> str:
    """Return the names of one or two places; of more, the first and a count."""
    places = [names.get(code, code) for code in dict.fromkeys(codes) if code]
    return f"{places[0]} và {len(places) - 1} nơi khác" if places[2:] else ", ".join(places)
