{{- include "skarab.refuse" (list .Values.config (dict .Chart.Annotations.bootstrapProperty "bootstrapServers" "listeners" "https" "host.name" "")) -}}
{{- if and (eq .Chart.Annotations.command "console") (not (or (get .Values.config "login.method") (get .Values.config "authentication.method") (get .Values.config "allow.anonymous"))) }}
{{- fail "the console would show all records to everybody who reaches it; set login.method in config, or else allow.anonymous" }}
{{- end }}
{{- if and (ne .Values.service.type "ClusterIP") (not (include "skarab.service.hasLogin" .)) (not .Values.service.allowAnonymous) }}
{{- fail (printf "a Service of the type %s would expose an API without authentication; set authentication.method in config, or else service.allowAnonymous" .Values.service.type) }}
{{- end -}}
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "skarab.metadata" . | nindent 2 }}
spec:
  replicas: {{ int .Values.replicas }}
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {{- include "skarab.selector" . | nindent 6 }}
  template:
    {{- $container := include "skarab.service.container" . | fromYaml }}
    {{- $config := include "skarab.service.properties" . }}
    {{- include "skarab.pod" (dict "root" . "config" $config "container" $container "scheme" (include "skarab.service.scheme" .)) | nindent 4 }}
