/**
 * Turns replication messages into records with source offsets, and skips the records that an earlier task has
 * delivered.
 *
 * Resuming is harder than "skip everything up to the last LSN". PostgreSQL streams whole transactions in commit order,
 * but each change keeps the LSN at which it was written. Concurrent transactions therefore make LSNs go backwards:
 *
 * ```text
 * in the WAL             in the stream
 * 100  A: INSERT         110  B: INSERT
 * 110  B: INSERT         120  B: COMMIT
 * 120  B: COMMIT         100  A: INSERT     lower than 110, but not delivered yet
 * 130  A: UPDATE         130  A: UPDATE
 * 140  A: COMMIT         140  A: COMMIT
 * ```
 *
 * A task that stopped after B and then skipped all LSNs up to 120 would lose A's insert. So an offset has two parts:
 * the end of the last complete transaction (`lsn_commit`), and a position inside the next one (`txId` and `lsn`).
 *
 * Suppose that a task stops after A's insert. Its offset is `{ lsn_commit: 120, txId: A, lsn: 100 }`. The next task
 * starts the stream at 120, and PostgreSQL sends all of A again. The task skips the change at 100, and delivers the one
 * at 130. LSNs of changes are compared only within one transaction, where they never decrease. Only `lsn_commit` is
 * ever confirmed to the replication slot.
 *
 * Two more cases need counters. Rows written by COPY can share an LSN, so `lsn_events_processed` numbers them. And one
 * change can produce up to three records, so `partial_records` says how many of them were delivered.
 */
import { DataError, type SourceItem, type SourceKey, type SourcePosition } from '@skarab/connector';
import type { CaptureConfig } from './capture.ts';
import { formatLsn, type Lsn } from './lsn.ts';
import { compact, type ResumePoint, recordsSent, type WalIdentity } from './offset.ts';
import type { Begin, LogicalMessage, Message, RowChange, Truncate } from './pgoutput.ts';
import { type DraftRecord, type RecordFactory, type SourceInfo, sequenceStartOf, timeOf } from './record-factory.ts';
import type { Table } from './table.ts';
import { TransactionCounts } from './transaction-counts.ts';
import type { UnreadRows } from './unread-rows.ts';

export interface StreamStart {
  /** The stream contains the transactions that commit at or after this LSN. */
  readonly lsn: Lsn;
  /** Whether `lsn` comes from a stored source offset. */
  readonly isStored: boolean;
  readonly resume: ResumePoint | undefined;
  /** See `StoredOffset.lastCommit`. */
  readonly lastCommit?: Lsn | undefined;
  /**
   * The end of the WAL when the task started. The partly delivered transaction that `resume` refers to committed before
   * this LSN.
   */
  readonly walEnd: Lsn;
  /**
   * Whether a Kafka transaction is committed at the end of each database transaction
   * (`transaction.boundary=connector`).
   */
  readonly endsTransactions: boolean;
}

interface Transaction {
  readonly xid: number;
  sourceInfo: SourceInfo;
  readonly timeUs: number | bigint;
  readonly counts: TransactionCounts | undefined;
  /** The LSN of the latest change. `count` is the number of changes so far with this LSN. */
  lsn: Lsn;
  count: number;
  /** The source offset of the latest change that produced records. */
  offset: SourceKey;
}

const NO_TABLE = { schema: '', name: '' };

export class ChangeStream {
  /** The captured tables by OID. The caller must add a table here before passing its changes to `accept`. */
  readonly tables = new Map<number, Table>();
  /** The snapshot state, as extra fields that are added to every source offset. */
  snapshotFields: SourceKey | undefined;
  /** The database and the tables that the offsets belong to, as extra fields of every source offset. */
  walIdentity: WalIdentity | undefined;
  /**
   * The rows that a resumed initial snapshot has not delivered yet. While this field is set, the stream skips writes to
   * those rows.
   */
  unread: UnreadRows | undefined;
  readonly #capture: CaptureConfig;
  readonly #records: RecordFactory;
  readonly #start: StreamStart;
  #reached: Lsn;
  #lastCommit: Lsn | undefined;
  /** The offset field `last_commit`. Unlike `#lastCommit`, it is always the end of a streamed transaction. */
  #anchor: number | bigint | null;
  #resume: ResumePoint | undefined;
  #transaction: Transaction | undefined;

  constructor(capture: CaptureConfig, records: RecordFactory, start: StreamStart) {
    this.#capture = capture;
    this.#records = records;
    this.#start = start;
    this.#reached = start.lsn;
    this.#lastCommit = start.isStored ? start.lsn : undefined;
    this.#anchor = start.lastCommit === undefined ? null : compact(start.lastCommit);
    this.#resume = start.resume;
  }

  /** All transactions that committed before this LSN have been emitted. */
  get reached(): Lsn {
    return this.#reached;
  }

