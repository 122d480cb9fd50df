"""The database server: finding or running it, connections, roles and standbys."""
