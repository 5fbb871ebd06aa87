/**
 * The main loop of the source task. It passes replication messages to `ChangeStream`, and emits each snapshot when the
 * stream reaches that snapshot's LSN.
 */
import type { Timer } from '@skarab/base';
import { type SourceItem, type SourcePosition, type SourceTask, sleep } from '@skarab/connector';
import type { Connection } from '../connection/connection.ts';
import { DatabaseError } from '../connection/database-error.ts';
import { idOf } from '../core/capture-filters.ts';
import type { ChangeStream } from '../core/change-stream.ts';
import { KeyCollisions } from '../core/key-collisions.ts';
import type { Lsn } from '../core/lsn.ts';
import { readOffset } from '../core/offset.ts';
import type { Message, Relation, Tuple } from '../core/pgoutput.ts';
import { confirmsOffsets } from '../core/settings.ts';
import { parseSignal, type SnapshotRequest } from '../core/signal.ts';
import { IncrementalSnapshot } from './incremental-snapshot.ts';
import { KafkaSignals } from './kafka-signals.ts';
import type { ReplicationStream } from './replication-stream.ts';
import { Reselector } from './reselector.ts';
import { Snapshot } from './snapshot.ts';
import type { TaskDependencies } from './task-dependencies.ts';
import type { Wakeup } from './wakeup.ts';

/** The connections and objects that `startTask` has opened for the task. */
export interface TaskResources {
  /** The connection for catalog lookups and other short queries. */
  readonly session: Connection;
  readonly replication: ReplicationStream;
  readonly stream: ChangeStream;
  readonly snapshot: Snapshot | undefined;
  readonly wakeup: Wakeup;
}

export class StreamingTask implements SourceTask {
  hasFailed = false;
  readonly #dependencies: TaskDependencies;
  readonly #session: Connection;
  readonly #replication: ReplicationStream;
  readonly #stream: ChangeStream;
  readonly #wakeup: Wakeup;
  readonly #incremental: IncrementalSnapshot;
  readonly #reselector: Reselector;
  readonly #kafkaSignals: KafkaSignals | undefined;
  readonly #relations = new Map<number, Relation>();
  readonly #collisions = new KeyCollisions();
  readonly #timers = new Map<string, Timer>();
  #snapshot: Snapshot | undefined;
  #messages: Message[] = [];
  #next = 0;
  #xid = 0;
  /** When the changes or rows that the task is working on were current. It is null once the task has caught up. */
  #workingOnMs: number | null | undefined;
  /** The LSN of the last offset that was emitted without a change event. */
  #checkpointed: Lsn | undefined;
  readonly #due = { checkpoint: true, heartbeat: false, xmin: false };

  constructor(dependencies: TaskDependencies, resources: TaskResources) {
    this.#dependencies = dependencies;
    this.#session = resources.session;
    this.#replication = resources.replication;
    this.#stream = resources.stream;
    this.#snapshot = resources.snapshot;
    this.#wakeup = resources.wakeup;
    this.#incremental = new IncrementalSnapshot(dependencies, resources.stream);
    this.#reselector = new Reselector(dependencies);
    dependencies.signal.addEventListener('abort', resources.wakeup.notify);

    // Close the replication stream when the query connection is lost. A database that shuts down closes the query
    // connection first, and then waits for the stream to confirm its last LSN. The shutdown must not hang if Kafka is
    // unavailable.
    void resources.session.lost.then((error) => this.#replication.fail(error));
    const { settings } = dependencies.context;
    if (settings['signal.enabled.channels'].includes('kafka'))
      this.#kafkaSignals = new KafkaSignals(dependencies, resources.wakeup.notify, (error) =>
        this.#replication.fail(error),
      );

    this.#every('checkpoint', settings['status.update.interval.ms']);
    this.#every('heartbeat', settings['heartbeat.interval.ms']);
    this.#every('xmin', settings['xmin.fetch.interval.ms']);
  }

