# Gives each broker its name, also before it is ready: it becomes ready only with the others.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-brokers
  namespace: {{ .Release.Namespace }}
  labels: {{- include "larchmq.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "larchmq.labels" . | nindent 4 }}
  ports:
    - {name: links, port: 5682}
    - {name: clients, port: 5683}
    - {name: jgroups, port: 5684}
---
# Where clients begin. Any broker sends them on to the leader.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "larchmq.labels" . | nindent 4 }}
spec:
  selector: {{- include "larchmq.labels" . | nindent 4 }}
  ports:
    - {name: clients, port: 5683}
