"""Queries on eligibility, grades and awards, and on the conduct records that affect them."""
