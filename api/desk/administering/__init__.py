"""The desk's pages on accounts, keys and access."""
