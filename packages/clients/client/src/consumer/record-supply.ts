/**
 * Provides the loops of a consumer with records, and runs the consumer's background components:
 *
 * - `Subscription` joins the group.
 * - `StartingPositions` and `Fetcher` read ahead.
 * - `Commits` commits offsets.
 * - `ConsumerWatch` detects stalls.
 */
import { partitionName, StateError, TimeSlice, type TopicPartition } from '@skarab/base';
import { CoordinatorChannel, CoordinatorType } from '@skarab/connections';
import { type ClientError, clientError } from '../client-error.ts';
import type { ClientContext } from '../cluster/client-context.ts';
import { ClientLifecycle } from '../cluster/client-lifecycle.ts';
import { KeepAlive } from '../cluster/keep-alive.ts';
import { AssignedPartition, type Delivery } from '../core/consumer/assigned-partition.ts';
import { Assignment } from '../core/consumer/assignment.ts';
import { ConsumerWatch } from '../core/consumer/consumer-watch.ts';
import { Fetcher } from '../core/consumer/fetcher.ts';
import type { Stall } from '../core/consumer/stall-watch.ts';
import { ConsumerTelemetry } from '../telemetry/consumer-telemetry.ts';
import { Commits } from './commits.ts';
import { ConsumeLoop } from './consume-loop.ts';
import { type ConsumerConfig, resetTimestamp, type Topics } from './consumer-config.ts';
import { GroupOffsets, type OwnedOffset } from './group-offsets.ts';
import { InProgressWork, type Worker } from './in-progress-work.ts';
import { OffsetLookup } from './offset-lookup.ts';
import { PartitionListeners } from './partition-listeners.ts';
import { positionResets } from './position-resets.ts';
import { prepare } from './record-preparation.ts';
import { StartingPositions } from './starting-positions.ts';
import { Subscription } from './subscription.ts';

/**
 * How long the application may process fetched records before the consumer yields to the event loop, so that heartbeats
 * and responses are handled.
 */
const SLICE_MS = 20;

export class RecordSupply {
  readonly assignment: Assignment = new Assignment();
  readonly inHand: InProgressWork = new InProgressWork();
  readonly lifecycle: ClientLifecycle;
  readonly listeners: PartitionListeners;
  readonly subscription: Subscription;
  readonly commits: Commits;
  readonly lookup: OffsetLookup;
  readonly slice: TimeSlice;
  /** Whether partitions that are assigned from now on are paused. */
  pausesNewPartitions = false;
  readonly #context: ClientContext;
  readonly #config: ConsumerConfig;
  readonly #loop: ConsumeLoop;
  readonly #fetcher: Fetcher;
  readonly #positions: StartingPositions;
  readonly #keepAlive: KeepAlive;
  readonly #watch: ConsumerWatch;
  readonly #telemetry: ConsumerTelemetry;
  readonly #errors: ClientError[] = [];
  readonly #waiting: (() => void)[] = [];
  #isStopped = false;

