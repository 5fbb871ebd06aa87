/**
 * Previews a partition that is rebuilt from its remote segments: which offsets consumers will be able to read, and
 * which problems remain.
 */
import { KafkaError } from '@skarab/base';
import { decodeEpochs, decodeSnapshot } from '@skarab/log';
import { ObjectStoreError } from '@skarab/object-store';
import { newestOf, resumedStartOffset } from '../core/lost-history.ts';
import { RemoteLog } from '../core/remote-log.ts';
import { type RemoteSegment, SegmentState } from '../core/remote-segment.ts';
import type { SegmentTable } from '../core/segment-table.ts';
import type { SegmentStore } from '../objects/segment-store.ts';
import type { LogOffsets } from './inspected-cluster.ts';

export interface RebuildPreview {
  readonly segmentCount: number;
  /** The first offset in the store, and the offset after its last record; null if the store has no usable segment. */
  readonly offsets: { readonly start: number; readonly end: number } | null;
  /** Problems that block consumers until an operator acts. */
  readonly problems: readonly string[];
  /** Notes about uncertain or skipped data that need no action. */
  readonly notes: readonly string[];
}

/**
 * Returns the preview of one partition. `log` is undefined if the partition does not exist or does not respond.
 *
 * @throws ObjectStoreError if the store cannot be read.
 */
export async function previewRebuild(
  table: SegmentTable,
  log: LogOffsets | undefined,
  store: SegmentStore,
): Promise<RebuildPreview> {
  const finished = [...table.all()].filter(({ state }) => state === SegmentState.COPY_FINISHED);
  const newest = newestOf(finished);
  const problems = [] as string[];
  const notes = [] as string[];
  const history = newest && (await historyOf(newest, store, problems));
  const start = log?.startOffset ?? resumedStartOffset(table, history?.epochs ?? []);
  const end = newest?.nextOffset ?? start;

  const remoteEnd = log?.localStartOffset ?? end;
  for (let gap = table.firstGap(start, remoteEnd); gap !== undefined; ) {
    const next = Math.min(table.startAbove(gap) ?? remoteEnd, remoteEnd);
    problems.push(
      `no segment has the offsets ${gap} to ${next - 1}; restore them, or skip them with kafka-delete-records.sh`,
    );
    gap = table.firstGap(next, remoteEnd);
  }

  if (log !== undefined && log.endOffset < end)
    notes.push(
      `the log ends at offset ${log.endOffset}, so the records from there to ${end - 1} in the store are not served`,
    );

  if (history !== undefined) {
    const lineage = { epochEntries: history.epochs, logStartOffset: start, localStartOffset: end, logEndOffset: end };
    const remote = new RemoteLog(() => table, lineage);
    const isDivergent = (one: RemoteSegment): boolean =>
      one.startOffset >= remote.epochsKnownFrom && remote.validEnd(one) < one.nextOffset;
    const count = finished.filter(isDivergent).length;
    if (count > 0)
      notes.push(`${count} segments have records that an unclean election has replaced; those are not served`);

    // Report open transactions only if the log ends with this segment. If the local log is longer, it may contain the
    // markers that end those transactions.
    for (const offset of log === undefined || log.endOffset === end ? history.openTransactions : [])
      problems.push(
        `the store does not show whether the transaction from offset ${offset} was committed; read_committed consumers ` +
          `wait there until you run kafka-transactions.sh abort --start-offset ${offset}`,
      );
  }

  return { segmentCount: finished.length, offsets: newest === undefined ? null : { start, end }, problems, notes };
}

/**
 * Reads the history that a broker needs to continue a log after a segment. If the history cannot be read, adds the
 * reason to `problems`.
 */
async function historyOf(segment: RemoteSegment, store: SegmentStore, problems: string[]) {
  try {
    const epochs = decodeEpochs(await store.index(segment, 'leaderEpoch'), `the epochs of segment ${segment.id}`);
    const producers = decodeSnapshot(
      await store.index(segment, 'producerSnapshot'),
      `the producers of segment ${segment.id}`,
    );
    return { epochs, openTransactions: producers.flatMap(({ currentTxnFirstOffset }) => currentTxnFirstOffset ?? []) };
  } catch (error) {
    if (!(error instanceof KafkaError) || (error instanceof ObjectStoreError && error.retriable)) throw error;
    problems.push(`the last segment cannot be read, so an empty log cannot continue after it: ${error.message}`);
    return undefined;
  }
}
