"""Data that is stored beside the events, because it is secret, erasable or large."""
