/**
 * The rows that a consumer of a topic has after it has applied all change events. They are kept as digests in a
 * temporary SQLite database, so that memory does not depend on the size of the topic.
 */
import type { DatabaseSync } from 'node:sqlite';
import type { ConsumerRecord, Kafka } from '@skarab/client';
import { type Fields, isFields, jsonText } from '@skarab/connect-plugins/data';
import { placeholderTest } from '@skarab/connect-plugins/debezium';
import { type Clock, type Converter, type Data, type Field, type Schema, sleep } from '@skarab/connector';
import type { Tuple } from '../core/pgoutput.ts';
import type { Table } from '../core/table.ts';
import { createFormatter } from '../sink/core/column-values.ts';
import { fieldOf } from '../transforms/change-event.ts';
import { type Digests, type Key, MissingReplicaError, type Replica } from './comparison.ts';
import { digestOf } from './keyed-table.ts';
import type { ComparedColumn } from './table-replica.ts';

export interface TopicAccess {
  readonly kafka: Kafka;
  readonly keyConverter: Converter;
  readonly valueConverter: Converter;
}

interface TopicOptions extends TopicAccess {
  readonly placeholder: string;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Called with the number of records that have been read. */
  onProgress(records: number): void;
}

const CHUNK_LENGTH = 1000;
/** The digest of a TOAST value that no record has had. No value has this digest. */
const UNAVAILABLE = '?';

