/** Which tables and columns are captured, and what their topics are called. */
import { JavaPattern } from '@skarab/connector';
import { adjustSchemaName } from './name-adjustment.ts';
import { OFFSETS_TABLE } from './offsets-table-name.ts';
import { nameFilter, splitEntries } from './patterns.ts';
import type { SourceSettings } from './settings.ts';

export interface TableName {
  readonly schema: string;
  readonly name: string;
}

/** Returns a table's name as `schema.table`, the form that settings and signals use. */
export const idOf = ({ schema, name }: TableName): string => `${schema}.${name}`;

export const SYSTEM_SCHEMA = /^(pg_catalog|information_schema|pg_toast.*|pg_temp.*)$/;

export class CaptureFilters {
  readonly hasColumn: (columnId: string) => boolean;
  readonly hasMessage: (prefix: string) => boolean;
  readonly #settings: SourceSettings;
  readonly #hasSchema: (name: string) => boolean;
  readonly #hasTable: (id: string) => boolean;
  readonly #keyColumns: readonly JavaPattern[];

  constructor(settings: SourceSettings) {
    this.#settings = settings;
    this.#hasSchema = nameFilter(settings['schema.include.list'], settings['schema.exclude.list']);
    this.#hasTable = nameFilter(settings['table.include.list'], settings['table.exclude.list']);
    this.hasColumn = nameFilter(settings['column.include.list'], settings['column.exclude.list']);
    this.hasMessage = nameFilter(settings['message.prefix.include.list'], settings['message.prefix.exclude.list']);
    this.#keyColumns = splitEntries(settings['message.key.columns'], ';').flatMap(([table, columns]) =>
      columns.split(',').map((column) => new JavaPattern(`${table}.${column.trim()}`, { ignoreCase: true })),
    );
  }

  hasTable(table: TableName): boolean {
    // Also skip `spatial_ref_sys`, which PostGIS creates in the user's schema.
    if (SYSTEM_SCHEMA.test(table.schema) || table.name === 'spatial_ref_sys' || table.name === OFFSETS_TABLE)
      return false;
    return this.isSignalTable(table) || (this.#hasSchema(table.schema) && this.#hasTable(idOf(table)));
  }

  /** Whether a column can appear in a record, in its value or as a configured key. */
  usesColumn(table: TableName, column: string): boolean {
    return (
      this.hasTable(table) &&
      (this.hasColumn(`${idOf(table)}.${column}`) || this.keyColumnsOf(table, [column]).length > 0)
    );
  }

  isSignalTable(table: TableName): boolean {
    const named = this.#settings['signal.data.collection']?.replaceAll('"', '');
    return named === idOf(table) || named === `${this.#settings['database.dbname']}.${idOf(table)}`;
  }

  /** Returns the key columns that `message.key.columns` configures for a table, or an empty list. */
  keyColumnsOf(table: TableName, columns: readonly string[]): string[] {
    return [
      ...new Set(
        this.#keyColumns.flatMap((pattern) => columns.filter((name) => pattern.test(`${idOf(table)}.${name}`))),
      ),
    ];
  }

  topicOf({ schema, name }: TableName): string {
    const strategy = this.#settings['topic.naming.strategy'];
    const parts = [this.#settings['topic.prefix'], ...(strategy.includes('.Default') ? [] : [schema]), name];
    const topic = parts.join(this.#settings['topic.delimiter']);
    const valid = strategy.includes('Unicode')
      ? topic.replace(/[^a-zA-Z\d.-]/g, (character) => adjustSchemaName(character, 'avro_unicode'))
      : topic.replace(/[^\w.-]/g, '_');
    return valid.slice(0, 249);
  }
}
