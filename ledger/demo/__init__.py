"""The demo (dữ liệu mẫu): two seasons of six invented clusters, recorded with the ledger's acts.

places, tables -> directory (an office's files); persons (who acts); year, reviews, awards (five
clusters); story, story_end (the sixth: seven wards, each with a case of its own) -> steps ->
seeding. The season that is under way:
running_rules -> running -> running_end, running_signs.

`example/` is a smaller season in an office's files, also reached as `examples/season`.
"""

from ledger.demo.directory import write, write_example, write_workbooks
from ledger.demo.persons import PERSONS, Person
from ledger.demo.seeding import DemoSummary, demo_only, seed, seed_state, summary

__all__ = [
    "PERSONS",
    "DemoSummary",
    "Person",
    "demo_only",
    "seed",
    "seed_state",
    "summary",
    "write",
    "write_example",
    "write_workbooks",
]
