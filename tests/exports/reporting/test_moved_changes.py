"""What a batch has to copy does not grow with a card's past."""

from ledger.questions.reporting.feeds import feed
from tests.acts.conftest import A, office, template

__all__ = ["office", "template"]


def test_a_self_score_sent_again_delivers_only_its_own_changes(office):
    office.submitted(A)
    office.submitted(A, I_1="370")
    read, _ = office.stand.journal.head()
    office.submitted(A, I_1="370", I_2="110")
    rows = feed(office.stand.ledger, "changes", after=read).rows
    assert {row["event"] for row in rows} == {read + 1}
    assert [row["criterion"] for row in rows if row["to_points"]] == ["I.2"]
