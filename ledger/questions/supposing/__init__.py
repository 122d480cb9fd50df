"""What-if queries: the results that hypothetical events would produce."""
