{{- /* rules.json is derived from the controllers. The names include the namespace, so that several releases can coexist. */}}
{{- $rules := .Files.Get "rules.json" | fromJson }}
{{- $name := printf "%s-%s" (include "skarab.name" .) .Release.Namespace }}
{{- $grants := list (dict "name" (print $name "-lease") "namespace" .Release.Namespace "rules" $rules.lease) }}
{{- range ternary (list "") (append .Values.watchNamespaces .Release.Namespace | uniq) .Values.watchAnyNamespace }}
{{- $grants = append $grants (dict "name" $name "namespace" . "rules" $rules.namespaced) }}
{{- end }}
{{- if .Values.readNodes }}
{{- $grants = append $grants (dict "name" (print $name "-nodes") "namespace" "" "rules" $rules.nodes) }}
{{- end -}}
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "skarab.metadata" . | nindent 2 }}
{{- range $grants }}
{{- $kind := ternary "ClusterRole" "Role" (empty .namespace) }}
{{- $metadata := dict "name" .name "labels" (include "skarab.labels" $ | fromYaml) }}
{{- with .namespace }}{{ $_ := set $metadata "namespace" . }}{{ end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata: {{ toJson $metadata }}
rules: {{ toJson .rules }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata: {{ toJson $metadata }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: {{ quote .name }}}
subjects: [{kind: ServiceAccount, name: {{ include "skarab.name" $ | quote }}, namespace: {{ quote $.Release.Namespace }}}]
{{- end }}
