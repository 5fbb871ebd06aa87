/**
 * Workers of Kafka Connect copy the rows of a database to a topic, and from there to a target.
 */
import assert from 'node:assert/strict';
import type { Logger } from '@skarab/base';
import { Kafka } from '@skarab/client';
import { ConnectWorker, type WorkerOptions } from '@skarab/connect';
import type { Admin } from '../clients/admin.ts';
import type { CommittedRecord } from '../clients/committed-records.ts';
import { addressesOf, CLIENT_TIMES } from '../clients/sim-client.ts';
import type { Simulation } from '../cluster/simulation.ts';
import { Database, ROWS_PARTITIONS, ROWS_TOPIC, SOURCE_CLASS } from '../services/database.ts';
import { Fleet, urlOf } from '../services/fleet.ts';
import { RunningJobs } from '../services/running-jobs.ts';
import { SINK_CLASS, Target } from '../services/target.ts';
import { Users } from '../services/users.ts';
import type { SimProcess } from '../world/sim-process.ts';
import {
  checkCopies,
  HEARTBEAT_MS,
  readCommitted,
  SERVICE_RECOVERY_MS,
  SESSION_MS,
  type ServiceWorkload,
  untilRight,
} from './service-workload.ts';
import { RECOVERY_MS } from './workload.ts';

export interface PipelineOptions {
  readonly workers: number;
  /**
   * The source connector's `transaction.boundary`. If undefined, exactly-once is off and records arrive at least once.
   */
  readonly boundary: 'poll' | 'interval' | 'connector' | undefined;
  /** If true, the group protocol, the rebalance delay and the offsets topic are chosen at random. */
  readonly isVaried: boolean;
}

const WORKER_OPTIONS = {
  keyConverter: 'StringConverter',
  valueConverter: 'StringConverter',
  offsetPartitions: 2,
  statusPartitions: 1,
  commitIntervalMs: 300,
  commitTimeoutMs: 1000,
  stopTimeoutMs: 2000,
  restartBackoffMs: 100,
  restartBackoffMaxMs: 1000,
  heartbeatIntervalMs: HEARTBEAT_MS,
  sessionTimeoutMs: SESSION_MS,
  rebalanceTimeoutMs: 6000,
  rebalanceDelayMs: 0,
  keyTtlMs: 10_000,
  properties: {
    'consumer.isolation.level': 'read_committed',
    'consumer.heartbeat.interval.ms': String(HEARTBEAT_MS),
    'consumer.session.timeout.ms': String(SESSION_MS),
    'consumer.max.poll.interval.ms': '10000',
  },
} satisfies WorkerOptions;

export class Pipeline implements ServiceWorkload {
  readonly fleet: Fleet<ConnectWorker>;
  readonly #users: Users;
  readonly #simulation: Simulation;
  readonly #admin: Admin;
  readonly #isExactlyOnce: boolean;
  readonly #options: WorkerOptions;
  readonly #database: Database;
  readonly #target: Target;
  readonly #jobs = new RunningJobs();

