{{- /*
The CRDs are templates, because Helm never upgrades those in a chart's crds/ directory. Deleting a CRD deletes all its
resources, so Helm, Argo CD and Flux are told to keep them. Some CRDs are too large for a client-side apply.
*/}}
{{- $annotations := dict
  "argocd.argoproj.io/sync-options" "Prune=false,Delete=false,ServerSideApply=true"
  "helm.sh/resource-policy" "keep"
  "kustomize.toolkit.fluxcd.io/prune" "disabled" }}
{{- range $path, $_ := .Files.Glob "files/*.yaml" }}
{{- $crd := $.Files.Get $path | fromYaml }}
{{- if or $.Values.strimzi (ne $crd.spec.group "kafka.strimzi.io") }}
{{- $_ := set $crd.metadata "annotations" $annotations }}
---
{{ toJson $crd }}
{{- end }}
{{- end }}
