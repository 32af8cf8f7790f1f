apiVersion: v2
name: larchmq
description: A LarchMQ cluster of three or five brokers
type: application
version: 0.2.0
appVersion: 0.1.0-SNAPSHOT
kubeVersion: ">=1.25.0-0"
