/** Maps script names to Kafka's tools. Each tool is loaded on demand. */

import type { KafkaTool } from './kafka-tool.ts';
import { loadFormatter } from './storage/load-formatter.ts';

export const KAFKA_TOOLS: Readonly<Record<string, () => Promise<KafkaTool>>> = {
  'kafka-acls': async () => (await import('./acls/acls-tool.ts')).aclsTool,
  'kafka-broker-api-versions': async () =>
    (await import('./broker-api-versions/broker-api-versions-tool.ts')).brokerApiVersionsTool,
  'kafka-client-metrics': async () => (await import('./client-metrics/client-metrics-tool.ts')).clientMetricsTool,
  'kafka-cluster': async () => (await import('./cluster/cluster-tool.ts')).clusterTool,
  'kafka-configs': async () => (await import('./configs/configs-tool.ts')).configsTool,
  'kafka-console-consumer': async () =>
    (await import('./console-consumer/console-consumer-tool.ts')).consoleConsumerTool,
  'kafka-console-producer': async () =>
    (await import('./console-producer/console-producer-tool.ts')).consoleProducerTool,
  'kafka-console-share-consumer': async () =>
    (await import('./console-share-consumer/console-share-consumer-tool.ts')).consoleShareConsumerTool,
  'kafka-consumer-groups': async () => (await import('./consumer-groups/consumer-groups-tool.ts')).consumerGroupsTool,
  'kafka-consumer-perf-test': async () =>
    (await import('./consumer-perf-test/consumer-perf-test-tool.ts')).consumerPerfTestTool,
  'kafka-delegation-tokens': async () =>
    (await import('./delegation-tokens/delegation-tokens-tool.ts')).delegationTokensTool,
  'kafka-delete-records': async () => (await import('./delete-records/delete-records-tool.ts')).deleteRecordsTool,
  'kafka-dump-log': async () => (await import('./dump-log/dump-log-tool.ts')).dumpLogTool,
  'kafka-e2e-latency': async () => (await import('./e2e-latency/e2e-latency-tool.ts')).e2eLatencyTool,
  'kafka-features': async () => (await import('./features/features-tool.ts')).featuresTool,
  'kafka-get-offsets': async () => (await import('./get-offsets/get-offsets-tool.ts')).getOffsetsTool,
  'kafka-groups': async () => (await import('./groups/groups-tool.ts')).groupsTool,
  'kafka-leader-election': async () => (await import('./leader-election/leader-election-tool.ts')).leaderElectionTool,
  'kafka-log-dirs': async () => (await import('./log-dirs/log-dirs-tool.ts')).logDirsTool,
  'kafka-metadata-quorum': async () => (await import('./metadata-quorum/metadata-quorum-tool.ts')).metadataQuorumTool,
  'kafka-metadata-shell': async () => (await import('./metadata-shell/metadata-shell-tool.ts')).metadataShellTool,
  'kafka-producer-perf-test': async () =>
    (await import('./producer-perf-test/producer-perf-test-tool.ts')).producerPerfTestTool,
  'kafka-reassign-partitions': async () =>
    (await import('./reassign-partitions/reassign-partitions-tool.ts')).reassignPartitionsTool,
  'kafka-replica-verification': async () =>
    (await import('./replica-verification/replica-verification-tool.ts')).replicaVerificationTool,
  'kafka-share-consumer-perf-test': async () =>
    (await import('./share-consumer-perf-test/share-consumer-perf-test-tool.ts')).shareConsumerPerfTestTool,
  'kafka-share-groups': async () => (await import('./share-groups/share-groups-tool.ts')).shareGroupsTool,
  'kafka-storage': async () => (await import('./storage/storage-tool.ts')).storageTool(loadFormatter),
  'kafka-streams-application-reset': async () =>
    (await import('./streams-application-reset/streams-application-reset-tool.ts')).streamsApplicationResetTool,
  'kafka-streams-groups': async () => (await import('./streams-groups/streams-groups-tool.ts')).streamsGroupsTool,
  'kafka-topics': async () => (await import('./topics/topics-tool.ts')).topicsTool,
  'kafka-transactions': async () => (await import('./transactions/transactions-tool.ts')).transactionsTool,
  'kafka-verifiable-consumer': async () =>
    (await import('./verifiable-consumer/verifiable-consumer-tool.ts')).verifiableConsumerTool,
  'kafka-verifiable-producer': async () =>
    (await import('./verifiable-producer/verifiable-producer-tool.ts')).verifiableProducerTool,
  'kafka-verifiable-share-consumer': async () =>
    (await import('./verifiable-share-consumer/verifiable-share-consumer-tool.ts')).verifiableShareConsumerTool,
};

/** Maps a command to its script, if the script is not named `kafka-COMMAND`. */
const SCRIPTS: Readonly<Record<string, string>> = {
  consume: 'kafka-console-consumer',
  produce: 'kafka-console-producer',
  'share-consume': 'kafka-console-share-consumer',
};

/** Returns the script of a command such as `topics`. */
export function scriptOf(command: string | undefined): string {
  return SCRIPTS[command ?? ''] ?? `kafka-${command}`;
}
