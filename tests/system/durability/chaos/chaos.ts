/**
 * Kills, pauses and restarts the nodes of a cluster while clients produce. In the end, every acknowledged record must
 * be in the log once, at its offset and in order, and all replicas must be identical.
 *
 * The seed determines the faults, their victims and the records, but not the timing, so that a run is not exactly
 * reproducible.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { seededRandom } from '@skarab/base';
import { ClusterWatch } from '../../../harness/cluster/cluster-watch.ts';
import { ProcessCluster } from '../../../harness/cluster/process-cluster.ts';
import { differingReplicas } from '../../../harness/cluster/replicas.ts';
import { until } from '../../../harness/eventually.ts';
import type { Distribution } from '../../../harness/raw-client/brokers.ts';
import { RawClient } from '../../../harness/raw-client/raw-client.ts';
import type { PartitionAccount } from './account.ts';
import { ClientLoad, type LoadReport } from './client-load.ts';
import { drawFault, type FaultKind, type FaultScene, inflict, victimsOf } from './faults.ts';
import { auditRetained } from './retained.ts';
import type { Shape } from './shape.ts';
import { Violation } from './violation.ts';
import { isWorldFault } from './world-faults.ts';
import type { Client } from './writer.ts';

export interface ChaosOptions {
  readonly distribution: Distribution;
  readonly nodes: number;
  /** As in `ClusterPlan`. Only the clients of raw-client.ts can use TLS. */
  readonly hasThreads?: boolean;
  /**
   * A configuration from `drawShape`. It replaces `hasThreads` and `partitions`, and adds the faults of
   * world-faults.ts.
   */
  readonly shape?: Shape | undefined;
  readonly clients: readonly Client[];
  /** Number of partitions per client. */
  readonly partitions: number;
  readonly durationMs: number;
  readonly seed: number;
  readonly maxPauseMs: number;
  /** Ends the run with a clean restart of each node, one after the other. */
  readonly rolling: boolean;
  readonly properties?: Readonly<Record<string, string>>;
  /** Faults that happen first and in this order, however long they take. */
  readonly firstFaults?: readonly FaultKind[];
  /** Further configurations of the topic. */
  readonly configs?: Readonly<Record<string, string>>;
  /**
   * Runs the last checks, and must call `audit`, which reads all records.
   *
   * @throws Error with a violation.
   */
  readonly aroundAudit?: (cluster: ProcessCluster, audit: () => Promise<void>) => Promise<void>;
  readonly say: (line: string) => void;
}

/** A fault and its effect on the clients. */
export interface FaultReport {
  readonly kind: string;
  readonly victims: readonly number[];
  /** By client, the longest time without an acknowledgement in any of its partitions. */
  readonly gapMs: Readonly<Record<string, number>>;
  /** False if the cluster had not recovered from the previous fault. */
  readonly isSole: boolean;
}

export interface ChaosReport {
  readonly seed: number;
  readonly nodes: number;
  readonly durationMs: number;
  readonly loads: readonly LoadReport[];
  readonly faults: readonly FaultReport[];
  /** Number of retried errors, by description. */
  readonly errors: Readonly<Record<string, number>>;
  /** Lost, duplicated or reordered records, differing replicas, and timeouts. Empty if the run succeeded. */
  readonly violations: readonly string[];
}

export const TOPIC = 'chaos';
const RECOVERY_MS = 90_000;
const CONFIGS = { 'min.insync.replicas': '2', 'segment.bytes': '1048576' };

/** @throws Error if a node cannot be started. */
export async function runChaos(given: ChaosOptions): Promise<ChaosReport> {
  const { distribution, nodes, shape, properties = {} } = given;
  const options = { ...given, ...(shape && { hasThreads: shape.hasThreads, partitions: shape.partitions }) };
  const plans = Array.from({ length: nodes }, (_, i) => ({
    id: i + 1,
    roles: 'broker,controller' as const,
    distribution,
    ...(shape && { hasSecondNode: shape.hasSecondNodes, properties: shape.propertiesOf(i + 1) }),
  }));
  await using cluster = await ProcessCluster.start({ nodes: plans, hasThreads: options.hasThreads, properties });
  return await new ChaosRun(options, cluster).run();
}

