"""Where to look in a season (soát xét): `matters` groups what the checks say, unit by unit."""
