/**
 * The PostgreSQL sink task. Each batch is one transaction, so all records are durable when `put` resolves.
 * offset-table.ts explains why each is applied exactly once.
 */
import { partitionName, TimeSlice } from '@skarab/base';
import { placeholderTest, SUPERSEDED } from '@skarab/connect-plugins/debezium';
import {
  DataError,
  type LogPosition,
  PermanentError,
  type PluginSettings,
  type PositionReset,
  RetriableError,
  type SinkRecord,
  type SinkTask,
  type SinkTaskContext,
  type TopicPartition,
} from '@skarab/connector';
import { DatabaseError, TableBusyError } from '../connection/database-error.ts';
import { failedAssertion } from './core/assertion.ts';
import { type Change, ChangeReader } from './core/changes.ts';
import { Positions, type StoredPosition } from './core/positions.ts';
import type { SinkOptions } from './core/sink-options.ts';
import { buildStatements, formatRow, isPartial, type Row } from './core/statements.ts';
import { FENCED } from './offset-table.ts';
import { SinkSession } from './sink-session.ts';
import type { CommonSinkSettings } from './sink-settings.ts';

/**
 * The SQLSTATEs that a single bad record can cause: a row changed twice, invalid data, a constraint violation, a size
 * limit, or an exception in a trigger.
 */
const CAUSED_BY_RECORD = /^(21|22|23|54|P0001)/;
/** The other SQLSTATEs that concern one table, such as a missing privilege or a view that prevents ALTER TABLE. */
const CAUSED_BY_TABLE = /^(42|0A|2B|44|55)/;
/** The SQLSTATEs for a missing table or column, which suggest that the cached table definition is stale. */
const CAUSED_BY_STALE_CATALOG = /^(42P01|42703)$/;
/** The SQLSTATE of an upsert whose key columns have no unique index. */
const NO_MATCHING_KEY = '42P10';
const FOREIGN_KEY_VIOLATION = '23503';
/** How long a record that violates a foreign key waits for a record of another topic. */
const FOREIGN_KEY_WAIT_MS = 60_000;

const RESETS = {
  recreated: 'was deleted and created again',
  truncated: 'has lost records that are already in the table',
  'out-of-range': 'no longer has the next record, probably because of its retention',
};

export class PostgresSinkTask implements SinkTask {
  readonly #context: SinkTaskContext<PluginSettings>;
  readonly #settings: CommonSinkSettings;
  readonly #options: SinkOptions;
  readonly #clusterId: string;
  readonly #reader: ChangeReader;
  readonly #isPlaceholder: (value: unknown) => boolean;
  readonly #counts = { written: 0, skipped: 0, incomplete: 0 };
  readonly #positions = new Positions();
  /** The records that were already written or rejected. If `put` fails and is retried, it skips them. */
  readonly #done = new WeakSet<SinkRecord>();
  readonly #violatesSinceMs = new WeakMap<SinkRecord, number>();
  /** The positions to read again from, because the database has lost records. Nothing is written until then. */
  readonly #rewinds = new Map<string, LogPosition>();
  #mode: CommonSinkSettings['exactly.once'];
  #session: SinkSession | undefined;

