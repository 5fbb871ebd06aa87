{{- include "skarab.check" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "skarab.metadata" . | nindent 2 }}
  annotations: {{- include "skarab.fixed" . | nindent 4 }}
spec:
  serviceName: {{ include "skarab.name" . }}-nodes
  replicas: {{ int .Values.replicas }}
  {{- /* No node is ready without a quorum, so all must start together. An upgrade still restarts them one by one. */}}
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "skarab.selector" . | nindent 6 }}
  template:
    {{- $container := include "skarab.node" . | fromYaml }}
    {{- include "skarab.pod" (dict "root" . "config" (include "skarab.commonProperties" .) "container" $container "scheme" "http") | nindent 4 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        {{- /* These fields are immutable, so Kubernetes rejects a change even if `helm template` has not seen the cluster. */}}
        annotations: {{- include "skarab.formatted" . | nindent 10 }}
          {{- /* A PVC has the release's labels but is not in its manifests, so Argo CD would prune it. */}}
          argocd.argoproj.io/sync-options: Prune=false,Delete=false
          argocd.argoproj.io/compare-options: IgnoreExtraneous
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: {{ quote .Values.storage.size }}}}
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
