"""Queries on feeds for other programs."""
