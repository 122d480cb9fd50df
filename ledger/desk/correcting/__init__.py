"""Which entry a correction is about, who may make it, and how pages show it."""
