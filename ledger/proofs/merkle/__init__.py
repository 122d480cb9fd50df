"""Merkle trees, tiles, proofs, signed notes and policies: the formats of C2SP transparency logs.

Standard library only. The function that verifies Ed25519 is passed in, so this package holds no
keys and does not decide whom to trust. Invalid input is never repaired: it is rejected with
the location of the error.
"""
