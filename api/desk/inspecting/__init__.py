"""The desk's pages on inspections of the ledger: history, documents, questions and proofs."""
