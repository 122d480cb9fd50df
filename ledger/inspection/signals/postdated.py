"""The signal POSTDATED: an event cites a document (paper) that is dated after the event.

A signal points inspectors to suspicious scoring. The document's date comes from its date field, or
else from its title. A unit's "stake" is what the points changed under the document decide for it:
an award, a rank or nothing. A "sitting" is a meeting; its minutes are often signed days later.
"""

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import replace
from datetime import date
from itertools import product

from ledger.aggregates.award import Award
from ledger.aggregates.conduct import Conduct
from ledger.aggregates.document_register import is_same_document
from ledger.aggregates.scorecard import Scorecard
from ledger.english.phrases import phrase
from ledger.inspection.signals.changes import UnitRecord
from ledger.inspection.signals.record import ClusterRecord
from ledger.inspection.signals.view import NO_STAKE, STAKES, SignalKind, SignalView
from ledger.kernel import patterns as re
from ledger.kernel.actors import Role
from ledger.kernel.events import AnyRecorded, State
from ledger.kernel.values import DocumentRef, fold_accents, printed_day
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
_Citations = list[tuple[AnyRecorded, UnitRecord]]
_NOTICE_DAYS = 7
"""Minutes of a meeting dated up to this many days after it are routine."""
# Titles and abbreviations, without accents, of a notice, conclusion, minutes or resolution.
_OF_A_SITTING = re.compile(
    r"^(thong bao|ket luan|bien ban|nghi quyet)|(^|/\s*)(tb|kl|bb|nq)\b|\d-(tb|kl|bb|nq)/"
)


def postdated_signals(record: ClusterRecord) -> Iterator[SignalView]:
    """Yield one signal for each such paper in a cluster.

    It is strong if its points decide an award, unless it is minutes dated soon after the meeting.
    """
    cluster = record.code
    for (paper, day), citations in _early_citations(record).items():
        citations.sort(key=lambda citation: (citation[0].on, citation[0].order))
        first, _ = citations[0]
        positions = {event.position for event, _ in citations}
        units = {unit.code: unit for _, unit in citations}
        lasting_changes = {
            code: unit.unreversed([c for c in unit.changes if c.position in positions])
            for code, unit in units.items()
        }
        stakes = {
            code: record.stakes.of_changes(units[code], changes) if changes else NO_STAKE
            for code, (changes, _) in lasting_changes.items()
        }
        # The signal is about the unit with the most at stake; `STAKES` lists the highest first.
        main_unit = units[min(units, key=lambda code: [*STAKES].index(stakes[code].level))]
        changes, points = lasting_changes[main_unit.code]
        is_routine = _is_minutes_signed_soon(paper, day, citations)
        # The message says that the event cites a document issued only so many days later.
        signal = POSTDATED.signal(
            phrase(
                "Việc ngày {day} của {units} dẫn một văn bản mà {days} ngày sau mới ban "
                "hành: {document}.",
                day=first.on,
                units=with_others(main_unit.name, len(units) - 1),
                days=(day - first.on).days,
                document=paper.printed,
            ),
            cluster=cluster,
            units=[*dict.fromkeys((main_unit.code, *units))],
            # The signal's key. Unlike `position`, `stands_at` survives a correction of the event.
            about=[cluster, str(first.stands_at), f"{day:%Y%m%d}"],
            positions=positions,
            strong=stakes[main_unit.code].decides_award and not is_routine,
            points=points,
            stake=stakes[main_unit.code],
            figures=main_unit.figures(changes),
        )
        yield replace(signal, routine=is_routine)


def _is_minutes_signed_soon(paper: DocumentRef, day: date, citations: _Citations) -> bool:
    """Return whether a paper records the meeting that cites it, and is dated soon after it."""
    return (
        _OF_A_SITTING.search(fold_accents(paper.printed)) is not None
        and all(_is_of_sitting(event) for event, _ in citations)
        and (day - min(event.on for event, _ in citations)).days <= _NOTICE_DAYS
    )


def _early_citations(record: ClusterRecord) -> dict[tuple[DocumentRef, date], _Citations]:
    """Return by paper and its date the events that cite it before that date."""
    dossier = record.dossier
    citing: dict[tuple[DocumentRef, date], _Citations] = defaultdict(list)
    for unit, kind in product(record.units.values(), _CITING):
        for event in dossier.streams.get(kind.stream_id(dossier.code, unit.code), ()):
            for paper in documents_of(event.facts):
                paper_day = paper.date or printed_day(paper.printed)
                if not paper_day or paper_day <= event.on:
                    continue
                same_papers = (
                    other
                    for other, day in citing
                    if day == paper_day and is_same_document(other, paper)
                )
                citing[next(same_papers, paper), paper_day].append((event, unit))
    return citing


def _is_of_sitting(event: AnyRecorded) -> bool:
    """Return whether an event can stem from a meeting: of the council, a cluster, or on awards."""
    is_decided = event.author.role is Role.COUNCIL or vars(event.facts).get("meeting")
    return bool(is_decided) or Award.owns(event.stream)
