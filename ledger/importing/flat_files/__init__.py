"""Import a season from a folder of flat tables, which have one row for each fact."""
