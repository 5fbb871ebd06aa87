# After public files for cp-kafka 7.2 and 7.3, whose command edits the image's scripts to enable KRaft.
services:
  kafka:
    image: confluentinc/cp-kafka:8.0.0
    ports: ["9092:9092"]
    command:
      - bash
      - -ec
      - |
        sed -i '/KAFKA_ZOOKEEPER_CONNECT/d' /etc/confluent/docker/configure
        sed -i 's/cub zk-ready/echo no zk-ready/' /etc/confluent/docker/ensure
        echo 'kafka-storage format -g -t 4L6g3nShT-eMCtK--X86sw -c /etc/kafka/kafka.properties' \
          >>/etc/confluent/docker/ensure
        exec /etc/confluent/docker/run
    environment:
      KAFKA_BROKER_ID: 1
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@localhost:9093
      KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://localhost:9092
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
    healthcheck:
      test: kafka-broker-api-versions --bootstrap-server localhost:9092
      interval: 5s
      timeout: 60s
      retries: 200
