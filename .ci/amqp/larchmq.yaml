# For .ci/checks.d/amqp. The harness shortens the redelivery delays of all other destinations.
destinations.rules:
  "queue://limited.>":
    limit.messages: 100
  "queue://backoff.>":
    redelivery.delays: 0, 0, 1min
  "queue://samples.>":
    redelivery.deadLetterQueue: invalid-orders
