/**
 * One instance of a streams application. It creates and starts the components, and shuts them down in the right order.
 */
import { join } from 'node:path';
import { KafkaError, StorageError, withDeadline } from '@skarab/base';
import type { ClientMetric, Cluster, ConsumerOptions, ProducerOptions } from '@skarab/client';
import { type ClientContext, KeepAlive } from '@skarab/client/internal';
import type { LocalState } from '../core/runtime/classic-protocol.ts';
import { heartbeatTopology } from '../core/runtime/heartbeat-topology.ts';
import type { Plan, StorePlan } from '../core/topology/plan.ts';
import type { Engine } from '../engines/engine.ts';
import { MemoryEngine } from '../engines/memory-engine.ts';
import { SqliteEngine } from '../engines/sqlite-engine.ts';
import { defaultStateDirectory } from '../engines/state-directory.ts';
import { ChangelogGuard } from './changelog-guard.ts';
import { ChangelogReader } from './changelog-reader.ts';
import { CopartitionCheck } from './copartition-check.ts';
import { GlobalTables } from './global-tables.ts';
import { GroupSession } from './group-session.ts';
import { InputReader } from './input-reader.ts';
import type { KeyPartitioner } from './key-placement.ts';
import type { MemberDependencies } from './member-dependencies.ts';
import { QuerySerdes } from './query-serdes.ts';
import { RecordCollector } from './record-collector.ts';
import { RejectedRecords } from './rejected-records.ts';
import { RepartitionPurger } from './repartition-purger.ts';
import { RoutedTargets } from './routed-targets.ts';
import { checkSinks } from './sink-check.ts';
import { StartChecks } from './start-checks.ts';
import { StateManager } from './state-manager.ts';
import type { StreamsConfig } from './streams-options.ts';
import { parseAddress } from './streams-settings.ts';
import { StreamsTelemetry } from './streams-telemetry.ts';
import { TaskLoop } from './task-loop.ts';
import { TopicInspector } from './topic-inspector.ts';

/**
 * The maximum fetch size, about a third of the consumer's default. It is enough to keep the tasks busy, and is kept
 * small because the restore consumer buffers the same amount again.
 */
const FETCH_MAX_BYTES = 16 * 1024 * 1024;
/**
 * How long a broker may delay a fetch response. It is short, because a newly started task gets no records until the
 * fetch request already in flight returns.
 */
const FETCH_MAX_WAIT_MS = 200;
/** The producer's default. */
const MAX_REQUEST_SIZE = 1_048_576;
export const CLOSE_TIMEOUT_MS = 30_000;

export class Member {
  readonly dependencies: MemberDependencies;
  readonly loop: TaskLoop;
  readonly globals: GlobalTables;
  readonly querySerdes: QuerySerdes;
  /** The partitioners that queries have found for the keys of stores. */
  readonly partitioners: Map<StorePlan, { partitioner: KeyPartitioner | undefined; untilMs: number }> = new Map();
  /** Resolves once the member has joined the group, its checks have passed, and its producer is ready. */
  readonly joined: Promise<void>;
  /** Resolves when the member has shut down. Rejects with the fatal error if there was one. */
  readonly ended: Promise<void>;
  isClosing = false;
  readonly #cluster: Cluster;
  readonly #purger: RepartitionPurger;
  readonly #joining = Promise.withResolvers<void>();
  readonly #ending = new AbortController();
  #scan: 'needed' | 'running' | 'done' = 'needed';
  /** The first error that occurred during shutdown, after the task loop had already stopped. */
  #lateFailure: { readonly error: unknown } | undefined;

