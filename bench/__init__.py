"""Speed, as counts of work and as ratios of times: `python -m bench`."""
