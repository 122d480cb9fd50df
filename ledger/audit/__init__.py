"""What an inspector checks with: signals, evidence bundles, and the verification of a ledger."""
