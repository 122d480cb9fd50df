"""The columns and SQL of each change feed. `ledger.questions.reporting.feeds` runs them."""
