# A common form in public projects: the same image runs a worker of Connect, from Kafka's own file with a few changes.
# BusyBox's wget calls its API.
services:
  kafka:
    image: apache/kafka:4.3.1
    ports: ["29092:29092"]
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:9093
      KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093,EXTERNAL://:29092
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:9092,EXTERNAL://localhost:29092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,EXTERNAL:PLAINTEXT
      KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0
  connect:
    image: apache/kafka:4.3.1
    depends_on: [kafka]
    volumes: ["./source.json:/source.json:ro"]
    working_dir: /opt/kafka
    entrypoint:
      - sh
      - -c
      - |
        until nc -z kafka 9092; do sleep 1; done
        sed -i s/localhost:9092/kafka:9092/ config/connect-distributed.properties
        echo plugin.path=/opt/kafka/libs/connect-file-4.3.1.jar >>config/connect-distributed.properties
        echo file.connectors.directory=/tmp >>config/connect-distributed.properties
        echo 'a line' >/tmp/input.txt
        until wget -q -O - --header 'Content-Type: application/json' --post-file /source.json http://localhost:8083/connectors; do sleep 1; done &
        exec bin/connect-distributed.sh config/connect-distributed.properties
    healthcheck:
      test: wget -q -O - http://localhost:8083/connectors/lines/status | grep -q RUNNING
      interval: 5s
      timeout: 60s
      retries: 200
