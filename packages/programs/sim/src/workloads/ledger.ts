/**
 * One producer and one consumer per partition of a topic, and a client that commits offsets.
 */
import type { Admin } from '../clients/admin.ts';
import { Committer } from '../clients/committer.ts';
import type { PipelinedProducer } from '../clients/pipelined-producer.ts';
import { Producer } from '../clients/producer.ts';
import { Reader } from '../clients/reader.ts';
import type { Simulation } from '../cluster/simulation.ts';
import { allEqual, validate } from '../cluster/validation.ts';
import { PARTITIONS, REPLICATION_FACTOR, TOPIC } from '../scenarios/scenario.ts';
import { FIRST_CLIENT, RECOVERY_MS, type TopicConfigs, type Workload } from './workload.ts';
import { WritingWorkload } from './writing-workload.ts';

export class Ledger extends WritingWorkload implements Workload {
  readonly #readers: Reader[] = [];
  readonly #committer: Committer;

  /** `Writers` is the class from which the workload creates its producers. */
  constructor(
    simulation: Simulation,
    admin: Admin,
    configs: TopicConfigs,
    Writers: typeof Producer | typeof PipelinedProducer = Producer,
  ) {
    super(simulation, admin, configs);
    for (let i = 0; i < PARTITIONS; i++) {
      this.producers.push(new Writers(simulation, FIRST_CLIENT + 1 + i, TOPIC, i));
      this.#readers.push(new Reader(simulation, FIRST_CLIENT + 11 + i, TOPIC, i));
    }
    this.#committer = new Committer(simulation, FIRST_CLIENT + 21, TOPIC);
  }

  async open(): Promise<void> {
    await this.createTopic(TOPIC, PARTITIONS);
    for (const client of [...this.producers, ...this.#readers, this.#committer]) client.start();
  }

  async close(): Promise<void> {
    const { simulation, producers } = this;
    const readers = this.#readers;
    await this.untilWritesAreAccepted();
    await this.stopAll('writers', producers);
    await allEqual(simulation, TOPIC, PARTITIONS, REPLICATION_FACTOR);
    const isRead = (): boolean =>
      readers.every(({ seen }, i) => seen.length > producers[i]!.acknowledged.at(-1)!.offset);
    await simulation.until('consumers have read everything', isRead, RECOVERY_MS);
    await this.stopAll('readers', readers);
    await simulation.run('the committed offset is verified', this.#committer.stop(), RECOVERY_MS);
    for (const [i, producer] of producers.entries()) validate(simulation, producer, readers[i]!);
  }
}
