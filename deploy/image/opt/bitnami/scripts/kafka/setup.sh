#!/bin/bash
# Entry points for bitnami/kafka call this before run.sh. It writes the node's configuration, and formats its volume.
. /etc/kafka/docker/bitnami
exec /opt/kafka/bin/skarab container --prepare /opt/bitnami/kafka/config/server.properties
