"""The read-only query commands. Each has one layout for both Vietnamese and English."""
