"""Queries on disagreements, hearings and complaints."""
