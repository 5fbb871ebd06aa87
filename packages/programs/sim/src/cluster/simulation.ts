/**
 * Simulates a cluster, its clients, the network and the disks on a virtual clock. One seed determines the whole run.
 *
 * Each step runs the next timer, waits until all promises have settled, and then checks the invariants.
 */
import { type LogFields, type Logger, type Random, randomUuid, seededRandom, silentLogger } from '@skarab/base';
import { loadTiering } from '@skarab/broker/testing';
import { portOf, SimNetwork } from '../world/network.ts';
import { SimBucket } from '../world/sim-bucket.ts';
import { Trace } from '../world/trace.ts';
import { VirtualClock } from '../world/virtual-clock.ts';
import { Deletions } from './deletions.ts';
import { Invariants } from './invariants.ts';
import { SimNode } from './sim-node.ts';

export interface SimulationOptions {
  readonly seed: number;
  readonly nodes: number;
  /** Number of initial voters, starting with the first node. Default: all nodes. */
  readonly voters?: number;
  /** Number of nodes of a second cluster on the same network. Default: there is none. */
  readonly remoteNodes?: number;
  readonly properties?: Readonly<Record<string, string>>;
  /** Number of racks, over which the nodes are spread. Default: the nodes have no rack. */
  readonly racks?: number | undefined;
  /** Feature levels; default: the latest ones. */
  readonly features?: Readonly<Record<string, number>>;
  /**
   * Simulates long event loop iterations, in which further events sometimes run before the callbacks that were
   * scheduled with `soon`.
   */
  readonly hasLongTurns?: boolean;
  /**
   * If set, the nodes have host names and get a new address at each restart. DNS keeps returning the old address for
   * this long. By default, addresses are fixed.
   */
  readonly dnsCacheMs?: number;
  /** Prints the logs of the nodes. */
  readonly isVerbose?: boolean;
}

const FIRST_REMOTE_NODE = 11;
const START_MS = 1_700_000_000_000;
/** The probability that a long event loop iteration includes one more event. */
const LONG_TURN_SHARE = 0.2;

const PROPERTIES: Readonly<Record<string, string>> = {
  // Turn the log cleaner off, because it uses threads, which are not deterministic.
  'log.cleaner.enable': 'false',
  'broker.heartbeat.interval.ms': '500',
  'broker.session.timeout.ms': '3000',
  'replica.lag.time.max.ms': '3000',
  'replica.fetch.max.bytes': '1500',
  'replica.socket.timeout.ms': '3000',
  'controller.socket.timeout.ms': '3000',
  'request.timeout.ms': '3000',
  'replica.fetch.backoff.ms': '100',
  'default.replication.factor': '3',
  'min.insync.replicas': '2',
  'offsets.topic.num.partitions': '1',
  'log.flush.interval.ms': '700',
};

export class Simulation {
  readonly seed: number;
  readonly clock = new VirtualClock(START_MS);
  readonly trace = new Trace();
  readonly random: Random;
  readonly network: SimNetwork;
  /** The store of tiered storage. */
  readonly bucket: SimBucket;
  readonly nodes: readonly SimNode[];
  /** The nodes of the second cluster. */
  readonly remoteNodes: readonly SimNode[];
  readonly allNodes: readonly SimNode[];
  readonly logger: Logger;
  readonly invariants: Invariants;
  readonly deletions: Deletions;
  /** The invariants of a workload, which are also checked after every event. */
  readonly checks = new Set<() => void>();
  /** Errors of failed nodes. They are violations unless `mayFail` is set. */
  readonly failures: { readonly node: number; readonly error: unknown }[] = [];
  /** Set by scenarios in which disk errors stop nodes. */
  mayFail = false;
  readonly #violations: unknown[] = [];
  readonly #remoteInvariants: Invariants;
  readonly #turns: Random;
  readonly #longTurnShare: number;

  /** Formats all disks and starts all nodes. */
  static async start(options: SimulationOptions): Promise<Simulation> {
    if (options.properties?.['remote.log.storage.system.enable'] === 'true') await loadTiering();
    const simulation = new Simulation(options);
    for (const node of simulation.allNodes) await node.format();
    for (const node of simulation.allNodes) node.start();
    await simulation.until(
      'all nodes are running',
      () => simulation.allNodes.every(({ isServing }) => isServing),
      30_000,
    );
    return simulation;
  }

  private constructor(options: SimulationOptions) {
    const { seed, nodes, voters = nodes, remoteNodes = 0, isVerbose = false } = options;
    this.seed = seed;
    this.#turns = seededRandom(seed + 3);
    this.#longTurnShare = options.hasLongTurns === true ? LONG_TURN_SHARE : 0;
    this.random = seededRandom(seed);
    this.network = new SimNetwork(this.clock, seededRandom(seed + 1), this.trace, options.dnsCacheMs);
    this.bucket = new SimBucket(seededRandom(seed + 4));
    this.logger = isVerbose ? consoleLogger(() => this.clock.monotonicMs()) : silentLogger;
    this.nodes = this.#cluster(options, 1, nodes, voters);
    this.remoteNodes = this.#cluster(options, FIRST_REMOTE_NODE, remoteNodes, remoteNodes);
    this.allNodes = [...this.nodes, ...this.remoteNodes];
    this.#remoteInvariants = new Invariants(this.remoteNodes, this.network);
    this.invariants = new Invariants(this.nodes, this.network);
    this.deletions = new Deletions(this.nodes, () => this.clock.nowMs());
  }

