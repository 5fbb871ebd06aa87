/** A catalog knows the current metadata of each table, and replaces it atomically. */
import { KafkaError } from '@skarab/base';
import { type Properties, withoutPrefix } from '@skarab/connector';
import type { TableDefinition, TableMetadata, Update } from '../core/metadata.ts';
import type { Storage } from '../files/storage.ts';
import type { Context } from '../iceberg-settings.ts';

export interface LoadedTable {
  readonly name: string;
  readonly metadata: TableMetadata;
  readonly storage: Storage;
  /** Why the catalog cannot write to the table. */
  readonly problem?: string | undefined;
}

export interface Catalog<Loaded extends LoadedTable = LoadedTable> {
  /** Checks the address and the credentials. */
  check(): Promise<void>;
  /** Returns undefined if the table does not exist. It may return `known` if that is still current. */
  load(name: string, known?: Loaded): Promise<Loaded | undefined>;
  /** Does nothing if the table exists. */
  create(name: string, definition: TableDefinition): Promise<void>;
  /**
   * Applies updates if what they depend on is still as in `base`. Returns undefined after a conflict. Neither a
   * conflict nor an error proves that they were not applied, because a proxy may have repeated the request.
   */
  commit(base: Loaded, updates: readonly Update[]): Promise<Loaded | undefined>;
  /** Yields the tables in and below a namespace. */
  list(namespace: readonly string[]): AsyncIterable<string>;
  close(): void;
}

export const isTransient = (error: unknown): boolean => error instanceof KafkaError && error.retriable;

export function catalogProperties({ properties }: Context): Properties {
  const entries = Object.entries(withoutPrefix(properties, 'iceberg.catalog.'));
  return Object.fromEntries(entries.map(([name, value]) => [name, value.trim()]).filter(([, value]) => value !== ''));
}