/** Returns a value as JSON that is the same with and without its schema, and whatever the order of its fields is. */
function canonical(schema: Schema | undefined, value: unknown): string | null {
  if (value == null) return null;
  const text = jsonText({ schema, value }, { replacesNullWithDefault: false, decimalFormat: 'base64' });
  if (!/^[[{].*\{|^\{/s.test(text)) return text;
  const sorted = (_: string, part: unknown): unknown =>
    isFields(part) ? Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1))) : part;
  return JSON.stringify(JSON.parse(text), sorted);
}

export class TopicReplica implements Replica, AsyncDisposable {
  readonly columns: readonly string[];
  readonly #table: Table;
  readonly #compared: readonly ComparedColumn[];
  readonly #keyColumns: readonly ComparedColumn[];
  readonly #options: TopicOptions;
  readonly #isPlaceholder: (value: unknown) => boolean;
  readonly #database: DatabaseSync;
  readonly #statements;
  readonly #consumer;
  #failure: unknown;
  #records = 0;

  constructor(table: Table, key: readonly ComparedColumn[], columns: readonly ComparedColumn[], options: TopicOptions) {
    this.columns = columns.map(({ name }) => name);
    [this.#table, this.#keyColumns, this.#compared, this.#options] = [table, key, columns, options];
    this.#isPlaceholder = placeholderTest(options.placeholder);
    this.#consumer = options.kafka.consumer({
      isolationLevel: 'read_committed',
      autoOffsetReset: 'earliest',
      signal: options.signal,
    });

    // With an empty path, SQLite uses a temporary file that it deletes itself.
    this.#database = new (process.getBuiltinModule('node:sqlite').DatabaseSync)('');
    this.#database.exec(
      'pragma journal_mode = off; create table rows (id text primary key, key text, digests text, seen int) without rowid; begin',
    );
    const prepare = (sql: string) => this.#database.prepare(sql);
    this.#statements = {
      get: prepare('select digests from rows where id = ?'),
      see: prepare('update rows set seen = 1 where id = ? returning digests'),
      put: prepare('insert into rows values (?, ?, ?, 0) on conflict do update set digests = excluded.digests'),
      delete: prepare('delete from rows where id = ?'),
      unseen: prepare(`select id, key from rows where id > ? and seen = 0 order by id limit ${CHUNK_LENGTH}`),
    };
  }

  /**
   * Starts reading the topic from its beginning, and keeps following it.
   *
   * @throws RangeError if it does not exist.
   */
  async open(): Promise<void> {
    const { topic } = this.#table;
    await using admin = this.#options.kafka.admin();
    if ((await admin.listTopics()).every(({ name }) => name !== topic))
      throw new MissingReplicaError(`the topic ${topic} does not exist`);
    const { partitions } = await admin.describeTopics(topic);
    this.#consumer.assign(partitions.map(({ partition }) => ({ topic, partition })));
    void this.#follow().catch((error) => {
      this.#failure = error;
    });
  }

  digest(tuple: Tuple): readonly string[] {
    const row = this.#table.value.decode(tuple);
    if (row === undefined) return this.#compared.map(() => 'unconvertible');
    return this.#compared.map(({ field }) =>
      digestOf(canonical(schemaIn(this.#table.value.fields, field), row[field])),
    );
  }

  async read(keys: readonly Key[]): Promise<Digests[]> {
    await this.#catchUp();
    return keys.map((key) => {
      const tuple: string[] = [];
      for (const [at, { index }] of this.#keyColumns.entries()) tuple[index] = key[at]!;
      const found = this.#statements.see.get(
        this.#idOf({ schema: this.#table.keySchema, value: this.#table.key.decode(tuple) }),
      );
      return found && JSON.parse(String(found['digests']));
    });
  }

  async *keys(): AsyncGenerator<Key[]> {
    await this.#catchUp();
    for (
      let rows = this.#statements.unseen.all('');
      rows.length > 0;
      rows = this.#statements.unseen.all(String(rows.at(-1)!['id']))
    )
      yield rows.map(({ key }) => JSON.parse(String(key)));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#consumer.close();
    this.#database.close();
  }

  /** Waits until all records that the topic has now are applied. */
  async #catchUp(): Promise<void> {
    const ends = await this.#consumer.offsetsAt('latest');
    const isRead = (): boolean => {
      const positions = new Map(this.#consumer.positions().map(({ partition, offset }) => [partition, offset]));
      return ends.every(({ partition, offset }) => (positions.get(partition) ?? -1) >= offset);
    };
    while (this.#failure === undefined && !isRead()) {
      await sleep(this.#options.clock, 5, this.#options.signal);
      this.#options.signal.throwIfAborted();
    }
    if (this.#failure !== undefined) throw this.#failure;
  }

  async #follow(): Promise<void> {
    for await (const batch of this.#consumer.batches()) {
      for (const record of batch) await this.#apply(record);
      this.#records += batch.length;
      this.#options.onProgress(this.#records);
    }
  }

  async #apply(record: ConsumerRecord): Promise<void> {
    const { keyConverter, valueConverter } = this.#options;
    const header = (name: string) => record.header(name);
    const key = await keyConverter.decode(record.topic, record.keyBytes, header);
    const { schema, value } = await valueConverter.decode(record.topic, record.valueBytes, header);
    const event = value as Fields | null;
    if (event?.['op'] === 't') return this.#truncate();
    if (!isFields(key.value) || (event !== null && event['op'] === undefined))
      throw new RangeError(
        `offset ${record.offset} of ${record.topic}-${record.partition} is not a change event with a key`,
      );

    if (this.#keyColumns.some(({ field }) => !(field in (key.value as Fields))))
      throw new RangeError(
        `offset ${record.offset} of ${record.topic}-${record.partition} has a former key of the table (${Object.keys(key.value)})`,
      );

    const id = this.#idOf(key);
    const after = event?.['after'] as Fields | null | undefined;
    if (after == null) return void this.#statements.delete.run(id);

    const row = fieldOf(schema, 'after');
    const digests = this.#compared.map(({ field }, index) => {
      if (!this.#isPlaceholder(after[field])) return digestOf(canonical(fieldOf(row, field), after[field]));
      return JSON.parse(String(this.#statements.get.get(id)?.['digests'] ?? '[]'))[index] ?? UNAVAILABLE;
    });
    this.#statements.put.run(id, JSON.stringify(this.#textsOf(key.value)), JSON.stringify(digests));
  }

  /** A truncate event has no key, so its order is known only in relation to the records of its own partition. */
  #truncate(): void {
    if (this.#consumer.assignment.length > 1)
      throw new RangeError('the topic has a truncate event, and several partitions');
    this.#database.exec('delete from rows');
  }

  #idOf({ schema, value }: Data): string {
    return JSON.stringify(
      this.#keyColumns.map(({ field }) => canonical(fieldOf(schema, field), (value as Fields)[field])),
    );
  }

  #textsOf(key: Fields): Key {
    return this.#keyColumns.map(({ field, index }) => {
      const schema = schemaIn(this.#table.key.fields, field)!;
      const value = schema.type === 'int64' ? BigInt(key[field] as number) : key[field];
      return createFormatter(schema, this.#table.info.columns[index]!.type.name)(value as never);
    });
  }
}

const schemaIn = (fields: readonly Field[], name: string): Schema | undefined =>
  fields.find((field) => field.name === name)?.schema;
