"""Evidence bundles (gói chứng cứ): a file with which anyone can verify a score offline.

The verifier uses only the standard library, `ledger.proofs.merkle` and one Ed25519 function, so
that it can also be included in the bundle as a single file (`single`). Creating a bundle reads the
journal (`bundle`).
"""