  private constructor(context: SinkTaskContext<PluginSettings>, options: SinkOptions, clusterId: string) {
    this.#context = context;
    this.#settings = context.settings as CommonSinkSettings;
    this.#mode = this.#settings['exactly.once'];
    this.#options = options;
    this.#clusterId = clusterId;
    this.#reader = new ChangeReader(options);
    this.#isPlaceholder = placeholderTest(options.placeholder);

    const { metrics } = context;
    const counts = this.#counts;
    const count = (name: string, help: string, read: () => number): void =>
      metrics.counter(`postgres_sink_${name}_total`, help, read);
    count('written_records', 'Records that were applied to a table.', () => counts.written);
    count('skipped_records', 'Deletes, truncations and messages that the settings leave out.', () => counts.skipped);
    count(
      'incomplete_batches',
      'Batches that inserted a row without its unchanged TOAST value.',
      () => counts.incomplete,
    );
    metrics.gauge('postgres_sink_exactly_once', '1 if offsets are stored with the rows.', () =>
      Number(this.#mode === 'required'),
    );
  }

  /** @throws the errors of `SinkSession.open`. */
  static async start(context: SinkTaskContext<PluginSettings>, options: SinkOptions): Promise<PostgresSinkTask> {
    const task = new PostgresSinkTask(context, options, await context.clusterId());
    await task.#withSession(async () => {});
    return task;
  }

  onAssigned(partitions: readonly TopicPartition[]): Promise<LogPosition[]> {
    const rewinds = partitions.flatMap((one) => this.#rewinds.get(partitionName(one)) ?? []);
    for (const partition of partitions) this.#rewinds.delete(partitionName(partition));
    return this.#withSession(async ({ offsets }) => {
      await offsets?.claim(partitions);
      const stored = (await offsets?.read(partitions)) ?? [];
      this.#positions.assign(partitions, stored);
      const translated = await this.#translated((await offsets?.superseded(partitions)) ?? []);
      const current = stored.filter((one) => !translated.has(partitionName(one)));
      await this.#warnIfGroupIsAhead(current);
      return [...rewinds.filter((one) => this.#positions.get(one) === undefined), ...current];
    });
  }

  /** Only an operator can tell whether the database has lost those rows, or another sink has written them. */
  async #warnIfGroupIsAhead(stored: readonly LogPosition[]): Promise<void> {
    // The task needs nothing from its group, so it also starts if the offsets cannot be read.
    const committed = stored.length === 0 ? [] : await this.#context.committedOffsets(stored).catch(() => []);
    for (const { topic, partition, offset: groupOffset } of committed) {
      const storedOffset = this.#positions.get({ topic, partition })!.offset;
      if (groupOffset > storedOffset)
        this.#context.logger.warn(
          { topic, partition, storedOffset, groupOffset },
          'The consumer group is ahead of the stored position, so the records between them are written again. That repairs a database that has lost them. If another sink has written them, stop the connector and set its offsets with the REST API.',
        );
    }
  }

