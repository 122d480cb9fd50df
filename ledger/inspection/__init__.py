"""An inspector's tools: signals, the list of matters, case files and their reports.

A signal is a computed hint that something in a season's scoring deserves a look. A matter
groups the signals, findings (breaches of rules) and overrides that are about the same thing.
"""
