"""Emails ("letters") to users: their queue, their delivery, and reminders."""
