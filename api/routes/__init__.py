"""The API routes under /v1, one module for each kind of resource."""
