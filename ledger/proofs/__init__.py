"""Building blocks for proving that records are unaltered: Merkle trees and signatures."""
