apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: kafkaschemaregistries.skarab.io
spec:
  group: skarab.io
  names:
    {
      kind: KafkaSchemaRegistry,
      singular: kafkaschemaregistry,
      plural: kafkaschemaregistries,
      shortNames: [ksr],
      categories: [skarab],
    }
  scope: Namespaced
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
        scale:
          {
            specReplicasPath: .spec.replicas,
            statusReplicasPath: .status.replicas,
            labelSelectorPath: .status.labelSelector,
          }
      additionalPrinterColumns:
        - { name: Replicas, type: integer, jsonPath: .spec.replicas }
        - { name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status' }
        - { name: URL, type: string, jsonPath: .status.url }
      schema:
        openAPIV3Schema:
          type: object
          description: Runs Skarab's schema registry.
          required: [spec]
          properties:
            status: &object { type: object, x-kubernetes-preserve-unknown-fields: true }
            spec:
              type: object
              required: [replicas, bootstrapServers]
              properties:
                replicas: { type: integer, minimum: 0 }
                image: &text { type: string }
                bootstrapServers:
                  { type: string, description: "The Kafka cluster, such as my-cluster-kafka-bootstrap:9093." }
                tls:
                  type: object
                  description: Enables TLS for the connection to Kafka.
                  properties:
                    trustedCertificates:
                      type: array
                      items:
                        {
                          type: object,
                          required: [secretName],
                          properties: { secretName: *text, certificate: *text, pattern: *text },
                        }
                authentication:
                  type: object
                  description: The credentials for Kafka, as in a KafkaConnect.
                  required: [type]
                  properties:
                    type: { type: string, enum: [tls, scram-sha-256, scram-sha-512, plain, custom] }
                    certificateAndKey:
                      type: object
                      required: [secretName, certificate, key]
                      properties: { secretName: *text, certificate: *text, key: *text }
                    username: *text
                    passwordSecret:
                      {
                        type: object,
                        required: [secretName, password],
                        properties: { secretName: *text, password: *text },
                      }
                    sasl: &flag { type: boolean }
                    config: *object
                config:
                  {
                    type: object,
                    x-kubernetes-preserve-unknown-fields: true,
                    description: The properties of the service.,
                  }
                https: { type: boolean, description: Whether the API uses TLS. It needs ssl.keystore.* in config. }
                networkPolicyPeers:
                  type: array
                  description: Who may reach the API, as in a NetworkPolicy. By default, every pod may.
                  items: *object
                resources: *object
                livenessProbe: &probe
                  type: object
                  properties:
                    initialDelaySeconds: &number { type: integer, minimum: 0 }
                    timeoutSeconds: *number
                    periodSeconds: *number
                    successThreshold: *number
                    failureThreshold: *number
                readinessProbe: *probe
                logging:
                  type: object
                  properties:
                    type: { type: string, enum: [inline, external] }
                    loggers: &texts { type: object, additionalProperties: *text }
                    valueFrom: *object
                template:
                  type: object
                  properties:
                    pod:
                      type: object
                      properties:
                        metadata: &metadata { type: object, properties: { labels: *texts, annotations: *texts } }
                        imagePullSecrets: &list { type: array, items: *object }
                        securityContext: *object
                        terminationGracePeriodSeconds: *number
                        affinity: *object
                        tolerations: *list
                        topologySpreadConstraints: *list
                        priorityClassName: *text
                        schedulerName: *text
                        hostAliases: *list
                        dnsPolicy: *text
                        dnsConfig: *object
                        enableServiceLinks: *flag
                        hostUsers: *flag
                        tmpDirSizeLimit: *text
                        volumes: *list
                        templatedVolumes: *list
                    container:
                      { type: object, properties: { env: *list, securityContext: *object, volumeMounts: *list } }
                    podSet: &plain { type: object, properties: { metadata: *metadata } }
                    serviceAccount: *plain
                    apiService:
                      &service {
                        type: object,
                        properties:
                          { metadata: *metadata, ipFamilyPolicy: *text, ipFamilies: { type: array, items: *text } },
                      }
                    headlessService: *service
                    podDisruptionBudget: { type: object, properties: { metadata: *metadata, maxUnavailable: *number } }
