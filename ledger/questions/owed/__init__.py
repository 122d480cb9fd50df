"""What is owed (việc còn phải làm) until a decision has taken effect. ADR 67."""
