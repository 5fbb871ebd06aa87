/**
 * Checks at the end of a run, after all faults are repaired and the producers have stopped.
 *
 * All replicas must be identical. Every acknowledged record must be at its offset, every record must be there once and
 * in order, and consumers must have seen the same records.
 */
import assert from 'node:assert/strict';
import { toBytes } from '@skarab/base';
import type { PartitionLog } from '@skarab/log';
import { iterateBatches } from '@skarab/records';
import type { SentRecord } from '../clients/idempotent-producer.ts';
import type { Writer } from '../clients/producer.ts';
import type { Reader } from '../clients/reader.ts';
import type { Simulation } from './simulation.ts';

/** Time limit for the replicas to become identical after all faults are repaired. */
const CATCH_UP_MS = 60_000;

/** Returns the logs of a partition on all running nodes that have a replica, by node ID. */
export function logsOf(simulation: Simulation, topic: string, index: number): Map<number, PartitionLog> {
  const logs = new Map<number, PartitionLog>();
  for (const { id, kafka } of simulation.allNodes) {
    const partition = kafka?.broker?.replicas.get(topic, index);
    if (partition !== undefined && !partition.isOffline) logs.set(id, partition.log);
  }
  return logs;
}

/**
 * Waits until all replicas of a topic are identical.
 *
 * @throws Error after a timeout.
 */
export async function allEqual(
  simulation: Simulation,
  topic: string,
  partitions: number,
  replicationFactor: number,
): Promise<void> {
  const indexes = Array.from({ length: partitions }, (_, i) => i);
  const isEqual = (): boolean => indexes.every((i) => areEqual(simulation, topic, i, replicationFactor));
  await simulation.until('all replicas are equal', isEqual, CATCH_UP_MS).catch((error: unknown) => {
    throw new Error(`${error}: ${indexes.map((i) => endsOf(simulation, topic, i)).join(', ')}`, { cause: error });
  });
}

/** True if no replica has an open transaction. */
export function areAllDecided({ nodes }: Simulation): boolean {
  return nodes.every(({ kafka }) =>
    [...(kafka?.broker?.replicas.all() ?? [])].every(({ log }) => log.lastStableOffset === log.highWatermark),
  );
}

/** Returns the highest log end offset of a partition on any node. */
export function endOf(simulation: Simulation, topic: string, index: number): number {
  return Math.max(...[...logsOf(simulation, topic, index).values()].map(({ logEndOffset }) => logEndOffset));
}

/** True if all replicas have the same end and high watermark. */
function areEqual(simulation: Simulation, topic: string, index: number, replicationFactor: number): boolean {
  const logs = [...logsOf(simulation, topic, index).values()];
  const ends = new Set(logs.flatMap(({ logEndOffset, highWatermark }) => [logEndOffset, highWatermark]));
  return logs.length === replicationFactor && ends.size === 1;
}

/** Describes the logs of a partition on each node for an error message. */
function endsOf(simulation: Simulation, topic: string, index: number): string {
  const ends: string[] = [];
  for (const [id, log] of logsOf(simulation, topic, index)) {
    const partition = simulation.node(id).kafka!.broker!.replicas.get(topic, index)!;
    const { leader, leaderEpoch, isr } = partition.registration;
    ends.push(`${id}: ${log.highWatermark}..${log.logEndOffset}, leader ${leader} in epoch ${leaderEpoch}, ISR ${isr}`);
  }
  return `${topic}-${index} [${ends.join('; ')}]`;
}

/** @throws AssertionError */
export function validate(simulation: Simulation, producer: Writer, reader: Reader): void {
  const { topic, partition } = producer;
  const name = `${topic}-${partition}`;
  const logs = [...logsOf(simulation, topic, partition)];
  const [first, ...others] = logs.map(([id, log]) => ({ id, bytes: bytesOf(log) }));
  for (const { id, bytes } of others)
    assert.ok(first!.bytes.equals(bytes), `replicas of ${name} on ${first!.id} and ${id} differ`);
  const stored: string[] = [];
  for (const batch of iterateBatches(first!.bytes))
    for (const { offset, value } of batch.records()) stored[offset] = Buffer.from(value!).toString();
  for (const { offset, value } of producer.acknowledged)
    assert.equal(stored[offset], value, `the acknowledged record at offset ${offset} of ${name}`);
  for (const [offset, value] of reader.seen.entries())
    assert.equal(stored[offset], value, `the record at offset ${offset} of ${name} that a consumer has seen`);
  for (const [offset, value] of stored.entries()) assert.equal(value, `${name}-${offset}`, `order of ${name}`);
}

/** Returns the records of a log by offset. */
export function recordsOf(log: PartitionLog): Map<number, SentRecord> {
  const records = new Map<number, SentRecord>();
  for (const batch of iterateBatches(bytesOf(log)))
    for (const { offset, key, value } of batch.records())
      records.set(offset, { key: textOf(key), value: textOf(value) });
  return records;
}

function textOf(bytes: Uint8Array | null): string | null {
  return bytes === null ? null : Buffer.from(bytes).toString();
}

/**
 * Checks that the leader epochs of each replica match its records.
 *
 * @throws AssertionError
 */
export function epochsAreRight(simulation: Simulation, topic: string, index: number): void {
  for (const [id, log] of logsOf(simulation, topic, index)) {
    for (const { partitionLeaderEpoch: epoch, baseOffset, lastOffset } of iterateBatches(bytesOf(log))) {
      const known = log.endOffsetForEpoch(epoch);
      assert.equal(
        known?.epoch,
        epoch,
        `epoch ${epoch} of ${baseOffset} of ${topic}-${index} is missing on node ${id}`,
      );
      assert.ok(
        known.endOffset > lastOffset,
        `offset ${lastOffset} of ${topic}-${index} has epoch ${epoch}, which ends earlier on node ${id}`,
      );
    }
  }
}

/** Returns all bytes of a log. */
function bytesOf(log: PartitionLog): Buffer {
  const parts: Uint8Array[] = [];
  let offset = log.logStartOffset;
  while (offset < log.logEndOffset) {
    const read = log.read({ startOffset: offset, maxBytes: 1 << 20, minOneMessage: true, upperBound: 'logEnd' });
    const bytes = toBytes(read.records);
    for (const batch of iterateBatches(bytes)) {
      const start = batch.view.byteOffset - bytes.byteOffset;
      parts.push(bytes.subarray(start, start + batch.sizeInBytes));
      offset = batch.nextOffset;
    }
  }
  return Buffer.concat(parts);
}
