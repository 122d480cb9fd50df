"""Signals (dấu hiệu): hints at where an inspector should look in a season (ADR 13).

A signal is an observation computed from recorded events. It proves nothing, and records no event.
`record` holds the input data, and each kind of signal is a module with a pure function. `catalogue`
lists and ranks the signals, and `query` has the queries that return them.

Limits such as "5 points" are meant for a scale of 1000, and follow each scorecard's scale. A
command that is being previewed is judged by the same functions, with its rehearsed events added.

Tune definitions and ranking on seeds from 100 up. Seeds 0 to 19, which `make signals` plays, are
only for measuring.
"""
