{{/* The annotations of the chart say which service this is. */}}

{{- define "skarab.service.scheme" -}}
{{ ternary "https" "http" .Values.https }}
{{- end }}

{{/* Renders as empty unless the service's API requires authentication. */}}
{{- define "skarab.service.hasLogin" -}}
{{- range $name := list "authentication.method" "login.method" }}
{{- if not (has (get $.Values.config $name | default "" | toString | trim | upper) (list "" "NONE")) }}true{{ end }}
{{- end }}
{{- if get .Values.config "ssl.client.authentication" | toString | upper | eq "REQUIRED" }}true{{ end }}
{{- end }}

{{/* The mounts that connectors may read. Mounts that the worker's own configuration names are left out, because they may hold its credentials. */}}
{{- define "skarab.service.connectorPaths" -}}
{{- $own := list .Values.config .Values.env | toJson }}
{{- $mounts := list }}
{{- range .Values.secrets }}{{ $mounts = append $mounts (printf "/mnt/secrets/%s" .) }}{{ end }}
{{- range .Values.volumeMounts }}{{ $mounts = append $mounts (clean .mountPath) }}{{ end }}
{{- $paths := list }}
{{- range $mounts }}
{{- if and (hasPrefix "/mnt/" .) (not (regexMatch (printf "%s[^\\w.-]" (regexQuoteMeta .)) $own)) }}
{{- $paths = append $paths . }}
{{- end }}
{{- end }}
{{- join "," $paths }}
{{- end }}

{{- define "skarab.service.properties" -}}
{{ .Chart.Annotations.bootstrapProperty }}={{ .Values.bootstrapServers }}
listeners={{ include "skarab.service.scheme" . }}://0.0.0.0:{{ .Chart.Annotations.port }}
{{- if not (or (include "skarab.service.hasLogin" .) .Values.https (hasKey .Values.config "allowed.hosts")) }}
allowed.hosts={{ include "skarab.name" . }}.{{ .Release.Namespace }}
{{- end }}
{{- if and (eq .Chart.Annotations.command "connect") (not (hasKey .Values.config "connector.allowed.paths")) }}
{{- with include "skarab.service.connectorPaths" . }}
connector.allowed.paths={{ . }}
{{- end }}
{{- end }}
{{- include "skarab.properties" .Values.config }}
{{ end }}

{{- define "skarab.service.files" -}}
{{ dict "service.properties" (include "skarab.service.properties" .) | toJson }}
{{- end }}

{{- define "skarab.service.container" -}}
{{- $scheme := include "skarab.service.scheme" . | upper }}
{{- $healthy := dict "httpGet" (dict "path" "/healthz" "port" "http" "scheme" $scheme) }}
{{- $ready := dict "httpGet" (dict "path" "/readyz" "port" "http" "scheme" $scheme) }}
{{- /* With mTLS, the probes can only check the TCP port, because the kubelet has no client certificate. */}}
{{- $config := .Values.config }}
{{- if or (get $config "ssl.client.authentication" | toString | upper | eq "REQUIRED") (get $config "ssl.client.auth" | toString | lower | eq "true") }}
{{- $healthy = dict "tcpSocket" (dict "port" "http") }}
{{- $ready = $healthy }}
{{- end -}}
command: [skarab, {{ .Chart.Annotations.command }}, --config, /mnt/config/service.properties, --advertised-host, $(POD_IP)]
env:
  - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
ports:
  - {name: http, containerPort: {{ .Chart.Annotations.port }}}
startupProbe: {{ merge (dict "periodSeconds" 2 "timeoutSeconds" 5 "failureThreshold" 300) $healthy | toJson }}
livenessProbe: {{ merge (dict "periodSeconds" 10 "timeoutSeconds" 10 "failureThreshold" 6) $healthy | toJson }}
readinessProbe: {{ merge (dict "periodSeconds" 2 "timeoutSeconds" 5) $ready | toJson }}
{{- /* Requests still arrive until every Kubernetes node has removed the pod from the Service. */}}
lifecycle: {preStop: {sleep: {seconds: 5}}}
{{- end }}
