/** Runs the source without a worker, so that a test decides which records are taken and which offsets are stored. */
import { silentLogger } from '@skarab/base';
import { Kafka } from '@skarab/client';
import { plugins } from '@skarab/connect-postgres';
import {
  type Logger,
  type SourceConnector,
  type SourceRecord,
  SourceRun,
  type SourceRunOptions,
} from '@skarab/connector';
import { until } from '../../../harness/eventually.ts';
import type { Postgres } from '../../../harness/postgres/postgres.ts';
import { sourceConfig } from './pipeline.ts';

export const source = plugins.find(({ aliases }) => aliases?.includes('PostgresSource')) as SourceConnector;

// biome-ignore lint/suspicious/noExplicitAny: tests read rows of every shape.
export type Event = SourceRecord & { readonly key: any; readonly value: any };

/** A connector with its own database, slot and publication, and with the offsets that its runs have stored. */
export class TestSource {
  readonly postgres: Postgres;
  readonly name: string;
  readonly warnings: string[] = [];
  readonly logger: Logger = {
    ...silentLogger,
    warn: (_, message) => void this.warnings.push(message),
    error: (_, message) => void this.warnings.push(message),
  };
  offsets: NonNullable<SourceRunOptions['offsets']> = [];
  /** What the task is told about each of its topics. */
  topic = { clusterId: 'test', topicId: 'first', partitionCount: 1 };
  readonly #settings: Readonly<Record<string, string>>;
  #run: SourceRun | undefined;

  constructor(postgres: Postgres, name: string, settings: Readonly<Record<string, string>> = {}) {
    this.postgres = postgres;
    this.name = name;
    this.#settings = settings;
  }

  /** Creates the database, and runs statements in it. */
  static async create(
    postgres: Postgres,
    name: string,
    sql: string,
    settings: Readonly<Record<string, string>> = {},
  ): Promise<TestSource> {
    await postgres.query(`create database ${name}`);
    await postgres.query(sql, name);
    return new TestSource(postgres, name, settings);
  }

  get run(): SourceRun {
    return this.#run!;
  }

  config(more: Readonly<Record<string, string>> = {}): Record<string, string> {
    return sourceConfig(this.postgres, this.name, { 'database.dbname': this.name, ...this.#settings, ...more });
  }

  query(...sql: string[]): ReturnType<Postgres['query']> {
    return this.postgres.query(sql, this.name);
  }

  /** Starts a task from the stored offsets, after it has closed the previous one. */
  async start(more: Readonly<Record<string, string>> = {}, isExactlyOnce = false): Promise<this> {
    await this.#run?.close();
    this.#run = await SourceRun.start(source, this.config(more), {
      offsets: this.offsets,
      logger: this.logger,
      kafka: (properties) => Kafka.fromProperties(properties),
      describeTopic: (name) => ({ ...this.topic, name }),
      isExactlyOnce,
    });
    return this;
  }

  take(count: number): Promise<Event[]> {
    return this.run.take(count) as Promise<Event[]>;
  }

  /** Takes records up to and including the first that `isLast` accepts. */
  async takeUntil(isLast: (event: Event) => boolean): Promise<Event[]> {
    const events = await this.take(1);
    while (!isLast(events.at(-1)!)) events.push(...(await this.take(1)));
    return events;
  }

  async commit(): Promise<void> {
    await this.run.commit();
    this.offsets = this.run.offsets;
  }

  /** Stores the offsets, and closes the task. */
  async stop(): Promise<void> {
    await this.commit();
    await this.run.close();
    await until(async () => (await this.slot())?.active !== true, 'the slot is released');
  }

  async slot(): Promise<{ active: boolean; active_pid: number; confirmed: number; wal_status: string } | undefined> {
    const sql = `select *, (confirmed_flush_lsn - '0/0')::float8 as confirmed from pg_replication_slots where slot_name = '${this.name}'`;
    return (await this.postgres.query(sql))[0];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#run?.close();
  }
}

/** Describes a record in a few characters, such as `u 7`, or `tombstone 7`. */
export const brief = ({ key, value }: Event): string =>
  `${value === null ? 'tombstone' : (value.op ?? value.status)} ${value?.status ? '' : Object.values(key ?? {})}`.trim();

/** Returns the rows that a consumer has after it has applied change events, sorted by their JSON. */
export function replay(events: readonly Pick<Event, 'key' | 'value'>[]): unknown[] {
  const rows = new Map<string, Record<string, unknown>>();
  for (const { key, value } of events) {
    const id = JSON.stringify(key);
    if (value?.op === 't') rows.clear();
    else if (value?.after == null) rows.delete(id);
    else {
      const known = Object.entries(value.after).filter(([, each]) => each !== '__debezium_unavailable_value');
      rows.set(id, { ...rows.get(id), ...Object.fromEntries(known) });
    }
  }
  return sorted([...rows.values()]);
}

export const sorted = (rows: readonly unknown[]): unknown[] => rows.map((row) => JSON.stringify(row)).sort();
