"""The generic web form for any command: rendering, filling in, validation and submission."""
