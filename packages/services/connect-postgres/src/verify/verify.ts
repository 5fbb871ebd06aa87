/** Compares the tables that a source captures with their topics, or with the copies that a sink keeps. */
import { messageOf, silentLogger } from '@skarab/base';
import { type Clock, type Properties, readSettings } from '@skarab/connector';
import type { Connection } from '../connection/connection.ts';
import { mayHaveRows } from '../connection/database-error.ts';
import { ownRowsOf, quoteTable } from '../connection/sql.ts';
import { type CaptureConfig, createCaptureConfig } from '../core/capture.ts';
import { idOf } from '../core/capture-filters.ts';
import { adjustFieldName } from '../core/name-adjustment.ts';
import { nameFilter } from '../core/patterns.ts';
import { sourceSettings } from '../core/settings.ts';
import type { Table } from '../core/table.ts';
import type { SinkOptions } from '../sink/core/sink-options.ts';
import { connectSink } from '../sink/sink-connection.ts';
import {
  confluentOptions,
  confluentSinkSettings,
  debeziumOptions,
  debeziumSinkSettings,
} from '../sink/sink-settings.ts';
import { Catalog } from '../source/catalog.ts';
import { openSession } from '../source/connections.ts';
import { selectList } from '../source/snapshot.ts';
import { type Comparison, compare, type Difference, MissingReplicaError, type Replica } from './comparison.ts';
import { KeyedTable, typesOf } from './keyed-table.ts';
import { type ComparedColumn, openTableReplica } from './table-replica.ts';
import { type TopicAccess, TopicReplica } from './topic-replica.ts';

export interface VerifyOptions {
  /** The configuration of the source connector. */
  readonly source: Properties;
  /** What the tables are compared with: the configuration of a sink connector, or the topics. */
  readonly replica: { readonly sink: Properties } | TopicAccess;
  /** Patterns for the tables to compare, as in `table.include.list`. Default: all captured tables. */
  readonly tables?: string | undefined;
  /** How long a change may take to reach the topic or the copy. */
  readonly waitMs: number;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** `share` is an estimate from 0 to 1 for the current table. */
  onProgress(text: string, share: number): void;
}

export interface TableReport extends Omit<Comparison, 'differences'> {
  /** The table, as `schema.table`. */
  readonly table: string;
  /** `unverified` means that no difference was found, but that not everything could be compared. */
  readonly verdict: 'equal' | 'different' | 'unverified';
  /** Why the verdict is `unverified`. */
  readonly reason?: string;
  readonly differences: readonly (Omit<Difference, 'key'> & { readonly key: Readonly<Record<string, string>> })[];
  /** The columns that the settings mask, truncate or leave out. */
  readonly skippedColumns: readonly string[];
}

interface Sides {
  readonly capture: CaptureConfig;
  readonly source: Connection;
  readonly copy: { readonly connection: Connection; readonly options: SinkOptions } | undefined;
}

/**
 * Yields a report for each table. A table that cannot be compared gets the verdict `unverified`.
 *
 * @throws ConfigError
 * @throws the errors of connecting to a database.
 */
export async function* verifyTables(options: VerifyOptions): AsyncGenerator<TableReport> {
  const { source: properties, replica, clock, signal } = options;
  const settings = readSettings(sourceSettings, properties);
  const capture = createCaptureConfig({ settings, properties, logger: silentLogger });
  const sink = 'sink' in replica ? readSink(replica.sink) : undefined;
  await using source = await openSession({ settings, clock }, 'snapshot', signal);
  await using connection = sink && (await connectSink({ settings: sink.settings, name: 'verify-cdc', clock, signal }));
  await connection?.query('set row_security = off; set lock_timeout = 0');

  const sides = { capture, source, copy: connection && { connection, options: sink!.options } };
  const catalog = new Catalog(capture);
  const published = await catalog.published(source);
  const isChosen = nameFilter(options.tables ?? null);
  for (const listed of await catalog.capturedTables(source)) {
    const id = idOf(listed);
    // The changes of a partitioned table are in one place only, either its own or those of its partitions.
    if (
      !isChosen(id) ||
      capture.filters.isSignalTable(listed) ||
      (listed.isPartitioned && !published.has(id) && !options.tables)
    )
      continue;
    try {
      const table = (await catalog.describeSnapshotTable(source, listed.id, published.get(id)))!;
      yield await verifyTable(table, published.get(id)?.rowfilter ?? 'true', listed.estimatedRows, sides, options);
    } catch (error) {
      signal.throwIfAborted();
      const report = { table: id, rows: 0, differences: [], skippedColumns: [] };
      // A table that has never had a row has neither a topic nor a copy.
      const isEmpty =
        error instanceof MissingReplicaError &&
        !(await mayHaveRows(source.query(`select from ${ownRowsOf(listed)} limit 1`)));
      yield isEmpty
        ? { ...report, verdict: 'equal', isComplete: true }
        : { ...report, verdict: 'unverified', reason: messageOf(error), isComplete: false };
    }
  }
}

