/** A warehouse in memory, with tasks that write to it and a reader. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { type Clock, foregroundClock, nextTurn, seededRandom } from '@skarab/base';
import {
  type Properties,
  pluginContext,
  type Schema,
  SinkRun,
  schemaOf,
  type TestRecord,
  validateConnector,
} from '@skarab/connector';
import { MemoryObjectStore } from '@skarab/object-store/testing';
import { HadoopCatalog } from '../src/catalog/hadoop-catalog.ts';
import { parseLocation } from '../src/core/location.ts';
import { currentSchema, type Update } from '../src/core/metadata.ts';
import { readColumns } from '../src/files/content-reader.ts';
import { readEntries, readManifestList } from '../src/files/manifest-files.ts';
import { readDeletes } from '../src/files/position-deletes.ts';
import { Stores } from '../src/files/storage.ts';
import type { Context } from '../src/iceberg-settings.ts';
import { icebergSink } from '../src/iceberg-sink.ts';
import { Table } from '../src/table/table.ts';
import { scanFiles } from '../src/table/table-scan.ts';
import type { TableView } from '../src/table/table-view.ts';

export const UPSERT = { 'iceberg.tables.upsert-mode-enabled': 'true' };
export const TOLERANT = { 'errors.tolerance': 'all' };
export const PLACEHOLDER = '__debezium_unavailable_value';
export const isCommit = (key: string): boolean => /v\d+\.metadata\.json$/.test(key);

/** Backoffs take no time, and longer timers never fire. Each reading of the date advances it by a millisecond. */
class TestClock implements Clock {
  timeMs = 1_800_000_000_000;
  readonly soon = foregroundClock.soon;
  nowMs = (): number => this.timeMs++;
  monotonicMs = (): number => 0;

  after(delayMs: number, callback: () => void) {
    if (delayMs < 5000) this.soon(callback);
    return { cancel: () => {} };
  }
}

export class Lake {
  readonly store = new MemoryObjectStore();
  readonly clock = new TestClock();
  readonly sink = icebergSink(() => this.store);
  readonly #random = seededRandom(1);
  readonly #properties: Properties;
  readonly #t: TestContext;

