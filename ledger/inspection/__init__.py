"""An inspector's tools: signals, the list of matters, case files and their reports."""
