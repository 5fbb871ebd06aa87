/** Records everything that a consumer could have read from a leader, and checks that it never changes. */
import assert from 'node:assert/strict';
import { toBytes } from '@skarab/base';
import type { PartitionLog } from '@skarab/log';
import { iterateBatches } from '@skarab/records';
import type { BrokerCluster } from '../../src/testing/index.ts';

export class CommittedReads {
  readonly #cluster: BrokerCluster;
  readonly #topic: string;
  /** Values by offset, by partition. */
  readonly #seen = new Map<number, Map<number, string>>();

  constructor(cluster: BrokerCluster, topic: string) {
    this.#cluster = cluster;
    this.#topic = topic;
  }

  /** Reads newly visible records from all leaders. Records that were visible before must not have changed. */
  read(): void {
    for (const broker of this.#cluster.brokers) {
      if (!broker.isRunning) continue;
      for (const partition of broker.server.replicas.ofTopic(this.#topic)) {
        if (!partition.isLeader) continue;
        const seen = this.#seen.get(partition.index) ?? new Map<number, string>();
        this.#seen.set(partition.index, seen);
        const last = Math.max(0, partition.log.highWatermark - 20);
        for (const [offset, value] of valuesOf(partition.log, Math.min(last, seen.size), 'highWatermark')) {
          assert.equal(seen.get(offset) ?? value, value, `offset ${offset} of ${this.#topic}-${partition.index}`);
          seen.set(offset, value);
        }
      }
    }
  }

  /** Checks that `log` contains all records that were ever visible. */
  check(index: number, log: PartitionLog): void {
    const stored = new Map(valuesOf(log, 0, 'logEnd'));
    for (const [offset, value] of this.#seen.get(index) ?? [])
      assert.equal(stored.get(offset), value, `visible at ${offset} of ${this.#topic}-${index}`);
  }
}

/** Returns offsets and values from `startOffset` on. */
function valuesOf(log: PartitionLog, startOffset: number, upperBound: 'highWatermark' | 'logEnd'): [number, string][] {
  const values: [number, string][] = [];
  const end = upperBound === 'logEnd' ? log.logEndOffset : log.highWatermark;
  let offset = Math.max(startOffset, log.logStartOffset);
  while (offset < end) {
    const before = offset;
    const read = log.read({ startOffset: offset, maxBytes: 1 << 20, minOneMessage: true, upperBound });
    const bytes = toBytes(read.records);
    for (const batch of iterateBatches(bytes)) {
      for (const record of batch.records()) values.push([record.offset, Buffer.from(record.value!).toString()]);
      offset = batch.nextOffset;
    }
    if (offset === before) break;
  }
  return values;
}
