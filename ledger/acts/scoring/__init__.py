"""Acts on criteria, scorecards, reviews and reprimands."""
