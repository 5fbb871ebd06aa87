/**
 * Provides a share consumer with records. It joins the group and acquires records. It extends their locks while the
 * application works on them, and then acknowledges them.
 */
import { ExponentialBackoff, getOrInsert, partitionName, TimeSlice, type TopicPartition } from '@skarab/base';
import { CoordinatorChannel, CoordinatorType, type MemberCall } from '@skarab/connections';
import { type ClientError, clientError } from '../client-error.ts';
import type { ClientContext } from '../cluster/client-context.ts';
import { ClientLifecycle } from '../cluster/client-lifecycle.ts';
import { KeepAlive } from '../cluster/keep-alive.ts';
import { ConsumeLoop } from '../consumer/consume-loop.ts';
import { InProgressWork, type Worker } from '../consumer/in-progress-work.ts';
import { prepare } from '../consumer/record-preparation.ts';
import type { RecordSource } from '../core/consumer/consumer-record.ts';
import { ShareGroupMember } from '../core/share/share-group-member.ts';
import { AcknowledgeType } from '../core/share/share-record.ts';
import {
  type AcquireLimit,
  type AnyShareRecord,
  type SharedPartition,
  ShareSession,
} from '../core/share/share-session.ts';
import type { Deserializer } from '../serde/serde.ts';
import type { ShareConsumerSettings } from '../settings/share-consumer-settings.ts';
import { type AcknowledgedRecords, HeldRecords } from './held-records.ts';
import { type ShareStallConfig, ShareStalls } from './share-stalls.ts';

/**
 * How long the application may process fetched records before the consumer yields to the event loop, so that heartbeats
 * and responses are handled.
 */
const SLICE_MS = 20;

export interface ShareConfig extends ShareConsumerSettings, ShareStallConfig {
  readonly groupId: string;
  readonly topics: readonly string[];
  readonly key: Deserializer<unknown>;
  readonly value: Deserializer<unknown>;
  readonly onAcknowledged?: ((acknowledged: AcknowledgedRecords) => void) | undefined;
}

const LEAVE_TIMEOUT_MS = 5000;
/**
 * The default timeout of calls. It equals the default of `defaultApiTimeoutMs`, a setting that share consumers don't
 * have.
 */
export const DEFAULT_API_TIMEOUT_MS = 60_000;

export class ShareSupply {
  readonly inHand: InProgressWork = new InProgressWork();
  readonly lifecycle: ClientLifecycle;
  readonly slice: TimeSlice;
  readonly stalls: ShareStalls;
  readonly #context: ClientContext;
  readonly #config: ShareConfig;
  readonly #coordinator: CoordinatorChannel;
  readonly #backoff: ExponentialBackoff;
  readonly #member: ShareGroupMember;
  readonly #loop: ConsumeLoop;
  readonly #keepAlive: KeepAlive;
  readonly #sources = new Map<string, RecordSource>();
  /** The sessions by node ID. */
  readonly #sessions = new Map<number, ShareSession>();
  readonly #held: HeldRecords;
  readonly #signal: AbortSignal | undefined;
  #unread: AnyShareRecord[] = [];
  /** How many records the calls of `acquire` are waiting for. Loops don't count here, because they fetch ahead. */
  #demand = 0;
  /** The number of application loops that are currently reading from this consumer. */
  #readers = 0;
  /** The number of requests in flight that may acquire records. */
  #fetching = 0;
  #waiting: (() => void)[] = [];
  /** The error of the last fetch. It is kept until the application has received it. */
  #fetchError: ClientError | undefined;
  #isStarted = false;
  #isStopped = false;
  /**
   * Set once the consumer is closing and no longer waits for the application. Until then, heartbeats continue and locks
   * are extended.
   */
  #isLeaving = false;

