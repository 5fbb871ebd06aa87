{{/* The DNS domain of the headless Service. Each pod's host name is NAME-INDEX in this domain. */}}
{{- define "skarab.domain" -}}
{{ include "skarab.name" . }}-nodes.{{ .Release.Namespace }}.svc
{{- end }}

{{/* The default cluster ID is deterministic, so that a reinstalled release finds its volumes again, and GitOps tools see no change. */}}
{{- define "skarab.clusterId" -}}
{{ .Values.clusterId | default (printf "%s/%s" .Release.Namespace (include "skarab.name" .) | sha256sum | trunc 21 | printf "%sA") }}
{{- end }}

{{/* The defaults depend on the number of controllers, never on the number of pods, so that adding a broker restarts no pod. */}}
{{- define "skarab.commonProperties" -}}
{{- $controllers := int .Values.controllers }}
{{- $voters := list }}
{{- range $id := until $controllers }}
{{- $voters = append $voters (printf "%d@%s-%d.%s:9090" $id (include "skarab.name" $) $id (include "skarab.domain" $)) }}
{{- end }}
{{- $protocols := .Values.protocols -}}
controller.quorum.voters={{ join "," $voters }}
controller.listener.names=CONTROLLER
inter.broker.listener.name=INTERNAL
listener.security.protocol.map=CLIENT:{{ $protocols.client }},INTERNAL:{{ $protocols.internal }},CONTROLLER:{{ $protocols.controller }}
log.dirs=/var/lib/kafka/data/log
{{- range list "default" "offsets.topic" "transaction.state.log" "share.coordinator.state.topic" "rlmm.config.remote.log.metadata.topic" }}
{{ . }}.replication.factor={{ min 3 $controllers }}
{{- end }}
{{- range list "min.insync.replicas" "transaction.state.log.min.isr" "share.coordinator.state.topic.min.isr" }}
{{ . }}={{ min 2 $controllers }}
{{- end }}
{{- include "skarab.properties" .Values.config }}
{{- end }}

{{- define "skarab.cluster.files" -}}
{{- $files := dict }}
{{- $common := include "skarab.commonProperties" . }}
{{- range $id := until (int .Values.replicas) }}
{{- $pod := printf "%s-%d" (include "skarab.name" $) $id }}
{{- $host := printf "%s.%s" $pod (include "skarab.domain" $) }}
{{- $isController := lt $id (int $.Values.controllers) }}
{{- $own := list
  (printf "node.id=%d" $id)
  (printf "process.roles=broker%s" (ternary ",controller" "" $isController))
  (printf "listeners=CLIENT://:9092,INTERNAL://:9091%s" (ternary ",CONTROLLER://:9090" "" $isController))
  (printf "advertised.listeners=CLIENT://%s:9092,INTERNAL://%s:9091" $host $host) }}
{{- $_ := set $files (print $pod ".properties") (printf "%s\n%s\n" (join "\n" $own) $common) }}
{{- end }}
{{- toJson $files }}
{{- end }}

{{/* Validates what the values schema cannot. It rejects values that contradict each other or the running cluster. */}}
{{- define "skarab.check" -}}
{{- include "skarab.refuse" (list .Values.config (dict
  "node.id" "" "broker.id" "" "listeners" "" "advertised.listeners" "" "inter.broker.listener.name" "" "controller.listener.names" ""
  "listener.security.protocol.map" "protocols" "security.inter.broker.protocol" "protocols" "log.dir" "storage" "log.dirs" "storage"
  "process.roles" "controllers" "controller.quorum.voters" "controllers" "controller.quorum.bootstrap.servers" "controllers")) }}
{{- $replicas := int .Values.replicas }}
{{- if lt $replicas (int .Values.controllers) }}
{{- fail (printf "replicas (%d) must be at least controllers (%d); for a single node, set both to 1" $replicas (int .Values.controllers)) }}
{{- end }}
{{- range $name, $value := .Values.config }}
{{- if and (regexMatch "(replication\\.factor|min\\.isr|min\\.insync\\.replicas)$" $name) (gt (int $value) $replicas) }}
{{- fail (printf "config.%s (%d) must be at most replicas (%d)" $name (int $value) $replicas) }}
{{- end }}
{{- end }}
{{- /* After `helm uninstall`, only the PVCs show how the cluster was set up. New, empty controllers could outvote the one that has the metadata. */}}
{{- with lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" (include "skarab.name" .)) }}
{{- $was := .metadata.annotations | default dict }}
{{- range $name, $now := include "skarab.formatted" $ | fromYaml }}
{{- if and (hasKey $was $name) (ne (get $was $name) $now) }}
{{- fail (printf "%s cannot change while the volumes exist; it must stay %s. To start again without the records, uninstall, and run: kubectl -n %s delete pvc -l app.kubernetes.io/name=%s,app.kubernetes.io/instance=%s" (trimPrefix "skarab/" $name) (get $was $name) $.Release.Namespace $.Chart.Name $.Release.Name) }}
{{- end }}
{{- end }}
{{- end }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "skarab.name" .) }}
{{- $was := .metadata.annotations | default dict }}
{{- range $name, $now := include "skarab.fixed" $ | fromYaml }}
{{- if and (hasKey $was $name) (ne (get $was $name) $now) }}
{{- fail (printf "%s cannot change in a running cluster; it must stay %q" (trimPrefix "skarab/" $name) (get $was $name)) }}
{{- end }}
{{- end }}
{{- if and (lt $replicas (int .spec.replicas)) (not $.Values.allowScaleDown) }}
{{- fail (printf "replicas would remove the brokers from %d on; move their partitions away first, and then set allowScaleDown=true" $replicas) }}
{{- end }}
{{- end }}
{{- end }}

{{/* The values that the content of the volumes depends on. */}}
{{- define "skarab.formatted" -}}
skarab/clusterId: {{ include "skarab.clusterId" . | quote }}
skarab/controllers: {{ int .Values.controllers | quote }}
{{- end }}

{{/* The other values whose change would split the cluster, or that are immutable in a StatefulSet. */}}
{{- define "skarab.fixed" -}}
skarab/storage.size: {{ quote .Values.storage.size }}
skarab/storage.className: {{ quote .Values.storage.className }}
skarab/protocols.internal: {{ .Values.protocols.internal }}
skarab/protocols.controller: {{ .Values.protocols.controller }}
{{- end }}

{{- define "skarab.node" -}}
command: [skarab, container, --config, /mnt/config/$(POD_NAME).properties]
env:
  - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
  - {name: CLUSTER_ID, value: {{ include "skarab.clusterId" . | quote }}}
  - {name: SKARAB_METRICS_ADDR, value: ":9404"}
ports:
  - {name: http, containerPort: 9404}
  - {name: tcp-clients, containerPort: 9092}
  - {name: tcp-internal, containerPort: 9091}
  - {name: tcp-controller, containerPort: 9090}
{{- /* /healthz also responds during log recovery, so the probes never kill a node that is recovering. */}}
startupProbe: {httpGet: {path: /healthz, port: http}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 150}
livenessProbe: {httpGet: {path: /healthz, port: http}, periodSeconds: 10, timeoutSeconds: 10, failureThreshold: 6}
readinessProbe: {httpGet: {path: /readyz, port: http}, periodSeconds: 2, timeoutSeconds: 5}
volumeMounts:
  - {name: data, mountPath: /var/lib/kafka/data}
{{- end }}
