"""Re-uploaded files: what a row means in each file type, and how to correct its ledger entry."""
