# After public files for cp-kafka: a data volume beside a copied KAFKA_LOG_DIRS in /tmp, tools without .sh, and cub.
services:
  kafka:
    image: confluentinc/cp-kafka:8.0.0
    ports: ["9092:9092"]
    volumes: ["kafka-data:/var/lib/kafka/data"]
    environment:
      CLUSTER_ID: MkU3OEVBNTcwNTJENDM2Qk
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:29093
      KAFKA_LISTENERS: PLAINTEXT://kafka:29092,CONTROLLER://kafka:29093,HOST://0.0.0.0:9092
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:29092,HOST://localhost:9092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_AUTO_CREATE_TOPICS_ENABLE: "false"
      KAFKA_LOG_DIRS: /tmp/kraft-combined-logs
    healthcheck:
      test: ["CMD", "/usr/bin/kafka-topics", "--bootstrap-server", "kafka:29092", "--describe", "--topic", "kept"]
      interval: 5s
      timeout: 60s
      retries: 200
  topics:
    image: confluentinc/cp-kafka:8.0.0
    stop_signal: SIGKILL
    command:
      - bash
      - -ec
      - |
        cub kafka-ready -b kafka:29092 1 300
        if cub kafka-ready -b kafka:29092 2 1; then exit 1; fi
        kafka-topics --bootstrap-server kafka:29092 --create --if-not-exists --topic kept
        sleep 1000
volumes:
  kafka-data:
