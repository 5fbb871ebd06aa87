/**
 * Checks our alert rules with promtool: each fires in its situation, and only then, and has a paragraph in the runbook.
 */
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { requireThirdParty, runProgram, scratchDirectory } from '../harness.ts';

const monitoring = fileURLToPath(new URL('../../../docs/monitoring/', import.meta.url));
const rules = join(monitoring, 'alerts.yml');

/** Series with their values in successive minutes, in Prometheus' notation: `0+5x90` is 0, 5, 10 and so on. */
type Situation = Readonly<Record<string, string>>;

const healthy: Situation = {
  'up{job="kafka", instance="a"}': '1x90',
  'kafka_controller_kafkacontroller_activecontrollercount{instance="a"}': '1x90',
  kafka_controller_kafkacontroller_offlinepartitionscount: '0x90',
  kafka_controller_kafkacontroller_fencedbrokercount: '0x90',
  kafka_controller_controllerstats_uncleanleaderelections_total: '1x90',
  kafka_server_replicamanager_underminisrpartitioncount: '0x90',
  kafka_server_replicamanager_underreplicatedpartitions: '0x90',
  kafka_log_logmanager_offlinelogdirectorycount: '0x90',
  skarab_partitions_on_one_host: '0x90',
  skarab_log_quarantined_directories: '0x90',
  skarab_tiered_blocked_replicas: '0x90',
  skarab_tiered_unavailable_replicas: '0x90',
  'skarab_dead_letters_pending{group="g"}': '0x88 5x2',
  'skarab_dead_letters_lost_total{group="g"}': '2x90',
  skarab_log_directory_size_bytes: '1000x90',
  skarab_log_directory_available_bytes: '500x90',
  skarab_log_directory_full: '0x90',
  kafka_network_socketserver_networkprocessoravgidle_percent: '0.5x90',
  'jvm_memory_used_bytes{area="heap"}': '50x90',
  'jvm_memory_max_bytes{area="heap"}': '100x90',
  'process_open_fds{job="kafka"}': '50x90',
  'process_max_fds{job="kafka"}': '100x90',
  'kafka_network_requestmetrics_errors_total{request="Produce", error="NONE"}': '0+1000x90',
  'kafka_network_requestmetrics_errors_total{request="Produce", error="NOT_LEADER_OR_FOLLOWER"}': '0+1x90',
  'kafka_consumergroup_group_max_lag_seconds{group="g"}': '100x90',
  'kafka_server_brokertopicmetrics_remotecopylagsegments{topic="t"}': '1x19 0 1x19 0 1x19 0 1x19 0 1x9',
  kafka_server_brokertopicmetrics_remotecopyerrors_total: '0x88 1x2',
  kafka_server_brokertopicmetrics_remotefetcherrors_total: '0x90',
  kafka_server_brokertopicmetrics_remotedeleteerrors_total: '0x90',
  'skarab_operator_leader{instance="a"}': '1x90',
  'skarab_operator_leader{instance="b"}': '0x90',
  'strimzi_resource_state{name="a", reason="Pods"}': '_x80 0x9',
  'strimzi_certificate_expiration_timestamp_ms{type="cluster-ca"}': '2000000000x90',
  'skarab_operator_certificate_expiration_timestamp_seconds{secret="a"}': '2000000x90',
  'skarab_listener_certificate_expiration_timestamp_seconds{listener="A"}': '2000000x90',
};

