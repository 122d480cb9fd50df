"""Running a ledger: its first start, its health, backups, and hosting many."""
