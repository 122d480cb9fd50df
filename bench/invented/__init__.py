"""Invented seasons, on which the signals are measured: docs/inspector/inspecting.md.

`honest` draws what happens to each unit, `cases` plants misconduct in that, and `playing` records
the result through real acts. Nothing here imports the signals or knows their limits.
"""
