"""The ledger: an emulation season recorded as immutable events, with results derived from them."""
