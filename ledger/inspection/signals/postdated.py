"""The signal POSTDATED: an event cites a document (paper) that is dated after the event.

The document's date comes from its date field, or else from its title.
"""

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import replace
from datetime import date
from itertools import product

from ledger.aggregates.award import Award
from ledger.aggregates.conduct import Conduct
from ledger.aggregates.paper import same_paper
from ledger.aggregates.scorecard import Scorecard
from ledger.english.phrases import phrase
from ledger.inspection.signals.changes import UnitRecord
from ledger.inspection.signals.record import ClusterRecord
from ledger.inspection.signals.view import NO_STAKE, STAKES, SignalKind, SignalView
from ledger.kernel import patterns as re
from ledger.kernel.actors import Role
from ledger.kernel.events import AnyRecorded, State
from ledger.kernel.values import DocumentRef, fold_marks, printed_day
from ledger.questions.answer import documents_of
from ledger.questions.quotations import (
    with_others,
)

POSTDATED = SignalKind(
    "POSTDATED",
    phrase("Văn bản đề ngày sau việc dẫn nó"),
    phrase("Văn bản được ký sau cuộc họp, hoặc gõ nhầm ngày."),
    rests_on="FACT",
)
_CITING: tuple[type[State], ...] = (Scorecard, Award, Conduct)
_NOTICE_DAYS = 7
"""Minutes of a meeting dated up to this many days after it are routine."""
_OF_A_SITTING = re.compile(
    r"^(thong bao|ket luan|bien ban|nghi quyet)|(^|/\s*)(tb|kl|bb|nq)\b|\d-(tb|kl|bb|nq)/"
)


def postdated_signals(record: ClusterRecord) -> Iterator[SignalView]:
    """Yield one signal for each such paper in a cluster; strong if its points decide an award."""
    dossier, cluster = record.dossier, record.code
    citing: dict[tuple[DocumentRef, date], list[tuple[AnyRecorded, UnitRecord]]] = defaultdict(list)
    for unit, kind in product(record.units.values(), _CITING):
        for event in dossier.streams.get(kind.stream_id(dossier.code, unit.code), ()):
            for paper in documents_of(event.facts):
                if (paper_day := paper.date or printed_day(paper.printed)) and paper_day > event.on:
                    same_papers = (
                        other
                        for other, day in citing
                        if day == paper_day and same_paper(other, paper)
                    )
                    citing[next(same_papers, paper), paper_day].append((event, unit))
    for (paper, day), citations in citing.items():
        citations.sort(key=lambda citation: citation[0].order)
        first, positions = citations[0][0], {event.position for event, _ in citations}
        units = {unit.code: unit for _, unit in citations}
        lasting_changes = {
            code: unit.lasting([c for c in unit.changes if c.position in positions])
            for code, unit in units.items()
        }
        stakes = {
            code: record.stakes.of_changes(units[code], changes) if changes else NO_STAKE
            for code, (changes, _) in lasting_changes.items()
        }
        main = units[min(units, key=lambda code: [*STAKES].index(stakes[code].level))]
        changes, points = lasting_changes[main.code]
        is_notice = (
            _OF_A_SITTING.search(fold_marks(paper.printed)) is not None
            and all(_is_of_sitting(event) for event, _ in citations)
            and (day - min(event.on for event, _ in citations)).days <= _NOTICE_DAYS
        )
        signal = POSTDATED.seen(
            phrase(
                "Việc ngày {day} của {units} dẫn một văn bản mà {days} ngày sau mới ban "
                "hành: {document}.",
                day=first.on,
                units=with_others(main.name, len(units) - 1),
                days=(day - first.on).days,
                document=paper.printed,
            ),
            cluster=cluster,
            units=[*dict.fromkeys((main.code, *units))],
            about=[cluster, str(first.stands_at), f"{day:%Y%m%d}"],
            positions=positions,
            strong=stakes[main.code].decides_award and not is_notice,
            points=points,
            stake=stakes[main.code],
            figures=main.figures(changes),
        )
        yield replace(signal, routine=is_notice)


def _is_of_sitting(event: AnyRecorded) -> bool:
    """Return whether an event can stem from a meeting: of the council, a cluster, or on awards."""
    is_decided = event.author.role is Role.COUNCIL or vars(event.facts).get("meeting")
    return bool(is_decided) or Award.owns(event.stream)
