/**
 * Replicators copy a topic and the offsets of a group from the second cluster into the first one.
 */
import type { Logger } from '@skarab/base';
import { ConnectError, type Herder } from '@skarab/connect';
// Load this module in advance. The connectors would load it when they first run, which takes real time in the middle of
// a simulation.
import '@skarab/connect-mirror/tasks';
import type { Properties } from '@skarab/connector';
import { Replicator } from '@skarab/replicator';
import type { CommittedRecord } from '../clients/committed-records.ts';
import { addressesOf, CLIENT_TIMES } from '../clients/sim-client.ts';
import type { Simulation } from '../cluster/simulation.ts';
import { Fleet, urlOf } from '../services/fleet.ts';
import { EVENTS_TOPIC, SourceApplications } from '../services/source-applications.ts';
import { Translations } from '../services/translations.ts';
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

export interface ReplicationOptions {
  readonly processes: number;
  readonly isExactlyOnce: boolean;
  /**
   * If true, three things are chosen at random: which cluster stores the offset runs, whether batches are merged, and
   * whether there are heartbeats.
   */
  readonly isVaried: boolean;
  /** The longest pause of a producer. Default: 400. */
  readonly maxPauseMs?: number;
  /** Additional properties for the replicator's configuration file. */
  readonly properties?: Properties;
}

const FLOW = { source: 'A', target: 'B' };
export const COPY = `A.${EVENTS_TOPIC}`;
const CONNECTORS = ['MirrorSourceConnector', 'MirrorCheckpointConnector'];
const MAX_PARTITIONS = 4;
/** How long a replicator may take to discover a new partition and start handling it. */
const DISCOVERY_MS = 1500;

export const REPLICATION_FILE = {
  clusters: 'A, B',
  'A->B.enabled': 'true',
  'tasks.max': '2',
  'emit.heartbeats.enabled': 'false',
  'sync.topic.acls.enabled': 'false',
  'sync.group.offsets.enabled': 'true',
  'refresh.topics.interval.seconds': '1',
  'refresh.groups.interval.seconds': '1',
  'emit.checkpoints.interval.seconds': '1',
  'sync.group.offsets.interval.seconds': '1',
  'offset.storage.partitions': '1',
  'status.storage.partitions': '1',
  'task.shutdown.graceful.timeout.ms': '3000',
  'task.restart.backoff.ms': '100',
  'task.restart.backoff.max.ms': '1000',
  'A.consumer.isolation.level': 'read_committed',
  'B.offset.flush.interval.ms': '500',
  'B.heartbeat.interval.ms': String(HEARTBEAT_MS),
  'B.session.timeout.ms': String(SESSION_MS),
  'B.rebalance.timeout.ms': '6000',
  'B.scheduled.rebalance.max.delay.ms': '0',
};

export class Replication implements ServiceWorkload {
  readonly fleet: Fleet<Replicator>;
  readonly applications: SourceApplications;
  acknowledged = 0;
  readonly #simulation: Simulation;
  readonly #isExactlyOnce: boolean;
  readonly #file: Properties;
  readonly #translations: Translations;
  #growing: Promise<void> = Promise.resolve();

  constructor(
    simulation: Simulation,
    { processes, isExactlyOnce, isVaried, properties, maxPauseMs = 400 }: ReplicationOptions,
  ) {
    const varies = (): boolean => isVaried && simulation.random.int(2) === 0;
    this.#simulation = simulation;
    this.#isExactlyOnce = isExactlyOnce;

    this.#file = {
      ...REPLICATION_FILE,
      'A.bootstrap.servers': addressesOf(simulation.remoteNodes).join(),
      'B.bootstrap.servers': addressesOf(simulation.nodes).join(),
      'B.exactly.once.source.support': isExactlyOnce ? 'enabled' : 'disabled',
      ...(varies() && { 'offset-syncs.topic.location': 'target' }),
      ...(varies() && { 'batch.merge.bytes': '0' }),
      ...(varies() && { 'A->B.emit.heartbeats.enabled': 'true' }),
      ...properties,
    };

    this.fleet = new Fleet(simulation, processes, (process, logger) => this.#launch(process, logger));
    this.applications = new SourceApplications(simulation, maxPauseMs);
    this.#translations = new Translations(simulation, this.applications, this.fleet);
  }

  async open(): Promise<void> {
    await this.#simulation.run('the topic exists', this.applications.start(2), RECOVERY_MS);
    this.#translations.start();
  }

  async begin(): Promise<void> {
    for (const machine of this.fleet.machines) this.fleet.revive(machine);
    await this.#untilCopied();
  }

