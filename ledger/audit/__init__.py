"""Prove that a ledger is unchanged: its verification, and evidence bundles for outsiders."""
