"""Signals (dấu hiệu): where an inspector should look in a season (ADR 45).

A signal is an observation computed from recorded events. It proves nothing and records nothing.
`record` has what they are computed from, each kind of signal is a module with a pure function,
`catalogue` lists and ranks them, and `query` answers.
"""
