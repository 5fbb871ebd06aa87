#!/bin/bash
# The liveness probe of Strimzi's pods. It only looks for the process, so that it never restarts a node that formats or
# recovers its logs.
exec pgrep -f 'kafka_run\.sh|kafka-server-start' >/dev/null
