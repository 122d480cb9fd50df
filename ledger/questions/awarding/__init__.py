"""Queries on eligibility, grades and awards, and the conduct that bears on them."""
