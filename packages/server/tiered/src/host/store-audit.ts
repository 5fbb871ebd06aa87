/**
 * Compares the metadata of remote segments with the objects in the store, while the cluster goes on copying and
 * deleting.
 *
 * The audit has four steps:
 * 1. Read the metadata.
 * 2. List the store.
 * 3. Read the metadata records that were added meanwhile.
 * 4. Look up each suspicious object again.
 *
 * An object counts as missing only if its segment was finished both before and after the listing. Otherwise the segment
 * was still being copied, or already being deleted.
 *
 * An object that the metadata does not name may still be needed, because the metadata may have lost records. Such an
 * object is reported as orphaned if it is provably not needed, and as unlisted otherwise.
 */
import { getOrInsert, type Uuid } from '@skarab/base';
import type { MetadataState } from '../core/metadata-state.ts';
import { type RemoteSegment, SegmentState } from '../core/remote-segment.ts';
import {
  DamagedSegmentError,
  type NamedSegment,
  type SegmentObject,
  type SegmentStore,
} from '../objects/segment-store.ts';
import { type InspectedCluster, MetadataHistory } from './inspected-cluster.ts';

export interface AuditOptions {
  readonly store: SegmentStore;
  readonly cluster: InspectedCluster;
  /** Reports progress after each listed object. `total` is the number of objects that the metadata names. */
  onListed(done: number, total: number): void;
  /** Called after each segment whose objects were compared with its manifest. */
  onChecked?(done: number, total: number): void;
  readonly signal: AbortSignal;
}

type OwnObject = SegmentObject & { readonly segment: NamedSegment };

interface FaultyObject {
  readonly key: string;
  readonly topic: string;
  readonly partition: number;
  readonly startOffset: number;
  /** The offset of the segment's last record. */
  readonly endOffset: number;
}

interface Finding {
  readonly key: string;
  readonly segment: RemoteSegment;
}

export interface StoreAudit {
  /** The number of finished segments. `segmentBytes` is their total size before any compression by the store. */
  readonly segmentCount: number;
  readonly segmentBytes: number;
  /** The number of segments that are being copied or deleted, or that a broker has yet to clean up. */
  readonly unfinishedCount: number;
  /** The objects of finished segments that do not exist. */
  readonly missing: readonly FaultyObject[];
  /**
   * The damaged objects of finished segments: manifests that cannot be read, and objects that are shorter than their
   * manifest says.
   */
  readonly damaged: readonly FaultyObject[];
  /** The first gap of each partition: a range of its remote offsets that no finished segment covers. */
  readonly gaps: readonly Omit<FaultyObject, 'key'>[];
  /**
   * The objects that are provably not needed. They belong to deleted segments, or to abandoned copies whose records are
   * in other segments.
   */
  readonly orphaned: readonly OwnObject[];
  /**
   * The objects of this cluster's topics that the metadata does not name and that are not known to be orphaned. They
   * may be the only copy of their records.
   */
  readonly unlisted: readonly OwnObject[];
  /** False if the metadata topic does not start at offset 0. */
  readonly isMetadataWhole: boolean;
  /** The objects that do not belong to any topic that this cluster has ever tiered. */
  readonly foreign: readonly SegmentObject[];
}

export const OBJECTS_PER_SEGMENT = 3;
const CONCURRENT_CHECKS = 32;

/**
 * Audits the store, without changing anything. Errors of `cluster` are passed on.
 *
 * @throws ObjectStoreError if the store cannot be read.
 */
export async function auditStore({ store, cluster, onListed, onChecked, signal }: AuditOptions): Promise<StoreAudit> {
  const metadata = new MetadataHistory(cluster);
  const { state } = metadata;
  await metadata.update();

  // For each finished segment ID, the sizes of its listed objects by key suffix.
  const listed = new Map<Uuid, Record<string, number>>();
  for (const { id, state: reached } of segmentsOf(state))
    if (reached === SegmentState.COPY_FINISHED) listed.set(id, {});
  const suspects: SegmentObject[] = [];
  let done = 0;
  for await (const object of store.list(signal)) {
    const sizes = object.segment && listed.get(object.segment.id);
    if (sizes === undefined) suspects.push(object);
    else sizes[suffixOf(object.key)] = object.size;
    onListed(++done, Math.max(done, listed.size * OBJECTS_PER_SEGMENT));
  }

  await metadata.update();
  const audit = { segmentCount: 0, segmentBytes: 0, unfinishedCount: 0 };
  const absent: Finding[] = [];
  const complete: RemoteSegment[] = [];

  for (const segment of segmentsOf(state)) {
    if (segment.state !== SegmentState.COPY_FINISHED) {
      audit.unfinishedCount++;
      continue;
    }
    audit.segmentCount++;
    audit.segmentBytes += segment.size;
    const sizes = listed.get(segment.id);
    if (sizes === undefined) continue;
    // If the listing lacks some of a segment's objects, look them up directly, because custom metadata may put them
    // below another prefix.
    if (Object.keys(sizes).length >= OBJECTS_PER_SEGMENT) complete.push(segment);
    else for (const key of store.keysOf(segment)) if (!(await store.has(key, signal))) absent.push({ key, segment });
  }

  const short: Finding[] = [];
  for (let index = 0; index < complete.length; index += CONCURRENT_CHECKS) {
    signal.throwIfAborted();
    const segments = complete.slice(index, index + CONCURRENT_CHECKS);
    short.push(...(await Promise.all(segments.map((one) => findDamage(store, one, listed.get(one.id)!)))).flat());
    onChecked?.(index + segments.length, complete.length);
  }

  const unknown: SegmentObject[] = [];
  for (const object of suspects) {
    const { key, segment } = object;
    const isKnown = segment !== undefined && state.tableOf(segment).get(segment.id) !== undefined;
    if (!isKnown && (await store.has(key, signal))) unknown.push(object);
  }
  const classes = await classify(unknown, metadata, cluster);

  // Read the metadata again, because the segment's deletion may have begun since the last read.
  if (absent.length + short.length > 0) await metadata.update();
  const confirmed = (findings: readonly Finding[]): FaultyObject[] =>
    findings
      .filter(({ segment }) => state.tableOf(segment).get(segment.id)?.state === SegmentState.COPY_FINISHED)
      .map(({ key, segment: { topic, partition, startOffset, nextOffset } }) => {
        return { key, topic, partition, startOffset, endOffset: nextOffset - 1 };
      });
  const isMetadataWhole = metadata.extent === 'whole';
  const faults = { missing: confirmed(absent), damaged: confirmed(short) };
  return { ...audit, ...faults, ...classes, gaps: await findGaps(metadata, cluster), isMetadataWhole };
}

