{{- /* Deleting a CRD deletes all its resources, and Strimzi may own it. So a CRD is only created if it is missing, and never deleted. Helm 4 would overwrite CRDs in crds/. */}}
{{- range $path, $_ := .Files.Glob "definitions/*.yaml" }}
{{- $crd := $.Files.Get $path | fromYaml }}
{{- $kind := printf "%s/%s/%s" $crd.spec.group (first $crd.spec.versions).name $crd.spec.names.kind }}
{{- if not (or ($.Capabilities.APIVersions.Has $kind) (lookup $crd.apiVersion $crd.kind "" $crd.metadata.name)) }}
{{- $_ := set $crd.metadata "annotations" (dict "helm.sh/resource-policy" "keep" "argocd.argoproj.io/sync-options" "Prune=false,Delete=false") }}
---
{{ toJson $crd }}
{{- end }}
{{- end }}
