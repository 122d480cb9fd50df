"""Signals (dấu hiệu): hints at where an inspector should look in a season (ADR 45).

A signal is an observation computed from recorded events. It proves nothing, and records no event.
`record` holds the input data, and each kind of signal is a module with a pure function. `catalogue`
lists and ranks the signals, and `query` has the queries that return them.
"""
