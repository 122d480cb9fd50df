"""Open CSV, Excel, LibreOffice and Word files as sheets of cells."""
