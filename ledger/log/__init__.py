"""The journal's transparency log: events are leaves of a Merkle tree that witnesses cosign."""
