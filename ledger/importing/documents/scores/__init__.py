"""Fill in self-scores, reviews and verifications from their tables."""
