{{/* The name of the cluster and of its Kubernetes objects. */}}
{{- define "larchmq.name" -}}
{{ .Values.fullnameOverride | default .Release.Name }}
{{- end }}

{{- define "larchmq.labels" -}}
app.kubernetes.io/name: {{ .Values.nameOverride | default "larchmq" }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{/* The domain below which each pod has its name. */}}
{{- define "larchmq.domain" -}}
{{ include "larchmq.name" . }}-brokers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}
