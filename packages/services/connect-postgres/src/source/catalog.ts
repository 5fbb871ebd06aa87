/** Reads tables and types from PostgreSQL's catalog. */
import type { Connection } from '../connection/connection.ts';
import type { CaptureConfig } from '../core/capture.ts';
import type { TableName } from '../core/capture-filters.ts';
import type { Relation } from '../core/pgoutput.ts';
import { Table } from '../core/table.ts';
import { type ColumnInfo, describeRelation, type TableInfo } from '../core/table-info.ts';
import type { CatalogType } from '../core/types/column-type.ts';

export interface ListedTable extends TableName {
  readonly id: number;
  readonly estimatedRows: number;
  /** Whether the table's changes are written to the WAL. It is false for an UNLOGGED table. */
  readonly isLogged: boolean;
  /**
   * Whether the table is partitioned or is a partition. A publication reports either the parent or its partitions,
   * never both.
   */
  readonly isPartitioned: boolean;
}

/** A publication's column list and row filter for one table. Neither exists before PostgreSQL 15. */
export interface Published {
  readonly attnames?: readonly string[] | null;
  readonly rowfilter?: string | null;
}

interface TableRow extends Omit<TableInfo, 'columns'> {
  readonly columns: readonly (Omit<ColumnInfo, 'type'> & { readonly isGenerated: boolean })[];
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
    relkind = 'p' or relispartition as "isPartitioned"
  from pg_class c join pg_namespace n on n.oid = relnamespace where relkind in ('r', 'p') and relpersistence <> 't' order by nspname, relname`;

const TABLE = `select c.oid::int8 as id, nspname as schema, c.relname as name, current_setting('server_version_num')::int as version,
    array(select json_build_object('name', attname, 'typeId', atttypid::int8, 'modifier', atttypmod, 'isRequired', attnotnull or typnotnull,
        'isGenerated', attgenerated <> '', 'default', case when attgenerated = '' then pg_get_expr(adbin, adrelid) end)
      from pg_attribute join pg_type t on t.oid = atttypid left join pg_attrdef on adrelid = attrelid and adnum = attnum
      where attrelid = c.oid and attnum > 0 and not attisdropped order by attnum) as columns,
    coalesce(key, '{}') as key, not indimmediate as "isKeyDeferrable"
  from pg_class c join pg_namespace n on n.oid = relnamespace left join lateral (
      select indimmediate, array(select attname from unnest(indkey) with ordinality k(number, place)
        join pg_attribute on attrelid = c.oid and attnum = number where place <= indnkeyatts order by place) as key
      from pg_index join pg_class i on i.oid = indexrelid where indrelid = c.oid and indisunique and indisvalid and indexprs is null
      order by indisprimary desc, indisreplident desc, indpred is null desc, i.relname limit 1) best on true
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

  constructor(capture: CaptureConfig) {
    this.#capture = capture;
  }

  /** Returns the captured tables, sorted by their names. */
  async capturedTables(connection: Connection): Promise<ListedTable[]> {
    return (await connection.objects<ListedTable>(TABLES)).filter((table) => this.#capture.filters.hasTable(table));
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
    const current = row ? buildTableInfo(row, row.columns, typeOf) : this.#tables.get(relation.id)?.info;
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
    return this.#tableOf(buildTableInfo(row, columns, await readTypes(connection, columns)));
  }

  #tableOf(info: TableInfo): Table {
    const known = this.#tables.get(info.id);
    if (known !== undefined && JSON.stringify(known.info) === JSON.stringify(info)) return known;
    const table = new Table(info, this.#capture);
    this.#tables.set(info.id, table);
    return table;
  }
}

function buildTableInfo(
  { schema, name, id, key, isKeyDeferrable }: TableRow,
  columns: TableRow['columns'],
  typeOf: (id: number) => CatalogType,
): TableInfo {
  const hasKey = key.every((part) => columns.some((column) => column.name === part));
  return {
    schema,
    name,
    id,
    columns: columns.map((column) => ({ ...column, type: typeOf(column.typeId) })),
    key: hasKey ? key : [],
    ...(hasKey && isKeyDeferrable && { isKeyDeferrable }),
  };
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
