/** Compares the source topics of all enabled flows with their remote topics. It writes nothing. */
import { type Clock, ConcurrencyLimit, ConfigError, KafkaError, systemClock } from '@skarab/base';
import { Kafka, type TopicPartition } from '@skarab/client';
import { knownToClients } from '@skarab/connect';
import {
  type CursorBatch,
  clientProperties,
  createReplicationPolicy,
  createTopicClassifier,
  PartitionCursor,
  readsCommitted,
  sourceSettings,
} from '@skarab/connect-mirror/flow';
import { type Properties, readSettings } from '@skarab/connector';
import { CompactionSurvivors } from './core/compaction-survivors.ts';
import { Comparison, computeFingerprint, type Fingerprint, type PartitionReport } from './core/comparison.ts';
import { connectorProperties, type Flow, isEnabled, nameOfFlow } from './core/flows.ts';
import { type FileOptions, mapFlows } from './replication-file.ts';

/** The options of `verify`. */
export interface VerifyOptions extends FileOptions {
  /** Reports progress: the number of offsets read so far on both sides, and the total. */
  readonly onProgress?: ((done: number, total: number) => void) | undefined;
  readonly clock?: Clock | undefined;
}

/** The result of verifying one source partition. */
export interface VerifiedPartition extends TopicPartition, PartitionReport {
  /** The name of the flow, such as `A->B`. */
  readonly flow: string;
  readonly remoteTopic: string;
}

/** The offset range of a partition that is compared, and the clients that read it. */
interface OffsetRange extends TopicPartition {
  readonly kafka: Kafka;
  readonly admin: Kafka;
  readonly isolationLevel: 'read_committed' | 'read_uncommitted';
  readonly start: number;
  readonly end: number;
}

interface Pair {
  readonly flow: string;
  readonly source: OffsetRange;
  readonly target: OffsetRange;
  readonly hasCopy: boolean;
}

type OnRead = (count: number) => void;

const PARTITIONS_AT_ONCE = 4;

/**
 * Reads both sides up to their current end offsets, and reports on each partition. Heartbeat topics are skipped,
 * because they change constantly.
 *
 * @throws ConfigError
 * @throws ClientError
 */
export async function verify(options: VerifyOptions): Promise<VerifiedPartition[]> {
  const { onProgress, clock = systemClock } = options;
  const flows = mapFlows(options, (flow, file) =>
    isEnabled(file, flow) ? [createFlowClients(flow, connectorProperties(file, flow))] : [],
  ).flat();
  if (flows.length === 0)
    throw new ConfigError('enabled', null, '', 'No flow is enabled, so there is nothing to verify');
  const pairs = (await Promise.all(flows.map(findPartitionPairs))).flat();
  const total = pairs
    .flatMap(({ source, target }) => [source, target])
    .reduce((sum, { start, end }) => sum + end - start, 0);
  let done = 0;
  const onRead = (count: number): void => {
    done += count;
    onProgress?.(done, total);
  };
  const limit = new ConcurrencyLimit(PARTITIONS_AT_ONCE);
  return Promise.all(pairs.map((pair) => limit.run(() => verifyPair(pair, clock, onRead))));
}

function createFlowClients(flow: Flow, properties: Properties) {
  const kafkaOf = (side: keyof Flow, kind: 'admin' | 'consumer'): Kafka =>
    Kafka.fromProperties(knownToClients(clientProperties(properties, side, kind, 'verify')));
  const sideOf = (side: keyof Flow, isCommitted: boolean) => ({
    admin: kafkaOf(side, 'admin'),
    kafka: kafkaOf(side, 'consumer'),
    isolationLevel: isCommitted ? ('read_committed' as const) : ('read_uncommitted' as const),
  });
  const settings = readSettings(sourceSettings, properties);
  return {
    name: nameOfFlow(flow),
    settings,
    source: sideOf('source', readsCommitted(properties)),
    target: sideOf('target', true),
  };
}

type Sides = ReturnType<typeof createFlowClients>;

async function findPartitionPairs({ name: flow, settings, source, target }: Sides): Promise<Pair[]> {
  const [policy, classify] = [createReplicationPolicy(settings), createTopicClassifier(settings)];
  const isCompared = (topic: string): boolean => classify(topic) === 'copied' && !policy.isHeartbeats(topic);
  await using admin = source.admin.admin();
  const topics = (await admin.listTopics())
    .map(({ name }) => name)
    .filter(isCompared)
    .sort();

  // Look up the remote end offsets first, so that the remote range has no record beyond the source range.
  const remotes = await fetchOffsetRanges(
    target,
    topics.map((topic) => policy.remote(topic)),
  );
  const copies = new Map(remotes.map((range) => [`${range.topic}-${range.partition}`, range]));

  return (await fetchOffsetRanges(source, topics)).map((range) => {
    const [topic, { partition }] = [policy.remote(range.topic), range];
    const copy = copies.get(`${topic}-${partition}`);
    return {
      flow,
      source: range,
      target: copy ?? { ...range, topic, start: 0, end: 0 },
      hasCopy: copy !== undefined,
    };
  });
}

