"""Officials' pages for disputes, hearings and complaints."""
