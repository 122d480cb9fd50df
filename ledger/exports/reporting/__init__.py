"""Schema `reports`: the feeds as plain tables for SQL, kept by a projection (ADR 47)."""
