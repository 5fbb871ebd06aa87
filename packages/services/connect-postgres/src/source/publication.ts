/** Sets up the PostgreSQL publication, and sets the replica identity of each captured table. */
import { JavaPattern, type Logger, PermanentError } from '@skarab/connector';
import type { Connection } from '../connection/connection.ts';
import { quoteIdentifier, quoteTable } from '../connection/sql.ts';
import { idOf } from '../core/capture-filters.ts';
import { splitEntries } from '../core/patterns.ts';
import type { SourceSettings } from '../core/settings.ts';
import type { ListedTable } from './catalog.ts';

/**
 * Creates or updates the publication. Call it before creating the slot, because pgoutput fails on a change that is
 * older than the publication.
 *
 * @throws PermanentError
 * @throws the errors of `Connection`.
 */
export async function preparePublication(
  connection: Connection,
  settings: SourceSettings,
  captured: readonly ListedTable[],
): Promise<void> {
  const [name, mode] = [settings['publication.name'], settings['publication.autocreate.mode']];
  const [existing] = await connection.objects<{ isForAll: boolean; tables: number[] }>(
    `select puballtables as "isForAll", array(select prrelid::int8 from pg_publication_rel where prpubid = p.oid) as tables from pg_publication p where pubname = $1`,
    [name],
  );
  const tables = captured.filter(({ isLogged }) => isLogged);
  if (mode === 'filtered' && tables.length === 0)
    throw new PermanentError(
      `No table matches the filters, so the publication ${name} would be empty. Check table.include.list.`,
    );

  const list = `table ${tables.map((table) => `only ${quoteTable(table)}`).join(', ')}`;
  if (existing === undefined) {
    if (mode === 'disabled')
      throw new PermanentError(
        `The publication ${name} does not exist. Create it, or change publication.autocreate.mode from disabled.`,
      );
    const content = { all_tables: 'for all tables', no_tables: '', filtered: `for ${list}` }[mode];
    const options = settings['publish.via.partition.root'] ? 'with (publish_via_partition_root = true)' : '';
    await connection.query(`create publication ${quoteIdentifier(name)} ${content} ${options}`);
  } else if (mode === 'filtered' && !existing.isForAll) {
    const present = new Set(existing.tables);
    // Alter the publication only if its tables differ, because SET TABLE removes existing row filters and column lists.
    if (present.size !== tables.length || tables.some(({ id }) => !present.has(id)))
      await connection.query(`alter publication ${quoteIdentifier(name)} set ${list}`);
  }
}

const UNPUBLISHED = {
  plain: 'the publication lacks captured tables, so their topics get no changes',
  partitioned:
    'the topics of these tables get no changes, because a publication reports either a partitioned table or its partitions; ' +
    'for the whole table, run ALTER PUBLICATION name SET (publish_via_partition_root = true), and capture only that table',
};

/**
 * Warns about captured tables that are not in the publication. Their topics would get a snapshot, but no changes.
 * `published` is keyed by `schema.table`.
 */
export function warnOfUnpublished(
  captured: readonly ListedTable[],
  published: ReadonlyMap<string, unknown>,
  logger: Logger,
): void {
  const missing = captured.filter((table) => !published.has(idOf(table)));
  for (const [kind, tables] of Map.groupBy(missing, ({ isPartitioned }) => (isPartitioned ? 'partitioned' : 'plain')))
    logger.warn({ tables: tables.slice(0, 20).map(idOf).join(), count: tables.length }, UNPUBLISHED[kind]);
}

/**
 * Applies `replica.identity.autoset.values`. It alters only the tables whose replica identity differs, because ALTER
 * TABLE locks the table.
 */
export async function setReplicaIdentities(
  connection: Connection,
  settings: SourceSettings,
  captured: readonly ListedTable[],
): Promise<void> {
  const rules = splitEntries(settings['replica.identity.autoset.values'], ',').map(([pattern, identity]) => ({
    pattern: new JavaPattern(pattern, { ignoreCase: true }),
    identity,
  }));

  for (const table of captured) {
    const [kind, index] = rules.find(({ pattern }) => pattern.test(idOf(table)))?.identity.split(/\s+/) ?? [];
    if (kind === undefined) continue;
    const [current] = await connection.query(
      `select relreplident, (select relname from pg_index join pg_class i on i.oid = indexrelid where indrelid = c.oid and indisreplident) from pg_class c where oid = $1`,
      [table.id],
    );
    if (current?.[0] === kind[0]!.toLowerCase() && current[1] === (index ?? null)) continue;
    await connection.query(
      `alter table ${quoteTable(table)} replica identity ${index === undefined ? kind : `using index ${quoteIdentifier(index)}`}`,
    );
  }
}
