/**
 * Reads and sets up the publication. Others may rely on it too, so the connector only ever adds whole tables. It never
 * removes a table, a row filter or a column list.
 */
import { listed } from '@skarab/base';
import { JavaPattern, type Logger, PermanentError } from '@skarab/connector';
import type { Connection } from '../connection/connection.ts';
import { quoteIdentifier, quoteLiteral, quoteTable } from '../connection/sql.ts';
import { idOf } from '../core/capture-filters.ts';
import { splitEntries } from '../core/patterns.ts';
import type { SourceSettings } from '../core/settings.ts';
import type { CaptureDependencies } from './capture-dependencies.ts';
import type { ListedTable } from './catalog.ts';

export interface Publication {
  readonly id: number;
  /** The transaction that has last changed the publication's options or owner. */
  readonly version: string;
  readonly owner: string;
  readonly isForAll: boolean;
  readonly comment: string | null;
  /** The published operations, as the letters of `skipped.operations`. */
  readonly operations: string;
  /** The tables that the publication names. `id` is the OID of that catalog row. */
  readonly members: readonly { id: number; tableId: number; rowFilter: string | null; columnList: string | null }[];
  readonly schemas: readonly { id: number; schemaId: number }[];
}

/** The comment on a publication that lists tables although `publication.autocreate.mode` is `all_tables`. */
const LISTS_CAPTURED = 'Created by Skarab Connect, which adds the captured tables at each start';
/** ALTER TABLE blocks the application while it waits for its lock, so it gives up early and is retried. */
const ALTER_TABLE = 'set local lock_timeout = 1000; alter table';
const MAX_NAMED = 20;

export const namesOf = (tables: readonly ListedTable[]): string => listed(tables.map(idOf), ', ', MAX_NAMED);

export async function readPublication(connection: Connection, name: string): Promise<Publication | undefined> {
  // Row filters, column lists and schemas exist from PostgreSQL 15 on.
  const [catalog] = await connection.query(`select to_regclass('pg_catalog.pg_publication_namespace')`);
  const schemas = `array(select json_build_object('id', oid::int8, 'schemaId', pnnspid::int8) from pg_publication_namespace where pnpubid = p.oid)`;
  const [publication] = await connection.objects<Publication>(
    `select oid::int8 as id, xmin::text as version, pubowner::text as owner, puballtables as "isForAll", obj_description(oid, 'pg_publication') as comment,
      concat(case when pubinsert then 'c' end, case when pubupdate then 'u' end, case when pubdelete then 'd' end, case when pubtruncate then 't' end) as operations,
      array(select json_build_object('id', r.oid::int8, 'tableId', prrelid::int8, 'columnList', to_jsonb(r) ->> 'prattrs',
        'rowFilter', regexp_replace(to_jsonb(r) ->> 'prqual', ':\\w*location -?\\d+', '', 'g')) from pg_publication_rel r where prpubid = p.oid) as members,
      ${catalog![0] === null ? `'[]'::json` : schemas} as schemas
    from pg_publication p where pubname = $1`,
    [name],
  );
  return publication;
}

/**
 * Creates the publication, or adds the captured tables that it lacks. Call it before creating the slot, because
 * pgoutput fails on a change that is older than the publication.
 *
 * @throws PermanentError
 * @throws the errors of `Connection`.
 */
export async function preparePublication(connection: Connection, dependencies: CaptureDependencies): Promise<void> {
  const { context, catalog, capture, watch } = dependencies;
  const { settings, logger } = context;
  const name = settings['publication.name'];
  const mode = settings['publication.autocreate.mode'];
  const existing = await readPublication(connection, name);
  const all = (await catalog.allTables(connection)).filter(({ isLogged }) => isLogged);
  const captured = all.filter((table) => capture.filters.hasTable(table));
  if (mode === 'filtered' && captured.length === 0)
    throw new PermanentError(
      `No table matches the filters, so the publication ${name} would be empty. Check table.include.list.`,
    );
  if (mode === 'disabled' && existing === undefined)
    throw new PermanentError(
      `The publication ${name} does not exist. Create it, or change publication.autocreate.mode from disabled.`,
    );

  const isExtended = existing === undefined ? mode !== 'no_tables' : isMaintained(existing, settings);
  const wanted = isExtended
    ? captured.filter((table) => existing === undefined || membershipOf(table, existing) === undefined)
    : [];
  const widened = wanted.filter(
    (table) => watch.wasRestricted(idOf(table)) || hasRestrictedPartition(table, all, existing),
  );
  if (widened.length > 0)
    throw new PermanentError(
      `The publication ${name} lacks ${namesOf(widened)}. Adding that would publish rows or columns that it has left out so far. Add it yourself, with the row filter and column list that you want.`,
    );

  const wantedIds = new Set(wanted.map(({ id }) => id));
  const isPublished = ({ id, ancestorIds }: ListedTable): boolean =>
    [id, ...ancestorIds].some((one) => wantedIds.has(one));
  if (/[ud]/.test(existing?.operations ?? 'ud'))
    await giveIdentities(connection, dependencies, all.filter(isPublished));

  const quoted = quoteIdentifier(name);
  const list = wanted.map((table) => `only ${quoteTable(table)}`).join(', ');
  if (existing !== undefined) {
    if (wanted.length > 0) await connection.query(`alter publication ${quoted} add table ${list}`);
    return;
  }

  const keyless = all.filter((table) => !table.hasIdentity && !table.hasPartitions && !isPublished(table));
  const isForAll = mode === 'all_tables' && keyless.length === 0 && !namesItsTables(context, captured);
  if (mode === 'all_tables' && keyless.length > 0)
    logger.warn(
      { publication: name, tables: namesOf(keyless) },
      'the publication lists only the captured tables, because one for all tables would make UPDATE and DELETE fail on these, which have no replica identity',
    );

  const content = isForAll ? 'for all tables' : list && `for table ${list}`;
  const options = settings['publish.via.partition.root'] ? 'with (publish_via_partition_root = true)' : '';
  const comment =
    mode === 'all_tables' && !isForAll
      ? `comment on publication ${quoted} is ${quoteLiteral(LISTS_CAPTURED)}`
      : 'select';
  await connection.query(`create publication ${quoted} ${content} ${options}; ${comment}`);
}

