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
