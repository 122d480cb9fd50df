"""Pages on where to begin: the start page, the guide and the tours."""
