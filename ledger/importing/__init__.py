"""Import the files that offices and programs already have, by turning them into commands."""
