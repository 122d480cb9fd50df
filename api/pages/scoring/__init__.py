"""Pages on criteria, scorecards, reviews and reprimands."""