const suffixOf = (key: string): string => key.slice(key.lastIndexOf('.'));

/** Compares the listed sizes of a segment's objects with its manifest. */
async function findDamage(
  store: SegmentStore,
  segment: RemoteSegment,
  sizes: Record<string, number>,
): Promise<Finding[]> {
  const keys = store.keysOf(segment);
  try {
    const expected = await store.sizesOf(segment);
    return expected.flatMap((size, index) =>
      sizes[suffixOf(keys[index]!)]! < size ? { key: keys[index]!, segment } : [],
    );
  } catch (error) {
    if (!(error instanceof DamagedSegmentError)) throw error;
    return [{ key: keys.at(-1)!, segment }];
  }
}

/** Finds offsets that leaders no longer have locally, and that no finished segment covers. */
async function findGaps(metadata: MetadataHistory, cluster: InspectedCluster): Promise<StoreAudit['gaps']> {
  const topics = (await cluster.topics()).filter(({ topicId }) => metadata.topicIds.has(topicId));
  const offsetsOf = async (topic: string) => cluster.offsets(topic).then((all) => (all === 'unknown' ? [] : all));
  const before = [];
  for (const { name } of topics) before.push(await offsetsOf(name));
  await metadata.update();

  const gaps: StoreAudit['gaps'][number][] = [];
  for (const [index, { name: topic, topicId }] of topics.entries()) {
    for (const [partition, log] of before[index]!.entries()) {
      const table = metadata.state.tableOf({ topic, topicId, partition });
      const startOffset = table.firstGap(log.startOffset, log.localStartOffset);
      // Read the log start offset again, because retention may have deleted the segment in the meantime.
      if (startOffset === undefined || startOffset < ((await offsetsOf(topic))[partition]?.startOffset ?? 0)) continue;
      const nextOffset = Math.min(table.startAbove(startOffset) ?? log.localStartOffset, log.localStartOffset);
      gaps.push({ topic, partition, startOffset, endOffset: nextOffset - 1 });
    }
  }
  return gaps;
}

/** Classifies the objects that the metadata does not name as orphaned, unlisted, or belonging to another cluster. */
async function classify(
  objects: readonly SegmentObject[],
  metadata: MetadataHistory,
  cluster: InspectedCluster,
): Promise<Pick<StoreAudit, 'orphaned' | 'unlisted' | 'foreign'>> {
  const topicIds = new Set((await cluster.topics()).map(({ topicId }) => topicId));
  const complete = new Set(objects.flatMap(({ segment, isManifest }) => (isManifest && segment ? segment.id : [])));
  const offsets = new Map<string, ReturnType<InspectedCluster['offsets']>>();
  const isReplaced = async (segment: NamedSegment): Promise<boolean> => {
    if (metadata.extent !== 'whole' || complete.has(segment.id) || !topicIds.has(segment.topicId)) return false;
    const all = await getOrInsert(offsets, segment.topic, () => cluster.offsets(segment.topic));
    const log = all === 'unknown' ? undefined : all[segment.partition];
    if (log === undefined) return false;
    const table = metadata.state.tableOf(segment);
    // After a rebuild, no object is provably unneeded, because the log start offset is a guess and offsets may have
    // been reused.
    if (table.all().some(({ isRebuilt }) => isRebuilt)) return false;
    return table.firstGap(log.startOffset, Math.max(log.localStartOffset, segment.startOffset + 1)) === undefined;
  };

  const classes = { orphaned: [] as OwnObject[], unlisted: [] as OwnObject[], foreign: [] as SegmentObject[] };
  for (const object of objects) {
    const { segment } = object;
    if (segment === undefined || !(topicIds.has(segment.topicId) || metadata.topicIds.has(segment.topicId)))
      classes.foreign.push(object);
    else if (metadata.deleted.has(segment.id) || (await isReplaced(segment)))
      classes.orphaned.push({ ...object, segment });
    else classes.unlisted.push({ ...object, segment });
  }
  return classes;
}

function* segmentsOf(state: MetadataState): Generator<RemoteSegment> {
  for (const table of state.tables()) yield* table.all();
}
