"""Officials' pages for accounts, keys and access."""
