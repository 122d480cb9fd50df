"""Acts on disagreements, hearings and complaints."""
