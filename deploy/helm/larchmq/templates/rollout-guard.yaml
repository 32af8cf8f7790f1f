{{- /*
With podManagementPolicy Parallel, a rolling update ignores unready pods with lower ordinals. These policies make the API server
refuse the controller's deletion of a ready pod until the rest of its shard is ready; the controller retries by itself.
One policy reads the disruption budget, which also counts a pod that is missing. The other reads the pods, because the API server
can stop watching budgets for good once the last binding has been deleted (kubernetes/kubernetes#130887).
*/}}
{{- if include "larchmq.createsGuard" . }}
{{- if not (include "without the right to manage admission policies, add --set rolloutGuard.create=false" .) }}
{{- $_ := include "larchmq.eachShard" (list "larchmq.refuseIfDegraded" .) }}
{{- end }}
{{- range $kind, $version := dict "Pod" "v1" "PodDisruptionBudget" "policy/v1" }}
{{- $name := printf "%s-%s" (include "larchmq.guardName" $) (lower $kind) }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {{- include "larchmq.guardMetadata" (list $name $) | nindent 2 }}
spec:
  paramKind: {apiVersion: {{ $version }}, kind: {{ $kind }}}
  matchConstraints:
    matchPolicy: Equivalent
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [DELETE], scope: Namespaced}
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: {{ quote $.Release.Namespace }}}
    objectSelector:
      matchLabels: {{- include "larchmq.labels" $ | nindent 8 }}
  matchConditions:
    - name: by-the-controller
      expression: >-
        request.userInfo.username in ['system:serviceaccount:kube-system:statefulset-controller', 'system:kube-controller-manager']
    - name: of-a-ready-pod
      expression: >-
        has(oldObject.metadata.ownerReferences) && has(oldObject.status.conditions) &&
        oldObject.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')
  validations:
    - reason: Forbidden
      {{- if eq $kind "Pod" }}
      expression: >-
        params.metadata.name == oldObject.metadata.name || !has(params.metadata.ownerReferences) ||
        params.metadata.ownerReferences[0].uid != oldObject.metadata.ownerReferences[0].uid ||
        (!has(params.metadata.deletionTimestamp) && has(params.status.conditions) &&
        params.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True'))
      {{- else }}
      expression: >-
        params.metadata.name != oldObject.metadata.ownerReferences[0].name || params.status.currentHealthy >= params.status.expectedPods
      {{- end }}
      message: >-
        another pod of this shard is not ready, so the rollout waits. Remedy: repair that pod, or delete it with
        'kubectl delete pod' to apply the change to it first
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {{- include "larchmq.guardMetadata" (list $name $) | nindent 2 }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
  paramRef:
    parameterNotFoundAction: Allow
    selector:
      matchLabels: {{- include "larchmq.labels" $ | nindent 8 }}
{{- end }}
{{- end }}
