/** The rebalancer as a library. The `skarab rebalance` command, the REST service and the operator are built on it. */

import {
  type Clock,
  ConcurrencyLimit,
  KafkaError,
  type Logger,
  type Random,
  randomHexUuid,
  silentLogger,
  sleep,
  systemClock,
  systemRandom,
  withinCpuTime,
} from '@skarab/base';
import { type JavaPattern, PatternLimitError } from '@skarab/base/java-regex';
import type { Kafka } from '@skarab/client';
import { AdminCluster } from '@skarab/client/admin';
import { type OptionsOf, resolveSettings, type SettingsOf } from '@skarab/config/settings';
import { type Capacities, warnOfUnusedCapacities } from '../core/cluster/capacities.ts';
import { withKnownRacks } from '../core/cluster/racks.ts';
import { deriveRates } from '../core/cluster/rates.ts';
import type { ClusterSnapshot } from '../core/cluster/snapshot.ts';
import type { Origin } from '../core/execution/status.ts';
import { type Adjustment, executionSettings } from '../core/execution-settings.ts';
import { goalSettings } from '../core/goal-settings.ts';
import { resolveGoalName, type TopicMatcher } from '../core/goals/catalogue.ts';
import type { Proposal } from '../core/proposal/proposal.ts';
import { type ProposalInputs, propose } from '../core/proposal/propose.ts';
import { NONE_REMEMBERED } from '../core/proposal/remembered-brokers.ts';
import type { RebalanceRequest } from '../core/proposal/request.ts';
import { invalidRequest, RebalanceError } from '../core/rebalance-error.ts';
import { compilePattern } from '../core/setting-types.ts';
import { explainMissingAcls } from './acls.ts';
import { finishInSlices, type HostContext } from './context.ts';
import { Executions, type RunningExecution } from './executions.ts';
import { loadSettings } from './load-settings.ts';
import { readCluster } from './read-cluster.ts';

/**
 * All settings of the rebalancer library. The settings of the REST service and of anomaly detection are not included.
 */
export const engineSettings = { ...goalSettings, ...executionSettings, ...loadSettings };

export interface RebalancerOptions {
  readonly kafka: Kafka;
  readonly settings?: OptionsOf<typeof engineSettings> | undefined;
  /** The result of `readCapacityFile`. */
  readonly capacities?: Capacities | undefined;
  readonly logger?: Logger | undefined;
  readonly onLeaseWait?: HostContext['onLeaseWait'];
  readonly clock?: Clock | undefined;
  readonly random?: Random | undefined;
}

export interface ExecuteOptions {
  readonly origin: Origin;
  /** The execution ID. Default: a random UUID. */
  readonly id?: string | undefined;
  /** Settings that apply only to this execution. */
  readonly settings?: OptionsOf<typeof executionSettings> | undefined;
}

const CALL_TIMEOUT_MS = 15_000;
/**
 * The timeout of one request. It is shorter than `CALL_TIMEOUT_MS`, so that a call has time to try another broker if
 * one does not respond.
 */
const REQUEST_TIMEOUT_MS = 5000;
const MAX_WAITING = 32;
/**
 * The CPU time limit for matching one regular expression against all topics. A client's pattern could otherwise run
 * forever.
 */
const MATCH_MS = 250;

/**
 * Computes proposals for a cluster, and executes them.
 *
 * @example
 * await using rebalancer = new Rebalancer({ kafka: new Kafka({ bootstrapServers: 'localhost:9092' }) });
 * const proposal = await rebalancer.propose({ operation: { kind: 'remove-brokers', brokers: [4] } });
 * const { ended } = await rebalancer.execute(proposal, { origin: { client: 'operator', reason: 'scaling down' } });
 * console.log((await ended).state);
 */
