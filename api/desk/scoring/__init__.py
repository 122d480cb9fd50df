"""Officials' pages for criteria, scorecards, reviews and reprimands."""