/** By alert: what differs from the healthy situation. */
const situations: Readonly<Record<string, Situation>> = {
  KafkaNodeDown: { 'up{job="kafka", instance="a"}': '0x90' },
  KafkaNoActiveController: { 'kafka_controller_kafkacontroller_activecontrollercount{instance="a"}': '0x90' },
  KafkaPartitionsOffline: { kafka_controller_kafkacontroller_offlinepartitionscount: '2x90' },
  KafkaPartitionsReadOnly: { kafka_server_replicamanager_underminisrpartitioncount: '2x90' },
  KafkaRecordsLost: { kafka_controller_controllerstats_uncleanleaderelections_total: '1x85 2x5' },
  KafkaLogDirectoryOffline: { kafka_log_logmanager_offlinelogdirectorycount: '1x90' },
  KafkaDiskRejectsWrites: { skarab_log_directory_full: '1x90' },
  KafkaDiskFull: { skarab_log_directory_available_bytes: '50x90' },
  KafkaDiskFullSoon: { skarab_log_directory_available_bytes: '500-2x90' },
  KafkaPartitionsUnderReplicated: { kafka_server_replicamanager_underreplicatedpartitions: '1x90' },
  KafkaBrokerFenced: { kafka_controller_kafkacontroller_fencedbrokercount: '1x90' },
  KafkaReplicasOnOneHost: { skarab_partitions_on_one_host: '1x90' },
  KafkaRecordsQuarantined: { skarab_log_quarantined_directories: '1x90' },
  KafkaNodeOverloaded: { kafka_network_socketserver_networkprocessoravgidle_percent: '0.05x90' },
  KafkaMemoryAlmostFull: { 'jvm_memory_used_bytes{area="heap"}': '95x90' },
  KafkaFilesAlmostExhausted: { 'process_open_fds{job="kafka"}': '90x90' },
  KafkaProduceFailing: {
    'kafka_network_requestmetrics_errors_total{request="Produce", error="NOT_LEADER_OR_FOLLOWER"}': '0+100x90',
  },
  KafkaRemoteCopyLagging: { 'kafka_server_brokertopicmetrics_remotecopylagsegments{topic="t"}': '3x90' },
  KafkaLocalRetentionBlocked: { skarab_tiered_blocked_replicas: '1x90' },
  KafkaTieredReplicaUnavailable: { skarab_tiered_unavailable_replicas: '1x90' },
  KafkaRemoteStorageFailing: { kafka_server_brokertopicmetrics_remotefetcherrors_total: '0+1x90' },
  KafkaConsumerLagging: { 'kafka_consumergroup_group_max_lag_seconds{group="g"}': '1000x90' },
  KafkaDeadLettersWaiting: { 'skarab_dead_letters_pending{group="g"}': '3x90' },
  KafkaDeadLettersLost: { 'skarab_dead_letters_lost_total{group="new"}': '_x85 3x5' },
  KafkaOperatorWithoutLeader: {
    'skarab_operator_leader{instance="a"}': '1x10',
    'skarab_operator_leader{instance="b"}': '0x10',
  },
  KafkaOperatorWatchFailing: { 'skarab_operator_failing_watches{resource_namespace="a"}': '3x90' },
  KafkaResourceNotReady: { 'strimzi_resource_state{name="a", reason="Pods"}': '0x90' },
  KafkaVolumeMarkedForDeletion: { 'skarab_operator_pvcs_marked_for_deletion{name="b"}': '0x89 1x1' },
  KafkaCertificateExpiring: { 'strimzi_certificate_expiration_timestamp_ms{type="cluster-ca"}': '1000000000x90' },
};

/** Returns promtool's test that after 90 minutes exactly these alerts fire. */
function testOf(situation: Situation, alerts: readonly string[]): object {
  const series = Object.entries({ ...healthy, ...situation });
  return {
    interval: '1m',
    input_series: series.map(([name, values]) => ({ series: name, values })),
    promql_expr_test: [
      {
        expr: 'count by (alertname) (ALERTS{alertstate="firing"})',
        eval_time: '90m',
        exp_samples: alerts.map((alert) => ({ labels: `{alertname="${alert}"}`, value: 1 })),
      },
    ],
  };
}

test('each alert fires in its situation and has a paragraph in the runbook', async (t) => {
  const software = await requireThirdParty(t, 'prometheus');
  if (software === undefined) return;
  const names = [...(await readFile(rules, 'utf8')).matchAll(/- alert: (\w+)/g)].map(([, name]) => name!);
  assert.deepEqual(names.toSorted(), Object.keys(situations).toSorted());
  const runbook = await readFile(join(monitoring, 'README.md'), 'utf8');
  for (const name of names) assert.match(runbook, new RegExp(`^### ${name}$`, 'm'));
  const tests = Object.entries(situations).map(([alert, situation]) => testOf(situation, [alert]));
  const ofNode = { 'skarab_listener_certificate_expiration_timestamp_seconds{listener="A"}': '1000000x90' };
  tests.push(testOf(ofNode, ['KafkaCertificateExpiring']));
  const file = join(await scratchDirectory(t), 'tests.json');
  await writeFile(
    file,
    JSON.stringify({ rule_files: [rules], evaluation_interval: '1m', tests: [testOf({}, []), ...tests] }),
  );
  const { code, stdout, stderr } = await runProgram('promtool', ['test', 'rules', file], {});
  assert.equal(code, 0, stdout + stderr);
});
