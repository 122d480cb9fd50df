"""Commands for correcting mistakes and for lawful erasure of data."""
