{{- define "larchmq.bootstrap" -}}
# Kept apart from the pods, so that a change restarts none of them.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "larchmq.shardName" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "larchmq.shardLabels" . | nindent 4 }}
data:
  BOOTSTRAP: {{ .Values.bootstrap | quote }}
  MAINTENANCE: {{ join " " .Values.maintenance | quote }}
{{- end -}}
{{ include "larchmq.eachShard" (list "larchmq.bootstrap" .) }}
