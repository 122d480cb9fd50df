"""Pages for drafting a regulation (soạn quy định), backed by `ledger.office.regulation_drafts`."""
