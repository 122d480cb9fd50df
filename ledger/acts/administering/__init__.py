"""Acts on accounts, keys and access."""
