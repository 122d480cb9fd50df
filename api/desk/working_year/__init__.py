"""The desk's pages on a cluster's working year: meetings, duties and reports."""
