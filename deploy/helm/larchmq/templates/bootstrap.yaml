# Kept apart from the pods, so that a change restarts none of them.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "larchmq.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "larchmq.labels" . | nindent 4 }}
data:
  BOOTSTRAP: {{ .Values.bootstrap | quote }}
  MAINTENANCE: {{ join " " .Values.maintenance | quote }}
