"""What the feeds hold. `ledger.questions.reporting.feeds` reads them."""
