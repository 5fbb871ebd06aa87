{{- $image := printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) }}
{{- with .Values.image.digest }}{{ $image = printf "%s@%s" $.Values.image.repository . }}{{ end }}
{{- $secrets := list }}
{{- range .Values.imagePullSecrets }}{{ $secrets = append $secrets .name }}{{ end -}}
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "skarab.metadata" . | nindent 2 }}
spec:
  replicas: {{ int .Values.replicas }}
  selector:
    matchLabels: {{- include "skarab.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{ merge (include "skarab.selector" . | fromYaml) .Values.podLabels | toJson }}
      annotations: {{ merge (dict) .Values.podAnnotations (ternary (dict "prometheus.io/scrape" "true" "prometheus.io/port" "9404") (dict) .Values.metrics.annotations) | toJson }}
    spec:
      serviceAccountName: {{ include "skarab.name" . | quote }}
      enableServiceLinks: false
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      affinity: {{ toJson .Values.affinity }}
      priorityClassName: {{ quote .Values.priorityClassName }}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "skarab.selector" . | nindent 14 }}
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
        {{- with int .Values.user }}
        runAsUser: {{ . }}
        {{- end }}
      containers:
        - name: operator
          image: {{ quote $image }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command:
            - skarab
            - operator
            - --image={{ $image }}
            - --image-pull-policy={{ .Values.image.pullPolicy }}
            - --dns-domain={{ .Values.dnsDomain }}
            - --listen-addr=:9404
            {{- with $secrets }}
            - --image-pull-secrets={{ join "," . }}
            {{- end }}
            {{- with ternary (list "*") .Values.watchNamespaces .Values.watchAnyNamespace }}
            - --watch-namespaces={{ join "," . }}
            {{- end }}
            {{- if not (int .Values.user) }}
            - --leave-user
            {{- end }}
          env: {{ toJson .Values.env }}
          ports: [{name: http, containerPort: 9404}]
          startupProbe: {httpGet: {path: /healthz, port: http}, periodSeconds: 1, timeoutSeconds: 5, failureThreshold: 300}
          livenessProbe: {httpGet: {path: /healthz, port: http}, periodSeconds: 10, timeoutSeconds: 10, failureThreshold: 6}
          readinessProbe: {httpGet: {path: /readyz, port: http}, periodSeconds: 2, timeoutSeconds: 5}
          resources: {{ toJson .Values.resources }}
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
