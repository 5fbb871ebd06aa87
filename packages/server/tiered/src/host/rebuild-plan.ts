/**
 * Plans `skarab rebuild-tiered`: finds the topics and segments that the store has but the cluster does not know.
 * Planning changes nothing.
 *
 * A segment counts as complete if it has a manifest, because the manifest is stored last and deleted first. The
 * manifest contains all of the segment's metadata.
 */
import { ConcurrencyLimit, getOrInsert, KafkaError, NewerFormatError, type Uuid } from '@skarab/base';
import { ObjectStoreError } from '@skarab/object-store';
import { lastEpochOf } from '../core/lost-history.ts';
import { type RemoteSegment, SegmentState } from '../core/remote-segment.ts';
import type { NamedSegment, SegmentStore } from '../objects/segment-store.ts';
import { type InspectedCluster, type InspectedTopic, type LogOffsets, MetadataHistory } from './inspected-cluster.ts';
import { previewRebuild, type RebuildPreview } from './rebuild-preview.ts';
import { OBJECTS_PER_SEGMENT } from './store-audit.ts';

export interface RebuildOptions {
  readonly store: SegmentStore;
  readonly cluster: InspectedCluster;
  /** Topic names or IDs. If the list is empty, all topics in the store are selected. */
  readonly topics: readonly string[];
  /** Whether topics that the cluster does not have are created. */
  readonly createsTopics: boolean;
  onProgress(what: string, done: number, total: number): void;
  readonly signal: AbortSignal;
}

export interface PartitionPlan extends RebuildPreview {
  readonly partition: number;
  /** The segments that must be written to the metadata topic. */
  readonly added: readonly RemoteSegment[];
}

export interface TopicPlan extends InspectedTopic {
  readonly action: 'create' | 'repair' | 'skip';
  /** Why the topic is skipped; null if it is not skipped. */
  readonly reason: string | null;
  /**
   * If the topic must be created, it needs at least this many partitions. `leaderEpoch` is then higher than the epochs
   * of all the topic's segments.
   */
  readonly partitionCount: number;
  readonly leaderEpoch: number;
  readonly partitions: readonly PartitionPlan[];
}

/** A segment as the listing of the store shows it. */
interface Listed extends NamedSegment {
  objectCount: number;
  hasManifest: boolean;
}

interface StoredTopic extends InspectedTopic {
  readonly segments: Map<Uuid, Listed>;
}

const CONCURRENCY = 32;

/**
 * Returns the rebuild plan for each selected topic. Errors of `cluster` are passed on.
 *
 * @throws ObjectStoreError if the store cannot be read.
 */
export async function planRebuild(options: RebuildOptions): Promise<TopicPlan[]> {
  const { cluster, createsTopics } = options;
  const stored = await listTopics(options);
  // Read the metadata after listing the store. A broker writes a segment's first metadata record before it uploads any
  // object, so the metadata then includes every copy that the listing shows.
  const metadata = new MetadataHistory(cluster);
  await metadata.update();
  const existing = await cluster.topics();

  const plans: TopicPlan[] = [];
  const progress = { done: 0, total: stored.reduce((sum, { segments }) => sum + segments.size, 0) };
  const onSegment = (): void => options.onProgress('Reading manifests', ++progress.done, progress.total);

  for (const topic of stored) {
    const { name, topicId } = topic;
    const present = existing.find((one) => one.name === name);
    const hasNamesake = stored.some((one) => one.name === name && one !== topic);
    let reason: string | null = null;
    if (present === undefined && !createsTopics) reason = 'the cluster does not have it; --create-topics creates it';
    else if (present === undefined && hasNamesake)
      reason = 'the store has several topics of this name; choose one with --topic ID';
    else if (present !== undefined && present.topicId !== topicId)
      reason = 'the cluster has another topic of this name';
    else if (present !== undefined && !(await cluster.isTiered(name))) reason = 'its tiering is disabled';
    if (reason !== null) {
      progress.done += topic.segments.size;
      plans.push({ name, topicId, action: 'skip', reason, partitionCount: 0, leaderEpoch: 0, partitions: [] });
      continue;
    }

    const offsets = present === undefined ? 'unknown' : await cluster.offsets(name);
    const partitions: PartitionPlan[] = [];
    let leaderEpoch = 0;
    for (const [partition, listed] of Map.groupBy(topic.segments.values(), (one) => one.partition)) {
      const log = offsets === 'unknown' ? undefined : offsets[partition];
      partitions.push(await planPartition(listed, log, metadata, { ...options, onSegment }));
      for (const one of metadata.state.tableOf(listed[0]!).all()) leaderEpoch = Math.max(leaderEpoch, lastEpochOf(one));
    }
    partitions.sort((a, b) => a.partition - b.partition);
    const partitionCount = partitions.at(-1)!.partition + 1;
    const action = present === undefined ? 'create' : 'repair';
    plans.push({ name, topicId, action, reason, partitionCount, leaderEpoch: leaderEpoch + 1, partitions });
  }

  return plans;
}

