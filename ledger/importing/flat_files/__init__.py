"""A season from flat tables: one row for each fact."""
