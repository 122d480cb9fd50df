"""Printing an issued paper again, to show that the same events give the same bytes."""

from ledger.desk.signing import papers


def made_again(ledger, paper):
    drawn = papers._as_issued(ledger, paper, paper.position)
    return papers.render_pdf(drawn.paper(paper.request, paper.typed), drawn.recorded_at)