class ChaosRun {
  readonly #options: ChaosOptions;
  readonly #cluster: ProcessCluster;
  readonly #watch: ClusterWatch;
  readonly #loads: readonly ClientLoad[];
  readonly #stopped = new AbortController();
  readonly #abandoned = new AbortController();
  readonly #faults: FaultReport[] = [];
  readonly #errors = new Map<string, number>();
  readonly #violations: string[] = [];
  readonly #scene: FaultScene;
  readonly #startedMs = performance.now();

  constructor(options: ChaosOptions, cluster: ProcessCluster) {
    this.#options = options;
    this.#cluster = cluster;
    this.#watch = new ClusterWatch(TOPIC, cluster.brokerPorts);
    this.#loads = options.clients.map((client, i) => {
      const first = i * options.partitions;
      return new ClientLoad(
        client,
        TOPIC,
        Array.from({ length: options.partitions }, (_, j) => first + j),
      );
    });
    const random = seededRandom(options.seed);
    this.#scene = { cluster, watch: this.#watch, shape: options.shape, random, maxPauseMs: options.maxPauseMs };
  }

  async run(): Promise<ChaosReport> {
    const { nodes, durationMs, rolling, shape, configs } = this.#options;
    await this.#watch.createTopic(this.#partitions, Math.min(3, nodes), { ...CONFIGS, ...shape?.configs, ...configs });
    await this.#untilInSync();

    const writing = this.#loads.map((load) => this.#write(load));
    await this.#until('every client to produce', async () => this.#loads.every(({ hasStarted }) => hasStarted));
    await sleep(1000);
    const endMs = performance.now() + durationMs;
    for (const kind of this.#options.firstFaults ?? []) await this.#oneFault(kind);
    while (performance.now() < endMs && this.#violations.length === 0) await this.#oneFault();
    await this.#untilInSync();
    if (rolling && this.#violations.length === 0) await this.#rollingRestart();
    this.#stopped.abort();

    const timer = setTimeout(() => {
      this.#violate(new Violation('pending records were not acknowledged in time after the last fault'));
      this.#abandoned.abort();
    }, RECOVERY_MS);
    await Promise.all(writing);
    clearTimeout(timer);
    await this.#verify();
    return this.#report();
  }

  get #partitions(): number {
    return this.#options.clients.length * this.#options.partitions;
  }

  async #write(load: ClientLoad): Promise<void> {
    try {
      await load.write({
        topic: TOPIC,
        bootstrapServers: this.#cluster.bootstrapServers,
        watch: this.#watch,
        seed: this.#options.seed,
        stopped: this.#stopped.signal,
        abandoned: this.#abandoned.signal,
        onError: (what) => this.#errors.set(what, (this.#errors.get(what) ?? 0) + 1),
      });
    } catch (error) {
      this.#violate(error);
    }
  }

  #seconds(): string {
    return ((performance.now() - this.#startedMs) / 1000).toFixed(1).padStart(6);
  }

  async #oneFault(wanted?: FaultKind): Promise<void> {
    const { random } = this.#scene;
    const kind = wanted ?? drawFault(this.#scene);
    // A disk may take records with it, so all other replicas must have them.
    if (isWorldFault(kind)) await this.#untilInSync();
    const isSole = await this.#watch.isInSync();
    const victims = await victimsOf(kind, this.#scene);
    if (victims.length === 0) return;

    await this.#measured(
      kind,
      victims.map(({ id }) => id),
      isSole,
      async () => {
        await inflict(kind, victims, this.#scene);
        // Usually waits until the cluster has recovered before the next fault.
        if (random.int(4) > 0) await this.#untilInSync();
        await sleep(random.int(1000));
      },
    );
  }

  /** Restarts each node cleanly, after the previous one is in sync again. */
  async #rollingRestart(): Promise<void> {
    for (const node of this.#cluster.nodes) {
      await this.#measured('rolling restart', [node.id], true, async () => {
        await node.stop();
        await node.start();
        await this.#untilInSync();
        await sleep(500);
      });
    }
  }

  async #measured(kind: string, victims: number[], isSole: boolean, action: () => Promise<void>): Promise<void> {
    const at = this.#seconds();
    const atMs = performance.now();
    for (const { gaps } of this.#loads) gaps.mark(atMs);
    await action();
    const longest = this.#loads.map(({ name, gaps }) => ({ name, ...gaps.longest(performance.now()) }));
    const gapMs = Object.fromEntries(longest.map(({ name, ms }) => [name, Math.round(ms)]));
    this.#faults.push({ kind, victims, gapMs, isSole });
    const waits = longest.map(
      ({ name, ms, partition, sinceMs }) =>
        `${name} waited ${Math.round(ms)} ms for partition ${partition}, starting ${Math.round(sinceMs - atMs)} ms after the fault`,
    );
    this.#options.say(
      `${at} s  ${kind} (${victims.join(', ')})${isSole ? '' : ', before the cluster had recovered'}: ${waits.join('; ')}`,
    );
  }

  #untilInSync(): Promise<void> {
    return this.#until('all replicas to be in sync', () => this.#watch.isInSync());
  }

  /** Waits for a condition. A timeout is a violation; returns immediately if there already is one. */
  async #until(what: string, condition: () => Promise<boolean>): Promise<void> {
    await until(() => this.#violations.length > 0 || condition(), {
      what: () => `${what}: ${JSON.stringify([...this.#watch.partitions])}`,
      timeoutMs: RECOVERY_MS,
    }).catch((error: unknown) => this.#violate(error));
  }

  async #verify(): Promise<void> {
    const { aroundAudit = (_, audit) => audit() } = this.#options;
    await aroundAudit(this.#cluster, () => this.#auditAll()).catch((error: unknown) => this.#violate(error));
    await Promise.all(this.#cluster.nodes.map((node) => node.stop()));
    const { shape } = this.#options;
    // Each replica deletes its own segments.
    if (shape?.deletesSegments === true) return;
    const dataDirs = this.#cluster.brokers.flatMap(({ id, dataDir }) => shape?.logDirsOf(id) ?? dataDir);
    this.#violations.push(...differingReplicas(dataDirs, TOPIC, this.#partitions));
  }

  async #auditAll(): Promise<void> {
    await this.#watch.refresh();
    for (const { name, accounts } of this.#loads) {
      for (const account of accounts.values()) await this.#audit(name, account);
    }
    await this.#untilInSync();
  }

  async #audit(name: string, account: PartitionAccount): Promise<void> {
    let client: RawClient | undefined;
    try {
      client = await RawClient.connect(this.#watch.leaderPort(account.partition) ?? 0);
      await auditRetained(client, account, this.#options.shape?.retentionBytes);
    } catch (error) {
      this.#violate(new Violation(`${name}: ${(error as Error).message}`));
    } finally {
      client?.close();
    }
  }

  #violate(error: unknown): void {
    this.#violations.push(error instanceof Violation ? error.message : String(error));
    this.#options.say(`VIOLATION: ${this.#violations.at(-1)}`);
  }

  #report(): ChaosReport {
    return {
      seed: this.#options.seed,
      nodes: this.#options.nodes,
      durationMs: Math.round(performance.now() - this.#startedMs),
      loads: this.#loads.map((load) => load.report()),
      faults: this.#faults,
      errors: Object.fromEntries(this.#errors),
      violations: this.#violations,
    };
  }
}
