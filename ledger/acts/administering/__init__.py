"""Commands for accounts, keys and access."""
