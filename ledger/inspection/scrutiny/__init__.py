"""Scrutiny of a season (soát xét): the results of the checks, grouped by unit in `matters`."""