  /**
   * Returns the keys of the partitions that start at the group's offset, although they have a stored position. After a
   * failback, that position is from before the failover, and a tool has set the group's offset. The task still skips
   * the records below the position. An offset that a task has committed never wins: if it is ahead, the database has
   * lost rows.
   */
  async #translated(superseded: readonly TopicPartition[]): Promise<Set<string>> {
    const committed = superseded.length === 0 ? [] : await this.#context.committedOffsets(superseded);
    return new Set(committed.filter(({ leaderEpoch }) => leaderEpoch === undefined).map(partitionName));
  }

  onRevoked(partitions: readonly TopicPartition[]): void {
    this.#positions.revoke(partitions);
  }

  onReset(reset: PositionReset): void {
    const problem = `${reset.topic}-${reset.partition} ${RESETS[reset.reason]}, so the table may differ from its source.`;
    if (this.#settings['offset.reset.handling.mode'] === 'fail')
      throw new PermanentError(
        `${problem} Fill the table again after DELETE /connectors/${this.#context.name}/offsets, or continue with offset.reset.handling.mode=warn and compare it with skarab verify-cdc.`,
      );
    this.#context.logger.warn({ offset: reset.offset }, problem);
    this.#positions.onReset(reset);
  }

  put(records: readonly SinkRecord[]): Promise<void> {
    return this.#withSession((session) => this.#put(session, records));
  }

  /** Stores the positions after records that have changed no row, and notices a failover while no records arrive. */
  async flush(positions: readonly LogPosition[]): Promise<void> {
    await this.#withSession(async (session) => {
      session.tables.forget();
      await this.#reconcile(session);
      this.#checkRewinds();
      const ahead = positions.filter((one) => !this.#positions.covers({ ...one, offset: one.offset - 1 }));
      const moves = ahead.map((one) => ({ ...this.#positions.inheritedBy(one), ...one }));
      if (session.offsets !== undefined && moves.length > 0) await this.#transact(session, moves, []);
    }).catch((error) => {
      // The records are durable anyway, so an unavailable database need not prevent the commit.
      if (!(error instanceof RetriableError)) throw error;
    });
    this.#checkRewinds();
  }

  isConfined(error: unknown): boolean {
    if (error instanceof DatabaseError)
      return CAUSED_BY_TABLE.test(error.code ?? '') || CAUSED_BY_RECORD.test(error.code ?? '');
    return (
      error instanceof TableBusyError ||
      error instanceof PermanentError ||
      (error as { code?: string }).code === 'TOLERANCE'
    );
  }

  async close(): Promise<void> {
    await this.#session?.connection.close();
    this.#session = undefined;
  }

  /** Runs `work`, after connecting if necessary. After an error of the connection, the next call connects again. */
  async #withSession<Result>(work: (session: SinkSession) => Promise<Result>): Promise<Result> {
    const hadSession = this.#session !== undefined;
    try {
      if (this.#session === undefined) {
        this.#session = await SinkSession.open(this.#context, this.#options, this.#mode, this.#clusterId);
        // A task never changes its guarantee while it runs.
        this.#mode = this.#session.offsets === undefined ? 'disabled' : 'required';
        await this.#reconcile(this.#session);
      }
      return await work(this.#session);
    } catch (error) {
      if (error instanceof TableBusyError) throw error;
      await this.close();
      const isStale = hadSession && error instanceof DatabaseError && CAUSED_BY_STALE_CATALOG.test(error.code ?? '');
      throw isStale ? new RetriableError(`${error.message}; reading the catalog again`) : error;
    }
  }

  async #reconcile({ offsets }: SinkSession): Promise<void> {
    const { partitions } = this.#positions;
    if (offsets === undefined || partitions.length === 0) return;
    for (const position of this.#positions.reconcile(await offsets.read(partitions)))
      this.#rewinds.set(partitionName(position), position);
  }

  /**
   * A retriable error from `flush` makes the worker assign the partitions again, and so seek to the stored positions.
   */
  #checkRewinds(): void {
    if (this.#rewinds.size === 0 || !this.#positions.partitions.some((one) => this.#rewinds.has(partitionName(one))))
      return;
    this.#context.requestCommit();
    throw new RetriableError(
      'The database lacks records that the task has written, as after a failover; reading them again',
    );
  }

  async #put(session: SinkSession, records: readonly SinkRecord[]): Promise<void> {
    this.#checkRewinds();
    const { tables } = session;
    const slice = new TimeSlice(this.#context.clock);
    const rows: Row[] = [];
    let previous: LogPosition | undefined;
    let isNew = false;

    for (const record of records) {
      const { origin } = record;
      if (origin.partition !== previous?.partition || origin.topic !== previous.topic) {
        this.#positions.onReceived(origin);
        [previous, isNew] = [origin, false];
      }
      isNew ||= !this.#positions.covers(origin);
      if (!isNew || this.#done.has(record)) continue;
      if (slice.isOver) await slice.renew();

      let change: Change | undefined;
      try {
        change = this.#reader.read(record);
      } catch (error) {
        this.#reject(record, error);
        continue;
      }

      const known = change && tables.known(change.shape);
      // Write the earlier rows before the table changes, because a new column must also be filled in for them.
      if (change !== undefined && known === undefined) await this.#write(session, rows.splice(0));
      try {
        if (change?.kind === 'truncate') await this.#checkTruncate(origin.topic);
        const target = known ?? (change && (await tables.prepare(change, session.offsets)));
        if (target === undefined) this.#counts.skipped++;
        else rows.push(formatRow(change!, target, this.#isPlaceholder));
      } catch (error) {
        this.#reject(record, error);
      }

      if (rows.length >= this.#options.batchSize) await this.#write(session, rows.splice(0));
    }

    await this.#write(session, rows);
  }

  /** @throws DataError if the order of a truncate event and the topic's other records is unknown. */
  async #checkTruncate(topic: string): Promise<void> {
    if ((await this.#context.partitionCount(topic)) === 1) return;
    throw new DataError(
      `The truncate event could delete newer rows from the other partitions of ${topic}. Use a topic with one partition, or set truncate.enabled=false and delete the rows yourself.`,
    );
  }

  /** Writes a batch in one transaction. If PostgreSQL rejects a record, the batch is bisected to isolate it. */
  async #write(session: SinkSession, rows: readonly Row[]): Promise<void> {
    if (rows.length === 0) return;
    const moves = this.#movesOf(rows);
    let table: string | undefined;

    try {
      table = await this.#transact(session, moves, rows);
    } catch (error) {
      if (error instanceof DatabaseError && error.code === NO_MATCHING_KEY)
        error.message += '. The table has another key than the records. Alter its primary key, and restart the task.';
      if (!(error instanceof DatabaseError && CAUSED_BY_RECORD.test(error.code ?? ''))) throw error;
      if (rows.length === 1) return this.#onViolation(rows[0]!.change.record, error);
      await this.#write(session, rows.slice(0, rows.length >> 1));
      return await this.#write(session, rows.slice(rows.length >> 1));
    }

    if (session.offsets === undefined) for (const { change } of rows) this.#done.add(change.record);
    this.#counts.written += rows.length;
    if (table === undefined) return;

    this.#counts.incomplete++;
    this.#context.logger.warn(
      { table },
      'inserted a row without a large value that its record lacks; set REPLICA IDENTITY FULL on the table of the source',
    );
  }

  /** Returns the position of each partition after the rows. It also decides which rows may be incomplete. */
  #movesOf(rows: readonly Row[]): StoredPosition[] {
    const moves = new Map<string, StoredPosition>();
    let sourceLsn: bigint | undefined;

    for (const [index, row] of rows.entries()) {
      const { record, lsn } = row.change;
      const { topic, partition, offset, topicId, leaderEpoch, timestamp } = record.origin;
      sourceLsn ??= (moves.get(partitionName(record.origin)) ?? this.#positions.get(record.origin))?.sourceLsn ?? -1n;
      // A source that is not exactly-once may repeat an update after the delete of its row. It then repeats the delete
      // too.
      if (isPartial(row))
        row.mayBeIncomplete =
          !this.#options.rejectsIncompleteRows ||
          (lsn !== undefined && lsn <= sourceLsn) ||
          record.headers?.some(({ name }) => name === SUPERSEDED) === true;
      if (lsn !== undefined && lsn > sourceLsn) sourceLsn = lsn;

      const next = rows[index + 1]?.change.record.origin;
      if (next?.partition === partition && next.topic === topic) continue;
      const lastRecord = timestamp === undefined ? undefined : { offset, timestamp };
      moves.set(partitionName(record.origin), {
        topic,
        partition,
        offset: offset + 1,
        topicId,
        leaderEpoch,
        sourceLsn,
        lastRecord,
      });
      sourceLsn = undefined;
    }

    return [...moves.values()];
  }

  /** @throws RetriableError if another task, or an earlier attempt, has moved a position. */
  async #transact(
    session: SinkSession,
    moves: readonly StoredPosition[],
    rows: readonly Row[],
  ): Promise<string | undefined> {
    const { offsets } = session;
    const fences = moves.flatMap(
      (to) => offsets?.move(this.#positions.get(to), to, rows.at(-1)?.target.shape.table) ?? [],
    );
    await this.#context.flushDeadLetters();
    const table = await session
      .transact([...fences, ...buildStatements(rows, this.#options.insertMode)])
      .catch((error: Error) => {
        throw failedAssertion(error) === FENCED
          ? new RetriableError('Another task has written to a partition that this task owns')
          : error;
      });
    for (const position of moves) this.#positions.onStored(position);
    return table;
  }

  #onViolation(record: SinkRecord, error: DatabaseError): void {
    if (error.code === FOREIGN_KEY_VIOLATION) {
      const nowMs = this.#context.clock.monotonicMs();
      const sinceMs = this.#violatesSinceMs.get(record) ?? nowMs;
      this.#violatesSinceMs.set(record, sinceMs);
      if (nowMs - sinceMs < FOREIGN_KEY_WAIT_MS)
        throw new TableBusyError(`${error.message}; waiting for the other table`);
    }
    const assertion = failedAssertion(error);
    this.#reject(
      record,
      assertion === undefined ? new DataError(error.message, { cause: error }) : new DataError(assertion),
    );
  }

  #reject(record: SinkRecord, error: unknown): void {
    if (!(error instanceof DataError)) throw error;
    this.#context.reject(record, error);
    this.#done.add(record);
  }
}
