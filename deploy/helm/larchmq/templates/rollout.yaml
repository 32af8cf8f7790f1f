{{- if include "larchmq.isGuarded" . }}
{{- $name := printf "%s-rollout" (include "larchmq.name" .) }}
{{- $rollout := .Values.rollout | default dict }}
{{- $rendered := include "larchmq.eachShard" (list "larchmq.statefulSet" .) }}
{{- $sets := list }}
{{- $pods := list }}
{{- range splitList "\n---\n" $rendered }}
{{- $set := fromYaml . }}
{{- $sets = append $sets $set.metadata.name }}
{{- range until (int $set.spec.replicas) }}
{{- $pods = append $pods (printf "%s-%d" $set.metadata.name .) }}
{{- end }}
{{- end }}
{{- include "larchmq.checkStrategy" (list .Release.Namespace $sets) -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "larchmq.labels" . | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "larchmq.labels" . | nindent 4 }}
rules:
  - {apiGroups: [apps], resources: [statefulsets], verbs: [get], resourceNames: {{ toJson $sets }}}
  - {apiGroups: [""], resources: [pods], verbs: [get, delete], resourceNames: {{ toJson $pods }}}
  - {apiGroups: [""], resources: [pods/eviction], verbs: [create], resourceNames: {{ toJson $pods }}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "larchmq.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ .Release.Namespace }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "larchmq.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  # Without Helm, the next `kubectl apply` runs the Job only if it is gone.
  ttlSecondsAfterFinished: 60
  template:
    # It must not have the brokers' labels, which the services and disruption budgets select.
    metadata:
      labels: {{ toJson (merge (dict "app.kubernetes.io/name" $name) ($rollout.podLabels | default dict)) }}
      annotations: {{ toJson ($rollout.podAnnotations | default dict) }}
    spec:
      restartPolicy: Never
      serviceAccountName: {{ $name }}
      enableServiceLinks: false
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      securityContext: {{- toYaml .Values.podSecurityContext | nindent 8 }}
      containers:
        - name: rollout
          image: {{ $rollout.image | default .Values.image | quote }}
          resources: {{- $rollout.resources | default dict | toYaml | nindent 12 }}
          securityContext: {{- toYaml .Values.securityContext | nindent 12 }}
          args: {{ toJson $sets }}
          command:
            - bash
            - -c
            - |
              {{- range .Files.Get "rollout.bash" | trim | splitList "\n" | compact }}
              {{ . }}
              {{- end }}
            - rollout
{{- end }}