/** Whether the connector adds missing tables to this publication when it starts. */
export function isMaintained(
  { comment }: Publication,
  { 'publication.autocreate.mode': mode }: SourceSettings,
): boolean {
  return mode === 'filtered' || (mode === 'all_tables' && comment === LISTS_CAPTURED);
}

/** Returns what makes a table part of a publication, or undefined if it is not. */
export function membershipOf(
  { id, ancestorIds, schemaId }: ListedTable,
  { members, schemas, isForAll, id: own }: Publication,
) {
  const named = [id, ...ancestorIds].map((one) => indexed(members).get(one)).find(Boolean);
  const cover = isForAll ? own : schemas.find((schema) => schema.schemaId === schemaId)?.id;
  return cover === undefined ? named : { id: cover, tableId: id, rowFilter: null, columnList: null };
}

const indexes = new WeakMap<Publication['members'], Map<number, Publication['members'][number]>>();

function indexed(members: Publication['members']) {
  if (!indexes.has(members)) indexes.set(members, new Map(members.map((member) => [member.tableId, member])));
  return indexes.get(members)!;
}

function hasRestrictedPartition(
  table: ListedTable,
  all: readonly ListedTable[],
  publication: Publication | undefined,
): boolean {
  if (!table.hasPartitions || publication === undefined) return false;
  return all.some(({ id, ancestorIds }) => {
    const member = indexed(publication.members).get(id);
    return ancestorIds.includes(table.id) && (member?.rowFilter ?? member?.columnList) != null;
  });
}

/**
 * Whether `table.include.list` has only the plain names of existing tables, and the user has not asked for all tables.
 * A publication for all tables would then gain nothing, and would break every keyless table that is created later.
 */
function namesItsTables(
  { settings, properties }: CaptureDependencies['context'],
  captured: readonly ListedTable[],
): boolean {
  const ids = new Set(captured.map((table) => idOf(table).toLowerCase()));
  const names = [settings['table.include.list'] ?? '', ...[settings['signal.data.collection'] ?? []].flat()]
    .join()
    .split(',');
  return (
    !('publication.autocreate.mode' in properties) &&
    names.every((one) => ids.has(one.trim().replaceAll('\\.', '.').toLowerCase()))
  );
}

/**
 * Gives REPLICA IDENTITY FULL to tables that are about to be published without an identity, so that they stay writable.
 */
async function giveIdentities(
  connection: Connection,
  { context }: CaptureDependencies,
  tables: readonly ListedTable[],
): Promise<void> {
  const identityOf = identityRules(context.settings);
  const keyless = tables.filter((table) => !table.hasIdentity && identityOf(table).length === 0);
  const chosen = keyless.filter(({ identity }) => identity === 'n');
  if (chosen.length > 0)
    throw new PermanentError(
      `Publishing ${namesOf(chosen)} would make UPDATE and DELETE fail there, because of REPLICA IDENTITY NOTHING. Change that, or leave it out with table.exclude.list.`,
    );

  for (const table of keyless) {
    context.logger.warn(
      { table: idOf(table) },
      'setting REPLICA IDENTITY FULL, because UPDATE and DELETE fail on a published table without a key',
    );
    await connection.query(`${ALTER_TABLE} ${quoteTable(table)} replica identity full`);
  }
}

/** Returns a function that gives the words of a table's entry in `replica.identity.autoset.values`. */
function identityRules(settings: SourceSettings): (table: ListedTable) => string[] {
  const rules = splitEntries(settings['replica.identity.autoset.values'], ',').map(([pattern, identity]) => ({
    pattern: new JavaPattern(pattern, { ignoreCase: true }),
    identity,
  }));
  return (table) => rules.find(({ pattern }) => pattern.test(idOf(table)))?.identity.split(/\s+/) ?? [];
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
  captured: readonly Pick<ListedTable, 'schema' | 'name' | 'isPartitioned'>[],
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
  const identityOf = identityRules(settings);
  for (const table of captured) {
    const [kind, index] = identityOf(table);
    if (kind === undefined) continue;
    const [current] = await connection.query(
      `select relreplident, (select relname from pg_index join pg_class i on i.oid = indexrelid where indrelid = c.oid and indisreplident) from pg_class c where oid = $1`,
      [table.id],
    );
    if (current?.[0] === kind[0]!.toLowerCase() && current[1] === (index ?? null)) continue;
    await connection.query(
      `${ALTER_TABLE} ${quoteTable(table)} replica identity ${index === undefined ? kind : `using index ${quoteIdentifier(index)}`}`,
    );
  }
}
