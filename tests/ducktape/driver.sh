#!/bin/bash
# Process 1 of a test's network, mount and PID namespaces. It lays out /opt as Kafka's tests expect it, and runs
# ducktape with its arguments. The working directory is that of the test's results.
set -euo pipefail
[ $$ = 1 ] || { echo "driver.sh changes mounts and the network. Use npm run test:ducktape." >&2; exit 2; }

# Each node has its own /tmp and /mnt, which would hide a checkout that is there.
mount_in_opt() { mkdir -p "opt/$2" && mount --bind -o "$3" "$1" "opt/$2"; } # SOURCE NAME MODE
mkdir -p opt/{path,kafka-dev/bin,nodes,tmp} ../.cache
mount_in_opt "$(dirname "$0")" suite ro
mount_in_opt "$KAFKA_CHECKOUT/config" kafka-dev/config ro
mount_in_opt ../.cache cache rw
mount_in_opt . results rw
[ -z "${TESTED_CHECKOUT:-}" ] || mount_in_opt "$TESTED_CHECKOUT" skarab ro

for name in jcmd jps java keytool nc sudo; do ln -s /opt/suite/system-program.sh "opt/path/$name"; done
for script in "$KAFKA_CHECKOUT"/bin/*.sh; do ln -s /opt/suite/kafka-script.sh "opt/kafka-dev/bin/${script##*/}"; done
for version in 3.9.2 4.3.1; do ln -s kafka-dev "opt/kafka-$version"; done
JAVA_HOME=$(dirname "$(dirname "$(readlink -f "$(command -v java)")")")
java -version 2>opt/java-version

{
  echo 127.0.0.1 localhost
  echo 10.77.0.1 driver "$(hostname)"
  for number in {10..29}; do echo "10.77.0.$number node$number"; done
} >opt/hosts
mount --bind opt/hosts /etc/hosts
mount --rbind opt /opt

ip link set lo up
ip link add hub type bridge
ip address add 10.77.0.1/24 dev hub
ip link set hub up

export JAVA_HOME PATH=/opt/path:/usr/sbin:/usr/bin:/sbin:/bin TMPDIR=/opt/tmp NODE_COMPILE_CACHE=/opt/cache/node
export PYTHONPATH=/opt/suite:$KAFKA_CHECKOUT/tests PYTHONPYCACHEPREFIX=/opt/cache/python PYTHONWARNINGS=ignore
"$SOFTWARE/ducktape/bin/python" -m adapted_ducktape --cluster namespace_cluster.Cluster --results-root "$PWD" "$@"
