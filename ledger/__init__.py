"""The ledger: an emulation season recorded as immutable events, with results derived from them."""

from ledger.compat.old_names import serve_old_names

serve_old_names()
