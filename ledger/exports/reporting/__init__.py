"""Support for external reporting systems: feed requests, and feeds as SQL tables (ADR 47)."""
