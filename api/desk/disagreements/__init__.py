"""The desk's pages on disagreements, hearings and complaints."""
