# Three nodes of Skarab and every service, for trying things out: docker compose up --wait
#
#   Kafka             localhost:19092, localhost:29092, localhost:39092; for other containers kafka-1:9092 and so on
#   schema registry   http://localhost:8081
#   gateway           http://localhost:8082
#   Connect           http://localhost:8083
#   rebalancer        http://localhost:9090/kafkacruisecontrol/state
#
# Authentication is off, so the ports are published on loopback only, and the services reject unknown host names.
# SKARAB_IMAGE names another image. See docs/deploy/images.md.
name: skarab

x-skarab: &skarab
  image: ${SKARAB_IMAGE:-localhost/skarab:0.2.0}
  read_only: true
  cap_drop: [ALL]
  security_opt: [no-new-privileges]
  mem_limit: 512m
  restart: unless-stopped
  stop_grace_period: 60s

x-ready: &ready
  interval: 5s
  timeout: 30s
  start_period: 5m

x-node: &node
  <<: *skarab
  healthcheck:
    <<: *ready
    test: wget -q -O - http://127.0.0.1:9404/readyz

x-node-environment: &node-environment
  CLUSTER_ID: c2thcmFiLWluLWNvbXBvcw
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_LISTENERS: INTERNAL://:9092,CONTROLLER://:9093,HOST://:9094
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT,HOST:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
  KAFKA_LOG_DIRS: /var/lib/kafka/data
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2
  KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0
  SKARAB_METRICS_ADDR: 0.0.0.0:9404

x-service: &service
  <<: *skarab
  depends_on:
    kafka-1: { condition: service_healthy }
    kafka-2: { condition: service_healthy }
    kafka-3: { condition: service_healthy }
  environment: &service-environment
    SKARAB_BOOTSTRAP_SERVER: kafka-1:9092,kafka-2:9092,kafka-3:9092

services:
  kafka-1:
    <<: *node
    ports: ["127.0.0.1:19092:9094"]
    volumes: ["kafka-1:/var/lib/kafka/data"]
    environment:
      <<: *node-environment
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka-1:9092,HOST://localhost:19092

  kafka-2:
    <<: *node
    ports: ["127.0.0.1:29092:9094"]
    volumes: ["kafka-2:/var/lib/kafka/data"]
    environment:
      <<: *node-environment
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka-2:9092,HOST://localhost:29092

  kafka-3:
    <<: *node
    ports: ["127.0.0.1:39092:9094"]
    volumes: ["kafka-3:/var/lib/kafka/data"]
    environment:
      <<: *node-environment
      KAFKA_NODE_ID: 3
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka-3:9092,HOST://localhost:39092

  schema-registry:
    <<: *service
    command: skarab schema-registry --listen-addr 0.0.0.0:8081 --advertised-host schema-registry
    ports: ["127.0.0.1:8081:8081"]
    healthcheck:
      <<: *ready
      test: wget -q -O - http://127.0.0.1:8081/readyz

  gateway:
    <<: *service
    command: skarab gateway --listen-addr 0.0.0.0:8082 --advertised-host gateway
    ports: ["127.0.0.1:8082:8082"]
    environment:
      <<: *service-environment
      KAFKA_REST_SCHEMA_REGISTRY_URL: http://schema-registry:8081
    healthcheck:
      <<: *ready
      test: wget -q -O - http://127.0.0.1:8082/readyz

  connect:
    <<: *service
    command: skarab connect --listen-addr 0.0.0.0:8083 --advertised-host connect
    ports: ["127.0.0.1:8083:8083"]
    healthcheck:
      <<: *ready
      test: wget -q -O - http://127.0.0.1:8083/readyz

  rebalancer:
    <<: *service
    command: skarab rebalancer --listen-addr 0.0.0.0:9090 --advertised-host rebalancer
    ports: ["127.0.0.1:9090:9090"]
    healthcheck:
      <<: *ready
      test: wget -q -O - http://127.0.0.1:9090/readyz

  console:
    <<: *service
    command: skarab console --listen-addr 0.0.0.0:9021
    ports: ["127.0.0.1:9021:9021"]
    environment:
      <<: *service-environment
      # The port is published on loopback only. Set CONSOLE_LOGIN_METHOD instead before you change that.
      CONSOLE_ALLOW_ANONYMOUS: "true"
      CONSOLE_SCHEMA_REGISTRY_URL: http://schema-registry:8081
      CONSOLE_CONNECT_URL: http://connect:8083
      CONSOLE_REBALANCER_URL: http://rebalancer:9090
    healthcheck:
      <<: *ready
      test: wget -q -O - http://127.0.0.1:9021/readyz

volumes:
  kafka-1:
  kafka-2:
  kafka-3:
