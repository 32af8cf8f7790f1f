apiVersion: v2
name: larchmq
description: A LarchMQ cluster of one or more replicated shards
type: application
version: 0.3.0
appVersion: 0.1.0-SNAPSHOT
kubeVersion: ">=1.25.0-0"
