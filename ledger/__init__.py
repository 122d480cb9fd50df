"""The ledger: every act of an emulation season as an immutable event, and results from them."""

from ledger.compat.old_names import serve_old_names

serve_old_names()
