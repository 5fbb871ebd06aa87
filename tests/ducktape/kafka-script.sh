#!/bin/bash
# Stands in for the scripts in /opt/kafka-VERSION/bin, which are links to this file. In version "dev", the nodes and the
# administrative tools are Skarab's. Clients, and all programs of older versions, are JVM Kafka's.
name=${0##*/}
version=${0#/opt/kafka-}
version=${version%%/*}

is_skarab() { [ "$version" = dev ] && [ -d /opt/skarab ]; }

run_class() { # CLASS ARGUMENT…
  # The tests name the jars of a built checkout.
  export CLASSPATH=
  case $1 in
    *.MiniKdc) CLASSPATH="$SOFTWARE/minikdc/main/*:$SOFTWARE/minikdc/server/*" ;;
    *.trogdor.*) CLASSPATH="$SOFTWARE/trogdor/*" version=4.3.1 ;;
    kafka.tools.DumpLogSegments) set -- org.apache.kafka.tools.DumpLogSegments "${@:2}" ;;
    *.JmxTool) is_skarab && [[ $* = *kafka.server:* ]] && exec /opt/skarab/node_modules/.bin/node /opt/suite/byte-rates.ts "$@" ;;
  esac

  # A test runs up to a dozen short-lived JVMs on one machine.
  export KAFKA_HEAP_OPTS=-Xmx512m KAFKA_OPTS
  export KAFKA_JVM_PERFORMANCE_OPTS='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData'
  [ -z "$JMX_PORT" ] || KAFKA_OPTS+=$(printf ' -Dcom.sun.management.jmxremote.%s' "port=$JMX_PORT" {authenticate,ssl}=false)
  # shellcheck disable=SC2086 # these variables contain several words
  case $version in
    dev) exec "$JVM_KAFKA/bin/kafka-run-class.sh" "$@" ;;
    3.*) exec java $KAFKA_HEAP_OPTS $KAFKA_JVM_PERFORMANCE_OPTS $KAFKA_LOG4J_OPTS $KAFKA_OPTS -cp "$SOFTWARE/kafka-$version/*" "$@" ;;
    *) exec "${JVM_KAFKA%-*}-$version/bin/kafka-run-class.sh" "$@" ;;
  esac
}

run_jvm_script() { run_class "$(awk '/^exec/ { print $(NF - 1) }' "$JVM_KAFKA/bin/$name")" "$@"; }

case $name in
  kafka-run-class.sh) run_class "$@" ;;
  trogdor.sh) run_class "org.apache.kafka.trogdor.$1.${1^}" "${@:2}" ;;
  kafka-console-* | kafka-verifiable-* | *-perf-test.sh | kafka-replica-verification.sh) run_jvm_script "$@" ;;
esac
is_skarab || run_jvm_script "$@"

if [ "$name" = kafka-server-start.sh ]; then
  # Some tests wipe a node with its logs, so the search for uncaught errors needs a copy.
  exec > >(tee -a "/opt/results/$HOSTNAME.log") 2>&1
  export SKARAB_METRICS_ADDR=127.0.0.1:$JMX_PORT
fi
exec "/opt/skarab/bin/$name" "$@"
