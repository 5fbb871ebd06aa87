/**
 * Producers on a cluster that is restored from volume snapshots. It may lose what was acknowledged after the oldest
 * snapshot, but nothing else.
 */
import assert from 'node:assert/strict';
import { Producer } from '../clients/producer.ts';
import type { AcknowledgedRecord } from '../cluster/acknowledged-record.ts';
import { allEqual, epochsAreRight, logsOf, recordsOf } from '../cluster/validation.ts';
import { PARTITIONS, REPLICATION_FACTOR, TOPIC } from '../scenarios/scenario.ts';
import { FIRST_CLIENT, type Workload } from './workload.ts';
import { WritingWorkload } from './writing-workload.ts';

export class RestoredLedger extends WritingWorkload implements Workload {
  /** By partition. */
  #backedUp: AcknowledgedRecord[][] = [];

  async open(): Promise<void> {
    await this.createTopic(TOPIC, PARTITIONS);
    this.#startProducers(FIRST_CLIENT + 1);
  }

  onFirstSnapshot(): void {
    this.#backedUp = this.producers.map(({ acknowledged }) => [...acknowledged]);
  }

  async stopProducers(): Promise<void> {
    await this.stopAll('writers', this.producers);
  }

  async close(): Promise<void> {
    const { simulation } = this;
    this.#startProducers(FIRST_CLIENT + 11);
    await this.untilWritesAreAccepted();
    await simulation.pass(1000);
    await this.stopProducers();
    await allEqual(simulation, TOPIC, PARTITIONS, REPLICATION_FACTOR);

    for (const { partition, acknowledged } of this.producers) {
      const [first, ...others] = Array.from(logsOf(simulation, TOPIC, partition).values(), recordsOf);
      for (const other of others) assert.deepEqual(other, first, `replicas of ${TOPIC}-${partition} differ`);
      for (const { offset, value } of [...this.#backedUp[partition]!, ...acknowledged])
        assert.equal(first!.get(offset)?.value, value, `the record at offset ${offset} of ${TOPIC}-${partition}`);
      epochsAreRight(simulation, TOPIC, partition);
    }
  }

  #startProducers(firstProcess: number): void {
    for (let index = 0; index < PARTITIONS; index++) {
      this.producers[index] = new Producer(this.simulation, firstProcess + index, TOPIC, index);
      this.producers[index]!.start();
    }
  }
}
