"""Officials' pages for a cluster's working year: meetings, duties and reports."""
