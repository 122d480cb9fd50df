"""Officials' pages for eligibility, grades and awards, and the conduct that affects them."""
