"""Case files (hồ sơ kiểm tra): inspectors' evidence, notes and conclusions, outside the journal.

`contents` defines the types and `reading` loads them. `cases` opens a case and controls access,
`pinning` takes snapshots of ledger data, `remarks` stores notes and closes signals, and
`questioning` records inspectors' questions. Each function takes a person, and raises Unknown if
that person has no access to the case.

Cases are rows of the schema `desk`, so they are in backups but in nothing made from events. Even
encrypted events would show, by their times and authors, that an inspection is going on.

- A pin stores the signal or figure that the server computed at the page's position, because a
  later release may compute it otherwise. A new field of `SignalView` therefore needs a default.
- Events are not copied but read from the journal each time, so an erased reason leaves every case.
- An erasure also cleans the notes, in its own transaction. A name takes its sentence with it, and
  a text of 12 characters or more goes where it is quoted whole. A paraphrase is not found.
- Notes and closings are only added, so two inspectors who write at once lose nothing.
- A case whose inspectors have all lost their role stays stored, unseen until one has it again.
"""
