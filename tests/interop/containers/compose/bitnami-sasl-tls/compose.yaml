# After the security examples for bitnami/kafka: users in variables, PEM files at fixed paths, and that image's user.
services:
  kafka:
    image: bitnami/kafka:3.9
    user: "1001"
    ports: ["9092:9092"]
    volumes: ["./certs:/opt/bitnami/kafka/config/certs:ro"]
    entrypoint: /opt/bitnami/scripts/kafka/entrypoint.sh
    command: /opt/bitnami/scripts/kafka/run.sh
    environment:
      KAFKA_NODE_ID_COMMAND: echo 7
      KAFKA_KRAFT_CLUSTER_ID: abcdefghijklmnopqrstuv
      KAFKA_CFG_PROCESS_ROLES: controller,broker
      KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: 7@localhost:9093
      KAFKA_CFG_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CFG_LISTENERS: SASL_SSL://:9092,CONTROLLER://:9093
      KAFKA_CFG_ADVERTISED_LISTENERS: SASL_SSL://localhost:9092
      KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: CONTROLLER:SASL_PLAINTEXT,SASL_SSL:SASL_SSL
      KAFKA_CFG_INTER_BROKER_LISTENER_NAME: SASL_SSL
      KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL: PLAIN
      KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL: PLAIN
      KAFKA_CONTROLLER_PASSWORD: controller-secret
      KAFKA_INTER_BROKER_USER: broker
      KAFKA_INTER_BROKER_PASSWORD: broker-secret
      KAFKA_CLIENT_LISTENER_NAME: SASL_SSL
      KAFKA_CLIENT_USERS: alice,bob
      KAFKA_CLIENT_PASSWORDS: alice-secret,bob-secret
      KAFKA_TLS_TYPE: PEM
    healthcheck:
      test: >-
        kafka-topics.sh --bootstrap-server localhost:9092 --list
        --command-config /opt/bitnami/kafka/config/producer.properties
      interval: 5s
      timeout: 60s
      retries: 200
