/**
 * Creates records in Debezium's format. `ChangeStream` sets their source offsets later, once it knows how many records
 * a change has.
 */

import { SUPERSEDED } from '@skarab/connect-plugins/debezium';
import { type Header, type Schema, type SourceKey, schemaOf } from '@skarab/connector';
import type { TableName } from './capture-filters.ts';
import {
  DEBEZIUM_VERSION,
  heartbeatSchemas,
  messageSchemas,
  type SnapshotMark,
  transactionSchemas,
} from './envelope.ts';
import type { Lsn } from './lsn.ts';
import type { LogicalMessage, RowChange, Tuple } from './pgoutput.ts';
import type { Row } from './row-decoder.ts';
import type { SourceSettings } from './settings.ts';
import type { Table } from './table.ts';
import { binaryMode } from './types/strings.ts';

export interface DraftRecord {
  readonly topic: string;
  readonly keySchema: Schema | undefined;
  readonly key: Row | null;
  readonly valueSchema: Schema | undefined;
  readonly value: Row | null;
  readonly headers: readonly Header[] | undefined;
  readonly sourcePartition: SourceKey;
  sourceOffset: SourceKey;
}

/** A time since the Unix epoch, in the three units that Debezium's records use. */
export interface Time {
  readonly ms: bigint;
  readonly us: bigint;
  readonly ns: bigint;
}

export const timeOf = (us: bigint): Time => ({ ms: us / 1000n, us, ns: us * 1000n });

/** The parts of the `source` field that all changes of one transaction or snapshot share. */
export interface SourceInfo {
  readonly time: Time;
  readonly txId: bigint | null;
  /** The first half of the JSON string `source.sequence`. This half holds the previous transaction's commit LSN. */
  readonly sequenceStart: string;
  readonly origin?: string;
  readonly originLsn?: Lsn;
}

export const sequenceStartOf = (lastCommit: Lsn | undefined): string =>
  lastCommit === undefined ? '[null,"' : `["${lastCommit}","`;

const NO_OFFSET: SourceKey = {};

export class RecordFactory {
  readonly partition: SourceKey;
  /** The replication slot's `catalog_xmin`, or null if the task does not fetch it. */
  xmin: bigint | null = null;
  readonly #settings: SourceSettings;
  readonly #prefix: string;
  readonly #database: string;
  readonly #headers: readonly Header[] | undefined;
  readonly #skipped: ReadonlySet<string>;
  readonly #messageSchemas: ReturnType<typeof messageSchemas>;
  #now = timeOf(0n);

  /** `runId` is a random ID for this start of the task. It goes into the header `__debezium.context.runId`. */
  constructor(settings: SourceSettings, runId: string) {
    this.#settings = settings;
    this.#prefix = settings['topic.prefix'];
    this.#database = settings['database.dbname'];
    this.partition = { server: this.#prefix };
    this.#skipped = new Set(settings['skipped.operations']);
    this.#messageSchemas = messageSchemas(binaryMode(settings).schema);

    const context = Object.entries({
      connectorLogicalName: this.#prefix,
      taskId: '0',
      connectorName: 'postgresql',
      runId,
    });
    const headers = context.map(([name, value]) => ({
      name: `__debezium.context.${name}`,
      schema: schemaOf.string(),
      value,
    }));
    this.#headers = settings['extended.headers.enabled'] ? headers : undefined;
  }

  /** The processing time for the next records. It becomes their `ts_ms`, `ts_us` and `ts_ns`. */
  get now(): Time {
    return this.#now;
  }

  setNow(nowMs: number): void {
    this.#now = timeOf(BigInt(nowMs) * 1000n);
  }

  /**
   * Builds the envelope's `source` field. As in Debezium, streamed changes leave `snapshot` null, so the schema default
   * applies.
   */
  source(table: TableName, from: SourceInfo, lsn: Lsn, snapshot: SnapshotMark | null = null): Row {
    return {
      version: DEBEZIUM_VERSION,
      connector: 'postgresql',
      name: this.#prefix,
      ts_ms: from.time.ms,
      snapshot,
      db: this.#database,
      sequence: `${from.sequenceStart}${lsn}"]`,
      ts_us: from.time.us,
      ts_ns: from.time.ns,
      schema: table.schema,
      table: table.name,
      txId: from.txId,
      lsn: snapshot === 'incremental' ? null : lsn,
      xmin: from.txId === null ? null : this.xmin,
      origin: from.origin ?? null,
      origin_lsn: from.originLsn ?? null,
    };
  }

  /**
   * Creates the record for a snapshot read (`r`) or an insert (`c`).
   *
   * @throws DataError
   */
  createRowRecord(op: 'r' | 'c', table: Table, tuple: Tuple, source: Row): DraftRecord {
    const key = keyOf(table, tuple);
    const after = table.value.decode(tuple);
    if (key === undefined || after === undefined)
      return this.createRowRecord(op, table.lenient(violations(table, tuple)), tuple, source);
    return this.#change(
      op,
      table,
      key,
      null,
      after,
      source,
      source['snapshot'] === 'incremental' ? undefined : this.#headers,
    );
  }

  /**
   * Returns the records of an insert, an update or a delete.
   *
   * @throws DataError
   */
  createChangeRecords(table: Table, change: RowChange, source: Row): DraftRecord[] {
    const records = this.#changeRecords(table, change, source);
    if (change.isSuperseded !== true) return records;
    const header = { name: SUPERSEDED, schema: schemaOf.boolean(), value: true };
    return records.map((record) => ({ ...record, headers: [...(record.headers ?? []), header] }));
  }

