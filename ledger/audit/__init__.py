"""Tools for inspectors: warning signals, evidence bundles, and verification of a ledger."""