  constructor(context: ClientContext, config: ConsumerConfig) {
    const { settings } = config;
    const { cluster, clock, random } = context;
    const { groupId, isolationLevel, defaultApiTimeoutMs: timeoutMs } = settings;
    const { assignment } = this;

    const telemetry = new ConsumerTelemetry(context, groupId, assignment);
    const loop = new ConsumeLoop(context, timeoutMs, (nowMs) => this.#step(nowMs));
    const coordinator =
      groupId === undefined ? undefined : new CoordinatorChannel(cluster, CoordinatorType.GROUP, groupId);
    const identity = () => this.subscription.identity;
    const offsets = coordinator && new GroupOffsets(context, coordinator, identity, (offset) => this.#owns(offset));
    this.#context = context;
    this.#config = config;
    this.#telemetry = telemetry;

    this.#loop = loop;
    this.#keepAlive = new KeepAlive(clock);
    this.lifecycle = new ClientLifecycle('consumer', clock);
    this.slice = new TimeSlice(clock, SLICE_MS);
    this.lookup = new OffsetLookup(context, { isolationLevel, timeoutMs });
    this.commits = new Commits(settings, { context, assignment, telemetry, offsets });
    this.listeners = new PartitionListeners(config.events, (error) =>
      this.#fail(clientError('a listener has failed', error)),
    );

    this.subscription = new Subscription(config, {
      context,
      loop,
      assignment,
      coordinator,
      telemetry,
      listeners: this.listeners,
      newPartition: (partition) => this.#newPartition(partition),
      commit: (partitions) => this.commits.commitAutomatically(partitions),
      onError: (error) => this.#fail(error),
    });

    this.#positions = new StartingPositions({
      offsets,
      lookup: this.lookup,
      resetTimestamp: () => resetTimestamp(settings, clock.nowMs()),
      timeoutMs,
      onError: (partition, error) => this.#onPositionError(partition, error),
      onFound: () => loop.schedule(),
      // Commit a reset position soon. Otherwise, a consumer that crashes before its first commit would skip the records
      // that have arrived meanwhile.
      onReset: () => this.commits.commitSoon(),
    });

    const resets = positionResets(
      settings,
      context,
      (partition, error) => this.#fail(error, partition),
      config.events.onReset,
    );
    this.#fetcher = new Fetcher(config.fetcher, cluster.metadata, assignment, random, resets);
    this.#watch = new ConsumerWatch(assignment, {
      handlerMs: settings.maxPollIntervalMs,
      heartbeatMs: settings.sessionTimeoutMs,
      fetchMs: 2 * context.settings.requestTimeoutMs + settings.fetchMaxWaitMs,
    });
  }

  /**
   * The error message for an application that reads this consumer with a stream. A stream reads ahead, so records would
   * be committed before they are processed. Undefined if the consumer never commits automatically.
   */
  get streamAdvice(): string | undefined {
    if (!this.commits.isAutomatic) return undefined;
    return 'use forEach(), or a loop that awaits each write to the stream';
  }

  /**
   * Checks that a new loop may start. If the consumer's signal has aborted, the check always passes, and the loop
   * simply ends without records.
   *
   * @throws StateError if `close` has been called.
   */
  checkReadable(): void {
    if (this.#config.signal?.aborted !== true) this.lifecycle.checkOpen();
  }

  /**
   * Replaces the subscription.
   *
   * @throws StateError if the consumer has no `groupId`.
   * @throws StateError if the consumer has partitions from `assign`.
   */
  subscribe(topics: Topics): void {
    const { subscription } = this;
    this.lifecycle.checkOpen();
    if (subscription.groupMetadata === undefined)
      throw new StateError('subscribe() requires a groupId; use assign() to read without a group');
    if (!subscription.isMember && this.assignment.size > 0)
      throw new StateError('this consumer reads the partitions of assign(): call assign([]) first');
    subscription.setTopics(topics);
    this.#start();
  }

  /**
   * Manually assigns exactly these partitions, instead of getting an assignment from the group.
   *
   * @throws StateError if the consumer is subscribed to topics.
   */
  assign(partitions: readonly TopicPartition[]): AssignedPartition[] {
    this.lifecycle.checkOpen();
    if (this.subscription.isMember || this.subscription.hasTopics)
      throw new StateError('the group assigns the partitions of this consumer: create one without topics for assign()');
    const wanted = new Set(partitions.map(partitionName));
    for (const partition of [...this.assignment])
      if (!wanted.has(partitionName(partition))) this.assignment.remove(partition);
    const assigned = partitions.map((partition) => {
      const known = this.assignment.get(partition) ?? this.#newPartition(partition);
      this.assignment.add(known);
      return known;
    });
    this.#start();
    return assigned;
  }

  /**
   * Resolves with the next records. Resolves with undefined if the consumer stops or `worker.isOver` is set.
   *
   * Code path: client-consume, step 5 — waits for a partition with records, and lets the deserializers load their
   * schemas.
   *
   * @throws ClientError
   */
  async take(max: number, worker: Worker): Promise<Delivery | undefined> {
    const isOver = (): boolean => this.#isStopped || worker.isOver;
    if (isOver()) return undefined;
    if (!this.subscription.hasTopics && this.assignment.size === 0)
      throw new StateError('the consumer has nothing to read: set topics, or call assign()');
    this.#start();
    let idleSinceMs: number | undefined;

    while (!isOver()) {
      this.#throwError();
      this.#loop.checkContact();
      const { readyCount } = this.assignment;
      const delivery = this.assignment.take(max);
      if (delivery === undefined) {
        // If all records of a partition were skipped, the partition has room for the next fetch, so schedule a step.
        if (this.assignment.readyCount < readyCount) this.#loop.schedule();
        idleSinceMs ??= this.#context.clock.monotonicMs();
        await new Promise<void>((resolve) => this.#waiting.push(resolve));
        continue;
      }

      this.#loop.schedule();
      const preparation = prepare(delivery.records, delivery.partition.source);
      if (preparation !== undefined) await this.#prepared(delivery, preparation);
      if (!isOver() && this.mayContinue(delivery)) {
        this.#telemetry.onDelivered(delivery, idleSinceMs);
        return delivery;
      }

      this.finish(delivery);
    }

    return undefined;
  }

  /** Whether the next record of a delivery can be handed out now. */
  mayContinue(delivery: Delivery): boolean {
    const { partition, records, done } = delivery;
    const isReadable = partition.delivery === delivery && !partition.isSuspended && !partition.isPaused;
    return isReadable && done < records.length && !this.#isStopped;
  }

  /** Ends a delivery. Its records that are not done are handed out again. */
  finish(delivery: Delivery): void {
    this.assignment.finish(delivery);
    // The consumer may have left its group because this delivery took too long. If another loop is already waiting for
    // records, join the group again.
    if (this.#waiting.length > 0 && !this.#isStopped) this.subscription.join();
    // A revocation, a fetch or another loop may be waiting for this delivery to end.
    this.#loop.schedule();
    if (delivery.partition.hasRecords) this.wake();
  }

  /** Call this after a seek, and after pausing or resuming a partition. */
  onChanged(): void {
    this.#loop.schedule();
    this.wake();
  }

  /** Wakes the waiting calls of `take`, so that they check for records again. */
  wake(): void {
    for (const resolve of this.#waiting.splice(0)) resolve();
  }

  /** Ends all loops after their current record. */
  stop(): void {
    this.#isStopped = true;
    this.wake();
  }

  /**
   * Closes the consumer. It waits for the records in progress and commits them. Then it leaves the group and closes the
   * connections. `callers` are the functions that await this call.
   */
  close(timeoutMs: number, callers: readonly string[]): Promise<void> {
    this.stop();
    this.inHand.exempt(callers);
    this.listeners.exemptCaller();
    return this.lifecycle.close(timeoutMs, { finish: () => this.#leave(timeoutMs), end: () => this.#end() });
  }

  /** Returns the current stalls. */
  stalls(): Stall[] {
    return this.lifecycle.isClosed ? [] : this.#watch.stalls.current(this.#context.clock.monotonicMs());
  }

  /** Starts reading. Joins the group if the consumer has topics. */
  #start(): void {
    this.#keepAlive.start();
    this.subscription.join();
    this.commits.start();
    this.#loop.schedule();
  }

  async #leave(timeoutMs: number): Promise<void> {
    await this.inHand.finished(this.#context.clock, timeoutMs);
    if (this.lifecycle.isClosed) return;
    // A group member needs no commit here: it commits when it gives up its partitions.
    if (!this.subscription.isMember) await this.commits.commitAutomatically(this.assignment);
    await this.subscription.leave();
  }

  #end(): Promise<void> {
    this.#keepAlive.stop();
    this.#loop.close();
    for (const { lifetime } of this.assignment) lifetime.end();
    return this.#context.close();
  }

  #step(nowMs: number): number {
    const { calls, wakeAtMs, needsMetadata } = this.#fetcher.step(nowMs);
    for (const call of calls) void this.#loop.fetch(call);
    if (needsMetadata || this.#context.cluster.isMetadataOld) this.#loop.refreshMetadata();
    this.#positions.step(this.assignment, nowMs);
    const memberAtMs = this.subscription.step(nowMs);
    const commitAtMs = this.commits.step(nowMs);
    this.#reportStalls(nowMs);
    this.wake();
    return Math.min(wakeAtMs, memberAtMs, commitAtMs, this.#watch.stalls.nextMs);
  }

  #reportStalls(nowMs: number): void {
    const { subscription } = this;
    const progress = {
      isUnattended: subscription.isMember && this.#waiting.length === 0,
      lastHeartbeatMs: subscription.lastHeartbeatMs,
      fetchingSinceMs: this.#positions.waitingSinceMs ?? this.#fetcher.waitingSinceMs,
    };
    for (const stall of this.#watch.step(progress, nowMs)) {
      this.#telemetry.stalls.report(stall);
      this.#config.events.onStalled?.(stall);
      if (stall.what === 'handler') subscription.leaveForNow();
    }
  }

  /** Whether this consumer may still commit an offset. */
  #owns({ lifetime }: OwnedOffset): boolean {
    const { isMember, hasTopics } = this.subscription;
    return lifetime === undefined ? !isMember : !lifetime.isOver || !hasTopics;
  }

  #newPartition({ topic, partition }: TopicPartition): AssignedPartition {
    const { key, value } = this.#config;
    this.#context.cluster.useTopic(topic);
    const keyContext = { topic, isKey: true };
    const valueContext = { topic, isKey: false };
    const assigned = new AssignedPartition(
      { topic, partition, key, value, keyContext, valueContext },
      this.#config.events.onSkipped,
    );
    assigned.isPaused = this.pausesNewPartitions;
    return assigned;
  }

  #onPositionError(partition: AssignedPartition, error: ClientError): void {
    const isOutage = error.retriable && this.#loop.hasContact;
    const fields = { partition: partitionName(partition), error: error.message };
    if (isOutage) this.#context.logger.warn(fields, 'looking for the position again');
    else this.#fail(error, partition);
  }

  /** Stores an error, which the application's next read will throw. `partition` is not fetched until then. */
  #fail(error: ClientError, partition?: AssignedPartition): void {
    if (partition !== undefined) partition.hasFailed = true;
    this.#errors.push(error);
    this.wake();
  }

  #throwError(): void {
    const error = this.#errors.shift();
    if (error === undefined) return;
    if (this.#errors.length === 0) for (const partition of this.assignment) partition.hasFailed = false;
    throw error;
  }

  async #prepared(delivery: Delivery, preparation: Promise<unknown>): Promise<void> {
    try {
      await preparation;
    } catch (error) {
      this.finish(delivery);
      throw clientError(`cannot read ${partitionName(delivery.partition)}`, error);
    }
  }
}
