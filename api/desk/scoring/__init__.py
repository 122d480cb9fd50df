"""The desk's pages on criteria, scorecards, reviews and reprimands."""
