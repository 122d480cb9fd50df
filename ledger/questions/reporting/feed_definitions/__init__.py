"""The columns and SQL of each feed. `ledger.questions.reporting.feeds` runs the queries."""
