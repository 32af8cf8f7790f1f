{{/* Not empty if the chart creates the rollout guard. After --reuse-values on a release of the 0.3 chart, the value is absent. */}}
{{- define "larchmq.createsGuard" -}}
{{- if dig "create" true (.Values.rolloutGuard | default dict) }}
{{- if semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version }}true{{ end }}
{{- end }}
{{- end }}

{{/* The guard's objects are cluster-scoped, so their names include the namespace. */}}
{{- define "larchmq.guardName" -}}
{{ include "larchmq.name" . }}.{{ .Release.Namespace }}.rollout
{{- end }}

{{/*
Takes (list NAME $). Helm keeps the objects, because a rollback to the 0.3 chart needs them as well.
With the ownership metadata, Helm adopts objects that kubectl has created.
*/}}
{{- define "larchmq.guardMetadata" -}}
{{- $root := last . -}}
name: {{ first . }}
labels: {{- include "larchmq.labels" $root | nindent 2 }}
  app.kubernetes.io/managed-by: Helm
  larchmq/namespace: {{ quote $root.Release.Namespace }}
annotations:
  helm.sh/resource-policy: keep
  meta.helm.sh/release-name: {{ quote $root.Release.Name }}
  meta.helm.sh/release-namespace: {{ quote $root.Release.Namespace }}
{{- end }}

{{/* Not empty if the guard exists. A template cannot catch a forbidden lookup, but Helm's error quotes the template's name. */}}
{{- define "without the right to manage admission policies, add --set rolloutGuard.create=false" -}}
{{- $name := printf "%s-pod" (include "larchmq.guardName" .) }}
{{- if lookup "admissionregistration.k8s.io/v1" "ValidatingAdmissionPolicyBinding" "" $name }}true{{ end }}
{{- end }}

{{/* A new policy takes effect after about a second, which is too late for the first pod of the upgrade that creates it. */}}
{{- define "larchmq.refuseIfDegraded" -}}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "larchmq.shardName" .) }}
{{- $ready := dig "status" "readyReplicas" 0 $set | int }}
{{- if and $ready (lt $ready (dig "spec" "replicas" 0 $set | int)) }}
{{- $names := printf "nameOverride=%s,fullnameOverride=%s" (.Values.nameOverride | default "larchmq") (include "larchmq.name" .) }}
{{- $remedy := printf "helm template %s deploy/helm/larchmq -n %s --set %s -s templates/rollout-guard.yaml | kubectl apply -f - && sleep 10" .Release.Name .Release.Namespace $names }}
{{- fail (printf "a pod of the StatefulSet %s is not ready, and no rollout guard protects the majority yet. Install the guard, which restarts no pod, and upgrade again: %s" $set.metadata.name $remedy) }}
{{- end }}
{{- end }}
