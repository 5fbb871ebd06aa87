# After the example single-node/file-input of Apache Kafka: variables complete and override a mounted file. The health
# check needs bash.
services:
  broker:
    image: apache/kafka:4.3.1
    hostname: broker
    ports: ["9092:9092"]
    volumes: ["./config:/mnt/shared/config"]
    environment:
      CLUSTER_ID: 4L6g3nShT-eMCtK--X86sw
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@broker:29093
      KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:29093
    healthcheck:
      test: ["CMD", "bash", "-c", "echo >/dev/tcp/localhost/9092"]
      interval: 5s
      timeout: 60s
      retries: 200
