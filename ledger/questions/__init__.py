"""Queries: one module for each, with a function that returns an immutable result (`Answer`).

Most queries take the ledger and a point in time with two parts. `as_of`, a position or an instant,
limits events by when they were recorded. `valid_on`, a date, limits them by when they took effect.
The result states both.
"""
