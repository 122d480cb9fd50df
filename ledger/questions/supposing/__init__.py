"""Queries on what would follow from other events."""
