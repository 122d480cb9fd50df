"""Commands for inspections of the ledger: history, documents, questions and proofs."""
