"""The way of any act's form: drawn, filled in, checked, recorded."""
