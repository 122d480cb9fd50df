"""What proofs are made of: Merkle trees and signed entries."""
