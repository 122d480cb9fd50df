"""Documents that are drawn up to be signed, and the certificates that signatures are checked by."""
