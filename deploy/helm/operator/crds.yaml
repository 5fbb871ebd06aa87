{{- /* Deleting a definition deletes every cluster made from it, and Strimzi may own it. So it is only created, and then kept. Helm 4 would overwrite those in crds/. */}}
{{- range $path, $_ := .Files.Glob "definitions/*.yaml" }}
{{- $crd := $.Files.Get $path | fromYaml }}
{{- $kind := printf "%s/%s/%s" $crd.spec.group (first $crd.spec.versions).name $crd.spec.names.kind }}
{{- if not (or ($.Capabilities.APIVersions.Has $kind) (lookup $crd.apiVersion $crd.kind "" $crd.metadata.name)) }}
{{- $_ := set $crd.metadata "annotations" (dict "helm.sh/resource-policy" "keep" "argocd.argoproj.io/sync-options" "Prune=false,Delete=false") }}
---
{{ toJson $crd }}
{{- end }}
{{- end }}
