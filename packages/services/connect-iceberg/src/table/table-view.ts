/** One version of a table, with access to its files. */
import { getOrInsert, randomHexUuid } from '@skarab/base';
import { type Properties, readSettings } from '@skarab/connector';
import type { LoadedTable } from '../catalog/catalog.ts';
import { joinLocation } from '../core/location.ts';
import { ManifestLayout } from '../core/manifest-schemas.ts';
import { headOf, type Snapshot, type TableMetadata } from '../core/metadata.ts';
import { offsetsProperty, readOffsets, type StoredOffsets } from '../core/offsets.ts';
import { type TableOptions, tableProperties } from '../core/table-properties.ts';
import type { Storage } from '../files/storage.ts';
import type { Context } from '../iceberg-settings.ts';
import type { TableConfig } from '../sink-config.ts';

export class TableView {
  readonly context: Context;
  readonly loaded: LoadedTable;
  readonly metadata: TableMetadata;
  readonly storage: Storage;
  readonly uuid: string;
  /** The latest snapshot of the sink's branch. */
  readonly head: Snapshot | undefined;
  readonly nextSequenceNumber: number;
  readonly offsets: StoredOffsets;
  /** The table's properties, with the connector's overrides. */
  readonly properties: Properties;
  readonly options: TableOptions;
  readonly #layouts = new Map<number, ManifestLayout>();

  /** @throws NewerFormatError if the table's offsets cannot be read. */
  constructor(context: Context, loaded: LoadedTable, { branch, writeProperties }: TableConfig) {
    const { metadata } = loaded;
    this.context = context;
    this.loaded = loaded;
    this.metadata = metadata;
    this.storage = loaded.storage;
    this.uuid = metadata['table-uuid'];
    this.head = headOf(metadata, branch);
    this.nextSequenceNumber = metadata['last-sequence-number'] + 1;
    this.offsets = readOffsets(metadata, offsetsProperty(context.name, branch));
    this.properties = { ...metadata.properties, ...writeProperties };
    this.options = readSettings(tableProperties, this.properties);
  }

  directoryOf(kind: 'data' | 'metadata'): string {
    return this.options[`write.${kind}.path`] ?? joinLocation(this.metadata.location, kind);
  }

  /** No value of a record is ever part of a path. */
  newLocation(kind: 'data' | 'metadata', suffix: string, prefix = ''): string {
    return joinLocation(this.directoryOf(kind), prefix + randomHexUuid(this.context.random) + suffix);
  }

  manifestLayout(specId: number): ManifestLayout {
    return getOrInsert(this.#layouts, specId, () => new ManifestLayout(this.metadata, specId));
  }
}
