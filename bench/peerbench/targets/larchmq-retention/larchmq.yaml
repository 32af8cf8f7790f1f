destinations.rules:
  "queue://>":
    retention.time: 7d
