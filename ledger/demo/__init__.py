"""Demo data (dữ liệu mẫu): two seasons of six invented clusters, recorded by real commands.

    places, tables -> season_files                   an office's input files
    persons                                          the people who issue the commands
    year, reviews, awards                            five of the clusters
    story, story_end                                 the sixth: seven wards, each a different case
    steps -> seeding                                 record all of the above
    running_rules -> running -> running_end, running_signs     the season still in progress

`example/` holds an office's input files for a smaller season. It is also available as
`examples/season`.
"""

from ledger.demo.season_files import write, write_example
from ledger.demo.seeding import DemoSummary, has_only_demo_data, seed, seed_state, summary

__all__ = [
    "DemoSummary",
    "has_only_demo_data",
    "seed",
    "seed_state",
    "summary",
    "write",
    "write_example",
]
