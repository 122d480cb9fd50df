"""The commands of whoever runs a ledger, or many."""
