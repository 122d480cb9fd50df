"""What people have typed or uploaded for an act that is not recorded yet."""
