/** Reads tables and types from PostgreSQL's catalog. */
import { getOrInsert } from '@skarab/base';
import type { Connection } from '../connection/connection.ts';
import type { CaptureConfig } from '../core/capture.ts';
import { idOf, SYSTEM_SCHEMA, type TableName } from '../core/capture-filters.ts';
import { type AddedColumn, backfillOf } from '../core/column-default.ts';
import type { Relation } from '../core/pgoutput.ts';
import { Table } from '../core/table.ts';
import { type ColumnInfo, describeRelation, type TableInfo } from '../core/table-info.ts';
import type { TableFacts } from '../core/table-state.ts';
import type { TableWatch } from '../core/table-watch.ts';
import type { CatalogType } from '../core/types/column-type.ts';

export interface ListedTable
  extends TableName,
    Pick<TableFacts, 'columnNames' | 'columnsVersion' | 'keyDefinition' | 'enums'> {
  readonly id: number;
  readonly estimatedRows: number;
  /** Whether the table's changes are written to the WAL. It is false for an UNLOGGED table. */
  readonly isLogged: boolean;
  /**
   * Whether the table is partitioned or is a partition. A publication reports either the parent or its partitions,
   * never both.
   */
  readonly isPartitioned: boolean;
  readonly hasPartitions: boolean;
  /** The OIDs of the partitioned tables that this one belongs to, nearest first. */
  readonly ancestorIds: readonly number[];
  readonly schemaId: number;
  readonly fileNode: number;
  /** Whether row-level security hides rows from the connector's user. */
  readonly hidesRows: boolean;
  /** The kind of replica identity, as in `Relation.identity`. */
  readonly identity: string;
  /** Whether the table has a usable replica identity. Once it is published, UPDATE and DELETE fail without one. */
  readonly hasIdentity: boolean;
  /** Whether the replica identity is an index that lacks a column of the primary key. */
  readonly identityLacksKey: boolean;
}

/** A publication's column list and row filter for one table. Neither exists before PostgreSQL 15. */
export interface Published {
  readonly attnames?: readonly string[] | null;
  readonly rowfilter?: string | null;
}

interface TableRow extends Omit<TableInfo, 'columns'> {
  readonly columns: readonly (Omit<ColumnInfo, 'type'> &
    AddedColumn & { readonly number: number; readonly isGenerated: boolean })[];
  readonly fileNode: number;
  readonly version: number;
}

interface TypeRow extends Pick<CatalogType, 'name' | 'delimiter'> {
  readonly id: number;
  readonly baseId: number;
  readonly modifier: number;
  readonly elementId: number;
  readonly labels: string[] | null;
  readonly scale: number | null;
}

const TABLES = `select c.oid::int8 as id, nspname as schema, relname as name, reltuples as "estimatedRows", relpersistence = 'p' as "isLogged",
    relkind = 'p' or relispartition as "isPartitioned", relkind = 'p' as "hasPartitions", n.oid::int8 as "schemaId",
    array(select relid::oid::int8 from pg_partition_ancestors(c.oid) where relid <> c.oid) as "ancestorIds",
    array(select case when not attisdropped then attname end from pg_attribute where attrelid = c.oid and attnum > 0 order by attnum) as "columnNames",
    relfilenode::int8 as "fileNode", row_security_active(c.oid) as "hidesRows", relreplident as identity,
    (select coalesce(sum(xmin::text::int8), 0)::text from pg_attribute where attrelid = c.oid and attnum > 0) as "columnsVersion",
    (select string_agg(concat_ws(' ', attname, atttypid, atttypmod, regexp_replace(adbin::text, ':\\w*location -?\\d+', '', 'g')), ',' order by attnum)
      from pg_index join pg_attribute on attrelid = indrelid and attnum = any((indkey::int2[])[:indnkeyatts - 1])
      left join pg_attrdef on adrelid = attrelid and adnum = attnum where indrelid = c.oid and indisprimary) as "keyDefinition",
    array(select json_build_object('id', enumtypid::int8, 'labels', array_agg(enumlabel order by oid)) from pg_enum where enumtypid in (
      select unnest(array[atttypid, typelem, typbasetype]) from pg_attribute join pg_type t on t.oid = atttypid
      where attrelid = c.oid and attnum > 0) group by enumtypid) as enums,
    relreplident = 'f' or exists(select from pg_index where indrelid = c.oid and indisvalid and indimmediate
      and (relreplident = 'd' and indisprimary or relreplident = 'i' and indisreplident)) as "hasIdentity",
    relreplident = 'i' and exists(select from pg_index k join pg_index r using (indrelid) where indrelid = c.oid and k.indisprimary
      and r.indisreplident and not (k.indkey::int2[])[:k.indnkeyatts - 1] <@ r.indkey::int2[]) as "identityLacksKey"
  from pg_class c join pg_namespace n on n.oid = relnamespace where relkind in ('r', 'p') and relpersistence <> 't' order by nspname, relname`;

