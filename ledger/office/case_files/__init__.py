"""Case files (hồ sơ kiểm tra): what inspectors pin, note and conclude, outside the journal.

`contents` has the types and `reading` returns them. `cases` opens a case and says who sees it,
`pinning` takes snapshots, `remarks` stores notes and closings, and `questioning` asks.
Each function takes a person, and raises Unknown for a case that is not theirs (ADR 46).
"""
