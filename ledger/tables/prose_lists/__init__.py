"""Read the lists that a document gives in sentences, and have doubtful ones confirmed."""
