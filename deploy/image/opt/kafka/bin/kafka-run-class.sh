#!/bin/bash
# Runs the one Java class that entry points for apache/kafka call: it writes server.properties, and formats the log
# directories.
#
#   kafka-run-class.sh kafka.docker.KafkaDockerWrapper setup --mounted-configs-dir DIR --final-configs-dir DIR
set -eu
if [ "${1:-} ${2:-}" != "kafka.docker.KafkaDockerWrapper setup" ]; then
  echo "This image has no JVM to run ${1:-a class}. Kafka's tools are the other scripts in /opt/kafka/bin; see: skarab --help" >&2
  exit 1
fi
shift 2
mounted=/mnt/shared/config final=/opt/kafka/config
while [ $# -gt 0 ]; do
  case $1 in
    --*=*) set -- "${1%%=*}" "${1#*=}" "${@:2}"; continue ;;
    -M | --mounted-configs-dir) mounted=$2 ;;
    -F | --final-configs-dir) final=$2 ;;
    -D | --default-configs-dir) ;; # The defaults are a part of skarab container.
    *) echo "KafkaDockerWrapper: unknown argument $1" >&2; exit 1 ;;
  esac
  shift 2
done
exec /opt/kafka/bin/skarab container --config "$mounted/server.properties" --prepare "$final/server.properties"
