/** What the worker asks of the connector: validation, a change of offsets, and a task. */
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { ConcurrencyLimit, messageOf } from '@skarab/base';
import { ConfigError, type Problem, type SinkOffsetChange, type SinkTask } from '@skarab/connector';
import { type Catalog, isTransient } from './catalog/catalog.ts';
import { HadoopCatalog } from './catalog/hadoop-catalog.ts';
import { RestCatalog } from './catalog/rest-catalog.ts';
import { RestClient } from './catalog/rest-client.ts';
import { parseLocation } from './core/location.ts';
import { currentSchema, type TableMetadata } from './core/metadata.ts';
import { alterPositions, encodeOffsets, readOffsets } from './core/offsets.ts';
import { isTableName, TOPIC, withTopic } from './core/routing.ts';
import { createFinder } from './core/row-converter.ts';
import { findKey } from './core/table-layout.ts';
import { WARNING } from './core/warnings.ts';
import { type OpenStore, Stores } from './files/storage.ts';
import type { Context } from './iceberg-settings.ts';
import { IcebergSinkTask } from './iceberg-sink-task.ts';
import { findProblems, usesRest } from './sink-config.ts';
import { Table } from './table/table.ts';
import type { TaskContext } from './write/task-context.ts';

const CONCURRENT_TABLES = 8;

/** An unavailable catalog does not fail validation, because the tasks will retry. */
export async function validate(context: Context, openStore?: OpenStore): Promise<Problem[]> {
  const problems = findProblems(context);
  if (problems.length > 0) return problems;

  let setting = usesRest(context) ? 'iceberg.catalog.uri' : 'iceberg.catalog.warehouse';
  let catalog: Catalog | undefined;
  try {
    catalog = await openCatalog(context, openStore);
    await catalog.check();
    setting = 'iceberg.tables';
    for (const name of expectedTables(context, context.properties['topics']?.match(/[^\s,]+/g) ?? []))
      await validateTable(new Table(context, catalog, name), context);
    return [];
  } catch (error) {
    return isTransient(error) ? [] : [{ setting, message: messageOf(error) }];
  } finally {
    catalog?.close();
  }
}

/** A transform may rename the topics, so that their tables are unknown. */
function expectedTables({ settings, properties }: Context, original: readonly string[]): Set<string> {
  const topics = properties['transforms'] ? [] : original;
  const names = settings['iceberg.tables'].flatMap((table) => [
    table,
    ...topics.map((topic) => withTopic(table, topic)),
  ]);
  return new Set(names.filter(isTableName));
}

async function validateTable(table: Table, { settings }: Context): Promise<void> {
  const view = await table.refresh();
  if (view === undefined) {
    if (settings['iceberg.tables.auto-create-enabled']) return;
    throw table.missingError();
  }

  const { idColumns, ignoresCase } = table.config;
  if (idColumns.length > 0)
    findKey(currentSchema(view.metadata).fields, idColumns, createFinder(view.metadata.properties, ignoresCase));
  await view.storage.versionOf(view.newLocation('data', '.parquet'));
}

export async function alterOffsets(
  context: Context,
  changes: readonly SinkOffsetChange[],
  openStore?: OpenStore,
): Promise<boolean> {
  const catalog = await openCatalog(context, openStore);
  try {
    const patterns = context.settings['iceberg.tables'];
    const names = expectedTables(
      context,
      changes.map(({ topic }) => topic),
    );
    if (patterns.length === 0 || changes.length === 0 || context.properties['transforms'])
      for (const pattern of patterns.length === 0 ? [TOPIC] : patterns.filter((one) => one.includes(TOPIC)))
        for await (const name of catalog.list(pattern.split(TOPIC)[0]!.split('.').slice(0, -1))) names.add(name);

    const limit = new ConcurrencyLimit(CONCURRENT_TABLES);
    const alter = async (name: string) =>
      alterTable(new Table(context, catalog, name), (await catalog.load(name))?.metadata, changes);
    await Promise.all(Array.from(names, (name) => limit.run(() => alter(name))));
    return true;
  } finally {
    catalog.close();
  }
}

/**
 * Moves a table's positions back and clears its warnings, if the connector has written the changed partitions to it.
 */
async function alterTable(
  table: Table,
  known: TableMetadata | undefined,
  changes: readonly SinkOffsetChange[],
): Promise<void> {
  const property = table.offsetsProperty;
  if (known === undefined || alterPositions(readOffsets(known, property), changes) === undefined) return;

  await table.commit(known['table-uuid'], [], async ({ metadata, offsets: stored, nextSequenceNumber, head }) => {
    const offsets = encodeOffsets(alterPositions(stored, changes) ?? stored, [], nextSequenceNumber, head);
    const removals = Object.keys(metadata.properties).filter((name) => name.startsWith(WARNING));
    const updates = [
      { action: 'set-properties', updates: { [property]: offsets } },
      { action: 'remove-properties', removals },
    ] as const;
    return { added: [], removed: [], updates };
  });
}

export async function startTask(context: TaskContext, openStore?: OpenStore): Promise<SinkTask> {
  const [problem] = findProblems(context);
  if (problem !== undefined) throw new ConfigError(problem.setting, null, '', problem.message);
  const clusterId = await context.clusterId();
  return new IcebergSinkTask(context, await openCatalog(context, openStore), clusterId);
}

async function openCatalog(context: Context, openStore: OpenStore | undefined): Promise<Catalog> {
  const stores = new Stores(context, openStore);
  if (usesRest(context)) return new RestCatalog(context, await RestClient.create(context), stores);

  const given = context.settings['iceberg.catalog.warehouse'];
  const { bucket, path } = parseLocation(given || join(context.dataDirectory!, 'warehouse'));
  if (bucket !== undefined) return new HadoopCatalog(context, given!, stores);
  const directory = stores.resolve(path);
  if (!given) await mkdir(directory, { recursive: true });
  return new HadoopCatalog(context, directory, stores);
}
