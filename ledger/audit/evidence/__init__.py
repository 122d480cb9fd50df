"""Evidence bundles (gói chứng cứ): files with which anyone can verify a score offline.

The module `bundle` creates a bundle from the journal. The verifier uses only the standard library,
`cryptography` and a few modules of the ledger, mainly `ledger.proofs`, so that the module
`standalone_script` can pack it into one file for inclusion in the bundle.
"""