  constructor(context: ClientContext, config: ShareConfig, signal: AbortSignal | undefined) {
    const { cluster, random, clock, logger } = context;
    this.lifecycle = new ClientLifecycle('consumer', clock);
    this.slice = new TimeSlice(clock, SLICE_MS);
    this.#signal = signal;
    this.#held = new HeldRecords(logger, config.onAcknowledged);
    this.#context = context;
    this.#config = config;
    this.#coordinator = new CoordinatorChannel(cluster, CoordinatorType.GROUP, config.groupId);
    this.#backoff = new ExponentialBackoff(cluster.settings.retry, random);
    const forgetCoordinator = (): void => this.#coordinator.forget();
    this.#member = new ShareGroupMember(config, config.topics, { random, backoff: this.#backoff, forgetCoordinator });
    this.#loop = new ConsumeLoop(context, DEFAULT_API_TIMEOUT_MS, (nowMs) => this.#step(nowMs));
    this.#keepAlive = new KeepAlive(clock);
    this.stalls = new ShareStalls(context, config);
  }

  /**
   * Call this when the application starts a loop over the consumer. While no loop is running, the consumer prefetches
   * no records, so other members can get them.
   */
  beginLoop(): void {
    this.#checkReadable();
    this.#readers++;
    this.#loop.schedule();
  }

  endLoop(): void {
    this.#readers--;
  }

