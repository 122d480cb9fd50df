"""Officials' pages for inspecting the ledger: history, documents, questions and proofs."""
