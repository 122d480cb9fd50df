"""Commands for disputes, hearings and complaints."""
