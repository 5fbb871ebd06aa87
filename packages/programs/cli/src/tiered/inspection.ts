/** Opens the store and the cluster that `skarab verify-storage` and `skarab rebuild-tiered` compare. */
import { foregroundClock, KafkaError, silentLogger, systemRandom } from '@skarab/base';
import { type Admin, Kafka, type OffsetSpec } from '@skarab/client';
import { type ProgramContext, Progress } from '@skarab/command-line';
import { readClientProperties } from '@skarab/command-line/client-properties';
import { storedTopicValue } from '@skarab/config';
import { MemoryStorage } from '@skarab/storage';
import {
  type InspectedCluster,
  type LogOffsets,
  openSegmentStore,
  parseStoreSettings,
  type SegmentStore,
} from '@skarab/tiered';
import type { InspectionRequest } from './inspection-options.ts';
import { MetadataReader } from './metadata-reader.ts';

export interface Inspection {
  readonly kafka: Kafka;
  readonly admin: Admin;
  readonly cluster: InspectedCluster;
  readonly store: SegmentStore;
  readonly progress: Progress;
  readonly signal: AbortSignal;
}

const ENABLE = 'remote.storage.enable';
/**
 * The timeout for offset lookups. It is short, because a leader that is still waiting for its remote log metadata keeps
 * responding with retriable errors.
 */
const OFFSETS_TIMEOUT_MS = 3000;

export async function withInspection<Result>(
  request: InspectionRequest,
  { stderr }: ProgramContext,
  run: (inspection: Inspection) => Promise<Result>,
): Promise<Result> {
  const broker = readClientProperties(request.config);
  const settings = parseStoreSettings(broker, broker.get('remote.log.storage.manager.impl.prefix') ?? 'rsm.config.');
  const client = readClientProperties(request.commandConfig).set('bootstrap.servers', request.bootstrapServers);
  const kafka = Kafka.fromProperties(client);
  const progress = new Progress(stderr);
  // Use a cache in memory, because the cache on disk belongs to the broker, which may be running.
  const context = { clock: foregroundClock, random: systemRandom, logger: silentLogger, storage: new MemoryStorage() };
  const store = await openSegmentStore(settings, context);

  const admin = kafka.admin();
  const reader = new MetadataReader(kafka, progress);
  const cluster: InspectedCluster = {
    readMetadata: (apply) => reader.readToEnd(apply).then(() => (reader.isShortened ? 'shortened' : 'whole')),
    topics: () => admin.listTopics(),
    offsets: (topic) => offsetsOf(admin, topic),
    async isTiered(name) {
      const { configs } = await admin.describeConfigs({ type: 'TOPIC', name, configs: [ENABLE] });
      return storedTopicValue(ENABLE, configs[0]?.value) === true;
    },
  };

  try {
    return await run({ kafka, admin, cluster, store, progress, signal: new AbortController().signal });
  } finally {
    progress.clear();
    await Promise.all([store.close(), admin.close()]);
  }
}

async function offsetsOf(admin: Admin, topic: string): Promise<LogOffsets[] | 'unknown'> {
  try {
    const { partitions } = await admin.describeTopics(topic, { timeoutMs: OFFSETS_TIMEOUT_MS });
    const list = async (at: OffsetSpec): Promise<number[]> => {
      const queries = partitions.map((_, partition) => ({ topic, partition, at }));
      return (await admin.listOffsets(queries, { timeoutMs: OFFSETS_TIMEOUT_MS })).map(({ offset }) => offset);
    };
    const starts = await list('earliest');
    const localStarts = await list('earliest-local');
    const ends = await list('latest');
    return starts.map((startOffset, index) => ({
      startOffset,
      localStartOffset: localStarts[index]!,
      endOffset: ends[index]!,
    }));
  } catch (error) {
    if (error instanceof KafkaError) return 'unknown';
    throw error;
  }
}
