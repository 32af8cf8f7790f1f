---
# Source: larchmq/templates/disruption-budget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: larchmq
  namespace: default
  labels:
    app.kubernetes.io/name: larchmq
    app.kubernetes.io/instance: larchmq
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: larchmq
      app.kubernetes.io/instance: larchmq

---
# Source: larchmq/templates/rollout.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: larchmq-rollout
  namespace: default
  labels:
    app.kubernetes.io/name: larchmq
    app.kubernetes.io/instance: larchmq
---
# Source: larchmq/templates/bootstrap.yaml
# Kept apart from the pods, so that a change restarts none of them.
apiVersion: v1
kind: ConfigMap
metadata:
  name: larchmq
  namespace: default
  labels:
    app.kubernetes.io/name: larchmq
    app.kubernetes.io/instance: larchmq
data:
  BOOTSTRAP: "false"
  MAINTENANCE: ""

---
# Source: larchmq/templates/rollout.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: larchmq-rollout
  namespace: default
  labels:
    app.kubernetes.io/name: larchmq
    app.kubernetes.io/instance: larchmq
rules:
  - {apiGroups: [apps], resources: [statefulsets], verbs: [get], resourceNames: ["larchmq"]}
  - {apiGroups: [""], resources: [pods], verbs: [get, delete], resourceNames: ["larchmq-0","larchmq-1","larchmq-2"]}
  - {apiGroups: [""], resources: [pods/eviction], verbs: [create], resourceNames: ["larchmq-0","larchmq-1","larchmq-2"]}
---
# Source: larchmq/templates/rollout.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: larchmq-rollout
  namespace: default
  labels:
    app.kubernetes.io/name: larchmq
    app.kubernetes.io/instance: larchmq
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: larchmq-rollout}
subjects:
  - kind: ServiceAccount
    name: larchmq-rollout
    namespace: default
---
# Source: larchmq/templates/services.yaml
# Gives each broker its name, also before it is ready: it becomes ready only with the others.
apiVersion: v1
kind: Service
metadata:
  name: larchmq-brokers
  namespace: default
  labels:
    app.kubernetes.io/name: larchmq
    app.kubernetes.io/instance: larchmq
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: larchmq
    app.kubernetes.io/instance: larchmq
  ports:
    - {name: admin, port: 5681}
    - {name: links, port: 5682}
    - {name: clients, port: 5683}
    - {name: jgroups, port: 5684}
---
# Source: larchmq/templates/services.yaml
# The address for clients. Any broker redirects them to the leader.
apiVersion: v1
kind: Service
metadata:
  name: larchmq
  namespace: default
  labels:
    app.kubernetes.io/name: larchmq
    app.kubernetes.io/instance: larchmq
spec:
  selector:
    app.kubernetes.io/name: larchmq
    app.kubernetes.io/instance: larchmq
  ports:
    - {name: clients, port: 5683}

---
# Source: larchmq/templates/statefulset.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: larchmq
  namespace: default
  labels:
    app.kubernetes.io/name: larchmq
    app.kubernetes.io/instance: larchmq
