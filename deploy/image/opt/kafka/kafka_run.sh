#!/bin/bash
# Starts a node in a pod of Strimzi's operator, which mounts the node's configuration at /opt/kafka/custom-config.
set -euo pipefail
mounted=/opt/kafka/custom-config
config=/tmp/strimzi.properties

# The operator changes the mounted file while the node runs.
cat "$mounted/server.config" >"$config"
property() { sed -n "s/^$1=//p" "$config" | tail -n 1; }

# Strimzi limits /tmp to 5 MiB, and Kubernetes evicts a pod that uses more.
export NODE_DISABLE_COMPILE_CACHE=1

# Both kinds of Strimzi's metricsConfig are scraped at port 9404. Without metrics, only the readiness probe needs the
# server.
if [ "${KAFKA_JMX_EXPORTER_ENABLED:-}" = true ] || [ "$(property prometheus.metrics.reporter.listener.enable)" = true ]; then
  export SKARAB_METRICS_ADDR=${SKARAB_METRICS_ADDR:-:9404}
fi
export SKARAB_METRICS_ADDR=${SKARAB_METRICS_ADDR:-127.0.0.1:8080}
echo "${SKARAB_METRICS_ADDR##*:}" >/tmp/readiness.port

# The ID may start with a hyphen.
/opt/kafka/bin/kafka-storage.sh format --ignore-formatted --config "$config" \
  --cluster-id="$(cat "$mounted/cluster.id")" --release-version="$(cat "$mounted/metadata.version")"

# When the metadata log is assigned to another JBOD volume, it moves there with the node's votes. After a crash, these
# steps can be repeated.
wanted=$(property metadata.log.dir)
for found in /var/lib/kafka/data*/"kafka-log$(property node.id)"; do
  if [ -z "$wanted" ] || [ ! -d "$found/__cluster_metadata-0" ] || [ "$found" -ef "$wanted" ]; then continue; fi
  rm -rf "$wanted.new" "$found.old"
  # A volume that was detached for a while may have a stale copy of the metadata log.
  if [ "$found/__cluster_metadata-0/quorum-state" -nt "$wanted/__cluster_metadata-0/quorum-state" ]; then
    echo "Moving the metadata log from $found to $wanted"
    cp -a "$found/__cluster_metadata-0" "$wanted.new"
    sync
    rm -rf "$wanted/__cluster_metadata-0"
    mv "$wanted.new" "$wanted/__cluster_metadata-0"
    sync
  fi
  mv "$found/__cluster_metadata-0" "$found.old"
  rm -rf "$found.old"
done

exec /opt/kafka/bin/kafka-server-start.sh "$config"
