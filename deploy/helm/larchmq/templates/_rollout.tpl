{{/* Not empty if the Job updates the pods. After --reuse-values on a release of the 0.3 chart, the value is absent. */}}
{{- define "larchmq.isGuarded" -}}
{{ if dig "guarded" true (.Values.rollout | default dict) }}true{{ end }}
{{- end }}

{{/*
Takes (list NAMESPACE STATEFULSET_NAMES). A server-side apply cannot remove the defaulted rollingUpdate, which OnDelete forbids.
The remedy leaves the type alone: if kubectl owned that field, it would stay OnDelete after a rollback to a chart without the Job.
*/}}
{{- define "larchmq.checkStrategy" -}}
{{- $namespace := first . }}
{{- $blocked := list }}
{{- range $name := last . }}
{{- $live := lookup "apps/v1" "StatefulSet" $namespace $name }}
{{- if dig "spec" "updateStrategy" "rollingUpdate" nil $live }}
{{- range $live.metadata.managedFields }}
{{- if eq .operation "Apply" }}{{ $blocked = append $blocked $name }}{{ end }}
{{- end }}
{{- end }}
{{- end }}
{{- with $blocked }}
{{- fail (printf `a server-side apply cannot change the update strategy. Run this, which restarts no pod, and upgrade again: kubectl -n %s patch statefulset %s -p '{"spec":{"updateStrategy":{"rollingUpdate":null}}}'` $namespace (uniq . | join " ")) }}
{{- end }}
{{- end }}
