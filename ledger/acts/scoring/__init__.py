"""Commands for criteria, scorecards, reviews and reprimands."""