  /**
   * Resolves with the next record. Resolves with undefined if the consumer stops or `worker.isOver` is set.
   *
   * @throws ClientError
   */
  async take(worker: Worker): Promise<AnyShareRecord | undefined> {
    this.#start();
    for (;;) {
      if (this.#isStopped || worker.isOver) return undefined;
      this.#throwError();
      const record = this.#unread.shift();
      if (record !== undefined) {
        this.stalls.onTaken(record);
        const preparation = prepare([record], this.#sourceOf(record));
        if (preparation !== undefined) await this.#prepared(record, preparation);
        return record;
      }
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
    }
  }

  /**
   * Resolves with up to `max` records, or with none after `timeoutMs`. Fetches nothing ahead, so that the remaining
   * records go to other members.
   *
   * @throws ClientError
   */
  async acquire(max: number, timeoutMs: number, signal: AbortSignal | undefined): Promise<AnyShareRecord[]> {
    this.#checkReadable();
    this.#start();
    if (signal?.aborted) return [];

    let wanted = max;
    const end = (): void => {
      this.#demand -= wanted;
      wanted = 0;
      this.wake();
    };

    const timer = this.#context.clock.after(timeoutMs, end);
    signal?.addEventListener('abort', end, { once: true });
    this.#demand += max;
    this.#loop.schedule();

    try {
      for (;;) {
        if (this.#isStopped) return [];
        this.#throwError();
        if (this.#unread.length > 0) break;
        // Don't return an empty result while a request is in flight, because that request may still bring records.
        if (wanted === 0 && !this.#isFetching) return [];
        await new Promise<void>((resolve) => this.#waiting.push(resolve));
      }

      const records = this.#unread.splice(0, max);
      for (const record of records) {
        record.enter('acquired');
        this.stalls.onTaken(record);
      }

      await this.#prepareAll(records);
      return records;
    } finally {
      timer.cancel();
      signal?.removeEventListener('abort', end);
      end();
    }
  }

  /**
   * Like `finish`, but reports the result. Resolves with true once the broker has the outcome. Resolves with false if
   * the record will be delivered again, or if the result is unknown.
   */
  settle(record: AnyShareRecord, type: AcknowledgeType): Promise<boolean> {
    const confirmation = this.#held.confirmation(record);
    this.finish(record, type);
    return confirmation;
  }

  /** Extends the lock of a record now. Resolves with whether the broker has done that. */
  renew(record: AnyShareRecord): Promise<boolean> {
    this.#loop.schedule();
    return this.#held.renew(record);
  }

  /** Lets the deserializers prepare each record. Releases all the records if one cannot be read. */
  async #prepareAll(records: readonly AnyShareRecord[]): Promise<void> {
    try {
      for (const record of records) {
        const preparation = prepare([record], this.#sourceOf(record));
        if (preparation !== undefined) await this.#prepared(record, preparation);
      }
    } catch (error) {
      for (const record of records) this.finish(record, AcknowledgeType.RELEASE);
      throw error;
    }
  }

  async #prepared(record: AnyShareRecord, preparation: Promise<unknown>): Promise<void> {
    try {
      await preparation;
    } catch (error) {
      this.finish(record, AcknowledgeType.RELEASE);
      throw clientError(`cannot read ${partitionName(record)}`, error);
    }
  }

  /** Acknowledges a record that `take` has returned. */
  finish(record: AnyShareRecord, type: AcknowledgeType): void {
    this.stalls.onFinished(record);
    record.enter('finished');
    this.#held.acknowledge(record, type);
    this.#loop.schedule();
  }

  /** Ends all loops after their current record. */
  stop(): void {
    this.#isStopped = true;
    this.wake();
  }

  wake(): void {
    for (const resolve of this.#waiting.splice(0)) resolve();
  }

  /**
   * Closes the consumer. It waits for the records in progress and releases all other records. Then it leaves the group
   * and closes the connections. `callers` are the functions that await this call.
   */
  close(timeoutMs: number, callers: readonly string[]): Promise<void> {
    this.stop();
    this.inHand.exempt(callers);
    return this.lifecycle.close(timeoutMs, { finish: () => this.#leave(timeoutMs), end: () => this.#end() });
  }

  #end(): Promise<void> {
    this.#keepAlive.stop();
    this.#loop.close();
    for (const session of this.#sessions.values()) this.#held.lose(session);
    return this.#context.close();
  }

  /**
   * Checks that the consumer may be read. If its signal has aborted, the check always passes, and reads return no
   * records.
   *
   * @throws StateError if `close` has been called.
   */
  #checkReadable(): void {
    if (this.#signal?.aborted !== true) this.lifecycle.checkOpen();
  }

  #throwError(): void {
    const error = this.#member.error ?? this.#fetchError;
    this.#fetchError = undefined;
    if (error !== undefined) throw error;
    this.#loop.checkContact();
  }

  #start(): void {
    if (this.#isStarted || this.#isStopped) return;
    this.#isStarted = true;
    this.#keepAlive.start();
    for (const topic of this.#config.topics) this.#context.cluster.useTopic(topic);
    this.#loop.refreshMetadata();
    this.#loop.schedule();
  }

  #step(nowMs: number): number {
    if (this.#isLeaving || !this.#isStarted) {
      this.wake();
      return Number.POSITIVE_INFINITY;
    }

    const { calls, wakeAtMs } = this.#member.step(nowMs);
    for (const call of calls) void this.#send(call);
    let nextMs = wakeAtMs;
    const shared = this.#partitionsByLeader();
    for (const nodeId of shared.keys()) this.#openSession(nodeId);

    // Include the sessions that have no assigned partitions any more, because their records may still be in progress.
    for (const [nodeId, session] of [...this.#sessions]) {
      const limit = this.#limitOf(shared.size);
      const partitions = limit === undefined ? undefined : shared.get(nodeId);
      if (session.readyAtMs > nowMs) {
        nextMs = Math.min(nextMs, session.readyAtMs);
        continue;
      }
      const due = this.#held.takeDue(session, nowMs);
      // A broker has a limited number of sessions, so one that is no longer needed is closed.
      const isUnused = !shared.has(nodeId) && !this.#held.hasAnyOf(session);
      const renewal = due.length > 0 || partitions === undefined ? session.flush(due, isUnused) : undefined;
      if (renewal !== undefined) void this.#loop.fetch(renewal);
      else if (partitions !== undefined) this.#fetch(session, partitions, limit!);
      if (session.lockTimeoutMs > 0) nextMs = Math.min(nextMs, nowMs + session.lockTimeoutMs / 4);
    }

    this.wake();
    return Math.min(nextMs, this.#watch(nowMs));
  }

  #watch(nowMs: number): number {
    const { partitions, lastHeartbeatMs } = this.#member;
    const wantsRecords = this.#isFetching || (partitions.length > 0 && this.#limitOf(1) !== undefined);
    const lastFetchMs = Math.max(...[...this.#sessions.values()].map((session) => session.lastFetchMs));
    return this.stalls.step({ hasUnread: this.#unread.length > 0, wantsRecords, lastFetchMs, lastHeartbeatMs }, nowMs);
  }

  /** Returns the limit on how many records the next request may acquire, or undefined if no more records are needed. */
  #limitOf(brokers: number): AcquireLimit | undefined {
    const { maxPollRecords, fetchMaxWaitMs } = this.#config;
    if (this.#isStopped) return undefined;
    if (this.#readers > 0)
      return this.#unread.length * 2 < maxPollRecords
        ? { maxRecords: maxPollRecords, maxWaitMs: fetchMaxWaitMs, isStrict: false }
        : undefined;
    const maxRecords = Math.min(this.#demand - this.#unread.length, maxPollRecords);
    // Fetch from one broker at a time, because two brokers together would return more records than are needed.
    if (maxRecords <= 0 || this.#isFetching) return undefined;
    return { maxRecords, maxWaitMs: Math.ceil(fetchMaxWaitMs / Math.max(brokers, 1)), isStrict: true };
  }

  #fetch(session: ShareSession, partitions: readonly SharedPartition[], limit: AcquireLimit): void {
    // Move this session to the end of the map, so that the other brokers come first next time.
    this.#sessions.delete(session.nodeId);
    this.#sessions.set(session.nodeId, session);
    this.#fetching++;
    void this.#loop.fetch(session.fetch(partitions, limit)).then(() => {
      this.#fetching--;
    });
  }

  get #isFetching(): boolean {
    return this.#fetching > 0;
  }

  #send(call: MemberCall): Promise<void> {
    return this.#loop.send(call, (api, request, timeoutMs) =>
      call.to === 'any'
        ? this.#context.cluster.sendToAny(api, request, timeoutMs)
        : this.#coordinator.send(api, request, timeoutMs),
    );
  }

  #partitionsByLeader(): Map<number, SharedPartition[]> {
    const { cluster } = this.#context;
    const shared: SharedPartition[] = [];
    for (const partition of this.#member.partitions) {
      cluster.useTopic(partition.topic);
      const leader = cluster.metadata.leaderOf(partition.topic, partition.partition);
      if (leader === undefined) this.#loop.refreshMetadata();
      else shared.push({ source: this.#sourceOf(partition), leader });
    }
    return Map.groupBy(shared, ({ leader }) => leader.nodeId);
  }

  #openSession(nodeId: number): void {
    if (this.#sessions.has(nodeId)) return;
    const { cluster, clock } = this.#context;
    const settings = { ...this.#config, memberId: this.#member.memberId };

    const session: ShareSession = new ShareSession(nodeId, settings, cluster.metadata, this.#backoff, {
      onRecords: (records) => {
        this.#held.add(records, session, clock.monotonicMs());
        this.#unread.push(...records);
        this.wake();
      },
      onRefused: (error) => {
        this.#fetchError = clientError(`cannot read the records of the share group ${this.#config.groupId}`, error);
      },
      onReset: () => {
        const lost = this.#held.lose(session);
        // Stop watching the lost records for stalls, because a caller of `acquire` may never settle them. A loop needs
        // no such cleanup, because it always finishes its current record.
        if (this.#readers === 0) for (const record of lost) this.stalls.onFinished(record);
        this.#unread = this.#unread.filter((record) => this.#held.has(record));
      },
      onAcknowledged: (partition, types, errorCode) => this.#held.onAcknowledged(partition, types, errorCode),
    });

    this.#sessions.set(nodeId, session);
  }

  #sourceOf({ topic, partition }: TopicPartition): RecordSource {
    return getOrInsert(this.#sources, partitionName({ topic, partition }), () => {
      const { key, value } = this.#config;
      const contexts = { keyContext: { topic, isKey: true }, valueContext: { topic, isKey: false } };
      return { topic, partition, key, value, ...contexts };
    });
  }

  async #leave(timeoutMs: number): Promise<void> {
    await this.inHand.finished(this.#context.clock, timeoutMs);
    this.#isLeaving = true;
    await Promise.all([...this.#sessions.values()].map((session) => this.#endSession(session)));
    const call = this.#member.leave(this.#coordinator.nodeId !== undefined);
    if (call !== undefined) await this.#send({ ...call, timeoutMs: LEAVE_TIMEOUT_MS });
  }

  async #endSession(session: ShareSession): Promise<void> {
    for (const record of this.#unread) this.finish(record, AcknowledgeType.RELEASE);
    while (session.isBusy) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    const last = session.flush([], true);
    if (last !== undefined) await this.#loop.fetch(last);
  }
}
