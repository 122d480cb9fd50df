"""Commands for units, clusters, people, seasons and regulations."""
