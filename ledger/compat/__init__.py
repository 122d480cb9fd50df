"""Old names, kept for programs that were written against earlier releases."""
