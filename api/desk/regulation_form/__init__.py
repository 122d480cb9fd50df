"""The pages of the regulation form (soạn quy định), for `ledger.office.regulation_drafts`."""
