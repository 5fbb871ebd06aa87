# How public projects get a first SCRAM user, for which the image has no variable: an entry point that formats the
# volume itself.
services:
  kafka:
    image: apache/kafka:4.3.1
    ports: ["9092:9092"]
    volumes: ["./entrypoint.sh:/entrypoint.sh:ro", "./admin.properties:/admin.properties:ro"]
    entrypoint: ["bash", "/entrypoint.sh"]
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@localhost:9093
      KAFKA_LISTENERS: SASL://:9092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: SASL://localhost:9092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CONTROLLER:PLAINTEXT,SASL:SASL_PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: SASL
      KAFKA_SASL_ENABLED_MECHANISMS: SCRAM-SHA-512
      KAFKA_SASL_MECHANISM_INTER_BROKER_PROTOCOL: SCRAM-SHA-512
      KAFKA_LISTENER_NAME_SASL_SCRAM___SHA___512_SASL_JAAS_CONFIG: >-
        org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="admin-secret";
      KAFKA_LOG_DIRS: /var/lib/kafka/data
    healthcheck:
      test: netstat -lnt | grep -q :9092 && ps aux | grep -v grep | grep -q kafka
      interval: 5s
      timeout: 60s
      retries: 200
