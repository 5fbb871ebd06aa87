{{- with .Values.networkPolicy }}
{{- if .enabled -}}
{{- $own := dict "podSelector" (dict "matchLabels" (include "skarab.selector" $ | fromYaml)) -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "skarab.metadata" $ | nindent 2 }}
spec:
  podSelector: {{ toJson $own.podSelector }}
  policyTypes: [Ingress]
  {{- /* A rule with an empty `from` would admit everybody. */}}
  ingress:
    - from: [{{ toJson $own }}]
    {{- with .clients }}
    - from: {{ toJson . }}
      ports: [{port: {{ $.Chart.Annotations.port | default 9092 }}}]
    {{- end }}
    {{- with .metrics }}
    - from: {{ toJson . }}
      ports: [{port: {{ $.Chart.Annotations.port | default 9404 }}}]
    {{- end }}
{{- end }}
{{- end }}
