"""Read tables of scores in their several layouts, and check their sums."""
