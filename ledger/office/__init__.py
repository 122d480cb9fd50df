"""An office's working tools around the journal: forms, unit lists, files, cases and keys."""
