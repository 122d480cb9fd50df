"""Queries that export the ledger's data to other programs as feeds."""
