"""Acts on mistakes and lawful erasure."""
