{{- if (.Values.serviceMonitor).enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "larchmq.name" $ }}
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "larchmq.labels" $ | nindent 4 }}
    {{- with .Values.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  # Only the headless service has the port "admin", so each broker is scraped once.
  selector:
    matchLabels: {{- include "larchmq.labels" . | nindent 6 }}
  endpoints:
    - port: admin
      path: /metrics
      scheme: https
      interval: {{ .Values.serviceMonitor.interval }}
      relabelings:
        - {targetLabel: job, replacement: larchmq}
      tlsConfig:
        serverName: {{ include "larchmq.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
        ca:
          secret: {name: {{ .Values.tlsSecret }}, key: ca.crt}
{{- end }}
