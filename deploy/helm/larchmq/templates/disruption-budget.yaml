apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "larchmq.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "larchmq.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "larchmq.labels" . | nindent 6 }}
