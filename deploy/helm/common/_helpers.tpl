{{/* The name of all objects. It leaves room for the suffixes that Kubernetes adds to pods and their labels. */}}
{{- define "skarab.name" -}}
{{- $name := ternary .Release.Name (printf "%s-%s" .Release.Name .Chart.Name) (contains .Chart.Name .Release.Name) -}}
{{- $name = .Values.fullnameOverride | default $name | trunc 46 | trimSuffix "-" -}}
{{- if not (regexMatch "^[a-z][-a-z0-9]*$" $name) }}
{{- fail (printf "%s cannot be the name of a Service; set fullnameOverride" $name) }}
{{- end }}
{{- $name -}}
{{- end }}

{{- define "skarab.selector" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "skarab.labels" -}}
{{ include "skarab.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{- define "skarab.metadata" -}}
name: {{ include "skarab.name" . | quote }}
namespace: {{ .Release.Namespace | quote }}
labels: {{- include "skarab.labels" . | nindent 2 }}
{{- end }}

{{/* A map as the lines of a property file. Helm itself would print a million as 1e+06. */}}
{{- define "skarab.properties" -}}
{{- range $name, $value := . }}
{{- if kindIs "string" $value }}
{{ $name }}={{ $value | replace "\\" "\\\\" | replace "\n" "\\n" | replace "\r" "\\r" }}
{{- else if not (kindIs "invalid" $value) }}
{{ $name }}={{ toJson $value }}
{{- end }}
{{- end }}
{{- end }}

{{/* Rejects properties that the chart sets itself. It takes the value `config`, and a map from such a property to the value to use instead. */}}
{{- define "skarab.refuse" -}}
{{- $config := first . }}
{{- range $name, $instead := last . }}
{{- if hasKey $config $name }}
{{- fail (printf "config.%s is set by the chart; %s" $name (ternary "remove it" (printf "use the value %s" $instead) (empty $instead))) }}
{{- end }}
{{- end }}
{{- end }}

{{/*
The template of pods that meet the Pod Security level `restricted`. It takes a map:
  root       the context
  config     the text whose change restarts the pods
  container  the fields of the container that differ between the charts, with the port that has the metrics first
  scheme     http or https, for that port
*/}}
{{- define "skarab.pod" -}}
{{- $values := .root.Values -}}
{{- $own := .container -}}
{{- $annotations := dict "checksum/config" (sha256sum .config) -}}
{{- if $values.metrics.annotations }}
{{- $_ := set $annotations "prometheus.io/scrape" "true" }}
{{- $_ := set $annotations "prometheus.io/port" (toString (first $own.ports).containerPort) }}
{{- $_ := set $annotations "prometheus.io/scheme" .scheme }}
{{- end -}}
metadata:
  labels: {{- merge (include "skarab.labels" .root | fromYaml) $values.podLabels (dict "skarab.io/client" "true") | toYaml | nindent 4 }}
  annotations: {{- merge $annotations $values.podAnnotations | toYaml | nindent 4 }}
spec:
  serviceAccountName: {{ $values.serviceAccount.name | default (include "skarab.name" .root) | quote }}
  automountServiceAccountToken: {{ $values.serviceAccount.mountToken }}
  enableServiceLinks: false
  terminationGracePeriodSeconds: {{ int $values.terminationGracePeriodSeconds }}
  securityContext:
    runAsNonRoot: true
    seccompProfile: {type: RuntimeDefault}
    {{- with $values.user }}
    runAsUser: {{ int . }}
    runAsGroup: {{ int . }}
    fsGroup: {{ int . }}
    fsGroupChangePolicy: OnRootMismatch
    {{- end }}
  {{- range $field := list "imagePullSecrets" "priorityClassName" "nodeSelector" "tolerations" "affinity" "initContainers" }}
  {{- with get $values $field }}
  {{ $field }}: {{ toJson . }}
  {{- end }}
  {{- end }}
  {{- with $values.spread }}
  topologySpreadConstraints:
    {{- range $key, $policy := . }}
    - {topologyKey: {{ quote $key }}, whenUnsatisfiable: {{ $policy }}, maxSkew: 1, labelSelector: {matchLabels: {{ include "skarab.selector" $.root | fromYaml | toJson }}}}
    {{- end }}
  {{- end }}
  containers:
    - name: skarab
      {{- with $values.image }}
      image: "{{ .repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ .tag | default $.root.Chart.AppVersion }}{{ end }}"
      imagePullPolicy: {{ .pullPolicy }}
      {{- end }}
      {{- omit $own "env" "volumeMounts" | toYaml | nindent 6 }}
      env: {{- concat $own.env $values.env | toYaml | nindent 8 }}
      {{- with $values.envFrom }}
      envFrom: {{ toJson . }}
      {{- end }}
      resources: {{ toJson $values.resources }}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL]}
      terminationMessagePolicy: FallbackToLogsOnError
      volumeMounts:
        - {name: config, mountPath: /mnt/config, readOnly: true}
        - {name: tmp, mountPath: /tmp}
        {{- range $index, $name := $values.secrets }}
        - {name: secret-{{ $index }}, mountPath: /mnt/secrets/{{ $name }}, readOnly: true}
        {{- end }}
        {{- range concat ($own.volumeMounts | default list) $values.volumeMounts }}
        - {{ toJson . }}
        {{- end }}
  volumes:
    - {name: config, secret: {secretName: {{ include "skarab.name" .root }}-config}}
    - {name: tmp, emptyDir: {sizeLimit: 1Gi}}
    {{- range $index, $name := $values.secrets }}
    - {name: secret-{{ $index }}, secret: {secretName: {{ quote $name }}}}
    {{- end }}
    {{- range $values.volumes }}
    - {{ toJson . }}
    {{- end }}
{{- end }}
