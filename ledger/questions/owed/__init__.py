"""Queries on the tasks that remain (việc còn phải làm) before a decision takes effect."""