async function listTopics({ store, topics, onProgress, signal }: RebuildOptions): Promise<StoredTopic[]> {
  const found = new Map<Uuid, StoredTopic>();
  let count = 0;
  for await (const { segment, isManifest } of store.list(signal)) {
    onProgress('Listing the store', ++count, Number.POSITIVE_INFINITY);
    if (segment === undefined) continue;
    const { topic: name, topicId } = segment;
    if (topics.length > 0 && !topics.includes(name) && !topics.includes(topicId)) continue;
    const { segments } = getOrInsert(found, topicId, () => ({ name, topicId, segments: new Map() }));
    const listed = getOrInsert(segments, segment.id, () => ({ ...segment, objectCount: 0, hasManifest: false }));
    listed.objectCount++;
    listed.hasManifest ||= isManifest;
  }
  return [...found.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
}

/**
 * Finds the partition's segments that the metadata lacks, and adds them to the metadata state in memory. `log` is
 * undefined if the offsets of the partition are unknown.
 */
async function planPartition(
  listed: readonly Listed[],
  log: LogOffsets | undefined,
  metadata: MetadataHistory,
  { store, signal, onSegment }: RebuildOptions & { onSegment(): void },
): Promise<PartitionPlan> {
  const added = [] as RemoteSegment[];
  const problems = [] as string[];
  const counts = { unfinished: 0, passed: 0 };

  const examine = async ({ objectCount, hasManifest, ...named }: Listed): Promise<void> => {
    if (metadata.deleted.has(named.id) || metadata.state.tableOf(named).get(named.id) !== undefined) return;
    if (!hasManifest) return void counts.unfinished++;
    const [logKey, , manifestKey] = store.keysOf({ ...named, size: 0, customMetadata: null });
    try {
      const summary = await store.summaryOf(named);
      // Skip a segment that ends before the log start offset, because retention would delete it as soon as it was added
      // to the metadata.
      if (log !== undefined && summary.nextOffset <= log.startOffset) return void counts.passed++;
      added.push({ ...named, ...summary, state: SegmentState.COPY_STARTED, customMetadata: null, isRebuilt: true });
      if (objectCount < OBJECTS_PER_SEGMENT)
        problems.push(`${logKey} or its indexes are missing, so consumers stop there`);
    } catch (error) {
      if (error instanceof ObjectStoreError || error instanceof NewerFormatError || !(error instanceof KafkaError))
        throw error;
      if (await store.has(manifestKey!, signal))
        problems.push(`${error.message}; restore it, or move it out of the store`);
    }
  };

  const limit = new ConcurrencyLimit(CONCURRENCY);
  await Promise.all(listed.map((one) => limit.run(() => examine(one).then(onSegment))));

  added.sort((a, b) => a.startOffset - b.startOffset);
  for (const segment of added) metadata.state.applyEvent(segment);
  const outlook = await previewRebuild(metadata.state.tableOf(listed[0]!), log, store);
  const notes = [...outlook.notes];
  if (counts.unfinished > 0) notes.push(`${counts.unfinished} unfinished copies have no manifest, and are left out`);
  if (counts.passed > 0)
    notes.push(
      `${counts.passed} segments lie below the log start offset, and are left out; a new cluster can read them`,
    );
  return { ...outlook, partition: listed[0]!.partition, added, problems: [...problems, ...outlook.problems], notes };
}
