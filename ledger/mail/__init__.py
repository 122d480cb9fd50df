"""Letters to people: their queue, their delivery, and reminders."""
