/**
 * Reconciles a log with remote storage where the two disagree. Each step waits for evidence, and reports its absence.
 *
 * - An empty leader continues after its remote segments, or at offset 0 once the store has shown that there are none.
 * - So does a sole replica whose disk has returned with old data, if its remote segments continue its log.
 * - A log that has lost the epochs of its remote records gets them from the indexes of its segments.
 * - A leader raises its log start offset over records that neither the metadata nor the store has.
 */
import { ConcurrencyLimit, StateError } from '@skarab/base';
import { decodeEpochs, decodeSnapshot, type EpochEntry, encodeSnapshot, type LogHistory } from '@skarab/log';
import {
  anchorsBefore,
  continues,
  lastEpochOf,
  newestOf,
  resumedStartOffset,
  withEarlierEpochs,
} from '../core/lost-history.ts';
import type { RemoteLog } from '../core/remote-log.ts';
import type { RemoteSegment, TopicIdPartition } from '../core/remote-segment.ts';
import type { TieredReplica, TieringEnvironment } from '../ports.ts';

interface RepairedPartition {
  readonly at: TopicIdPartition;
  readonly replica: TieredReplica;
  /** Undefined until the metadata has been read. */
  readonly remote: RemoteLog | undefined;
}

const CONCURRENCY = 16;
const REBUILD = 'run skarab rebuild-tiered, or see skarab verify-storage';

export class LogRepair {
  readonly #environment: TieringEnvironment;
  readonly #limit = new ConcurrencyLimit(CONCURRENCY);

  constructor(environment: TieringEnvironment) {
    this.#environment = environment;
  }

  /** Returns whether `step` has something to do. */
  isNeeded({ replica, remote }: RepairedPartition): boolean {
    if (remote === undefined)
      return replica.isAwaitingHistory && this.#environment.cluster.metadataTopic() === undefined;
    return replica.isAwaitingHistory || lacksEpochs(replica, remote) || beginsWithGap(replica, remote);
  }

