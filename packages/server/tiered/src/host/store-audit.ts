/**
 * Compares the metadata of remote segments with the objects in the store, while the cluster goes on copying and deleting.
 *
 * ```
 *  read the metadata ─► list the store ─► read the metadata's new records ─► look again for each suspect
 * ```
 * The first record of a segment precedes its objects, and its last record follows their deletion. So an object is missing only if its segment was
 * finished before and after the listing. That the metadata does not name an object proves nothing, because the metadata may have lost
 * records. An object is orphaned only with evidence that nobody needs it, and else unlisted.
 */
import { getOrInsert, type Uuid } from '@skarab/base';
import type { MetadataState } from '../core/metadata-state.ts';
import { type RemoteSegment, SegmentState } from '../core/remote-segment.ts';
import type { NamedSegment, SegmentObject, SegmentStore } from '../objects/segment-store.ts';
import { type InspectedCluster, MetadataHistory } from './inspected-cluster.ts';

export interface AuditOptions {
  readonly store: SegmentStore;
  readonly cluster: InspectedCluster;
  /** Called for each listed object, with the number of objects that the metadata names. */
  onListed(done: number, total: number): void;
  readonly signal: AbortSignal;
}

type OwnObject = SegmentObject & { readonly segment: NamedSegment };

export interface StoreAudit {
  /** The finished segments, and their size in bytes before any compression by the store. */
  readonly segmentCount: number;
  readonly segmentBytes: number;
  /** The segments that are being copied or deleted, or that wait for the clean-up of a broker. */
  readonly unfinishedCount: number;
  /** The objects of finished segments that do not exist. `endOffset` is the offset of the segment's last record. */
  readonly missing: readonly {
    key: string;
    topic: string;
    partition: number;
    startOffset: number;
    endOffset: number;
  }[];
  /** The objects of deleted segments, and the remains of copies whose records other segments have. */
  readonly orphaned: readonly OwnObject[];
  /** The other objects of this cluster's topics that the metadata does not name. They may be the only copy of their records. */
  readonly unlisted: readonly OwnObject[];
  /** False if the metadata topic does not start at offset 0. */
  readonly isMetadataWhole: boolean;
  /** The objects that are not those of a topic which this cluster has ever tiered. */
  readonly foreign: readonly SegmentObject[];
}

export const OBJECTS_PER_SEGMENT = 3;

/** Changes nothing. Errors: `ObjectStoreError`, and those of `cluster`. */
export async function auditStore({ store, cluster, onListed, signal }: AuditOptions): Promise<StoreAudit> {
  const metadata = new MetadataHistory(cluster);
  const { state } = metadata;
  await metadata.update();

  // By the ID of each finished segment: the number of its objects that the listing has shown.
  const listed = new Map<Uuid, number>();
  for (const { id, state: reached } of segmentsOf(state)) if (reached === SegmentState.COPY_FINISHED) listed.set(id, 0);
  const suspects: SegmentObject[] = [];
  let done = 0;
  for await (const object of store.list(signal)) {
    const count = object.segment && listed.get(object.segment.id);
    if (count === undefined) suspects.push(object);
    else listed.set(object.segment!.id, count + 1);
    onListed(++done, Math.max(done, listed.size * OBJECTS_PER_SEGMENT));
  }

  await metadata.update();
  const audit = { segmentCount: 0, segmentBytes: 0, unfinishedCount: 0 };
  const absent: { readonly key: string; readonly segment: RemoteSegment }[] = [];
  for (const segment of segmentsOf(state)) {
    if (segment.state !== SegmentState.COPY_FINISHED) {
      audit.unfinishedCount++;
      continue;
    }
    audit.segmentCount++;
    audit.segmentBytes += segment.size;
    // Custom metadata may put the objects below another prefix, which was not listed.
    if ((listed.get(segment.id) ?? OBJECTS_PER_SEGMENT) < OBJECTS_PER_SEGMENT)
      for (const key of store.keysOf(segment)) if (!(await store.has(key, signal))) absent.push({ key, segment });
  }

  const unknown: SegmentObject[] = [];
  for (const object of suspects) {
    const { key, segment } = object;
    const isKnown = segment !== undefined && state.tableOf(segment).get(segment.id) !== undefined;
    if (!isKnown && (await store.has(key, signal))) unknown.push(object);
  }
  const classes = await classify(unknown, metadata, cluster);

  // A deletion may have begun since.
  if (absent.length > 0) await metadata.update();
  const missing = absent
    .filter(({ segment }) => state.tableOf(segment).get(segment.id)?.state === SegmentState.COPY_FINISHED)
    .map(({ key, segment: { topic, partition, startOffset, nextOffset } }) => {
      return { key, topic, partition, startOffset, endOffset: nextOffset - 1 };
    });
  return { ...audit, missing, ...classes, isMetadataWhole: metadata.extent === 'whole' };
}

/** Sorts the objects that the metadata does not name. */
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