function readSink(properties: Properties) {
  if (properties['connector.class']?.includes('confluent')) {
    const settings = readSettings(confluentSinkSettings, properties);
    return { settings, options: confluentOptions(settings) };
  }
  const settings = readSettings(debeziumSinkSettings, properties);
  return { settings, options: debeziumOptions(settings) };
}

async function verifyTable(
  table: Table,
  rowFilter: string,
  estimatedRows: number,
  sides: Sides,
  options: VerifyOptions,
): Promise<TableReport> {
  const { capture, source, copy } = sides;
  const { key, columns, skippedColumns } = await chooseColumns(table, sides);
  const original = new KeyedTable(source, {
    from: `(select ${selectList(table)} from ${ownRowsOf(table.info)} where ${rowFilter})`,
    key,
    values: ['t.*'],
  });

  let isComparing = false;
  const run = async (replica: Replica): Promise<TableReport> => {
    const onProgress = (rows: number, suspects: number): void => {
      isComparing = true;
      options.onProgress(
        `${table.id}: ${rows} rows compared, ${suspects} to check again`,
        rows / Math.max(estimatedRows, rows, 1),
      );
    };
    const { differences, ...rest } = await compare(original, replica, { ...options, onProgress });
    const named = differences.map((one) => ({
      ...one,
      key: Object.fromEntries(key.map(({ name }, index) => [name, one.key[index]!])),
    }));
    const report = { table: table.id, ...rest, differences: named, skippedColumns };
    if (differences.some(({ kind }) => kind !== 'changing')) return { ...report, verdict: 'different' };
    if (differences.length > 0) return { ...report, verdict: 'unverified', reason: 'some rows keep changing' };
    const lost = table.info.columns.filter(
      ({ name }, index) => capture.filters.hasColumn(`${table.id}.${name}`) && !table.value.indexes.includes(index),
    );
    if (lost.length === 0) return { ...report, verdict: 'equal' };
    return {
      ...report,
      verdict: 'unverified',
      reason: `the records lack ${lost.map(({ name }) => name).join(', ')}, whose type is unknown`,
    };
  };

  if (copy !== undefined) return await run(await openTableReplica(copy.connection, copy.options, table, key, columns));
  await using topic = new TopicReplica(table, key, columns, {
    ...options,
    ...(options.replica as TopicAccess),
    placeholder: capture.settings['unavailable.value.placeholder'],
    onProgress: (records) => void (isComparing || options.onProgress(`${table.topic}: ${records} records read`, 0)),
  });
  await topic.open();
  return await run(topic);
}

async function chooseColumns(table: Table, { capture, source, copy }: Sides) {
  const types = await typesOf(source, quoteTable(table.info));
  const describe = (index: number): ComparedColumn => {
    const { name } = table.info.columns[index]!;
    return {
      index,
      name,
      field: adjustFieldName(name, capture.settings['field.name.adjustment.mode']),
      ...types.get(name)!,
    };
  };
  const key = table.key.indexes.map(describe);
  if (key.length === 0 || key.some(({ index }) => !table.info.columns[index]!.isRequired))
    throw new RangeError('the table has no key whose columns are NOT NULL');

  const isIn = (list: readonly string[], field: string): boolean =>
    list.includes(field) || list.includes(`${table.topic}:${field}`);
  const isCopied = ({ index, field }: ComparedColumn): boolean => {
    if (copy === undefined) return true;
    const { includedFields, excludedFields } = copy.options;
    const isChanged = capture.effectOn(table.id, table.info.columns[index]!)?.change !== undefined;
    return !isChanged && (includedFields.length === 0 || isIn(includedFields, field)) && !isIn(excludedFields, field);
  };
  const columns = table.value.indexes.map(describe).filter(isCopied);
  const compared = new Set([...key, ...columns].map(({ name }) => name));
  return { key, columns, skippedColumns: [...types.keys()].filter((name) => !compared.has(name)) };
}
