"""Signals (dấu hiệu): where an inspector should look in a season (ADR 45).

A signal is an observation computed from recorded events. It proves nothing and records nothing.
`record` reads a season once, each kind of signal is a module with a pure function of that record,
`catalogue` lists and ranks them, and `query` answers.
"""