  /** Takes the next step. Errors: `StateError` while the evidence is missing, and those of the store. */
  step(partition: RepairedPartition, signal: AbortSignal): Promise<void> {
    return this.#limit.run(async () => {
      const { replica, remote } = partition;
      if (signal.aborted || !this.isNeeded(partition)) return;
      if (remote === undefined || replica.isAwaitingHistory) await this.#resume(partition, signal);
      else if (lacksEpochs(replica, remote)) await this.#restoreEpochs(replica, remote);
      else await this.#passGap(partition, remote, signal);
    });
  }

  /** Returns the epochs and the producers of a log as of the end of a segment. Errors: `KafkaError`. */
  async historyAfter(segment: RemoteSegment, logStartOffset: number): Promise<LogHistory> {
    const { store, counts } = this.#environment;
    counts.add(segment.topic, 'restoreRequests');
    try {
      const epochs = await this.#epochsOf(segment);
      const stored = await store.index(segment, 'producerSnapshot');
      const producers = decodeSnapshot(stored, `the producers of segment ${segment.id}`);
      // Another cluster gives the same IDs to other producers, whose batches would then pass for duplicates.
      const open = producers.filter(({ currentTxnFirstOffset }) => currentTxnFirstOffset !== null);
      const producerSnapshot = segment.isRebuilt === true ? encodeSnapshot(open) : stored;
      return { logStartOffset, endOffset: segment.nextOffset, epochs, producerSnapshot };
    } catch (error) {
      counts.add(segment.topic, 'restoreErrors');
      store.forget(segment);
      throw error;
    }
  }

  async #resume(partition: RepairedPartition, signal: AbortSignal): Promise<void> {
    const { replica, at } = partition;
    const { leaderEpoch } = replica;
    const isUnchanged = (): boolean =>
      !signal.aborted && replica.leaderEpoch === leaderEpoch && replica.isAwaitingHistory && this.isNeeded(partition);
    const { log } = replica;
    // An epoch shows that the directory was not lost. After a mere crash, producers then need not wait for the store.
    if (log.latestEpoch === null) await this.#requireAllListed(partition, Number.POSITIVE_INFINITY, signal);
    if (!isUnchanged()) return;
    const { remote } = partition;
    const newest = newestOf(remote?.table.all() ?? []);
    if (remote === undefined || newest === undefined || newest.nextOffset <= log.logEndOffset)
      return replica.resumeAfter(null);
    // The epochs of a rebuilt segment do not prove that it has the records of the log.
    if (newest.isRebuilt === true && log.logEndOffset > 0) return replica.resumeAfter(null);
    if (lastEpochOf(newest) >= leaderEpoch)
      throw new StateError(
        `The store has later records than the log, of the leader epoch ${lastEpochOf(newest)}. ` +
          `Restart the broker until the partition's epoch, now ${leaderEpoch}, is higher`,
      );

    const history = await this.historyAfter(newest, 0);
    if (!isUnchanged()) return;
    if (!continues(log, history.epochs)) return replica.resumeAfter(null);
    const logStartOffset = Math.max(log.logStartOffset, resumedStartOffset(remote.table, history.epochs));
    await replica.resumeAfter({ ...history, logStartOffset });
    this.#environment.logger.warn(
      { topic: at.topic, partition: at.partition, logStartOffset, logEndOffset: history.endOffset },
      'an empty or outdated log continues after its remote segments; later records are lost, and their offsets are used again',
    );
  }

  async #passGap(partition: RepairedPartition, remote: RemoteLog, signal: AbortSignal): Promise<void> {
    const { replica, at } = partition;
    const [from, to] = [replica.log.logStartOffset, remote.firstOffset];
    await this.#requireAllListed(partition, to, signal);
    if (signal.aborted || !replica.isLeader || !replica.log.config.isTiered || partition.remote?.firstOffset !== to)
      return;
    replica.deleteRecordsBefore(to);
    if (replica.log.logStartOffset < to) throw new StateError(`The log start offset cannot be raised to ${to}`);
    this.#environment.logger.warn(
      { topic: at.topic, partition: at.partition, from, to },
      'raised the log start offset, because neither the metadata nor the store has these offsets',
    );
  }

  async #restoreEpochs(replica: TieredReplica, remote: RemoteLog): Promise<void> {
    const { log } = replica;
    const [earliest, { version }] = [log.epochEntries[0]!, log.tier];
    for (const anchor of anchorsBefore(remote.table, earliest)) {
      const history = await this.#epochsOf(anchor);
      if (replica.log !== log || log.tier.version !== version || log.epochEntries[0] !== earliest) return;
      const entries = withEarlierEpochs(log.epochEntries, anchor, history);
      if (entries[0]!.startOffset === earliest.startOffset) continue;
      log.tier.restoreEpochs(entries);
      const fields = { topic: replica.topic, partition: replica.index, before: earliest.startOffset };
      this.#environment.logger.warn(fields, 'restored lost leader epochs from remote storage');
      return;
    }
    throw new StateError(
      `The log has lost its leader epochs before offset ${earliest.startOffset}, and the store has several histories ` +
        'there, so it serves none. Make another replica the leader, or restore the file leader-epoch-checkpoint',
    );
  }

  async #epochsOf(segment: RemoteSegment): Promise<EpochEntry[]> {
    const bytes = await this.#environment.store.index(segment, 'leaderEpoch');
    return decodeEpochs(bytes, `the epochs of segment ${segment.id}`);
  }

  /** Errors: `StateError` if the store has a complete segment that begins below `offset` and is not in the metadata. */
  async #requireAllListed(partition: RepairedPartition, offset: number, signal: AbortSignal): Promise<void> {
    const { store } = this.#environment;
    for await (const { key, segment, isManifest } of store.list(signal, partition.at)) {
      if (segment === undefined || !isManifest || segment.startOffset >= offset) continue;
      // The listing may be older than the deletion of the segment.
      if (partition.remote?.table.get(segment.id) !== undefined || !(await store.has(key, signal))) continue;
      const { logStartOffset } = partition.replica.log;
      if (segment.startOffset < logStartOffset && (await store.summaryOf(segment)).nextOffset <= logStartOffset)
        continue;
      throw new StateError(`The store has the segment ${key}, which the metadata lacks; ${REBUILD}`);
    }
  }
}

/** True if segments have the records before the first known epoch. A log without any epoch starts from its leader again. */
function lacksEpochs({ log }: TieredReplica, remote: RemoteLog): boolean {
  const { epochsKnownFrom } = remote;
  if (epochsKnownFrom === log.logStartOffset || log.localStartOffset === log.logStartOffset) return false;
  return log.epochEntries.length > 0 && remote.table.containing(epochsKnownFrom - 1).length > 0;
}

function beginsWithGap({ log, isLeader }: TieredReplica, remote: RemoteLog): boolean {
  return isLeader && remote.firstOffset > log.logStartOffset;
}