  /**
   * Whether the stream is between transactions: neither this task nor an earlier one has left a transaction partly
   * delivered. Only then may `position` be stored.
   */
  get isBetweenTransactions(): boolean {
    return this.#transaction === undefined && this.#resume === undefined;
  }

  /**
   * Whether all transactions that committed before `lsn` have been emitted. `next` is the message that comes next in
   * the stream. It is inspected too, because it may show that the stream is already past `lsn`.
   */
  hasPassed(lsn: Lsn, next: Message | undefined): boolean {
    if (!this.isBetweenTransactions) return false;
    if (next?.kind === 'BEGIN' ? next.commitLsn >= lsn : next?.kind === 'MESSAGE' && next.lsn > lsn) this.#advance(lsn);
    return this.#reached >= lsn;
  }

  /** Whether the next change is new, that is, not already delivered by an earlier task. Call it before `accept`. */
  isNew({ lsn }: RowChange): boolean {
    const transaction = this.#transaction!;
    return (
      this.#resume === undefined ||
      recordsSent(this.#resume, lsn, lsn === transaction.lsn ? transaction.count + 1 : 1, 1) === 0
    );
  }

  /** Returns the current source offset. It is valid only between transactions. */
  position(): SourcePosition {
    const lsn = compact(this.#reached);
    const sourceOffset = {
      lsn_proc: lsn,
      messageType: 'COMMIT',
      lsn_commit: lsn,
      lsn,
      ts_usec: compact(this.#records.now.us),
      ...this.walIdentity,
      ...(this.walIdentity && { last_commit: this.#anchor }),
      ...this.snapshotFields,
    };
    return { sourcePartition: this.#records.partition, sourceOffset };
  }

  /**
   * Appends the current source offset to `out`, attached to `record` if one is given. Call it only between
   * transactions.
   */
  checkpoint(out: SourceItem[], record?: DraftRecord): void {
    out.push({ ...record, ...this.position() });
    if (this.#start.endsTransactions) out.push({ transaction: 'commit' });
  }

  /**
   * Processes one replication message, and appends the resulting records and offsets to `out`.
   *
   * @throws DataError
   */
  accept(message: Message, out: SourceItem[]): void {
    switch (message.kind) {
      case 'INSERT':
      case 'UPDATE':
      case 'DELETE':
        this.#change(message, out);
        break;
      case 'BEGIN':
        this.#begin(message, out);
        break;
      case 'COMMIT':
        this.#commit(message.lsn, out);
        break;
      case 'TRUNCATE':
        this.#truncate(message, out);
        break;
      case 'MESSAGE':
        this.#message(message, out);
        break;
      case 'origin':
        this.#transaction!.sourceInfo = {
          ...this.#transaction!.sourceInfo,
          origin: message.name,
          originLsn: message.originLsn,
        };
        break;
      case 'keepalive':
        if (this.#transaction === undefined && message.lsn >= this.#start.walEnd) this.#resume = undefined;
        if (this.isBetweenTransactions) this.#advance(message.lsn);
    }
  }

  /**
   * Handles a row that cannot be converted. Depending on `event.processing.failure.handling.mode`, the error is thrown,
   * logged or ignored.
   */
  tolerate(error: unknown, table: Table, lsn: Lsn): void {
    if (!(error instanceof DataError)) throw error;
    const mode = this.#capture.settings['event.processing.failure.handling.mode'];
    const message = `A row of ${table.id} at ${formatLsn(lsn)} cannot become a record. ${error.message}`;
    if (mode === 'fail') throw new DataError(message);
    if (mode === 'warn') this.#capture.logger.warn({}, message);
  }

  #advance(lsn: Lsn): void {
    if (lsn > this.#reached) this.#reached = lsn;
  }

  #begin({ xid, lsn, commitTimeUs }: Begin, out: SourceItem[]): void {
    if (this.#resume?.xid !== xid) this.#resume = undefined;
    const sourceInfo = {
      time: timeOf(commitTimeUs),
      txId: BigInt(xid),
      sequenceStart: sequenceStartOf(this.#lastCommit),
    };
    const counts = this.#capture.settings['provide.transaction.metadata']
      ? new TransactionCounts(xid, sourceInfo.time.ms)
      : undefined;
    const transaction = { xid, sourceInfo, timeUs: compact(commitTimeUs), counts, lsn, count: 0, offset: {} };
    this.#transaction = transaction;
    transaction.offset = this.#offsetAt('BEGIN', lsn, false);
    if (counts !== undefined && this.#resume === undefined)
      out.push({ ...this.#records.createTransactionRecord(counts.begin(lsn)), sourceOffset: transaction.offset });
  }

  #commit(lsn: Lsn, out: SourceItem[]): void {
    const { counts } = this.#transaction!;
    this.#transaction = this.#resume = undefined;
    this.#anchor = compact(lsn);
    this.#lastCommit = lsn;
    this.#advance(lsn);
    this.checkpoint(out, counts && this.#records.createTransactionRecord(counts.end(lsn)));
  }

  #change(given: RowChange, out: SourceItem[]): void {
    const { sourceInfo } = this.#count(given.lsn);
    const table = this.tables.get(given.relationId);
    if (table === undefined) return;
    const change = this.unread === undefined ? given : this.unread.filterChange(table, given);
    if (change === undefined) return;
    let records: DraftRecord[] = [];
    try {
      if (change.problem !== undefined) throw new DataError(change.problem);
      records = this.#records.createChangeRecords(
        table,
        change,
        this.#records.source(table.info, sourceInfo, change.lsn),
      );
    } catch (error) {
      this.tolerate(error, table, change.lsn);
    }
    this.#number(records, table.id, change.lsn);
    this.#emit(records, given.kind, change.lsn, out);
  }

  #truncate({ lsn, relationIds }: Truncate, out: SourceItem[]): void {
    const { sourceInfo } = this.#count(lsn);
    const records = relationIds.flatMap((id) => {
      const table = this.tables.get(id);
      return table
        ? this.#number(
            this.#records.createTruncateRecords(table, this.#records.source(table.info, sourceInfo, lsn)),
            table.id,
            lsn,
          )
        : [];
    });
    this.#emit(records, 'TRUNCATE', lsn, out);
  }

  #message(message: LogicalMessage, out: SourceItem[]): void {
    const { lsn } = message;
    const sourceInfo = this.#transaction?.sourceInfo ?? {
      time: this.#records.now,
      txId: null,
      sequenceStart: sequenceStartOf(lsn),
    };

    const isCaptured = this.#capture.filters.hasMessage(message.prefix);
    const record = isCaptured
      ? this.#records.createMessageRecord(message, this.#records.source(NO_TABLE, sourceInfo, lsn))
      : undefined;
    if (message.isTransactional) {
      if (record !== undefined)
        this.#emit(this.#number([record], 'LOGICAL_DECODING_MESSAGE', lsn), 'MESSAGE', lsn, out);
      return;
    }

    this.#resume = undefined;
    this.#lastCommit = lsn;
    this.#advance(lsn);
    this.checkpoint(out, record);
  }

  /** Counts the changes that have this LSN. There can be several, because rows written by COPY share one. */
  #count(lsn: Lsn): Transaction {
    const transaction = this.#transaction!;
    transaction.count = lsn === transaction.lsn ? transaction.count + 1 : 1;
    transaction.lsn = lsn;
    return transaction;
  }

  /** Sets the `transaction` field of each record, if `provide.transaction.metadata` is enabled. */
  #number(records: DraftRecord[], tableId: string, lsn: Lsn): DraftRecord[] {
    const { counts } = this.#transaction!;
    if (counts !== undefined)
      for (const { value } of records) if (value !== null) value['transaction'] = counts.add(tableId, lsn);
    return records;
  }

  /**
   * Appends the records of one change. Records that were already delivered are skipped.
   *
   * Only the last record gets the change's own offset. The other records get the previous offset plus `partial_*`
   * fields. Debezium ignores these fields. If it takes over in the middle of a change, it therefore repeats the whole
   * change.
   */
  #emit(records: readonly DraftRecord[], type: string, lsn: Lsn, out: SourceItem[]): void {
    const { length } = records;
    if (length === 0) return;
    const transaction = this.#transaction!;
    const previous = transaction.offset;
    transaction.offset = this.#offsetAt(type, lsn, length > 1);
    const sent =
      this.#resume === undefined
        ? 0
        : recordsSent(this.#resume, lsn, type === 'MESSAGE' ? 0 : transaction.count, length);
    for (let index = sent; index < length; index++) {
      const record = records[index]!;
      record.sourceOffset =
        index === length - 1
          ? transaction.offset
          : { ...previous, partial_lsn: compact(lsn), partial_records: index + 1 };
      out.push(record);
    }
  }

  #offsetAt(messageType: string, lsn: Lsn, hasSeveralRecords: boolean): SourceKey {
    const transaction = this.#transaction!;
    const offset: Record<string, SourceKey[string]> = {
      lsn_proc: compact(transaction.lsn),
      lsn_events_processed: transaction.count,
      messageType,
      lsn_commit: compact(this.#reached),
      lsn: compact(lsn),
      txId: transaction.xid,
      ts_usec: transaction.timeUs,
    };
    // This runs for every change, and assignments are several times faster than a spread.
    if (this.walIdentity !== undefined) {
      offset['system_id'] = this.walIdentity.system_id;
      offset['timeline'] = this.walIdentity.timeline;
      offset['table_states'] = this.walIdentity.table_states;
      offset['last_commit'] = this.#anchor;
    }
    if (!hasSeveralRecords && transaction.counts === undefined && this.snapshotFields === undefined) return offset;
    return {
      ...offset,
      ...(hasSeveralRecords && { change_complete: true }),
      ...transaction.counts?.offsetFields(),
      ...this.snapshotFields,
    };
  }
}
