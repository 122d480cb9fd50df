"""The statement (bản giải trình) that explains to a unit's head how its result came about.

A "step" is an event that led to the result. A "rival" is a unit competing for the same award.
"""

from collections.abc import Iterator

from ledger.aggregates.award import Award
from ledger.aggregates.scorecard import Scorecard
from ledger.exports.documents.office import Letterhead
from ledger.exports.documents.parts import (
    Cell,
    Paragraph,
    Part,
    PrintedPaper,
    PrintedRow,
    PrintedTable,
    Signatures,
    header_row,
)
from ledger.exports.documents.scores import document_names
from ledger.kernel.values import viet, viet_day
from ledger.ledger import Ledger
from ledger.questions.awarding.result_sentences import result_sentences
from ledger.questions.awarding.unit_result import UnitResult
from ledger.questions.inspecting.attribution import attribution
from ledger.questions.organising.clauses import event_clause
from ledger.questions.organising.directory import NamesView
from ledger.questions.plain_words import adapt_leader_titles, reword_for_officials, sentence


def result_statement(
    ledger: Ledger, result: UnitResult, names: NamesView, letter: Letterhead
) -> PrintedPaper:
    """Return the statement. Of rivals it reveals only totals, awards and decisive changes."""
    unit_and_cluster = (names.get(code, code) for code in (result.unit, result.cluster) if code)
    sentences = result_sentences(ledger, result, names)
    return letter.paper(
        layout="form",
        title=f"Bản giải trình kết quả thi đua {letter.year}",
        under=(", ".join(unit_and_cluster),),
        parts=(
            *(Paragraph(text, lead) for lead, text in sentences.items()),
            *steps_table(ledger, result, names, with_rivals=False),
            Signatures(letter.table_signatures()),
        ),
    )


def steps_table(
    ledger: Ledger, result: UnitResult, names: NamesView, *, with_rivals: bool
) -> Iterator[Part]:
    """Yield a table of the events that led to the result, if there are any.

    Without `with_rivals`, a rival's event appears only if it was decisive, and without details.
    """
    rows = []
    for step in result.steps:
        is_private = step.rival and not with_rivals
        if is_private and not step.decisive:
            continue
        event, units = step.event, [result.unit]
        says = f"{step.rival}: {step.says}" if step.rival else step.says
        says = sentence(reword_for_officials(says, names, event.on, context_codes=units))
        reason = event.reason if step.total is not None or Award.owns(event.stream) else None
        author = adapt_leader_titles(ledger, event.author.role_name, units, event.on)
        author += str(attribution(event, names.get(event.on_behalf_of or "")))
        documents = document_names(
            [paper for paper in event.documents if paper.printed not in step.says]
        )
        late = f"ghi sổ ngày {viet_day(step.entered_on)}" if step.entered_on else ""
        source = filter(None, (author, documents, event_clause(ledger, event), late))
        text = f"{says}{f' Lý do: «{reason}».' if reason else ''}"
        # Postings are the step's point changes; those that the ledger derived have no author.
        if all(row.author for row in step.postings):
            text += f" {sentence('; '.join(source))}"
        if is_private:
            subject = "Điểm" if Scorecard.owns(event.stream) else "Kết quả xét"
            text = f"{subject} của {step.rival} thay đổi"
            text = sentence(reword_for_officials(text, names, event.on))
        if step.claim:
            text += f" {sentence(step.claim.says)}"
        total = "" if step.total is None else viet(step.total)
        cells = Cell(viet_day(event.on)), Cell(text, bold=step.decisive), Cell(total, "right")
        rows.append(PrintedRow(cells))
    if rows:
        columns = header_row("Ngày", "Các bước chính dẫn đến kết quả", "Tổng điểm")
        yield PrintedTable((23, None, 18), columns, tuple(rows), size=11)