  /**
   * @throws ConfigError
   * @throws StorageError if the state directory cannot be used.
   */
  constructor(cluster: Cluster, plan: Plan, config: StreamsConfig, givenEngine?: Engine) {
    const { applicationId: groupId } = config;
    const clientId = cluster.withDefaults({})['clientId'] ?? groupId;
    const context = cluster.open({ clientId, groupId } as ConsumerOptions, false, 'stream');
    const engine = givenEngine ?? openEngine(plan, config, context);
    this.#cluster = cluster;

    try {
      this.dependencies = this.#createDependencies(plan, config, context, engine);
    } catch (error) {
      void engine.close();
      throw error;
    }

    const { dependencies } = this;
    const options: ProducerOptions = {
      ...config.producer,
      clientId: `${clientId}-producer`,
      acks: 'all',
      idempotence: true,
      ignoreKeys: false,
      transactionalId: config.guarantee === 'exactly-once' ? `${groupId}-${engine.identity.processId}` : undefined,
      transactionTimeoutMs: config.transactionTimeoutMs,
    };

    const rejected = new RejectedRecords(
      context.clock,
      cluster.withDefaults(options).maxRequestSize ?? MAX_REQUEST_SIZE,
    );
    const targets = new RoutedTargets(dependencies);
    const createCollector = (): RecordCollector =>
      new RecordCollector({ ...dependencies, cluster, options, rejected, targets });
    this.globals = new GlobalTables(dependencies, this.#ending.signal);
    this.querySerdes = new QuerySerdes(context.clock);
    this.#purger = new RepartitionPurger(cluster, dependencies);

    this.loop = new TaskLoop({
      ...dependencies,
      globals: this.globals,
      purger: this.#purger,
      rejected,
      targets,
      createCollector,
    });
    this.joined = dependencies.checks.passed.then(() => this.loop.opened);
    this.ended = this.#run();
  }

  get metrics(): ClientMetric[] {
    const { context, inputs } = this.dependencies;
    return [
      ...context.metrics.read(),
      ...inputs.reader.context.metrics.read(),
      ...(this.loop.collector?.metrics ?? []),
    ];
  }

  /**
   * Tells the task loop to commit and stop. If that takes longer than `timeoutMs`, the uncommitted work is aborted, and
   * the tasks' next owners repeat it.
   */
  close(timeoutMs: number): void {
    const giveUp = (): void => this.#fail(new KafkaError('TIMEOUT', `cannot commit and close within ${timeoutMs} ms`));
    const timer = this.dependencies.context.clock.after(timeoutMs, giveUp);
    if (this.#ending.signal.aborted) timer.cancel();
    else this.#ending.signal.addEventListener('abort', () => timer.cancel());
    this.isClosing = true;
    this.loop.stop();
  }

  #createDependencies(plan: Plan, config: StreamsConfig, context: ClientContext, engine: Engine): MemberDependencies {
    const cluster = this.#cluster;
    const wake = (): void => this.loop.wake();
    const interrupt = (cause: Error): void => this.loop.interrupt(cause);
    const fail = (error: unknown): void => this.#fail(error);

    const fetching = (role: string): ConsumerOptions<never, never> => ({
      fetchMaxBytes: FETCH_MAX_BYTES,
      fetchMaxWaitMs: FETCH_MAX_WAIT_MS,
      ...config.consumer,
      clientId: `${context.settings.clientId}-${role}`,
      isolationLevel: 'read_committed',
    });

    const inputs = new InputReader(cluster, fetching('consumer'), { wake, interrupt, fail });
    const { clientRack, defaultApiTimeoutMs: timeoutMs } = inputs.reader.settings;
    const telemetry = new StreamsTelemetry(context, config, fail);

    const onWritten = (): void => {
      changelogReader.wake();
      wake();
    };

    const stateManager = new StateManager({ ...context, engine, config, telemetry, onWritten, fail });
    const topics = new TopicInspector(cluster, context);
    const guard = new ChangelogGuard(topics);
    const changelogReader: ChangelogReader = new ChangelogReader(cluster, fetching('restore-consumer'), {
      stateManager,
      guard,
      topics,
      telemetry,
      config,
    });

    const description = {
      ...engine.identity,
      groupId: config.applicationId,
      instanceId: config.groupInstanceId ?? null,
      clientTags: Object.entries(config.clientTags ?? {}).map(([key, value]) => ({ key, value })),
      rackId: clientRack === '' ? null : clientRack,
      rebalanceTimeoutMs: config.rebalanceTimeoutMs,
      topology: heartbeatTopology(plan, config.replicationFactor),
      userEndpoint: parseAddress(config.applicationServer ?? '') ?? null,
    };

    const onChanged = (): void => {
      if (group.member.hasJoined) this.#joining.resolve();
      wake();
    };
    const localStates = () => this.#localStates();
    const group: GroupSession = new GroupSession(description, {
      plan,
      config,
      context,
      timeoutMs,
      telemetry,
      localStates,
      taskProgress: () => (this.#hasScanned() ? stateManager.progress : undefined),
      onChanged,
      fail,
    });
    const shared = { plan, config, context, telemetry, inputs, group, topics };
    const checks = new StartChecks(shared, guard, this.#ending.signal);
    const copartitions = new CopartitionCheck(plan);
    return { ...shared, checks, copartitions, stateManager, changelogReader, wake, interrupt, fail };
  }

  /** Whether the states that earlier processes have left are known. The first call starts reading the disk. */
  #hasScanned(): boolean {
    const { stateManager, plan, group, fail } = this.dependencies;
    if (this.#scan === 'needed') {
      this.#scan = 'running';
      stateManager.scan(plan).then(() => {
        this.#scan = 'done';
        group.wake();
      }, fail);
    }
    return this.#scan === 'done';
  }

  /** See `ClassicPorts.localStates`. */
  #localStates(): LocalState[] | undefined {
    if (!this.#hasScanned()) return undefined;
    const { stateManager } = this.dependencies;
    const caughtUp = new Set([...this.loop.tasks.values()].filter((task) => task.isCaughtUp).map(({ name }) => name));
    return [...stateManager.offsets].map(([task, offset]) => ({ task, offset, isCaughtUp: caughtUp.has(task) }));
  }

  #fail(error: unknown): void {
    if (this.#ending.signal.aborted) this.#lateFailure ??= { error };
    else this.loop.fail(error);
  }

  async #run(): Promise<void> {
    const { config, context, group, plan, checks } = this.dependencies;
    const keepAlive = new KeepAlive(context.clock);
    const close = (): void => this.close(CLOSE_TIMEOUT_MS);
    let isClean = false;
    keepAlive.start();
    config.signal?.addEventListener('abort', close);
    this.#addGauges();
    for (const message of plan.lookups.warnings) this.dependencies.telemetry.warn('DEPENDS_ON_TIMING', message);
    void Promise.all([checkSinks(this.#cluster, plan, config, this.#ending.signal), this.globals.checkTopics()]).then(
      () => group.join(),
      (error: unknown) => this.loop.fail(error),
    );
    this.#joining.promise.then(() => checks.run()).catch((error: unknown) => this.loop.fail(error));

    try {
      await this.loop.run();
      isClean = true;
    } finally {
      config.signal?.removeEventListener('abort', close);
      await this.#end(isClean);
      keepAlive.stop();
    }

    if (this.#lateFailure !== undefined) throw this.#lateFailure.error;
  }

  /**
   * Shuts the components down. The member leaves the group without waiting for its state to be written, so other
   * members get its tasks sooner.
   */
  async #end(isClean: boolean): Promise<void> {
    const { context, group, inputs, changelogReader, stateManager } = this.dependencies;
    this.isClosing = true;
    this.#ending.abort();
    const left = withDeadline(context.clock, context.settings.requestTimeoutMs, group.leave(isClean), () => {});
    await Promise.all([
      left,
      this.#purger.close(isClean),
      inputs.reader.close(),
      changelogReader.close(),
      stateManager.close(),
    ]);
    await context.close();
  }

  #addGauges(): void {
    const { context, changelogReader, stateManager } = this.dependencies;
    const { metrics } = context;
    const tasks = () => [...this.loop.tasks.values()];
    metrics.gauge('thread.active.tasks', () => tasks().filter(({ run }) => run !== undefined).length);
    metrics.gauge('thread.restoring.tasks', () => tasks().filter(({ phase }) => phase === 'restoring').length);
    metrics.gauge('thread.standby.tasks', () => tasks().filter(({ id }) => id.role === 'standby').length);
    metrics.gauge('task.records.lag', () => tasks().reduce((sum, { run }) => sum + (run?.lag ?? 0), 0));
    const timeGauge = (name: string, field: 'ms' | 'watermarkMs', pick: (a: number, b: number) => number): void =>
      metrics.gauge(name, () => {
        const times = tasks().flatMap(({ run }) => run?.eventTimes.map((time) => time[field]) ?? []);
        const known = times.filter((timeMs) => timeMs >= 0);
        return known.reduce((a, b) => pick(a, b), known[0] ?? Number.NaN);
      });
    timeGauge('task.watermark.min', 'watermarkMs', Math.min);
    timeGauge('task.stream.time.min', 'ms', Math.min);
    timeGauge('task.stream.time.max', 'ms', Math.max);
    metrics.gauge('task.restore.remaining.records', () =>
      changelogReader.progress.reduce((sum, { offset, endOffset }) => sum + endOffset - offset, 0),
    );
    metrics.gauge('state.cache.bytes', () => stateManager.cache.committedBytes + stateManager.cache.uncommittedBytes);
    metrics.gauge('state.unwritten.bytes', () => stateManager.cache.unwrittenBytes);
  }
}

/**
 * Opens the configured storage engine. If the state directory is unusable, a stateless application falls back to
 * memory. Such an application needs the directory only to get its tasks back quickly after a crash.
 */
function openEngine(plan: Plan, config: StreamsConfig, context: ClientContext): Engine {
  const { engine, applicationId, stateDirectory } = config;
  try {
    if (engine === 'sqlite')
      return new SqliteEngine(join(stateDirectory ?? defaultStateDirectory(), applicationId), context);
  } catch (error) {
    const hasStores = plan.globalStores.length > 0 || plan.subtopologies.some(({ stores }) => stores.length > 0);
    if (hasStores || !(error instanceof StorageError)) throw error;
  }
  return new MemoryEngine(context.random);
}
