"""Pages on the duties of a working year, for one cluster or all, and their list filters."""
