# Measures a new cluster and its operator, and writes the ConfigMap bench-report. See docs/operator/benchmarks.md.
apiVersion: v1
kind: ServiceAccount
metadata: { name: benchmark }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: benchmark }
rules:
  - {
      apiGroups: [kafka.strimzi.io],
      resources: [kafkas, kafkanodepools, kafkatopics],
      verbs: [get, list, create, patch, delete],
    }
  - { apiGroups: [""], resources: [pods], verbs: [list] }
  - { apiGroups: [""], resources: [configmaps], verbs: [get, create] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: benchmark }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: benchmark }
subjects: [{ kind: ServiceAccount, name: benchmark }]
---
apiVersion: batch/v1
kind: Job
metadata: { name: benchmark }
spec:
  backoffLimit: 0
  template:
    spec:
      serviceAccountName: benchmark
      restartPolicy: Never
      enableServiceLinks: false
      securityContext: { runAsNonRoot: true, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: benchmark
          image: YOUR-REPOSITORY:VERSION
          command: [skarab, operator, benchmark, bench, operator=skarab]
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
