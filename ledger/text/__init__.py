"""Understand Vietnamese text as offices write it, whether it was typed or came in a file.

- `names` matches a written name to a unit, and `cited_papers` finds the documents in a note.
- `decoding` turns a file's bytes into text, or raises `unreadable.UnreadableFile`.
- `damage` recognises letters that a wrong encoding or font has changed, by their `syllables`.

Nothing here knows of tables, events or storage.
"""
