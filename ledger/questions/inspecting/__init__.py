"""Queries for auditing the ledger: history, source documents, questions and proofs."""
