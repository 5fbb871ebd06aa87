/**
 * Topics with many partitions and with retention by size and by time. No record within retention may disappear.
 */
import assert from 'node:assert/strict';
import { buildBatch } from '@skarab/records';
import type { Admin } from '../clients/admin.ts';
import { HistoryReader } from '../clients/history-reader.ts';
import { Producer } from '../clients/producer.ts';
import { RetainedRecords, type Retention } from '../cluster/retained-records.ts';
import type { Simulation } from '../cluster/simulation.ts';
import { allEqual, logsOf } from '../cluster/validation.ts';
import { FIRST_CLIENT, RECOVERY_MS, type Workload } from './workload.ts';
import { WritingWorkload } from './writing-workload.ts';

export interface RetainedTopic {
  readonly name: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly retention: Retention;
  readonly configs: Readonly<Record<string, string>>;
}

/** All records have the same size, so that a log's size can be computed from its offsets. */
const recordOf = (sequence: number) => ({ key: null, value: String(sequence).padStart(40, '0') });

export const BATCH_BYTES = buildBatch({
  records: [{ key: null, value: Buffer.from(recordOf(0).value), timestamp: 0 }],
}).length;

const FIRST_READER = FIRST_CLIENT + 100;
const MAX_PAUSE_MS = 700;

export class Retained extends WritingWorkload implements Workload {
  readonly topics: readonly RetainedTopic[];
  readonly #records: RetainedRecords;

  constructor(simulation: Simulation, admin: Admin, topics: readonly RetainedTopic[]) {
    super(simulation, admin, {});
    this.topics = topics;
    this.#records = new RetainedRecords(simulation, BATCH_BYTES);

    for (const { name, partitions, retention } of topics) {
      for (let partition = 0; partition < partitions; partition++) {
        const process = FIRST_CLIENT + 1 + this.producers.length;
        const producer = new Producer(simulation, process, name, partition, {
          maxPauseMs: MAX_PAUSE_MS,
          maxBatch: 1,
          recordOf,
        });
        this.producers.push(producer);
        this.#records.watch(producer, retention);
      }
    }
  }

  async open(): Promise<void> {
    const { simulation, admin } = this;
    for (const { name, partitions, replicationFactor, retention, configs } of this.topics) {
      const limits = { 'retention.ms': String(retention.ms), 'retention.bytes': String(retention.bytes) };
      const created = admin.createTopic(name, { partitions, replicationFactor }, { ...limits, ...configs });
      await simulation.run(`${name} is created`, created, RECOVERY_MS);
    }

    simulation.checks.add(this.#records.check);
    for (const producer of this.producers) producer.start();
  }

  async close(): Promise<void> {
    const { simulation, admin, producers } = this;
    await this.untilWritesAreAccepted();
    await this.stopAll('writers', producers);
    for (const { name, partitions, replicationFactor } of this.topics) {
      const keeping = admin.configureTopic(name, { 'retention.ms': '-1', 'retention.bytes': '-1' });
      await simulation.run('retention ends', keeping, RECOVERY_MS);
      await allEqual(simulation, name, partitions, replicationFactor);
    }

    const reads = producers.map((_, index) => this.#readBack(index));
    await simulation.run('all replicas are read', Promise.all(reads), RECOVERY_MS);
  }

  /** Each replica must serve every acknowledged record from its log start offset on. */
  async #readBack(index: number): Promise<void> {
    const { simulation } = this;
    const { topic, partition, acknowledged } = this.producers[index]!;
    const reader = new HistoryReader(simulation, FIRST_READER + index, topic, partition);

    for (const [id, log] of logsOf(simulation, topic, partition)) {
      const records = await reader.readAll(simulation.node(id), log.logEndOffset);
      const values = new Map(records.map(({ offset, value }) => [offset, value]));
      for (const { offset, value } of acknowledged.filter(({ offset }) => offset >= log.logStartOffset))
        assert.equal(values.get(offset), value, `offset ${offset} of ${topic}-${partition} on node ${id}`);
    }
    await reader.stop();
  }
}
