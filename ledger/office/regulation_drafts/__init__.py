"""Drafts of regulations (soạn quy định): a clerk states an office's rules, topic by topic.

`outline` says what is asked, `draft` holds what was typed, and `written` makes the file of it and
has it checked.
"""
