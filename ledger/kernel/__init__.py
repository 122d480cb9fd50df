"""The shared kernel: values, fields, events, actors and errors. It imports no other package."""
