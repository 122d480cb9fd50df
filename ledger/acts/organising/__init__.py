"""Acts on units, clusters, people, seasons and regulations."""
