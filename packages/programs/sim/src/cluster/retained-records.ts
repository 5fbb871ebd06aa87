/**
 * Checks after every event that no partition of a topic loses a record that is within retention. It checks two rules:
 *
 * - A log start offset may pass a record only if the record is older than `retention.ms`, or if the records after it
 *   fill `retention.bytes`.
 * - The current leader's log must never end before an acknowledged record.
 *
 * The check uses only what the producers know, so it does not share the mistakes of the broker.
 */
import assert from 'node:assert/strict';
import type { Writer } from '../clients/producer.ts';
import type { Simulation } from './simulation.ts';

/** The limits of a topic; -1 means no limit. */
export interface Retention {
  readonly ms: number;
  readonly bytes: number;
}

interface WatchedPartition {
  readonly writer: Writer;
  readonly retention: Retention;
  /** The highest values that any replica has had. */
  startOffset: number;
  endOffset: number;
  leaderEpoch: number;
}

export class RetainedRecords {
  readonly #simulation: Simulation;
  readonly #batchBytes: number;
  readonly #partitions: WatchedPartition[] = [];

  /** Every batch has one record and `batchBytes` bytes. */
  constructor(simulation: Simulation, batchBytes: number) {
    this.#simulation = simulation;
    this.#batchBytes = batchBytes;
  }

  /** Watches the partition of which `writer` is the only producer. */
  watch(writer: Writer, retention: Retention): void {
    this.#partitions.push({ writer, retention, startOffset: 0, endOffset: 0, leaderEpoch: 0 });
  }

  /** @throws AssertionError if a record has disappeared. */
  readonly check = (): void => {
    for (const { id, kafka } of this.#simulation.nodes) {
      for (const watched of this.#partitions) {
        const { topic, partition, acknowledged } = watched.writer;
        const replica = kafka?.broker?.replicas.get(topic, partition);
        if (replica === undefined || replica.isOffline) continue;

        const { logStartOffset, logEndOffset, stagedEndOffset } = replica.log;
        watched.endOffset = Math.max(watched.endOffset, stagedEndOffset);
        watched.leaderEpoch = Math.max(watched.leaderEpoch, replica.leaderEpoch);
        if (logStartOffset > watched.startOffset) this.#checkDeletion(watched, logStartOffset, id);

        const lastOffset = acknowledged.at(-1)?.offset ?? -1;
        if (replica.isLeader && replica.leaderEpoch === watched.leaderEpoch && logEndOffset <= lastOffset)
          assert.fail(
            `${topic}-${partition} ends at ${logEndOffset} on its leader ${id}, but ${lastOffset} was acknowledged`,
          );
      }
    }
  };

  #checkDeletion(watched: WatchedPartition, startOffset: number, node: number): void {
    const { writer, retention, endOffset } = watched;
    watched.startOffset = startOffset;
    const newest = writer.acknowledged.findLast(({ offset }) => offset < startOffset);
    if (newest === undefined) return;

    const ageMs = this.#simulation.clock.nowMs() - newest.sentMs;
    const keptBytes = (endOffset - startOffset) * this.#batchBytes;
    if ((retention.ms >= 0 && ageMs > retention.ms) || (retention.bytes >= 0 && keptBytes >= retention.bytes)) return;
    assert.fail(
      `node ${node} has deleted ${writer.topic}-${writer.partition} before ${startOffset}, within retention: ` +
        `${ageMs} of ${retention.ms} ms, ${keptBytes} of ${retention.bytes} bytes`,
    );
  }
}
