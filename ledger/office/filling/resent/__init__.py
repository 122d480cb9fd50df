"""What a row is in each kind of file that can be sent again, and how its entry is corrected."""
