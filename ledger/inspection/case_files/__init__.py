"""Case files (hồ sơ kiểm tra): inspectors' evidence, notes and conclusions, outside the journal.

`contents` defines the types and `reading` loads them. `cases` opens a case and controls access,
`pinning` takes snapshots of ledger data, `notes_and_closings` stores notes and closes signals
(patterns in the data that deserve a look), and `questioning` records inspectors' questions. Each
function that takes a case and a person raises Unknown if that person has no access to the case.

Cases are rows of the schema `desk`, so they are in backups but in nothing made from events. Even
encrypted events would show, by their times and authors, that an inspection is going on.

- A pin stores the signal or figure that the server computed at the page's position, because a
  later release may compute it otherwise. A new field of `SignalView` therefore needs a default.
- Events are not copied but read from the journal each time, so an erased reason leaves every case.
- An erasure also cleans the notes, in its own transaction. It removes each sentence with an erased
  name, and whole quotations of an erased text of 12 characters or more. A paraphrase is not found.
- Each note and closing is a new row, so two inspectors who write at once lose nothing.
- A case whose inspectors have all lost their role stays stored, unseen until one has it again.
"""
