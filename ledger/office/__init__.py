"""What an office works with beside the journal: forms, lists of units, files, cases, keys."""
