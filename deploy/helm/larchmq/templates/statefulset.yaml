{{- $domain := include "larchmq.domain" . }}
{{- $seeds := list }}
{{- range until (int .Values.replicas) }}
{{- $seeds = append $seeds (printf "%s-%d.%s:5682" $.Release.Name . $domain) }}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "larchmq.labels" . | nindent 4 }}
spec:
  serviceName: {{ .Release.Name }}-brokers
  replicas: {{ .Values.replicas }}
  # No broker is ready without a majority, so all start together. Updates still go one by one.
  podManagementPolicy: Parallel
  # An update waits until name caches have a pod's new address: that pod may lead as soon as the next one stops.
  minReadySeconds: 30
  selector:
    matchLabels: {{- include "larchmq.labels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "larchmq.labels" . | nindent 8 }}
    spec:
      terminationGracePeriodSeconds: 120
      automountServiceAccountToken: false
      enableServiceLinks: false
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      {{- if .Values.spreadOver }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: {{ .Values.spreadOver }}
              labelSelector:
                matchLabels: {{- include "larchmq.labels" . | nindent 18 }}
      {{- end }}
      containers:
        - name: broker
          image: {{ .Values.image | quote }}
          command:
            - sh
            - -ec
            - |
              install -D -m 600 /etc/larchmq/users/users.yaml /tmp/users.yaml
              case "$BOOTSTRAP $POD" in true*-0) set -- --bootstrap "$@" ;; esac
              exec larchmq start "$@"
            - larchmq
          args:
            - --data=/var/lib/larchmq/data
            - --host=0.0.0.0
            - --cluster={{ .Release.Name }}
            - --set=cluster.replicas={{ .Values.replicas }}
            - --set=cluster.advertise=$(POD).{{ $domain }}
            - --set=cluster.members=*.{{ $domain }}
            - --set=cluster.seeds={{ join "," $seeds }}
            - --set=cluster.discovery=dns:{{ $domain }}
            - --set=tls.certificate=/etc/larchmq/tls/tls.crt
            - --set=tls.key=/etc/larchmq/tls/tls.key
            - --set=tls.trust=/etc/larchmq/tls/ca.crt
            - --set=security.anonymous=false
            - --set=security.usersFile=/tmp/users.yaml
            {{- range $name, $value := .Values.settings }}
            - {{ printf "--set=%s=%v" $name $value | quote }}
            {{- end }}
          envFrom:
            - configMapRef: {name: {{ .Release.Name }}}
          env:
            - name: POD
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            # A pod comes back with another address, and Java would remember the old one for 30 s.
            - name: LARCHMQ_JAVA_OPTS
              value: -Dsun.net.inetaddr.ttl=2
          ports:
            - {name: links, containerPort: 5682}
            - {name: clients, containerPort: 5683}
            - {name: jgroups, containerPort: 5684}
          # Ready means in step and voting, so that neither an update nor an eviction takes the next broker too early.
          # There is no liveness probe: a broker that cannot go on ends its process.
          readinessProbe:
            exec:
              command: [larchmq, cluster, ready, --voting, --data=/var/lib/larchmq/data]
            periodSeconds: 15
            # The probe starts a JVM. If a busy node makes it time out, a healthy broker leaves the service for clients.
            timeoutSeconds: 60
            failureThreshold: 2
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/larchmq}
            - {name: tls, mountPath: /etc/larchmq/tls, readOnly: true}
            - {name: users, mountPath: /etc/larchmq/users, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tls
          secret: {secretName: {{ .Values.tlsSecret }}}
        - name: users
          secret: {secretName: {{ .Values.usersSecret }}}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
