"""A failed walk is shrunk to the steps that matter, for a limited time."""

from tests.season.walking import shortest


def shrunk(seconds):
    """Return the steps left, and when each replay ended. A step takes a second; e with g fails."""
    played, ends = [], []

    def fails(steps):
        begun = len(played)
        played.extend(steps)
        ends.append(len(played))
        return {"e", "g"} <= {*played[begun:]}

    return "".join(shortest("abcdefgh", fails, seconds, clock=lambda: len(played))), ends


def test_with_time_enough_only_the_steps_that_fail_are_left():
    assert shrunk(100)[0] == "eg"


def test_shrinking_stops_within_a_replay_at_its_time_limit_and_keeps_what_it_found():
    steps, ends = shrunk(5)
    assert steps == "efgh"
    assert [end for end in ends if end >= 5] == [5]
