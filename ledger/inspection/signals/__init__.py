"""Signals (dấu hiệu): hints at where an inspector should look in a season (ADR 13).

A signal is an observation computed from recorded events, such as "the cluster head's own unit
gained most in the review". It proves nothing, and records no event. It is strong or weak, and
its stake is what would differ without it: an award, a rank or nothing.

`record` holds the input data, and each kind of signal is a module with a pure function.
`catalogue` runs them all, and `query` has the queries that return them. A command that is being
previewed is judged by the same functions, with its would-be events added.

Limits such as "5 points" are meant for a scale of 1000, and follow each scorecard's scale. Tune
definitions and ranking on simulation seeds from 100 up. Seeds 0 to 19, which `make signals`
plays, are only for measuring.
"""
