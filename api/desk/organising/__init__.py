"""Officials' pages for units, clusters, people, seasons and regulations."""