/** Looks up the start and end offsets of all partitions of these topics. Topics that do not exist are omitted. */
async function fetchOffsetRanges(side: Sides['source'], topics: readonly string[]): Promise<OffsetRange[]> {
  const { isolationLevel } = side;
  await using admin = side.admin.admin();
  const existing = new Set((await admin.listTopics()).map(({ name }) => name));
  const described = await admin.describeTopics(topics.filter((topic) => existing.has(topic)));
  const partitions = described.flatMap(({ name, partitions }) =>
    partitions.map(({ partition }) => ({ topic: name, partition })),
  );

  const offsetsAt = (at: 'earliest' | 'latest') =>
    admin.listOffsets(
      partitions.map((one) => ({ ...one, at })),
      { isolationLevel },
    );

  const [starts, ends] = [await offsetsAt('earliest'), await offsetsAt('latest')];
  return partitions.map((one, i) => ({
    ...one,
    ...side,
    start: starts[i]!.offset,
    end: ends[i]!.offset,
  }));
}

async function verifyPair(pair: Pair, clock: Clock, onRead: OnRead): Promise<VerifiedPartition> {
  const { flow, source, target, hasCopy } = pair;
  let report = await compare(pair, clock, onRead);
  // The two sides compact at different times, so a record may be missing only because compaction removed it. Compare
  // again, using just the records that compaction must keep.
  const survivors = hasCopy && report.firstMissingOffset !== null ? await findSurvivors(pair, clock) : undefined;
  if (survivors !== undefined) report = await compare(pair, clock, () => {}, survivors);
  const verdict = hasCopy ? report.verdict : 'missing';
  return { flow, topic: source.topic, partition: source.partition, remoteTopic: target.topic, ...report, verdict };
}

/**
 * Scans the source partition for the records that survive compaction. Returns undefined if the remote topic is not
 * compacted, or if the keys do not fit into memory.
 */
async function findSurvivors({ source, target }: Pair, clock: Clock): Promise<CompactionSurvivors | undefined> {
  await using admin = target.admin.admin();
  const { configs } = await admin.describeConfigs({ type: 'TOPIC', name: target.topic }).catch((error: unknown) => {
    if (error instanceof KafkaError && error.code === 'TOPIC_AUTHORIZATION_FAILED') return { configs: [] };
    throw error;
  });
  const configOf = (name: string) => configs.find((config) => config.name === name)?.value;
  if (configOf('cleanup.policy')?.includes('compact') !== true) return undefined;
  const survivors = new CompactionSurvivors(clock.nowMs() - Number(configOf('delete.retention.ms')));
  for await (const { records } of read(source, clock, () => {}))
    if (!records.every((record) => survivors.add(record))) return undefined;
  return survivors;
}

async function compare(
  { source, target }: Pair,
  clock: Clock,
  onRead: OnRead,
  survivors?: CompactionSurvivors,
): Promise<PartitionReport> {
  const comparison = new Comparison(source.start > 0, survivors !== undefined);
  // Always compare the source's timestamps, even with LogAppendTime, because replication preserves them.
  await using originals = new Fingerprints(read(source, clock, onRead, survivors), true);
  await using copies = new Fingerprints(read(target, clock, onRead), false);
  for (;;) {
    const original = originals.current ?? (await originals.refill());
    const copy = copies.current ?? (await copies.refill());
    if (original === undefined && copy === undefined) return comparison.report();
    if (comparison.step(original, copy)) originals.advance();
    copies.advance();
  }
}

/** A cursor over the fingerprints of a partition's records. */
class Fingerprints implements AsyncDisposable {
  readonly #batches: AsyncGenerator<CursorBatch, undefined>;
  readonly #isSource: boolean;
  #batch: readonly Fingerprint[] = [];
  #index = 0;

  constructor(batches: AsyncGenerator<CursorBatch, undefined>, isSource: boolean) {
    this.#batches = batches;
    this.#isSource = isSource;
  }

  /** The current fingerprint, or undefined if the batch is exhausted and `refill` must be called. */
  get current(): Fingerprint | undefined {
    return this.#batch[this.#index];
  }

  advance(): void {
    this.#index++;
  }

  /** Loads the next batch and returns its first fingerprint, or undefined at the end of the range. */
  async refill(): Promise<Fingerprint | undefined> {
    const { value: batch } = await this.#batches.next();
    this.#batch =
      batch?.records.map((record) => computeFingerprint(record, this.#isSource || batch.hasCreateTime)) ?? [];
    this.#index = 0;
    return this.current;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#batches.return(undefined);
  }
}

/**
 * Yields the records of an offset range in non-empty batches. With `survivors`, it skips records that compaction may
 * remove.
 */
async function* read(
  range: OffsetRange,
  clock: Clock,
  onRead: OnRead,
  survivors?: CompactionSurvivors,
): AsyncGenerator<CursorBatch, undefined> {
  const { kafka, topic, partition, isolationLevel, start, end } = range;
  if (start >= end) return;

  await using cursor = new PartitionCursor(kafka, { topic, partition }, { clock, isolationLevel });
  let next = start;
  for await (const { records, hasCreateTime } of cursor.readTo(end)) {
    const wanted = records.filter(({ offset }) => offset >= next && offset < end);
    if (wanted.length === 0) continue;
    onRead(wanted.at(-1)!.offset + 1 - next);
    next = wanted.at(-1)!.offset + 1;
    const kept = survivors === undefined ? wanted : wanted.filter((record) => survivors.has(record));
    if (kept.length > 0) yield { records: kept, hasCreateTime };
  }

  onRead(end - next);
}