  async *batches(): AsyncGenerator<SourceItem[]> {
    const { context, records, signal } = this.#dependencies;

    try {
      let hasRunMaintenance = false;

      while (!signal.aborted) {
        this.#replication.check();
        records.setNow(context.clock.nowMs());
        if (this.#next === this.#messages.length) [this.#messages, this.#next] = [this.#replication.take(), 0];
        const message = this.#messages[this.#next];

        if (this.#hasReachedSnapshot(message)) yield* this.#deliverSnapshot();
        else if (this.#needsMaintenance() && !(hasRunMaintenance && message)) {
          // Read messages before the next maintenance. Otherwise, maintenance that takes longer than its interval would
          // starve the stream.
          hasRunMaintenance = true;
          yield* this.#runMaintenance();
        } else if (message === undefined) await this.#wakeup.wait();
        else {
          hasRunMaintenance = false;
          const batch = await this.#read();
          if (batch.length > 0) yield batch;
        }
      }
    } catch (error) {
      if (signal.aborted) return;
      this.hasFailed = true;
      throw error;
    }
  }

  lagMs(): number | undefined {
    if (this.#workingOnMs == null) return this.#workingOnMs === null ? 0 : undefined;
    return Math.max(0, this.#dependencies.context.clock.nowMs() - this.#workingOnMs);
  }

  async onCommitted(positions: readonly SourcePosition[]): Promise<void> {
    const { context, queue } = this.#dependencies;
    for (const { sourceOffset } of positions) {
      if (confirmsOffsets(context.settings)) this.#replication.confirm(readOffset(sourceOffset).lsn);
      const signalOffset = sourceOffset['signal_offset'];
      const isCommitted =
        typeof signalOffset === 'number' && (await this.#kafkaSignals?.commit(signalOffset)) !== false;
      if (!isCommitted || signalOffset !== queue.signalOffset) continue;
      queue.signalOffset = undefined;
      this.#stream.snapshotFields = queue.offsetFields();
    }
  }

  async close(): Promise<void> {
    for (const timer of this.#timers.values()) timer.cancel();
    await Promise.all([this.#replication.close(), this.#session.close(), this.#kafkaSignals?.close()]);
  }

  #every(activity: 'checkpoint' | 'heartbeat' | 'xmin', intervalMs: number): void {
    if (intervalMs === 0) return;
    this.#due[activity] = true;
    this.#wakeup.notify();
    this.#timers.set(
      activity,
      this.#dependencies.context.clock.after(intervalMs, () => this.#every(activity, intervalMs)),
    );
  }

  /**
   * Converts one batch of messages to records. It stops early at a snapshot's LSN, or between transactions if
   * maintenance is due.
   */
  async #read(): Promise<SourceItem[]> {
    const batch: SourceItem[] = [];
    const end = Math.min(this.#messages.length, this.#next + this.#dependencies.batchLength);

    do {
      let message = this.#messages[this.#next++]!;
      if (message.kind === 'relation') await this.#describe(message);
      else if ('relationId' in message) {
        const { after, relationId } = message;
        const table = this.#stream.tables.get(relationId);
        if (table?.info.isKeyDeferrable) this.#collisions.observe(table, message);
        if (after && table?.detectNewEnumLabel(after)) await this.#describe(this.#relations.get(relationId)!);
        if (table?.isSignalTable && message.kind === 'INSERT' && this.#stream.isNew(message))
          await this.#onSignal(after!);
        if (table !== undefined && after?.includes(undefined)) {
          const completed = this.#reselector.complete(table, message, this.#xid);
          message = completed instanceof Promise ? await completed : completed;
        }
      } else if (message.kind === 'TRUNCATE') this.#onTruncated(message.relationIds);
      else if (message.kind === 'BEGIN') {
        this.#xid = message.xid;
        this.#workingOnMs = Number(message.commitTimeUs) / 1000;
      } else if (message.kind === 'keepalive') {
        // Between transactions, the server sends a keepalive when it has nothing else to send.
        if (this.#stream.isBetweenTransactions) this.#workingOnMs = null;
      } else if (message.kind === 'COMMIT') {
        const requests = this.#collisions.commit(this.#dependencies.queue.length);
        if (requests.length > 0) await this.#readAgain(requests);
      }

      this.#incremental.observe(message);
      this.#stream.accept(message, batch);
    } while (this.#next < end && !this.#hasReachedSnapshot(this.#messages[this.#next]) && !this.#needsMaintenance());

    return batch;
  }

  async #describe(relation: Relation): Promise<void> {
    const { capture, catalog, watch, monitor } = this.#dependencies;
    if (watch.onStreamed(idOf(relation), relation.id)) monitor.onGapsChanged();
    if (capture.filters.hasTable(relation)) {
      this.#relations.set(relation.id, relation);
      this.#stream.tables.set(relation.id, await catalog.describeStreamedTable(this.#session, relation));
    } else this.#stream.tables.delete(relation.id);
  }

  #onTruncated(relationIds: readonly number[]): void {
    const tables = relationIds.flatMap((id) => this.#stream.tables.get(id) ?? []);
    this.#dependencies.monitor.onTruncated(tables.filter(({ isSignalTable }) => !isSignalTable).map(({ id }) => id));
  }

  async #readAgain(requests: readonly SnapshotRequest[]): Promise<void> {
    const tables = requests.map(({ table }) => table);
    this.#dependencies.context.logger.info(
      { tables },
      'reading rows again, because they may have shared a deferrable key',
    );
    this.#dependencies.queue.add(requests);
    await this.#incremental.onQueueChanged();
  }

  async #onSignal(row: Tuple): Promise<void> {
    const { context, catalog, queue, monitor } = this.#dependencies;
    const signal = parseSignal(row, await catalog.capturedTables(this.#session));
    const fields = { signal: row[0], type: row[1] };
    if (signal.kind === 'ignore') return;
    if (signal.kind === 'invalid') context.logger.warn(fields, `a signal is ignored: ${signal.reason}`);
    else context.logger.info(fields, signal.kind === 'log' ? signal.message : 'a signal has arrived');
    context.reportStall(
      'signal',
      signal.kind === 'invalid' ? `The last signal was ignored: ${signal.reason}` : undefined,
    );
    // A snapshot closes only the gaps that are known when it begins.
    if (signal.kind === 'incremental' || signal.kind === 'blocking') await monitor.checkNow();
    if (signal.kind === 'incremental') queue.add(signal.requests);
    if (signal.kind === 'blocking')
      queue.block([
        ...signal.requests,
        ...queue.blocking.filter(({ table }) => signal.requests.every((request) => request.table !== table)),
      ]);
    if (signal.kind === 'stop') queue.stop(signal.tables);
    if (signal.kind === 'pause' || signal.kind === 'resume')
      queue.isPaused = signal.kind === 'pause' && queue.current !== undefined;
    await this.#incremental.onQueueChanged();
  }

  #hasReachedSnapshot(next: Message | undefined): boolean {
    const lsn = this.#snapshot?.lsn ?? this.#incremental.window?.chunk.lsn;
    return lsn !== undefined && this.#stream.hasPassed(lsn, next);
  }

  async *#deliverSnapshot(): AsyncGenerator<SourceItem[]> {
    const { context, queue, signal } = this.#dependencies;
    const snapshot = this.#snapshot;
    if (snapshot === undefined) return yield* this.#incremental.closeWindow();
    // Also discard an open incremental window, because its rows would be older than this snapshot's.
    this.#snapshot = this.#incremental.window = this.#stream.unread = undefined;
    const isInitial = queue.isInitialPending;
    this.#workingOnMs = snapshot.takenAtMs;
    try {
      if (isInitial) await sleep(context.clock, context.settings['snapshot.delay.ms'], signal);
      yield* snapshot.batches(this.#stream);
    } catch (error) {
      if (isInitial) throw error;
      await this.#abandonBlockingSnapshot(error);
      await snapshot.close();
    }
    context.requestCommit();
    if (isInitial) await sleep(context.clock, context.settings['streaming.delay.ms'], signal);
  }

  /**
   * Logs the error and drops the blocking snapshot. Otherwise a bad query in a signal, or a lack of free slots, would
   * fail the task at every restart.
   */
  async #abandonBlockingSnapshot(error: unknown): Promise<undefined> {
    const { context, queue } = this.#dependencies;
    if (!(error instanceof DatabaseError) || queue.blocking.some(({ deferrals }) => deferrals !== undefined))
      throw error;
    context.logger.error({}, `the blocking snapshot was abandoned: ${error.message}`);
    context.reportStall('signal', `The last blocking snapshot was abandoned: ${error.message}`);
    queue.block([]);
    await this.#incremental.onQueueChanged();
  }

  #needsMaintenance(): boolean {
    if (!this.#stream.isBetweenTransactions) return false;
    const { checkpoint, heartbeat, xmin } = this.#due;
    return checkpoint || heartbeat || xmin || this.#kafkaSignals?.next !== undefined || this.#wantsRows();
  }

  #wantsRows(): boolean {
    return (
      this.#snapshot === undefined && (this.#dependencies.queue.blocking.length > 0 || this.#incremental.wantsChunk)
    );
  }

  /**
   * Does the work that is allowed only between transactions. It handles Kafka signals, starts snapshots and emits
   * heartbeats. While there are no changes, it also emits the current offset.
   */
  async *#runMaintenance(): AsyncGenerator<SourceItem[]> {
    const { context, records, queue } = this.#dependencies;
    const batch: SourceItem[] = [];
    const signal = this.#kafkaSignals?.next;
    if (signal !== undefined) {
      await this.#onSignal(signal.row);
      queue.signalOffset = signal.offset;
      this.#stream.snapshotFields = queue.offsetFields();
      this.#stream.checkpoint(batch);
      this.#kafkaSignals!.release();
    }

    if (this.#wantsRows()) {
      if (queue.blocking.length > 0)
        this.#snapshot = await Snapshot.withTemporarySlot(this.#dependencies).catch((error) =>
          this.#abandonBlockingSnapshot(error),
        );
      else await this.#incremental.openWindow();
      this.#replication.requestKeepalive();
    }

    if (this.#due.xmin) {
      const [slot] = await this.#session.query('select catalog_xmin from pg_replication_slots where slot_name = $1', [
        context.settings['slot.name'],
      ]);
      records.xmin = slot?.[0] ? BigInt(slot[0]) : null;
    }

    if (this.#due.heartbeat) {
      const query = context.settings['heartbeat.action.query'];
      if (query) await this.#session.query(query).catch((error) => this.#onHeartbeatError(error));
      this.#stream.checkpoint(batch, records.heartbeat());
    } else if (this.#due.checkpoint && this.#checkpointed !== this.#stream.reached) this.#stream.checkpoint(batch);

    const isFirst = this.#checkpointed === undefined;
    if (batch.length > 0) this.#checkpointed = this.#stream.reached;
    this.#due.checkpoint = this.#due.heartbeat = this.#due.xmin = false;
    if (batch.length > 0) yield batch;
    if (isFirst || signal !== undefined) context.requestCommit();
  }

  #onHeartbeatError(error: Error): void {
    if (!(error instanceof DatabaseError)) throw error;
    this.#dependencies.context.logger.warn({}, `heartbeat.action.query has failed: ${error.message}`);
  }
}
