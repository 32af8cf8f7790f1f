{{- define "larchmq.labels" -}}
app.kubernetes.io/name: larchmq
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{/* The domain below which each pod has its name. */}}
{{- define "larchmq.domain" -}}
{{ .Release.Name }}-brokers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}
