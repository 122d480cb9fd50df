"""`thidua feed` takes what the route takes, and keeps its place in a file."""

from tests.api.office import ADJUSTED, CARD, HEAD


def test_a_csv_is_that_of_the_route(thidua, reviewed):
    for words, query in (
        ("scores --season 2024 --cluster C1 --decimal comma", "scores?cluster=C1&decimal=comma"),
        ("standings --valid-on 2023-12-31 --csv", "standings?valid_on=2023-12-31&format=csv"),
        ("findings --valid-on 2024-06-30 --csv", "findings?valid_on=2024-06-30&format=csv"),
    ):
        served = reviewed.get(f"/v1/feeds/{query}").content.decode()
        assert thidua(reviewed, "feed", *words.split()) == (0, served, "")


def test_what_cannot_be_answered_prints_no_row(thidua, reviewed):
    for words, says in (
        ("scores --season 1999", "1999"),
        ("scores --after 9999", "đọc lại từ đầu"),
        ("scores --resume x", "mã đọc tiếp"),
        ("units --valid-on 2024-06-30", "không nhận valid_on"),
        ("scores --json --csv", "không dùng cùng"),
        ("scores --valid-on 2024-06-30 --limit 1", "--limit không dùng cùng --valid-on"),
        ("findings --after 1", "không nhận after"),
    ):
        status, printed, complained = thidua(reviewed, "feed", *words.split())
        assert (status > 0, printed, says in complained) == (True, "", True), complained


def test_a_file_keeps_the_place_from_run_to_run(thidua, review, tmp_path):
    place = tmp_path / "place"

    def criteria(*words):
        status, printed, complained = thidua(
            review, "feed", "scores", "--resume-file", place, *words
        )
        assert (status, complained) == (0, "")
        return [line.split("\t")[2] for line in printed.splitlines()]

    assert criteria("--limit", 2) == ["I.1", "I.2"]
    assert criteria("--limit", 2) == ["P.1"]
    assert criteria() == []
    review.done(review.post(f"{CARD}/adjustments", ADJUSTED, HEAD))
    assert criteria() == ["I.1"]
    token = place.read_text().strip()
    told = f"lần sau đọc tiếp bằng --resume {token}\n"
    assert thidua(review, "feed", "scores", "--resume", token) == (0, "", told)