const TABLE = `select c.oid::int8 as id, nspname as schema, c.relname as name, current_setting('server_version_num')::int as version,
    c.relkind = 'p' as "hasPartitions", c.relfilenode::int8 as "fileNode",
    array(select json_build_object('name', attname, 'typeId', atttypid::int8, 'modifier', atttypmod, 'isRequired', attnotnull or typnotnull,
        'number', attnum, 'isIdentity', attidentity <> '', 'missingValue', case when atthasmissing then array_to_string(attmissingval, '') end,
        'isGenerated', attgenerated <> '', 'default', case when attgenerated = '' then pg_get_expr(adbin, adrelid) end)
      from pg_attribute join pg_type t on t.oid = atttypid left join pg_attrdef on adrelid = attrelid and adnum = attnum
      where attrelid = c.oid and attnum > 0 and not attisdropped order by attnum) as columns,
    coalesce(key, '{}') as key, not indimmediate as "isKeyDeferrable"
  from pg_class c join pg_namespace n on n.oid = relnamespace left join lateral (
      select indimmediate, array(select attname from unnest(indkey) with ordinality k(number, place)
        join pg_attribute on attrelid = c.oid and attnum = number where place <= indnkeyatts order by place) as key
      from pg_index join pg_class i on i.oid = indexrelid where indrelid = c.oid and indisunique and indisvalid and indexprs is null and indpred is null
      order by indisprimary desc, indisreplident desc, i.relname limit 1) best on true
  where c.oid = $1`;

const TYPES = `with recursive needed(id) as (
    select unnest($1::oid[]) union select unnest(array[typbasetype, typelem]) from pg_type join needed on oid = id)
  select t.oid::int8 as id, typname as name, typbasetype::int8 as "baseId", typtypmod as modifier, typdelim as delimiter,
    case when typoutput = 'array_out'::regproc then typelem::int8 else 0 end as "elementId",
    case when typtype = 'e' then array(select enumlabel from pg_enum where enumtypid = t.oid order by enumsortorder) end as labels,
    case when typname = 'money' then scale(0::money::numeric) end as scale
  from pg_type t join needed on t.oid = id`;

export class Catalog {
  readonly #capture: CaptureConfig;
  /**
   * The latest definition of each table, by OID. An unchanged table keeps its schema objects, so that converters can
   * cache by identity.
   */
  readonly #tables = new Map<number, Table>();

  /** The number that each column had when this task first saw its name, by the table's OID and that name. */
  readonly #numbers = new Map<string, number>();
  readonly #watch: TableWatch | undefined;

  /** Without `watch`, no column counts as added. */
  constructor(capture: CaptureConfig, watch?: TableWatch) {
    this.#capture = capture;
    this.#watch = watch;
  }

  /** Returns all tables of the application, captured or not. */
  async allTables(connection: Connection): Promise<ListedTable[]> {
    return (await connection.objects<ListedTable>(TABLES)).filter(({ schema }) => !SYSTEM_SCHEMA.test(schema));
  }

