"""Evidence bundles (gói chứng cứ): files with which anyone can verify a score offline.

The module `bundle` creates a bundle from the journal. The verifier uses only the standard library,
`ledger.proofs.merkle` and one Ed25519 function, so that the module `single` can pack it into one
file for inclusion in the bundle.
"""
