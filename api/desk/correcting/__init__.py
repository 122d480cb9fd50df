"""The desk's pages on mistakes and lawful erasure."""
