"""The kernel: values, fields, events, actors and refusals. It imports no other package."""
