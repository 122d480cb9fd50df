"""How people and programs prove who they are: passwords, codes, sessions and passes."""
