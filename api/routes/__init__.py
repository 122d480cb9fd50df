"""The routes of the API below /v1, one module for each kind of thing."""
