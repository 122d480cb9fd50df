"""Pages for drafting a regulation (soạn quy định), backed by `ledger.desk.regulation_drafts`."""