  constructor(t: TestContext, properties: Properties = {}) {
    this.#t = t;
    this.#properties = {
      'iceberg.tables': 'db.t',
      'iceberg.catalog.warehouse': 's3://lake/wh',
      'iceberg.tables.auto-create-enabled': 'true',
      'iceberg.tables.evolve-schema-enabled': 'true',
      ...properties,
    };
  }

  async start(more: Properties = {}, options: Parameters<typeof SinkRun.start>[2] = {}): Promise<SinkRun> {
    const run = await SinkRun.start(
      this.sink,
      { ...this.#properties, ...more },
      { clock: this.clock, random: this.#random, ...options },
    );
    this.#t.after(() => run.close());
    return run;
  }

  async validate(more: Properties): Promise<string> {
    const problems = await validateConnector(this.sink, { ...this.#properties, ...more });
    return problems.map(({ setting, message }) => `${setting}: ${message}`).join('\n');
  }

  context(more: Properties = {}): Context {
    const base = pluginContext(this.sink, { ...this.#properties, ...more }, { clock: this.clock });
    return {
      ...base,
      name: 'test',
      random: this.#random,
      signal: new AbortController().signal,
      checkUrl: () => {},
    } as unknown as Context;
  }

  table(name = 'db.t', more: Properties = {}): Table {
    const context = this.context(more);
    return new Table(context, new HadoopCatalog(context, 's3://lake/wh', new Stores(context, () => this.store)), name);
  }

  async view(name?: string, more?: Properties): Promise<TableView> {
    return (await this.table(name, more).refresh())!;
  }

  /** Changes the table as another engine would. */
  async update(plan: (view: TableView) => Update[]): Promise<void> {
    await this.table().update((await this.view()).uuid, plan);
  }

  drop(): void {
    for (const key of this.store.objects.keys()) if (key.startsWith('wh/db/t/')) this.store.objects.delete(key);
  }

  /** Returns the live rows, sorted by their first column. */
  async rows(name?: string, more?: Properties): Promise<unknown[][]> {
    const [view, rows] = [await this.view(name, more), [] as unknown[][]];
    for (const file of (await scanFiles(view, () => true)).files) {
      const mask = await readDeletes(view, file);
      for await (const { position, length, columns } of readColumns(view, file, currentSchema(view.metadata).fields))
        for (let i = 0; i < length; i++) if (!mask[position + i]) rows.push(columns.map((column) => column[i]));
    }
    return rows.sort((a, b) => Number(a[0]) - Number(b[0]));
  }

  async ids(name?: string, more?: Properties): Promise<number[]> {
    return (await this.rows(name, more)).map(([id]) => Number(id));
  }

  /** Asserts that every snapshot has all its files, and returns the files that none needs. */
  async orphans(name = 'db.t'): Promise<string[]> {
    const [view, needed] = [await this.view(name), new Set<string>()];
    for (const snapshot of view.metadata.snapshots) {
      needed.add(snapshot['manifest-list']);
      for (const manifest of await readManifestList(view, snapshot)) {
        if (needed.has(manifest.manifest_path)) continue;
        needed.add(manifest.manifest_path);
        for (const entry of await readEntries(view, manifest)) needed.add(entry.data_file.file_path);
      }
    }
    for (const file of needed) assert.ok(this.store.objects.has(parseLocation(file).path), `${file} was deleted`);
    return [...this.store.objects.keys()].filter(
      (key) => /\.(avro|parquet)$/.test(key) && !needed.has(`s3://lake/${key}`),
    );
  }

  /** Runs `interfere` just before the next put of a matching key takes effect. */
  beforePut(matches: (key: string) => boolean, interfere: () => unknown): void {
    const { store } = this;
    const { onPut } = store;
    store.onPut = async (key, apply) => {
      if (!matches(key)) return apply();
      store.onPut = onPut;
      await interfere();
      return apply();
    };
  }
}

/** Commits records, and waits for the maintenance that follows. */
export async function commit(run: SinkRun, records: readonly TestRecord[]): Promise<void> {
  await run.put(records);
  await run.flush(true);
  await settle(run);
}

export async function settle(run: SinkRun): Promise<void> {
  while (run.metrics.get('iceberg_sink_maintenance_active')!() === 1) await nextTurn(foregroundClock);
}

export const range = (from: number, to: number): number[] =>
  Array.from({ length: to - from }, (_, index) => from + index);

/** Returns records without a schema, whose offset is their ID. */
export const events = (from: number, to: number, more: Partial<TestRecord> = {}): TestRecord[] =>
  range(from, to).map((id) => ({ topic: 't', offset: id, key: { id }, value: { id }, ...more }));

/** Returns a function that builds Debezium's records for a table with the key `id`. */
export function changesOf(columns: Readonly<Record<string, Schema>>, id: Schema = schemaOf.int32()) {
  const row = schemaOf.struct({ id, ...columns }, { optional: true });
  const source = schemaOf.struct({
    schema: schemaOf.string(),
    table: schemaOf.string(),
    lsn: schemaOf.int64({ optional: true }),
  });
  const keySchema = schemaOf.struct({ id });
  const valueSchema = schemaOf.struct(
    { before: row, after: row, source, op: schemaOf.string(), ts_ms: schemaOf.int64() },
    { name: 't.Envelope' },
  );
  return (op: string, values: Record<string, unknown>, lsn?: bigint): TestRecord => ({
    topic: 't',
    keySchema,
    key: { id: values['id'] },
    valueSchema,
    value: { [op === 'd' ? 'before' : 'after']: values, op, ts_ms: 5n, source: { schema: 'db', table: 't', lsn } },
  });
}
