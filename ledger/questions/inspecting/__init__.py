"""Queries on inspections of the ledger: history, documents, questions and proofs."""
