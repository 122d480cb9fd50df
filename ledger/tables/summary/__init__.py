"""Read a summary spreadsheet (bảng tổng hợp), which has one row of points for each unit."""
