/**
 * The leader's duties: it writes connector and task changes one at a time, fences zombie tasks, and rotates the session
 * key.
 */
import { Buffer } from 'node:buffer';
import { ConcurrencyLimit, getOrInsert, messageOf, type Timer } from '@skarab/base';
import type { Producer } from '@skarab/client';
import type { Properties } from '@skarab/connector';
import { clientProperties } from '../core/client-properties.ts';
import { configRecords, type StringRecord } from '../core/config-records.ts';
import type { ConnectorState } from '../core/config-state.ts';
import { ConnectError, isRetriable, WrongWorkerError } from '../core/connect-error.ts';
import { connectorJob, transactionalIdOf } from '../core/job.ts';
import { createRedactor } from '../core/secrets.ts';
import { createKafka } from '../job/worker-context.ts';
import type { WorkerDependencies } from './worker-dependencies.ts';

/** Appends records to the config topic, and resolves when this worker has applied them. */
export type Append = (...records: StringRecord[]) => Promise<void>;

const RETRY_MS = 1000;
const WRITE_TIMEOUT_MS = 30_000;

export class Leader {
  readonly #dependencies: WorkerDependencies;
  readonly #changes = new ConcurrencyLimit(1);
  readonly #connectorQueues = new Map<string, { readonly limit: ConcurrencyLimit; users: number }>();
  /**
   * The transactional producer for the config topic. It is used with exactly-once source support, so that a new leader
   * can fence this one.
   */
  #producer: Producer | undefined;
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(dependencies: WorkerDependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Checks that this worker is the leader.
   *
   * @throws WrongWorkerError otherwise.
   */
  check(): void {
    const { isLeader, leaderUrl } = this.#dependencies.membership;
    if (!isLeader || this.#isClosed) throw new WrongWorkerError(this.#isClosed ? undefined : leaderUrl);
  }

  /**
   * Runs `decide` exclusively, after reading the config topic to its end.
   *
   * @throws WrongWorkerError
   * @throws the errors of `decide` and of Kafka.
   */
  async change<Result>(decide: (append: Append) => Promise<Result>): Promise<Result> {
    this.check();
    return this.#changes.run(async () => {
      this.check();
      await this.#initProducer();
      await this.#dependencies.stores.configLog.readToEnd();
      return decide((...records) => this.#append(records));
    });
  }

  /**
   * Runs `work` after all earlier work for the same connector. Use it instead of `change` for calls to external
   * systems, which would otherwise block changes to every other connector.
   */
  async forConnector<Result>(name: string, work: () => Promise<Result>): Promise<Result> {
    const queue = getOrInsert(this.#connectorQueues, name, () => ({ limit: new ConcurrencyLimit(1), users: 0 }));
    queue.users++;
    try {
      return await queue.limit.run(work);
    } finally {
      if (--queue.users === 0) this.#connectorQueues.delete(name);
    }
  }

  /**
   * Returns a connector's state.
   *
   * @throws ConnectError 404 if it does not exist.
   */
  existing(name: string, message = `Connector ${name} not found`): ConnectorState {
    const connector = this.#dependencies.stores.config.get(name);
    if (connector === undefined) throw new ConnectError(404, message);
    return connector;
  }

  /**
   * Encrypts the literal secrets in a connector or task record, if a key is configured. `config` is the connector's
   * configuration.
   */
  encrypted(record: StringRecord, config: Properties): StringRecord {
    return this.#dependencies.stores.cipher?.encrypt(record, config) ?? record;
  }

  /** Writes a connector's task configurations. When all of them are stored, it writes their commit record. */
  putTasks(name: string, tasks: readonly Properties[]): Promise<void> {
    return this.change(async (append) => {
      const { target, config } = this.existing(name);
      if (target === 'STOPPED' && tasks.length > 0)
        throw new ConnectError(400, `Cannot submit non-empty set of task configs for stopped connector ${name}`);
      if (tasks.length > 0)
        await append(...tasks.map((task, i) => this.encrypted(configRecords.task(name, i, task), config)));
      await append(configRecords.commit(name, tasks.length));
    });
  }

  /**
   * Zombie fencing: fences the producers of the previous task generation, and then writes the task count record that
   * lets the new tasks start. Call it inside `forConnector`.
   */
  async fence(name: string): Promise<void> {
    const { stores } = this.#dependencies;
    const { needsFencing, tasks, tasksRevision, config } = await this.change(async () => this.existing(name));
    if (!needsFencing) return;
    const previousCount = stores.config.transactionalTasksOf(name);
    // If the previous and the new generation each have one task, no explicit fencing is needed. The new task has the
    // same transactional ID, so it fences the old task itself.
    if (previousCount > 0 && (previousCount > 1 || tasks.length !== 1))
      await this.#fenceProducers(name, config, previousCount);
    await this.change(async (append) => {
      if (this.existing(name).tasksRevision !== tasksRevision)
        throw new ConnectError(409, `Connector ${name} got new tasks during the fencing`, { retriable: true });
      await append(configRecords.fencing(name, tasks.length));
    });
  }

  /**
   * Starts or stops the leader's duties after a rebalance. The leader also removes the statuses of deleted connectors
   * and tasks.
   */
  onRebalanced(): void {
    const { membership, stores } = this.#dependencies;
    this.#timer?.cancel();
    if (!membership.isLeader) return void this.#changes.run(() => this.#closeProducer());
    const { statuses, config } = stores;
    for (const job of statuses.table.jobs()) if (!config.has(job)) statuses.put(job, undefined);
    for (const name of statuses.table.connectorsWithTopics())
      if (config.get(name) === undefined) statuses.clearTopics(name);
    void this.#maintainSessionKey();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#timer?.cancel();
    await this.#closeProducer();
  }

  /**
   * Fences the transactional producers of the tasks 0 to `count - 1`.
   *
   * @throws ConnectError, with the status 400 if a retry would not help, such as for missing ACLs.
   */
  async #fenceProducers(connector: string, config: Properties, count: number): Promise<void> {
    const { hosts, settings } = this.#dependencies;
    const spec = hosts.createJobSpec(connectorJob(connector), config);
    const ids = Array.from({ length: count }, (_, task) => transactionalIdOf(settings.groupId, { connector, task }));
    try {
      await using admin = createKafka(hosts.workerContext, clientProperties('admin', spec.config, spec.worker)).admin();
      await admin.fenceProducers(ids, { timeoutMs: WRITE_TIMEOUT_MS });
    } catch (error) {
      const retriable = isRetriable(error);
      const message = `Failed to fence the zombie tasks of ${connector}: ${createRedactor(spec.secrets)(messageOf(error))}`;
      throw new ConnectError(retriable ? 500 : 400, message, { retriable });
    }
  }

  async #maintainSessionKey(): Promise<void> {
    const { clock, random, logger, settings, membership } = this.#dependencies;
    let delayMs = RETRY_MS;
    try {
      if (this.#keyRemainingMs() <= 0 || (this.#producer === undefined && settings.exactlyOnce !== 'disabled'))
        await this.change(async (append) => {
          if (this.#keyRemainingMs() > 0) return;
          const key = Buffer.from(random.bytes(this.#keySize())).toString('base64');
          await append(configRecords.sessionKey({ key, algorithm: settings.keyAlgorithm, createdMs: clock.nowMs() }));
        });
      delayMs = this.#keyRemainingMs();
    } catch (error) {
      if (!this.#isClosed && membership.isLeader)
        logger.warn({ error: messageOf(error) }, 'cannot write to the config topic, retrying');
    }
    this.#timer?.cancel();
    if (!this.#isClosed && membership.isLeader && Number.isFinite(delayMs))
      this.#timer = clock.after(delayMs, () => void this.#maintainSessionKey());
  }

  #keySize(): number {
    const { keyBits, keyAlgorithm } = this.#dependencies.settings;
    return Math.ceil((keyBits ?? (keyAlgorithm === 'HmacSHA1' ? 512 : Number(keyAlgorithm.slice(-3)))) / 8);
  }

  /** Returns the time until the session key must be rotated. It is 0 or less if there is no usable key. */
  #keyRemainingMs(): number {
    const { stores, settings, clock, membership } = this.#dependencies;
    const { sessionKey } = stores.config;
    if (!membership.isSessioned) return Number.POSITIVE_INFINITY;
    if (
      sessionKey?.algorithm !== settings.keyAlgorithm ||
      Buffer.byteLength(sessionKey.key, 'base64') !== this.#keySize()
    )
      return 0;
    return settings.keyTtlMs === 0
      ? Number.POSITIVE_INFINITY
      : sessionKey.createdMs + settings.keyTtlMs - clock.nowMs();
  }

  /**
   * Initializes the transactional producer, which fences the previous leader and aborts any transaction that it left
   * open.
   */
  async #initProducer(): Promise<void> {
    const { kafka, settings } = this.#dependencies;
    if (this.#producer !== undefined || settings.exactlyOnce === 'disabled') return;
    this.#producer = kafka.producer({
      transactionalId: `connect-cluster-${settings.groupId}`,
      maxBlockMs: WRITE_TIMEOUT_MS,
    });
    await this.#transact([]);
  }

  async #append(records: readonly StringRecord[]): Promise<void> {
    const { stores, settings } = this.#dependencies;
    this.check();
    await (settings.exactlyOnce === 'disabled' ? stores.configLog.append(records) : this.#transact(records));
    await stores.configLog.readToEnd();
  }

  async #transact(records: readonly StringRecord[]): Promise<void> {
    const topic = this.#dependencies.settings.configTopic;
    try {
      const transaction = await this.#producer!.beginTransaction();
      for (const [key, value] of records) if (!transaction.write({ topic, key, value })) await transaction.drained();
      await transaction.commit();
    } catch (cause) {
      await this.#closeProducer();
      const message = `Failed to write to config topic; the request can be safely retried: ${messageOf(cause)}`;
      throw new ConnectError(500, message, { cause, retriable: true });
    }
  }

  async #closeProducer(): Promise<void> {
    const producer = this.#producer;
    this.#producer = undefined;
    await producer?.close({ timeoutMs: RETRY_MS }).catch(() => {});
  }
}