  /** Returns the captured tables, sorted by their names. */
  async capturedTables(connection: Connection): Promise<ListedTable[]> {
    return (await this.allTables(connection)).filter((table) => this.#capture.filters.hasTable(table));
  }

  /** Returns the tables in the connector's publication, keyed by `schema.table`. */
  async published(connection: Connection): Promise<Map<string, Published>> {
    const rows = await connection.objects<Published & { schemaname: string; tablename: string }>(
      'select * from pg_publication_tables where pubname = $1',
      [this.#capture.settings['publication.name']],
    );
    return new Map(rows.map((row) => [`${row.schemaname}.${row.tablename}`, row]));
  }

  /**
   * Builds the table for a Relation message. If the table has since been dropped, its last known definition is used
   * instead of the catalog.
   */
  async describeStreamedTable(connection: Connection, relation: Relation): Promise<Table> {
    const [row] = await connection.objects<TableRow>(TABLE, [relation.id]);
    const typeOf = await readTypes(connection, [...relation.columns, ...(row?.columns ?? [])]);
    const current = row ? this.#buildInfo(row, row.columns, typeOf) : this.#tables.get(relation.id)?.info;
    return this.#tableOf(describeRelation(relation, current, typeOf));
  }

  /**
   * Builds the table for a snapshot, with the same columns that the stream delivers. Returns undefined if the table
   * does not exist.
   */
  async describeSnapshotTable(
    connection: Connection,
    id: number,
    published: Published | undefined,
  ): Promise<Table | undefined> {
    const [row] = await connection.objects<TableRow>(TABLE, [id]);
    if (row === undefined) return undefined;
    const columns = row.columns.filter(({ name, isGenerated }) =>
      isGenerated && row.version < 180_000 ? false : (published?.attnames?.includes(name) ?? !isGenerated),
    );
    return this.#tableOf(this.#buildInfo(row, columns, await readTypes(connection, columns)));
  }

  #tableOf(info: TableInfo): Table {
    const known = this.#tables.get(info.id);
    if (known !== undefined && JSON.stringify(known.info) === JSON.stringify(info)) return known;
    const table = new Table(info, this.#capture);
    this.#tables.set(info.id, table);
    return table;
  }

  #buildInfo(row: TableRow, columns: TableRow['columns'], typeOf: (id: number) => CatalogType): TableInfo {
    const { schema, name, id, key, isKeyDeferrable, hasPartitions } = row;
    const hasKey = key.every((part) => columns.some((column) => column.name === part));
    // A partitioned table has no rows of its own, so its catalog entry says nothing about the old rows.
    const baseline = hasPartitions ? undefined : this.#watch?.baselineOf(idOf(row), id, row.fileNode);
    const describe = (column: TableRow['columns'][number]): ColumnInfo => ({
      name: column.name,
      typeId: column.typeId,
      type: typeOf(column.typeId),
      modifier: column.modifier,
      isRequired: column.isRequired,
      default: column.default ?? null,
      recreatedAs:
        getOrInsert(this.#numbers, `${id} ${column.name}`, () => column.number) < column.number
          ? column.number
          : undefined,
      backfill: baseline && column.number > baseline.columnCount ? backfillOf(column, baseline.isRewritten) : undefined,
    });

    return {
      schema,
      name,
      id,
      columns: columns.map(describe),
      key: hasKey ? key : [],
      ...(hasKey && isKeyDeferrable && { isKeyDeferrable }),
      ...(hasPartitions && { hasPartitions }),
    };
  }
}

async function readTypes(
  connection: Connection,
  columns: readonly { readonly typeId: number }[],
): Promise<(id: number) => CatalogType> {
  const rows = await connection.objects<TypeRow>(TYPES, [columns.map(({ typeId }) => typeId)]);
  const byId = new Map(rows.map((row) => [row.id, row]));

  const typeOf = (id: number): CatalogType => {
    const row = byId.get(id);
    // The type was dropped after the change was made. Treating it as `text` keeps the value.
    if (row === undefined) return { name: 'text' };
    return {
      name: row.name,
      delimiter: row.delimiter,
      base: row.baseId === 0 ? undefined : { type: typeOf(row.baseId), modifier: row.modifier },
      element: row.elementId === 0 ? undefined : typeOf(row.elementId),
      labels: row.labels ?? undefined,
      scale: row.scale ?? undefined,
    };
  };

  return typeOf;
}
