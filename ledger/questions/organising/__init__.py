"""Queries on units, clusters, people, seasons and regulations."""