  /** @throws RangeError for an unknown ID. */
  node(id: number): SimNode {
    const node = this.nodes[id - 1];
    if (node === undefined) throw new RangeError(`unknown node ${id}`);
    return node;
  }

  /** The node that considers itself the active controller. */
  get activeController(): SimNode | undefined {
    return this.nodes.find(({ id, kafka }) => kafka?.metadata?.leader.leaderId === id);
  }

  /** Reports a violation, which ends the run. */
  violation(error: unknown): void {
    this.#violations.push(error);
  }

  /**
   * Runs the next timer, and checks the invariants. With `hasLongTurns`, it may run several timers.
   *
   * @throws Error if there is a violation.
   */
  async step(): Promise<void> {
    this.clock.runNext();
    while (this.#longTurnShare > 0 && this.#turns.next() < this.#longTurnShare) {
      await settled();
      this.clock.runNext();
    }
    await this.#drain();
    this.invariants.check();
    this.#remoteInvariants.check();
    this.deletions.observe();
    for (const check of this.checks) check();
    if (this.#violations.length > 0) throw this.#violations[0];
  }

  async pass(durationMs: number): Promise<void> {
    const endMs = this.clock.monotonicMs() + durationMs;
    this.clock.after(durationMs, () => {});
    await this.#drain();
    while (this.clock.monotonicMs() < endMs) await this.step();
  }

  /**
   * Lets time pass until a condition is true.
   *
   * @throws Error after `limitMs`.
   */
  async until(what: string, condition: () => boolean, limitMs: number): Promise<void> {
    const endMs = this.clock.monotonicMs() + limitMs;
    await this.#drain();
    while (!condition()) {
      await this.step();
      if (this.clock.monotonicMs() > endMs) throw new Error(`timeout after ${limitMs} ms: ${what}`);
    }
  }

  /**
   * Lets time pass until `work` has settled.
   *
   * @throws the error of `work` if it rejects.
   * @throws Error if `work` has not settled after `limitMs`.
   */
  async run<T>(what: string, work: Promise<T>, limitMs: number): Promise<T> {
    let outcome: { readonly value: T } | { readonly error: unknown } | undefined;
    work.then(
      (value) => {
        outcome = { value };
      },
      (error: unknown) => {
        outcome = { error };
      },
    );
    await this.until(what, () => outcome !== undefined, limitMs);
    if ('error' in outcome!) throw outcome.error;
    return outcome!.value;
  }

  /** Kills all processes. */
  close(): void {
    for (const node of this.allNodes) node.kill();
  }

  #cluster(options: SimulationOptions, firstId: number, size: number, voters: number): SimNode[] {
    const { seed, racks = 0, properties = {}, features = {} } = options;
    const ids = seededRandom(seed + 1 + firstId);
    const clusterId = randomUuid(ids.bytes);
    const controllers = Array.from({ length: voters }, (_, i) => ({
      id: firstId + i,
      directoryId: randomUuid(ids.bytes),
      host: this.network.dns.hostOf(firstId + i),
      port: portOf(firstId + i, 1),
    }));

    return Array.from(
      { length: size },
      (_, i) =>
        new SimNode({
          id: firstId + i,
          clusterId,
          controllers,
          properties: { ...PROPERTIES, ...(racks > 0 && { 'broker.rack': `rack-${i % racks}` }), ...properties },
          features,
          network: this.network,
          bucket: this.bucket,
          seed,
          logger: this.logger,
          onFailure: (node, error) => this.#onFailure(node.id, error),
        }),
    );
  }

  /** Waits until all promises have settled and the callbacks of `soon` have run. */
  async #drain(): Promise<void> {
    await settled();
    while (this.clock.hasSoon) {
      this.clock.runSoon();
      await settled();
    }
  }

  #onFailure(node: number, error: unknown): void {
    this.failures.push({ node, error });
    if (!this.mayFail) this.violation(new Error(`node ${node} failed: ${error}`, { cause: error }));
  }
}

/** Resolves once all pending promise callbacks have run. */
function settled(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

const withErrors = (_name: string, value: unknown): unknown => (value instanceof Error ? String(value) : value);

/** Prints log lines with the time of the simulation. */
function consoleLogger(nowMs: () => number, context: LogFields = {}): Logger {
  const say =
    (level: string) =>
    (fields: LogFields, message: string): void =>
      console.error(nowMs().toFixed(0), level, message, JSON.stringify({ ...context, ...fields }, withErrors));
  return {
    debug: say('debug'),
    info: say('info'),
    warn: say('warn'),
    error: say('error'),
    child: (fields) => consoleLogger(nowMs, { ...context, ...fields }),
  };
}
