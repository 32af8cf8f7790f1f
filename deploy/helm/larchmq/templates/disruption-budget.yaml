{{- define "larchmq.disruptionBudget" -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "larchmq.shardName" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "larchmq.shardLabels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector: {{- include "larchmq.shardSelector" . | nindent 4 }}
{{- end -}}
{{ include "larchmq.eachShard" (list "larchmq.disruptionBudget" .) }}
