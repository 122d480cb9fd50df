"""The desk's pages on units, clusters, people, seasons and regulations."""
