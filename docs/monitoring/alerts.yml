# Alert rules for Prometheus. README.md says how to set it up, and what to do when an alert fires.
groups:
  - name: kafka
    rules:
      - alert: KafkaNodeDown
        expr: up{job="kafka"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} does not respond to Prometheus"
          runbook: docs/monitoring/README.md#kafkanodedown
      - alert: KafkaNoActiveController
        expr: sum by (cluster) (kafka_controller_kafkacontroller_activecontrollercount) != 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} active controllers instead of one"
          runbook: docs/monitoring/README.md#kafkanoactivecontroller
      - alert: KafkaPartitionsOffline
        expr: max by (cluster) (kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} partitions have no leader"
          runbook: docs/monitoring/README.md#kafkapartitionsoffline
      - alert: KafkaPartitionsReadOnly
        expr: sum by (cluster) (kafka_server_replicamanager_underminisrpartitioncount) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} partitions reject producers with acks=all"
          runbook: docs/monitoring/README.md#kafkapartitionsreadonly
      - alert: KafkaRecordsLost
        expr: max by (cluster) (increase(kafka_controller_controllerstats_uncleanleaderelections_total[10m])) > 0
        labels:
          severity: critical
        annotations:
          summary: "Unclean elections may have lost acknowledged records"
          runbook: docs/monitoring/README.md#kafkarecordslost
      - alert: KafkaLogDirectoryOffline
        expr: kafka_log_logmanager_offlinelogdirectorycount > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} log directories of {{ $labels.instance }} have failed"
          runbook: docs/monitoring/README.md#kafkalogdirectoryoffline
      - alert: KafkaDiskRejectsWrites
        expr: skarab_log_directory_full > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.log_directory }} on {{ $labels.instance }} is full and rejects produce requests"
          runbook: docs/monitoring/README.md#kafkadiskrejectswrites
      - alert: KafkaDiskFull
        expr: skarab_log_directory_available_bytes / skarab_log_directory_size_bytes < 0.1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value | humanizePercentage }} of {{ $labels.log_directory }} on {{ $labels.instance }} is free"
          runbook: docs/monitoring/README.md#kafkadiskfull
      - alert: KafkaDiskFullSoon
        expr: predict_linear(skarab_log_directory_available_bytes[1h], 8 * 3600) < 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.log_directory }} on {{ $labels.instance }} will be full within 8 hours"
          runbook: docs/monitoring/README.md#kafkadiskfullsoon
      - alert: KafkaPartitionsUnderReplicated
        expr: sum by (cluster) (kafka_server_replicamanager_underreplicatedpartitions) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} partitions have replicas that are out of sync"
          runbook: docs/monitoring/README.md#kafkapartitionsunderreplicated
      - alert: KafkaBrokerFenced
        expr: max by (cluster) (kafka_controller_kafkacontroller_fencedbrokercount) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} registered brokers do not serve clients"
          runbook: docs/monitoring/README.md#kafkabrokerfenced
      - alert: KafkaReplicasOnOneHost
        expr: max by (cluster) (skarab_partitions_on_one_host) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} partitions have several replicas on one host"
          runbook: docs/monitoring/README.md#kafkareplicasononehost
      - alert: KafkaRecordsQuarantined
        expr: skarab_log_quarantined_directories > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} directories with quarantined records"
          runbook: docs/monitoring/README.md#kafkarecordsquarantined
      - alert: KafkaNodeOverloaded
        expr: kafka_network_socketserver_networkprocessoravgidle_percent < 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The event loop of {{ $labels.instance }} is idle for only {{ $value | humanizePercentage }} of the time"
          runbook: docs/monitoring/README.md#kafkanodeoverloaded
      - alert: KafkaMemoryAlmostFull
        expr: jvm_memory_used_bytes{area="heap"} / ignoring(area) jvm_memory_max_bytes{area="heap"} > 0.9
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its heap"
          runbook: docs/monitoring/README.md#kafkamemoryalmostfull
      - alert: KafkaFilesAlmostExhausted
        expr: process_open_fds{job="kafka"} / process_max_fds > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of the files that it may open"
          runbook: docs/monitoring/README.md#kafkafilesalmostexhausted
      - alert: KafkaProduceFailing
        expr: >-
          sum by (cluster, error) (rate(kafka_network_requestmetrics_errors_total{request="Produce", error!="NONE"}[5m]))
          / ignoring(error) group_left() sum by (cluster) (rate(kafka_network_requestmetrics_errors_total{request="Produce"}[5m]))
          > 0.01
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanizePercentage }} of the produced batches fail with {{ $labels.error }}"
          runbook: docs/monitoring/README.md#kafkaproducefailing
      - alert: KafkaRemoteCopyLagging
        expr: max by (cluster, topic) (min_over_time(kafka_server_brokertopicmetrics_remotecopylagsegments{topic!=""}[30m])) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "At least {{ $value }} segments of {{ $labels.topic }} have been waiting for remote storage for an hour"
          runbook: docs/monitoring/README.md#kafkaremotecopylagging
      - alert: KafkaLocalRetentionBlocked
        expr: sum by (cluster) (skarab_tiered_blocked_replicas) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} replicas keep their segments, because remote storage has not confirmed the copies"
          runbook: docs/monitoring/README.md#kafkalocalretentionblocked
      - alert: KafkaTieredReplicaUnavailable
        expr: sum by (cluster) (skarab_tiered_unavailable_replicas) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} replicas withhold records, because they cannot be reconciled with remote storage"
          runbook: docs/monitoring/README.md#kafkatieredreplicaunavailable
      - alert: KafkaRemoteStorageFailing
        expr: >-
          sum by (cluster) (
            increase(kafka_server_brokertopicmetrics_remotecopyerrors_total{topic=""}[5m])
            + increase(kafka_server_brokertopicmetrics_remotefetcherrors_total{topic=""}[5m])
            + increase(kafka_server_brokertopicmetrics_remotedeleteerrors_total{topic=""}[5m])
          ) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Copies, reads or deletions in remote storage keep failing"
          runbook: docs/monitoring/README.md#kafkaremotestoragefailing
      - alert: KafkaConsumerLagging
        expr: max by (cluster, group) (kafka_consumergroup_group_max_lag_seconds) > 600
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Group {{ $labels.group }} is {{ $value | humanizeDuration }} behind"
          runbook: docs/monitoring/README.md#kafkaconsumerlagging
      - alert: KafkaDeadLettersWaiting
        expr: sum by (cluster, group) (skarab_dead_letters_pending) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} records of share group {{ $labels.group }} are waiting for its dead letter queue"
          runbook: docs/monitoring/README.md#kafkadeadletterswaiting
      - alert: KafkaDeadLettersLost
        # The series of a group appears with its first dead letter, so its first value can already be a loss.
        expr: >-
          max by (cluster, group) (
            increase(skarab_dead_letters_lost_total[30m]) > 0
            or (skarab_dead_letters_lost_total > 0 unless skarab_dead_letters_lost_total offset 30m)
          )
        labels:
          severity: critical
        annotations:
          summary: "Share group {{ $labels.group }} has archived records without appending them to its dead letter queue"
          runbook: docs/monitoring/README.md#kafkadeadletterslost
  - name: kafka-operator
    rules:
      - alert: KafkaOperatorWithoutLeader
        expr: max by (namespace, job) (skarab_operator_leader) == 0 or (max by (namespace, job) (max_over_time(skarab_operator_leader[1d])) unless max by (namespace, job) (skarab_operator_leader))
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "No replica of the operator is working"
          runbook: docs/monitoring/README.md#kafkaoperatorwithoutleader
      - alert: KafkaOperatorWatchFailing
        expr: skarab_operator_failing_watches > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "The operator cannot watch the namespace {{ $labels.resource_namespace }}"
          runbook: docs/monitoring/README.md#kafkaoperatorwatchfailing
      - alert: KafkaResourceNotReady
        expr: min by (kind, name, resource_namespace) (strimzi_resource_state) == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.kind }} {{ $labels.resource_namespace }}/{{ $labels.name }} is not ready"
          runbook: docs/monitoring/README.md#kafkaresourcenotready
      - alert: KafkaVolumeMarkedForDeletion
        expr: skarab_operator_pvcs_marked_for_deletion > 0
        labels:
          severity: critical
        annotations:
          summary: "A PVC of the Kafka {{ $labels.resource_namespace }}/{{ $labels.name }} is deleted when its pod stops"
          runbook: docs/monitoring/README.md#kafkavolumemarkedfordeletion
      - alert: KafkaCertificateExpiring
        expr: (skarab_listener_certificate_expiration_timestamp_seconds or strimzi_certificate_expiration_timestamp_ms / 1000 or skarab_operator_certificate_expiration_timestamp_seconds) - time() < 14 * 86400
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The certificate {{ $labels.cluster }}{{ $labels.secret }}{{ if $labels.listener }}of {{ $labels.instance }}{{ end }} {{ $labels.type }}{{ $labels.key }}{{ $labels.listener }} expires in {{ $value | humanizeDuration }}"
          runbook: docs/monitoring/README.md#kafkacertificateexpiring
