"""The commands that answer questions. Each lays out its answer once, for both languages."""
