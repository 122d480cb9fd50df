"""Case files (hồ sơ kiểm tra): inspectors' evidence, notes and conclusions, outside the journal.

`contents` defines the types and `reading` loads them. `cases` opens a case and controls access,
`pinning` takes snapshots of ledger data, `remarks` stores notes and closes signals, and
`questioning` records inspectors' questions. Each function takes a person, and raises Unknown if
that person has no access to the case (ADR 46).
"""
