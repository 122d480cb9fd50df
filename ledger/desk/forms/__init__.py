"""The form of an act: its fields, and what the ledger offers and proposes in them."""
