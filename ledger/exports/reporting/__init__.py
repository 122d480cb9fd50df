"""For reporting systems: requests for feeds, and the feeds as plain tables for SQL (ADR 47)."""
