"""Old names, preserved for programs that were written against earlier releases."""
