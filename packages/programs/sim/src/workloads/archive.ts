/**
 * Tiered topics with very short local retention, and readers of their old offsets. There are three topics:
 *
 * - `forever` keeps all records and has transactions.
 * - `brief` keeps its records for seconds.
 * - `switched` has tiering switched on and off, and may be deleted.
 */
import assert from 'node:assert/strict';
import type { Admin } from '../clients/admin.ts';
import type { CommittedRecord } from '../clients/committed-records.ts';
import { HistoryReader } from '../clients/history-reader.ts';
import { Producer } from '../clients/producer.ts';
import { TransactionWriter } from '../clients/transaction-writer.ts';
import type { Simulation } from '../cluster/simulation.ts';
import { findViolation, Tiers } from '../cluster/tiers.ts';
import { allEqual, endOf, logsOf } from '../cluster/validation.ts';
import { FIRST_CLIENT, RECOVERY_MS, type TopicConfigs, type Workload } from './workload.ts';
import { WritingWorkload } from './writing-workload.ts';

const TIERED = {
  'remote.storage.enable': 'true',
  'internal.segment.bytes': '1200',
  'local.retention.ms': '400',
  'retention.ms': '-1',
  'cleanup.policy': 'delete',
};

/** Each topic has one partition. */
const TOPICS = {
  forever: TIERED,
  brief: { ...TIERED, 'retention.ms': '3000' },
  switched: { ...TIERED, 'remote.storage.enable': 'false', 'retention.ms': '2500' },
};

export type ArchiveTopic = keyof typeof TOPICS;

export const ARCHIVE_PROPERTIES = {
  'remote.log.storage.system.enable': 'true',
  'rsm.config.url': 'file:///unused',
  'rsm.config.request.timeout.ms': '3000',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '2',
  'rlmm.config.remote.log.metadata.consume.wait.ms': '4000',
  'remote.log.manager.task.interval.ms': '300',
  'remote.log.manager.task.retry.backoff.ms': '100',
  'log.retention.check.interval.ms': '200',
  'log.initial.task.delay.ms': '50',
  'log.segment.delete.delay.ms': '500',
  'transaction.state.log.num.partitions': '1',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000',
};

export interface ArchiveOptions {
  readonly topics: readonly ArchiveTopic[];
  readonly replicationFactor: number;
  /**
   * Whether unclean elections happen, which may lose acknowledged records. If so, the workload uses no transactions.
   */
  readonly isUnclean?: boolean;
  /** Runs just after the deletion of the topics was requested. */
  readonly duringDeletion?: () => Promise<void>;
}

export class Archive extends WritingWorkload implements Workload {
  readonly options: ArchiveOptions;
  readonly #configs: TopicConfigs;
  readonly #readers: HistoryReader[] = [];
  readonly #transactors: TransactionWriter[] = [];
  readonly #tiers: Tiers;