  async redivide(): Promise<void> {
    await this.#simulation.run('the topic has grown', this.applications.grow(3), SERVICE_RECOVERY_MS);
    await this.#untilCopied();
    const { latest } = this.#translations;
    await untilRight(this.#simulation, () => (latest.size > 0 ? undefined : 'no offset is translated'));
  }

  /** Sometimes adds a partition, which gives the source connector new tasks. */
  meddle(): void {
    if (this.#simulation.random.int(5) > 0) return;
    const { applications } = this;
    this.#growing = this.#growing.then(() => applications.grow(Math.min(applications.partitions + 1, MAX_PARTITIONS)));
  }

  async settle(): Promise<void> {
    await this.#simulation.run('the topic has grown', this.#growing, SERVICE_RECOVERY_MS);
    await untilRight(this.#simulation, () => this.#mismatch(), DISCOVERY_MS);
  }

  crashOtherSystems(downMs: number): void {
    const { remoteNodes, random, clock } = this.#simulation;
    const node = remoteNodes[random.int(remoteNodes.length)]!;
    node.kill();
    clock.after(downMs, () => node.start());
  }

  async close(): Promise<void> {
    const simulation = this.#simulation;
    this.fleet.repair();
    await this.settle();
    await this.#untilCopied();
    await simulation.run('the applications have stopped', this.applications.stop(), SERVICE_RECOVERY_MS);
    const { partitions } = this.applications;
    const sources = await readCommitted(simulation, EVENTS_TOPIC, partitions, simulation.remoteNodes);
    const copies = await this.#readCopies(sources);
    const valuesOf = (records: CommittedRecord[]): string[] => records.map(({ value }) => value);
    for (const [partition, records] of sources.entries())
      checkCopies(`${COPY}-${partition}`, valuesOf(copies[partition]!), valuesOf(records), this.#isExactlyOnce);
    await untilRight(simulation, () => this.#mismatch() ?? this.#untranslated(sources, copies));
    this.#translations.check(sources, copies);
    this.acknowledged = sources.flat().length;
  }

  #launch(process: SimProcess, logger: Logger): Promise<Replicator> {
    const { random } = this.#simulation;
    const { clock, dialer, id } = process;
    return Replicator.start({
      properties: this.#file,
      clients: { ...CLIENT_TIMES, dialer },
      peers: {
        url: urlOf(id),
        leaderPortOf: (flow) => (url, request) =>
          this.fleet.call(process, url, (leader) => leader.herderOf(flow)!.onWorkerRequest(request)),
      },
      clock,
      random,
      logger,
    });
  }

  /** Waits until each partition of the copy has grown. */
  #untilCopied(): Promise<void> {
    const { invariants } = this.#simulation;
    const ends = (): number[] =>
      this.applications.positions.map((_, partition) => invariants.highWatermarkOf(COPY, partition));
    const before = ends();
    return untilRight(this.#simulation, () =>
      ends().every((end, partition) => end > (before[partition] ?? 0))
        ? undefined
        : `nothing is copied: ${this.#mismatch()}`,
    );
  }

  /** Returns the copied records once they include the last source records, or after the recovery timeout. */
  async #readCopies(sources: readonly CommittedRecord[][]): Promise<CommittedRecord[][]> {
    const simulation = this.#simulation;
    const endMs = simulation.clock.monotonicMs() + RECOVERY_MS;
    for (; ; await simulation.pass(HEARTBEAT_MS)) {
      const copies = await readCommitted(simulation, COPY, sources.length);
      const isComplete = sources.every((records, partition) => lastCopyOf(records, copies[partition]!) !== undefined);
      if (isComplete || simulation.clock.monotonicMs() > endMs) return copies;
    }
  }

  /**
   * Returns a description of a wrongly translated offset, or undefined if all offsets are right. The last records were
   * copied without a fault, so their translation must be exact.
   */
  #untranslated(sources: readonly CommittedRecord[][], copies: readonly CommittedRecord[][]): string | undefined {
    const { latest } = this.#translations;
    const ends = sources.map((records, partition) => lastCopyOf(records, copies[partition]!)!.offset + 1);
    const partition = ends.findIndex((end, i) => (latest.get(i) ?? -1) < end);
    return partition < 0
      ? undefined
      : `the group has read all of partition ${partition}, but is at ${latest.get(partition)} of ${ends[partition]}`;
  }

  #mismatch(): string | undefined {
    if (!this.fleet.isCalm) return 'a replicator does not start, or does not respond to a request';
    const views = this.fleet.services.map((replicator) =>
      CONNECTORS.map((name) => statesOf(replicator.herderOf(FLOW)!, name)).join('; '),
    );
    const isRight = views.every((view) => view === views[0] && !view.includes('not running'));
    return isRight ? undefined : `the replicators show ${views.join(' and ')}`;
  }
}

const lastCopyOf = (
  records: readonly CommittedRecord[],
  copies: readonly CommittedRecord[],
): CommittedRecord | undefined => copies.find(({ value }) => value === records.at(-1)!.value);

function statesOf(herder: Herder, name: string): string {
  try {
    const { connector, tasks } = herder.status(name);
    const isComplete = tasks.length > 0 && tasks.length === herder.info(name).tasks.length;
    const isRunning = isComplete && [connector, ...tasks].every(({ state }) => state === 'RUNNING');
    return `${name} ${isRunning ? 'running' : 'not running'}: ${JSON.stringify([connector, ...tasks])}`;
  } catch (error) {
    if (error instanceof ConnectError) return `${name} not running: ${error.message}`;
    throw error;
  }
}