  constructor(simulation: Simulation, admin: Admin, { workers, boundary, isVaried }: PipelineOptions) {
    const choose = (choices: number): number => (isVaried ? simulation.random.int(choices) : 0);
    this.#simulation = simulation;
    this.#admin = admin;
    this.#isExactlyOnce = boundary !== undefined;

    this.#options = {
      ...WORKER_OPTIONS,
      exactlyOnce: this.#isExactlyOnce ? 'enabled' : 'disabled',
      protocol: (['sessioned', 'sessioned', 'compatible', 'eager'] as const)[choose(4)]!,
      rebalanceDelayMs: choose(2) * 3000,
    };
    this.#database = new Database(simulation);
    this.#target = new Target(simulation, this.#isExactlyOnce);
    this.fleet = new Fleet(simulation, workers, (process, logger) => this.#launch(process, logger));

    this.#users = new Users(simulation, this.fleet, {
      source: {
        'connector.class': SOURCE_CLASS,
        ...(boundary !== undefined && { 'transaction.boundary': boundary }),
        ...(choose(3) === 1 && { 'offsets.storage.topic': 'own-offsets' }),
      },
      sink: { 'connector.class': SINK_CLASS, topics: ROWS_TOPIC },
    });
  }

  get acknowledged(): number {
    return this.#database.tables.reduce((sum, { confirmed }) => sum + confirmed.length, 0);
  }

  open(): Promise<void> {
    const shape = { partitions: ROWS_PARTITIONS, replicationFactor: this.#simulation.nodes.length };
    return this.#simulation.run('the topic exists', this.#admin.createTopic(ROWS_TOPIC, shape, {}), RECOVERY_MS);
  }

  async begin(): Promise<void> {
    for (const machine of this.fleet.machines) this.fleet.revive(machine);
    await this.#simulation.run('the connectors exist', this.#users.configure(2), SERVICE_RECOVERY_MS);
    this.#database.insert();
    await this.#untilTargetGrows();
  }

  async redivide(): Promise<void> {
    await this.#simulation.run('the connectors are changed', this.#users.configure(1), SERVICE_RECOVERY_MS);
    await untilRight(this.#simulation, () => this.#mismatch());
    await this.#untilTargetGrows();
  }

  meddle(): void {
    this.#users.meddle();
    if (this.#simulation.random.int(4) === 0) this.#target.crash(0);
  }

  async settle(): Promise<void> {
    await untilRight(this.#simulation, () => this.#mismatch(), HEARTBEAT_MS);
    await this.#simulation.run('the connectors are resumed', this.#users.restore(), SERVICE_RECOVERY_MS);
    await untilRight(this.#simulation, () => this.#mismatch());
  }

  crashOtherSystems(downMs: number): void {
    this.#database.crash(downMs);
    this.#target.crash(downMs);
  }

  async close(): Promise<void> {
    const simulation = this.#simulation;
    this.fleet.repair();
    await this.settle();
    this.#database.stopInserts();

    const undrained = (): string | undefined => (this.#database.isDrained ? undefined : 'rows are not confirmed');
    await untilRight(simulation, () => this.#mismatch() ?? undrained(), HEARTBEAT_MS);
    const topic = await readCommitted(simulation, ROWS_TOPIC, ROWS_PARTITIONS);
    this.#checkTopic(topic);
    const targets = this.#target.records;
    const hasEnd = (records: CommittedRecord[], partition: number): boolean =>
      records.length === 0 || targets[partition]!.some(({ offset }) => offset === records.at(-1)!.offset);
    await untilRight(simulation, () => (topic.every(hasEnd) ? this.#mismatch() : 'the target lacks the last records'));

    const textsOf = (records: CommittedRecord[]): string[] => records.map(({ offset, value }) => `${value}@${offset}`);
    for (const [partition, records] of topic.entries())
      checkCopies(
        `the target of partition ${partition}`,
        textsOf(targets[partition]!),
        textsOf(records),
        this.#isExactlyOnce,
      );
  }

  #launch(process: SimProcess, logger: Logger): Promise<ConnectWorker> {
    const { nodes, random } = this.#simulation;
    const { clock, dialer } = process;
    return ConnectWorker.start({
      ...this.#options,
      kafka: new Kafka({ ...CLIENT_TIMES, bootstrapServers: addressesOf(nodes), clock, random, dialer, logger }),
      url: urlOf(process.id),
      leaderPort: (url, request) => this.fleet.call(process, url, ({ herder }) => herder.onWorkerRequest(request)),
      plugins: [this.#database.plugin(process, this.#jobs), this.#target.plugin(process, this.#jobs)],
      clock,
      random,
      logger,
    });
  }

  #untilTargetGrows(): Promise<void> {
    const length = (): number => this.#target.records.reduce((sum, records) => sum + records.length, 0);
    const before = length();
    return untilRight(this.#simulation, () =>
      length() > before ? undefined : `no record arrives: ${this.#mismatch()}`,
    );
  }

  #mismatch(): string | undefined {
    if (!this.fleet.isCalm) return 'a worker does not start, or does not respond to a request';
    const all = this.fleet.services.flatMap(({ herder }) =>
      this.#users.names.map((name) => this.#jobs.mismatch(herder, name)),
    );
    return all.find((mismatch) => mismatch !== undefined);
  }

  #checkTopic(topic: readonly CommittedRecord[][]): void {
    for (const { id, partition, confirmed } of this.#database.tables) {
      const records = topic[partition]!.filter(({ value }) => value.startsWith(`${id}:`));
      const rows = confirmed.map((_, i) => `${id}:${i + 1}`);
      checkCopies(
        'the topic',
        records.map(({ value }) => value),
        rows,
        this.#isExactlyOnce,
      );
      const firstOffsets = new Map(records.toReversed().map(({ value, offset }) => [value, offset]));
      for (const [i, row] of rows.entries())
        assert.ok(firstOffsets.get(row)! < confirmed[i]!, `${row} was confirmed before Kafka had it`);
    }
  }
}