export class Rebalancer implements AsyncDisposable {
  readonly settings: SettingsOf<typeof engineSettings>;
  /** Resumes, stops and describes executions. */
  readonly executions: Executions;
  readonly #context: HostContext;
  readonly #disconnect: () => Promise<void>;
  readonly #closed = new AbortController();
  readonly #sampling = new ConcurrencyLimit(1);
  readonly #searching = new ConcurrencyLimit(1);
  #latest: ClusterSnapshot | undefined;

  /**
   * @throws ConfigError for an invalid setting.
   * @throws RebalanceError for an unknown goal.
   */
  constructor({
    kafka,
    settings = {},
    capacities,
    logger = silentLogger,
    onLeaseWait,
    clock = systemClock,
    random = systemRandom,
  }: RebalancerOptions) {
    this.settings = resolveSettings(engineSettings, settings);
    for (const name of [...this.settings.hardGoals, ...this.settings.defaultGoals]) resolveGoalName(name);
    const { cluster, close } = kafka.open({ requestTimeoutMs: REQUEST_TIMEOUT_MS }, false);
    const access = new AdminCluster({ cluster, timeoutMs: CALL_TIMEOUT_MS });
    const { signal } = this.#closed;
    const call = (timeoutMs = CALL_TIMEOUT_MS) =>
      access.limited({ timeoutMs: Math.min(timeoutMs, CALL_TIMEOUT_MS), signal });
    const { diskCapacityThreshold } = this.settings;
    this.#context = { kafka, call, clock, random, logger, capacities, diskCapacityThreshold, onLeaseWait };
    this.#disconnect = close;
    this.executions = new Executions(this.#context, this.#limits({}), signal);
  }

  /** The snapshot that `sample` has last returned. */
  get latest(): ClusterSnapshot | undefined {
    return this.#latest;
  }

  /**
   * Reads a snapshot of the cluster. The first call reads two, so that it can already report rates.
   * Code path: rebalance, step 1 — reads the topics, and each broker's disks, log sizes and counters. Rates are derived
   * from two such snapshots.
   *
   * @throws KafkaError
   */
  sample(): Promise<ClusterSnapshot> {
    const { clock } = this.#context;
    const { signal } = this.#closed;
    const { firstSampleMs, windowMs, peakMs } = this.settings;
    return this.#sampling
      .run(async () => {
        let previous = this.#latest;
        if (previous === undefined && firstSampleMs > 0) {
          previous = await readCluster(this.#context);
          await sleep(clock, Math.max(0, previous.readMs + firstSampleMs - clock.monotonicMs()), signal);
        }
        const read = await readCluster(this.#context);
        const snapshot = { ...read, brokers: withKnownRacks(read.brokers, previous?.brokers ?? []) };
        if (previous !== undefined && firstSampleMs > 0)
          await finishInSlices(deriveRates(previous, snapshot, windowMs, peakMs), clock, signal);
        this.#latest = snapshot;
        return snapshot;
      }, signal)
      .catch(explainMissingAcls());
  }

  /**
   * Reads the cluster, and passes it to `use`. One such call runs at a time, because the model of a large cluster takes
   * much memory.
   */
  withSample<Result>(use: (snapshot: ClusterSnapshot) => Promise<Result>): Promise<Result> {
    if (this.#searching.waitingCount >= MAX_WAITING)
      return Promise.reject(new RebalanceError('BUSY', 'Too many requests are waiting. Try again later'));
    return this.#searching.run(async () => use(await this.sample()), this.#closed.signal);
  }

  /**
   * Reads the cluster and computes a proposal, without changing anything. `settings` should be those of the later
   * execution, because the time estimate depends on them.
   *
   * @throws RebalanceError
   * @throws KafkaError
   */
  propose(request: RebalanceRequest, settings: OptionsOf<typeof executionSettings> = {}): Promise<Proposal> {
    return this.withSample(async (snapshot) => {
      // A proposal needs no state topic. If it cannot be read, the execution checks the remembered brokers later.
      const record = await this.executions.latest().catch((error: unknown) => {
        if (error instanceof KafkaError) return error;
        throw error;
      });
      const inputs = {
        ...this.buildInputs(snapshot, request),
        settings: { ...this.settings, ...this.#limits(settings) },
        remembered: record instanceof KafkaError ? NONE_REMEMBERED : (record ?? NONE_REMEMBERED),
      };

      const proposal = await finishInSlices(propose(inputs), this.#context.clock, this.#closed.signal);
      const warnings = [
        ...proposal.warnings,
        ...warnOfUnusedCapacities(this.#context.capacities ?? new Map(), snapshot.brokers),
      ];
      if (record instanceof KafkaError)
        warnings.push(`It is unknown which brokers were removed or demoted earlier: ${record.message}`);
      return { ...proposal, warnings };
    });
  }

  /** Combines a snapshot and a request with the settings, as the input for `propose` or for anomaly detection. */
  buildInputs(snapshot: ClusterSnapshot, request: RebalanceRequest): ProposalInputs {
    return { snapshot, request, settings: this.settings, matching: topicMatcher(snapshot) };
  }

  /**
   * Computes the proposal that reverses the latest execution.
   *
   * @throws RebalanceError
   * @throws KafkaError
   */
  async proposeUndo(settings: OptionsOf<typeof executionSettings> = {}): Promise<Proposal> {
    const record = await this.executions.latest();
    if (record === undefined) throw invalidRequest('There has been no execution to undo');
    const { moves } = await this.executions.loadProposal(record);
    return this.propose({ operation: { kind: 'undo', moves }, removedBrokers: [], demotedBrokers: [] }, settings);
  }

  /**
   * Starts to execute a proposal.
   *
   * @throws RebalanceError BUSY, or STALE if the cluster has changed since the proposal.
   * @throws KafkaError
   */
  execute(proposal: Proposal, { origin, id = this.newId(), settings = {} }: ExecuteOptions): Promise<RunningExecution> {
    return this.executions.start(proposal, id, origin, this.#limits(settings));
  }

  /**
   * Changes the throttle or the concurrency of the running execution, and resolves with its new limits.
   *
   * @throws ConfigError for an invalid value.
   * @throws RebalanceError if no execution is running.
   * @throws KafkaError
   */
  async adjust(changes: Adjustment): Promise<Required<Adjustment>> {
    const given = Object.fromEntries(Object.entries(changes).filter(([, value]) => value !== undefined));
    this.#limits(given);
    return this.executions.adjust(given);
  }

  /** Returns a random UUID. */
  newId(): string {
    return randomHexUuid(this.#context.random);
  }

  /**
   * Closes the rebalancer. A running execution stays open and its lease is released, so that another rebalancer can
   * resume it at once.
   */
  async close(): Promise<void> {
    this.#closed.abort();
    await this.#disconnect();
    await this.executions.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #limits(given: OptionsOf<typeof executionSettings>) {
    const overrides = Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined));
    const { diskCapacityThreshold } = this.settings;
    return { ...resolveSettings(executionSettings, { ...this.settings, ...overrides }), diskCapacityThreshold };
  }
}

export function topicMatcher({ topics }: ClusterSnapshot): TopicMatcher {
  return (pattern) => {
    if (pattern === '') return new Set();
    const expression = compilePattern(pattern);
    if (expression === undefined) throw invalidRequest(`${pattern} is not a regular expression`);
    const names = matchingNames(expression, topics);
    if (names === undefined) throw invalidRequest(`The regular expression ${pattern} takes too long`);
    return new Set(names);
  };
}

/**
 * Returns the names of the matching topics, or undefined if matching exceeds the step limit for one name or the CPU
 * time limit for all.
 */
function matchingNames(pattern: JavaPattern, topics: ClusterSnapshot['topics']): string[] | undefined {
  try {
    return withinCpuTime(() => topics.map(({ name }) => name).filter((name) => pattern.test(name)), MATCH_MS);
  } catch (error) {
    if (error instanceof PatternLimitError) return undefined;
    throw error;
  }
}
