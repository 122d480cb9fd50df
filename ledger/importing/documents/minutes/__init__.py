"""What the prose of a meeting's minutes says: attendance, totals, nominees and dissent."""
