"""Regulation drafts (soạn quy định): a clerk enters an office's rules, one topic at a time.

`outline` defines the questions, `draft` holds the answers, and `generated_file` generates the
regulation file and validates it.
"""
