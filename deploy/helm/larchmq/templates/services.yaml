{{- $ports := include "larchmq.ports" . | fromJson -}}
# Gives each broker its name, also before it is ready: it becomes ready only with the others.
{{- include "larchmq.warnings" . }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "larchmq.name" . }}-brokers
  namespace: {{ .Release.Namespace }}
  labels: {{- include "larchmq.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "larchmq.labels" . | nindent 4 }}
  ports:
    {{- range list "admin" "links" "clients" "jgroups" }}
    - {name: {{ . }}, port: {{ get $ports . }}}
    {{- end }}
---
# The address for clients. Any broker redirects them to the leader.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "larchmq.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "larchmq.labels" . | nindent 4 }}
  {{- with .Values.serviceAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  selector: {{- include "larchmq.labels" . | nindent 4 }}
  ports:
    - {name: clients, port: {{ $ports.clients }}}
    {{- range $name, $port := omit $ports "admin" "links" "clients" "jgroups" }}
    - {name: {{ $name }}, port: {{ $port }}}
    {{- end }}
