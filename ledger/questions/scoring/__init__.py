"""Queries on criteria, scorecards, reviews and reprimands."""
