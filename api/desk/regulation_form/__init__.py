"""The regulation form (soạn quy định): a clerk states an office's rules, topic by topic.

`outline` says what is asked, `draft` holds what was typed, `written` makes the file of it and has
it checked, and `editing` has the pages.
"""
