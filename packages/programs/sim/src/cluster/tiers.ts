/**
 * Checks the invariants of tiered storage against the bytes in the bucket:
 *
 * - Every batch below a replica's local log start offset is in a complete remote segment. There, it has the leader
 *   epoch that the replica expects.
 * - At the end, the bucket has exactly the objects that the metadata names.
 */
import assert from 'node:assert/strict';
import type { PartitionLog } from '@skarab/log';
import { iterateBatches } from '@skarab/records';
import { segmentOf } from '../world/sim-bucket.ts';
import type { Simulation } from './simulation.ts';

interface StoredBatch {
  readonly baseOffset: number;
  readonly nextOffset: number;
  readonly epoch: number;
}

const COPY_STARTED = 0;
const COPY_FINISHED = 1;
/**
 * Matches the probe objects that a broker writes at its start to test the store. The broker may die before it has
 * deleted its probe.
 */
const PROBE = /^skarab-check-/;

export class Tiers {
  readonly #simulation: Simulation;
  readonly #topics: readonly string[];
  /** The batches in each log object. */
  readonly #batches = new Map<string, StoredBatch[]>();
  /** The highest log start offset that any replica of a topic has had. `Deletions` judges whether it is legitimate. */
  readonly #startOffsets = new Map<string, number>();
  readonly #checked = new WeakMap<PartitionLog, { readonly localStartOffset: number; readonly deletions: number }>();

  /** Each of `topics` must have exactly one partition, and must keep tiering enabled. */
  constructor(simulation: Simulation, topics: readonly string[]) {
    this.#simulation = simulation;
    this.#topics = topics;
  }

  /** @throws AssertionError */
  readonly check = (): void => {
    const { nodes, bucket } = this.#simulation;
    for (const topic of this.#topics) {
      const replicas = nodes.map(({ kafka }) => kafka?.broker?.replicas.get(topic, 0));
      const starts = replicas.map((replica) => replica?.log.logStartOffset ?? 0);
      const startOffset = Math.max(this.#startOffsets.get(topic) ?? 0, ...starts);
      this.#startOffsets.set(topic, startOffset);
      for (const [index, replica] of replicas.entries()) {
        if (replica === undefined || replica.isOffline) continue;
        const { log } = replica;
        const before = this.#checked.get(log);
        if (before?.localStartOffset === log.localStartOffset && before.deletions === bucket.deletions) continue;
        this.#checked.set(log, { localStartOffset: log.localStartOffset, deletions: bucket.deletions });
        const missing = this.#firstMissing(topic, log, startOffset);
        if (missing < log.localStartOffset)
          assert.fail(`offset ${missing} of ${topic} is neither on node ${nodes[index]!.id} nor in the bucket`);
      }
    }
  };

  #firstMissing(topic: string, log: PartitionLog, startOffset: number): number {
    const { objects } = this.#simulation.bucket.memory;
    const keys = objects.keys().filter((key) => key.endsWith('.log') && key.startsWith(`${topic}-`));
    const isComplete = (key: string): boolean =>
      ['indexes', 'rsm-manifest'].every((suffix) => objects.has(`${segmentOf(key)}.${suffix}`));
    let offset = startOffset;
    // Sorting the keys also sorts the objects by start offset.
    for (const key of [...keys].sort()) {
      const batches = this.#batchesOf(key);
      if ((batches.at(-1)?.nextOffset ?? 0) <= offset || !isComplete(key)) continue;
      for (const { baseOffset, nextOffset, epoch } of batches)
        if (baseOffset <= offset && nextOffset > offset && (epochAt(log, offset) ?? epoch) === epoch)
          offset = nextOffset;
    }
    return offset;
  }

  #batchesOf(key: string): StoredBatch[] {
    const batches =
      this.#batches.get(key) ??
      Array.from(iterateBatches(this.#simulation.bucket.memory.objects.get(key)!.bytes), (batch) => ({
        baseOffset: batch.baseOffset,
        nextOffset: batch.nextOffset,
        epoch: batch.partitionLeaderEpoch,
      }));
    this.#batches.set(key, batches);
    return batches;
  }
}

export function epochAt(log: PartitionLog, offset: number): number | undefined {
  return log.epochEntries.findLast(({ startOffset }) => startOffset <= offset)?.epoch;
}

/**
 * Returns a description of the first problem: a mismatch between the bucket and the leaders' metadata, or unfinished
 * tiering work. Returns undefined if there is no problem.
 */
export function findViolation({ nodes, bucket }: Simulation): string | undefined {
  const stored = new Set([...bucket.memory.objects.keys(), ...bucket.memory.unfinishedUploads]);

  for (const { id, kafka } of nodes) {
    const tiering = kafka?.broker?.tiering;
    if (tiering === undefined) return `node ${id} is not running`;

    for (const { replica, remote } of tiering.manager.partitions) {
      if (!replica.isLeader) continue;
      if (remote === undefined) return `node ${id} has not read the metadata of ${replica.topic}`;
      for (const segment of remote.table.all()) {
        const keys = tiering.store.keysOf(segment);
        const missing = keys.filter((key) => !stored.delete(key));
        // An unfinished copy from a diverged log is only cleaned up once the current log has passed its offsets.
        if (segment.state === COPY_STARTED && segment.nextOffset > replica.log.logEndOffset) continue;
        if (segment.state !== COPY_FINISHED) return `${keys[0]} has the state ${segment.state}`;
        if (segment.nextOffset <= replica.log.logStartOffset) return `${keys[0]} is below the log start offset`;
        if (missing.length > 0) return `${missing} is missing`;
      }
    }
  }

  const orphans = [...stored].filter((key) => !PROBE.test(key) && !bucket.isForgotten(key));
  return orphans.length === 0 ? undefined : `no metadata names ${orphans.slice(0, 3)}`;
}