spec:
  serviceName: larchmq-brokers
  replicas: 3
  # No broker is ready without a majority, so all start together.
  podManagementPolicy: Parallel
  # With Parallel, a rolling update deletes a healthy pod while another one is down, so the rollout Job replaces the pods.
  # The null removes the default that Kubernetes has added to an existing StatefulSet.
  updateStrategy: {type: OnDelete, rollingUpdate: null}
  # An update waits until name caches have a pod's new address: that pod may lead as soon as the next one stops.
  minReadySeconds: 30
  selector:
    matchLabels:
      app.kubernetes.io/name: larchmq
      app.kubernetes.io/instance: larchmq
  template:
    metadata:
      labels:
        app.kubernetes.io/name: larchmq
        app.kubernetes.io/instance: larchmq
    spec:
      terminationGracePeriodSeconds: 120
      automountServiceAccountToken: false
      enableServiceLinks: false
      imagePullSecrets: []
      nodeSelector: {}
      tolerations: []
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: larchmq
                  app.kubernetes.io/instance: larchmq
      containers:
        - name: broker
          image: "larchmq:0.4.0"
          command:
            - sh
            - -ec
            - |
              case " $MAINTENANCE " in *" ${POD##*-} "*)
                echo "Maintenance mode: the broker is not started. Its data is in /var/lib/larchmq/data."
                trap 'exit 0' TERM
                sleep infinity & wait
                exit ;;
              esac
              install -D -m 600 /etc/larchmq/users/users.yaml /tmp/users.yaml
              case "$BOOTSTRAP $POD" in true*-0) set -- --bootstrap "$@" ;; esac
              exec larchmq start "$@"
            - larchmq
          args:
            - --data=/var/lib/larchmq/data
            - --host=0.0.0.0
            - --set=admin.host=0.0.0.0
            - --set=admin.port=5681
            - --cluster=larchmq
            - --set=cluster.replicas=3
            - --set=cluster.advertise=$(POD).larchmq-brokers.default.svc.cluster.local
            - --set=cluster.members=*.larchmq-brokers.default.svc.cluster.local
            - --set=cluster.seeds=larchmq-0.larchmq-brokers.default.svc.cluster.local:5682,larchmq-1.larchmq-brokers.default.svc.cluster.local:5682,larchmq-2.larchmq-brokers.default.svc.cluster.local:5682
            - --set=cluster.discovery=dns:larchmq-brokers.default.svc.cluster.local
            - --set=tls.certificate=/etc/larchmq/tls/tls.crt
            - --set=tls.key=/etc/larchmq/tls/tls.key
            - --set=tls.trust=/etc/larchmq/tls/ca.crt
            - --set=security.anonymous=false
            - --set=security.usersFile=/tmp/users.yaml
          envFrom:
            - configMapRef: {name: larchmq}
          env:
            - name: POD
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            # A pod comes back with another address, and Java would remember the old one for 30 s.
            - name: LARCHMQ_JAVA_OPTS
              value: "-Dsun.net.inetaddr.ttl=2"
          ports:
            - {name: admin, containerPort: 5681}
            - {name: links, containerPort: 5682}
            - {name: clients, containerPort: 5683}
            - {name: jgroups, containerPort: 5684}
          # Ready means in sync and voting, so that an eviction does not take the next broker too early.
          # There is no liveness probe: a failed broker exits, and a pod in maintenance must not be restarted.
          readinessProbe:
            httpGet: {path: /health/voting, port: admin, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 3
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: "1"
              memory: 2Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - {name: data, mountPath: /var/lib/larchmq}
            - {name: tls, mountPath: /etc/larchmq/tls, readOnly: true}
            - {name: users, mountPath: /etc/larchmq/users, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tls
          secret: {secretName: larchmq-tls}
        - name: users
          secret: {secretName: larchmq-users}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 20Gi
---
# Source: larchmq/templates/rollout.yaml
apiVersion: batch/v1
kind: Job
metadata:
  name: larchmq-rollout
  namespace: default
  labels:
    app.kubernetes.io/name: larchmq
    app.kubernetes.io/instance: larchmq
  annotations:
    helm.sh/hook: post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  # Without Helm, the next `kubectl apply` runs the Job only if it is gone.
  ttlSecondsAfterFinished: 60
  template:
    # It must not have the brokers' labels, which the services and disruption budgets select.
    metadata:
      labels: {"app.kubernetes.io/name":"larchmq-rollout"}
      annotations: {}
    spec:
      restartPolicy: Never
      serviceAccountName: larchmq-rollout
      enableServiceLinks: false
      imagePullSecrets: []
      nodeSelector: {}
      tolerations: []
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: rollout
          image: "larchmq:0.4.0"
          resources:
            limits:
              memory: 64Mi
            requests:
              cpu: 50m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          args: ["larchmq"]
          command:
            - bash
            - -c
            - |
              # Replaces the outdated pods of the StatefulSets named in the arguments, each only while all other pods of its set are ready.
              # The image has no JSON parser, so fields are found by their indentation in the API server's pretty output.
              set -euo pipefail
              account=/var/run/secrets/kubernetes.io/serviceaccount
              namespace=$(<"$account/namespace")
              host=$KUBERNETES_SERVICE_HOST
              [[ $host != *:* ]] || host="[$host]"
              pods=api/v1/namespaces/$namespace/pods
              declare -A last_report was_outdated
              # call EXPECTED_STATUS_PATTERN PATH [CURL_OPTION...] sets $status and $reply. After a failure, the Job starts this script again.
              call() {
                reply=$(echo "Authorization: Bearer $(<"$account/token")" |
                  curl -gsS --noproxy '*' --max-time 30 --cacert "$account/ca.crt" -H @- -H 'Content-Type: application/json' \
                    -w '\n%{http_code}' "${@:3}" "https://$host:$KUBERNETES_SERVICE_PORT/$2?pretty=true")
                status=${reply##*$'\n'}
                [[ $status =~ $1 ]] || { echo "The request for $2 failed: $reply" >&2; exit 1; }
              }
              # field SECTION NAME prints a scalar of the reply, or 0 if it is absent.
              field() {
                local value
                value=$(echo "$reply" | sed -n "/^  \"$1\": {/,/^  }/ s/^    \"$2\": \"\{0,1\}\([^\",]*\).*/\1/p")
                echo "${value:-0}"
              }
              pod_is_ready() {
                [[ $(field metadata deletionTimestamp) == 0 && $(echo "$reply" | sed -n '/^        "type": "Ready"/,/}/p') == *'"status": "True"'* ]]
              }
              report() {
                [[ ${last_report[$set]:-} == "$*" ]] || echo "$set: $*"
                last_report[$set]=$*
              }
              # Takes one step for $set, and adds it to $pending unless it is finished.
              advance() {
                call 200 "apis/apps/v1/namespaces/$namespace/statefulsets/$set"
                if (($(field status observedGeneration) < $(field metadata generation))); then
                  pending+=("$set")
                  report "waiting for the StatefulSet controller"
                  return
                fi
                local revision replicas available ordinal pod outdated=() unready=()
                local -A versions=() # of the outdated pods that are not terminating
                revision=$(field status updateRevision) replicas=$(field spec replicas) available=$(field status availableReplicas)
                [[ $revision == "$set"-* ]] || { echo "Cannot find the revision of $set in: $reply" >&2; exit 1; }
                for ((ordinal = replicas - 1; ordinal >= 0; ordinal--)); do
                  pod=$set-$ordinal
                  call '200|404' "$pods/$pod"
                  pod_is_ready || unready+=("$pod")
                  [[ $status == 200 && $reply != *"\"controller-revision-hash\": \"$revision\""* ]] || continue
                  outdated+=("$pod")
                  was_outdated[$set]=yes
                  [[ $(field metadata deletionTimestamp) != 0 ]] || versions[$pod]=$(field metadata resourceVersion)
                done
                # An upgrade that changes no pod does not wait: it may be the one that prepares a repair.
                if [[ -z ${was_outdated[$set]:-} ]] || ((${#outdated[@]} + ${#unready[@]} == 0)); then
                  report "all pods are up to date"
                  return
                fi
                pending+=("$set")
                pod=${unready[0]:-${outdated[0]}}
                local unchanged="{\"preconditions\": {\"resourceVersion\": \"${versions[$pod]:-}\"}}"
                if ((${#unready[@]} > 1)); then
                  report "not ready: ${unready[*]}. Repair them; if they need this update, run: kubectl -n $namespace delete pod ${unready[*]}"
                elif [[ -z ${versions[$pod]:-} ]]; then
                  report "not ready: $pod. If that lasts, repair it or roll back."
                elif ((available < replicas - ${#unready[@]})); then
                  report "waiting until the pods have been ready for minReadySeconds"
                elif ((${#unready[@]} == 1)); then
                  # A disruption budget would never release the unready pod of a single-replica shard.
                  report "replacing the unready pod $pod"
                  call '20.|404|409' "$pods/$pod" -X DELETE -d "$unchanged"
                else
                  # Unlike a deletion, an eviction cannot coincide with that of a node drain.
                  report "replacing $pod as soon as the disruption budget allows it"
                  call '20.|404|409|429' "$pods/$pod/eviction" \
                    -d "{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"$pod\"}, \"deleteOptions\": $unchanged}"
                fi
              }
              trap 'exit 143' TERM
              while (($#)); do
                pending=()
                for set in "$@"; do advance; done
                set -- "${pending[@]}"
                (($# == 0)) || sleep 2
              done
            - rollout

