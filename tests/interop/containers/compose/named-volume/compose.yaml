# After the templates of hosting platforms: a named volume, root as the user, and a command that cleans the volume
# before the image's own runs.
services:
  kafka:
    image: apache/kafka:4.3.1
    user: root
    ports: ["9092:9092"]
    volumes: ["kafka-data:/var/lib/kafka/data"]
    command: /bin/sh -c "rm -rf /var/lib/kafka/data/lost+found && exec /__cacert_entrypoint.sh /etc/kafka/docker/run"
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@localhost:9093
      KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://localhost:9092
      KAFKA_LOG_DIRS: /var/lib/kafka/data
    healthcheck:
      test: nc -z localhost 9092 || exit 1
      interval: 5s
      timeout: 60s
      retries: 200
volumes:
  kafka-data:
