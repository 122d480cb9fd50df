"""Turn the files that offices and programs already have into acts."""
