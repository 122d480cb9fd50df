"""A file may name anybody, and nobody can search it: all files go when a name is erased."""

from ledger.desk.drafts.office_files import keep_file, office_file, save_file_answers
from tests.acts.conftest import OFFICE, PAPER, STANDING, founded, peopled


def test_files_go_when_any_name_is_erased_and_what_columns_mean_stays(stand):
    office, ledger = peopled(founded(stand)), stand.ledger
    given = {"by": OFFICE, "act": "reprimand.forward", "place": {}, "name": "a.csv"}
    id_ = keep_file(ledger, **given, content="Trần Văn Mẫu".encode())
    save_file_answers(
        ledger, office_file(ledger, id_, OFFICE), {"decimal": ","}, {"so vb": "printed"}
    )
    of = {"council": "HD", "person": "n-777"}
    office.put("person.name", STANDING, name="Trần Văn Mẫu", **of)
    assert office_file(ledger, id_, OFFICE) is not None
    law = "Luật 91/2025/QH15, Điều 14"
    office.put("person.erase", STANDING, law=law, reason="yêu cầu", document=PAPER, **of)
    assert office_file(ledger, id_, OFFICE) is None
    later = office_file(ledger, keep_file(ledger, **given, content=b"x"), OFFICE)
    assert (later.column_meanings, later.answers) == ({"so vb": "printed"}, {})