  #changeRecords(table: Table, change: RowChange, source: Row): DraftRecord[] {
    const { before: old, isBeforeComplete } = change;
    if (change.kind === 'INSERT')
      return this.#skipped.has('c') ? [] : [this.createRowRecord('c', table, change.after!, source)];
    if (change.kind === 'DELETE' && this.#skipped.has('d')) return [];

    const next = withOldValues(change);
    const isKeyLeft = old !== undefined && (next === undefined || hasNewKey(table, change, next));
    const oldKey = isKeyLeft ? keyOf(table, old) : null;
    const before = old ? table.value.decode(old, isBeforeComplete) : null;
    const [key, after] = next ? [keyOf(table, next), table.value.decode(next)] : [null, null];
    if (next === undefined && !isBeforeComplete) table.checkOldKey(old!);
    if (oldKey === undefined || key === undefined || before === undefined || after === undefined) {
      const indexes = [
        ...(oldKey === undefined ? table.key.violations(old!) : []),
        ...(before === undefined
          ? table.value.violations(isBeforeComplete ? old! : old!.map((text) => text ?? undefined))
          : []),
        ...(next === undefined ? [] : violations(table, next)),
      ];
      return this.#changeRecords(table.lenient(indexes), change, source);
    }
    if (next === undefined) return this.#deletion(table, oldKey, before, source, this.#headers);

    if (isKeyLeft) {
      const headers = (name: string, value: unknown): Header[] => [
        { name, schema: table.keySchema, value },
        ...(this.#headers ?? []),
      ];
      const records = this.#deletion(table, oldKey, before, source, headers('__debezium.newkey', key));
      if (!this.#skipped.has('c'))
        records.push(this.#change('c', table, key, null, after, source, headers('__debezium.oldkey', oldKey)));
      return records;
    }

    const isUnchanged =
      this.#settings['skip.messages.without.change'] &&
      isBeforeComplete &&
      table.value.indexes.every((index) => old![index] === next[index]);
    return isUnchanged || this.#skipped.has('u')
      ? []
      : [this.#change('u', table, key, before, after, source, this.#headers)];
  }

  createTruncateRecords(table: Table, source: Row): DraftRecord[] {
    return this.#skipped.has('t')
      ? []
      : [{ ...this.#change('t', table, null, null, null, source, this.#headers), keySchema: undefined }];
  }

  createMessageRecord({ prefix, content }: LogicalMessage, source: Row): DraftRecord {
    const message = { prefix, content: binaryMode(this.#settings).encode(content) };
    const value = { op: 'm', ts_ms: this.#now.ms, source, transaction: null, message };
    return this.#other(`${this.#prefix}.message`, this.#messageSchemas, { prefix }, value);
  }

  /** Creates a transaction metadata record (BEGIN or END). */
  createTransactionRecord(value: Row): DraftRecord {
    const topic = [this.#prefix, this.#settings['topic.transaction']].join(this.#settings['topic.delimiter']);
    return this.#other(topic, transactionSchemas, { id: value['id'] }, value);
  }

  heartbeat(): DraftRecord {
    const settings = this.#settings;
    const topic =
      settings['topic.heartbeat.name'] ||
      [settings['topic.heartbeat.prefix'], this.#prefix].join(settings['topic.delimiter']);
    return this.#other(topic, heartbeatSchemas, { serverName: this.#prefix }, { ts_ms: this.#now.ms });
  }

  #deletion(
    table: Table,
    key: Row | null,
    before: Row | null,
    source: Row,
    headers: DraftRecord['headers'],
  ): DraftRecord[] {
    if (this.#skipped.has('d')) return [];
    const record = this.#change('d', table, key, before, null, source, headers);
    return this.#settings['tombstones.on.delete']
      ? [record, { ...record, valueSchema: undefined, value: null }]
      : [record];
  }

  #change(
    op: string,
    table: Table,
    key: Row | null,
    before: Row | null,
    after: Row | null,
    source: Row,
    headers: DraftRecord['headers'],
  ): DraftRecord {
    const now = this.#now;
    const value = { before, after, source, transaction: null, op, ts_ms: now.ms, ts_us: now.us, ts_ns: now.ns };
    const { topic, keySchema, envelopeSchema: valueSchema } = table;

    return {
      topic,
      keySchema,
      key,
      valueSchema,
      value,
      headers,
      sourcePartition: this.partition,
      sourceOffset: NO_OFFSET,
    };
  }

  #other(
    topic: string,
    { keySchema, valueSchema }: Pick<DraftRecord, 'keySchema' | 'valueSchema'>,
    key: Row,
    value: Row,
  ): DraftRecord {
    return {
      topic,
      keySchema,
      key,
      valueSchema,
      value,
      headers: undefined,
      sourcePartition: this.partition,
      sourceOffset: NO_OFFSET,
    };
  }
}

const violations = (table: Table, tuple: Tuple): number[] => [
  ...table.key.violations(tuple),
  ...table.value.violations(tuple),
];

const keyOf = (table: Table, tuple: Tuple): Row | null | undefined =>
  table.keySchema === undefined ? null : table.key.decode(tuple);

/**
 * Returns the new row of a change. Unchanged TOAST values are filled in from the old row, if the old row contains them.
 */
export function withOldValues({ before, after }: RowChange): Tuple | undefined {
  if (before === undefined || !after?.includes(undefined)) return after;
  return after.map((text, index) => (text === undefined ? (before[index] ?? undefined) : text));
}

/**
 * Whether an update changed the row's key. It returns false if the old row lacks a key column, because the old key is
 * then unknown and must not be deleted.
 */
export function hasNewKey(table: Table, { before, isBeforeComplete }: RowChange, next: Tuple): boolean {
  const { indexes } = table.key;
  return (
    (isBeforeComplete || indexes.every((index) => before![index] !== null)) &&
    indexes.some((index) => before![index] !== next[index])
  );
}