  constructor(simulation: Simulation, admin: Admin, configs: TopicConfigs, options: ArchiveOptions) {
    super(simulation, admin, configs);
    const { topics, isUnclean = false } = options;
    this.options = options;
    this.#configs = configs;
    // Exclude topics that may lose records: a replica may come back after its tiering was disabled, or after its
    // diverged records have expired.
    const lasting = topics.filter((topic) => topic === 'forever' || !this.#mayLose(topic));
    this.#tiers = new Tiers(simulation, lasting);
    for (const [i, topic] of topics.entries()) {
      let count = 0;
      const recordOf = () => ({ key: null, value: `${topic}-${count++}` });
      const writing = { maxPauseMs: 200, maxPadding: 100, recordOf, survivesLosses: this.#mayLose(topic) };
      this.producers.push(new Producer(simulation, FIRST_CLIENT + 1 + i, topic, 0, writing));
      this.#readers.push(new HistoryReader(simulation, FIRST_CLIENT + 11 + i, topic));
    }
    if (topics.includes('forever') && !isUnclean)
      for (const i of [21, 22]) this.#transactors.push(new TransactionWriter(simulation, FIRST_CLIENT + i, 'forever'));
  }

  async open(): Promise<void> {
    const { simulation } = this;
    for (const topic of this.options.topics) {
      await this.create(topic);
      if (!this.#mayLose(topic)) simulation.deletions.watch(topic);
    }
    simulation.checks.add(this.#tiers.check);
    for (const client of [...this.producers, ...this.#readers, ...this.#transactors]) client.start();
  }

  create(topic: ArchiveTopic): Promise<void> {
    const shape = { partitions: 1, replicationFactor: this.options.replicationFactor };
    const made = this.admin.createTopic(topic, shape, { ...TOPICS[topic], ...this.#configs });
    return this.simulation.run(`${topic} is created`, made, 2 * RECOVERY_MS);
  }

  async close(): Promise<void> {
    const { simulation, admin } = this;
    const { topics, replicationFactor, duringDeletion } = this.options;
    const keeping = { 'retention.ms': '-1', 'remote.storage.enable': 'true', 'remote.log.copy.disable': 'false' };
    const kept = topics.map((topic) => admin.configureTopic(topic, { ...keeping, 'local.retention.ms': '400' }));
    await simulation.run('retention ends', Promise.all(kept), RECOVERY_MS);
    await this.untilWritesAreAccepted();

    await this.stopAll('writers', [...this.producers, ...this.#transactors]);
    for (const topic of topics) await allEqual(simulation, topic, 1, replicationFactor);
    await this.#until(
      'everything is copied, and the bucket is in order',
      () => this.#lag() ?? findViolation(simulation),
    );
    for (const i of topics.keys()) await this.#validate(i);
    await this.stopAll('readers', this.#readers);
    simulation.checks.delete(this.#tiers.check);

    const deleted = Promise.all(topics.map((topic) => admin.deleteTopic(topic)));
    await duringDeletion?.();
    await simulation.run('the topics are deleted', deleted, RECOVERY_MS);
    const left = (): string | undefined => topics.find((topic) => logsOf(simulation, topic, 0).size > 0);
    await this.#until('the bucket is empty', () => left() ?? findViolation(simulation));
  }

  #mayLose(topic: ArchiveTopic): boolean {
    return topic === 'switched' || this.options.isUnclean === true;
  }

  /**
   * Returns a description of a replica that still has records on its local disk, or undefined if there is no such
   * replica.
   */
  #lag(): string | undefined {
    for (const topic of this.options.topics)
      for (const [id, log] of logsOf(this.simulation, topic, 0))
        if (log.localStartOffset < log.logEndOffset)
          return `${log} on node ${id} is local from ${log.localStartOffset}`;
    return undefined;
  }

  async #until(what: string, problemOf: () => string | undefined): Promise<void> {
    for (let waitedMs = 0; problemOf() !== undefined; waitedMs += 200) {
      assert.ok(waitedMs < RECOVERY_MS, `timeout: ${what}: ${problemOf()}`);
      await this.simulation.pass(200);
    }
  }

  /** Reads a topic from each replica. All its records are remote by now. */
  async #validate(index: number): Promise<void> {
    const { simulation } = this;
    const topic = this.options.topics[index]!;
    const reader = this.#readers[index]!;
    const logs = [...logsOf(simulation, topic, 0)];
    const reading = logs.map(([id]) => reader.readAll(simulation.node(id), endOf(simulation, topic, 0)));
    const copies = await simulation.run(`all replicas of ${topic} are read`, Promise.all(reading), RECOVERY_MS);
    const startOffset = Math.max(...logs.map(([, log]) => log.logStartOffset));
    const [records = [], ...others] = copies.map((copy) => copy.filter(({ offset }) => offset >= startOffset));
    for (const other of others) assert.deepEqual(other, records, `the replicas of ${topic} differ`);
    if (topic === 'forever') assert.equal(startOffset, 0, 'the log start offset of forever');
    assert.ok(records.length === 0 || reader.remoteReads > 0, `nothing of ${topic} was read from remote storage`);
    checkOrder(records);
    if (!this.#mayLose(topic)) this.#checkAcknowledged(index, records, startOffset);
  }

  #checkAcknowledged(index: number, records: readonly CommittedRecord[], startOffset: number): void {
    const { topic, acknowledged } = this.producers[index]!;
    const values = new Map(records.map(({ offset, value }) => [offset, value]));
    for (const record of acknowledged) {
      if (record.offset < startOffset) this.simulation.deletions.explain(topic, record);
      else assert.equal(values.get(record.offset), record.value, `offset ${record.offset} of ${topic}`);
    }
    const found = new Set(values.values());
    for (const value of topic === 'forever' ? this.#transactors.flatMap(({ committed }) => committed) : [])
      assert.ok(found.has(value), `${value} was committed, but is missing`);
  }
}

/** Checks that the sequence numbers of each writer rise, which proves that no record is there twice. */
function checkOrder(records: readonly CommittedRecord[]): void {
  const last = new Map<string, number>();
  for (const { offset, value } of records) {
    const [writer = '', number] = value.split('-');
    assert.ok(Number(number) > (last.get(writer) ?? -1), `${value} at offset ${offset} is repeated or out of order`);
    last.set(writer, Number(number));
  }
}
