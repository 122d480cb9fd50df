"""Projections: the read models, which are computed from events only and can be rebuilt.

Those of one stream are stored as rows; `shipped.py` lists them (ADR 3). Verdicts, ranks and places
depend on several streams, and are computed when they are read: `cluster_result.py` (ADR 56).
"""
