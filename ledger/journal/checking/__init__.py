"""Refuse stored events that are not what was signed, and remember a failed check."""
