/** The table properties that the sink follows, and its own. The defaults are Iceberg's. */
import { messageOf } from '@skarab/base';
import { ConfigError, type Properties, readSettings, type SettingsOf, setting } from '@skarab/connector';
import { currentSchema, headOf, specOf, type TableMetadata } from './metadata.ts';
import { createPartitioner } from './partitioning.ts';

/** `true` in a table that the sink has created, which it maintains by default. */
export const MAINTAINED = 'skarab.connect.maintenance-enabled';
export const METRICS_MODE = /^(?:none|counts|full|truncate\(([1-9]\d{0,3})\))$/i;

const count = (fallback: number) => setting.long('', { default: fallback, min: 1 });

export const tableProperties = {
  'write.format.default': setting.choice('', ['parquet'], { default: 'parquet' }),
  'write.parquet.compression-codec': setting.choice('', ['zstd', 'gzip', 'snappy', 'brotli', 'uncompressed'], {
    default: 'zstd',
  }),
  'write.parquet.row-group-size-bytes': count(128 * 2 ** 20),
  'write.target-file-size-bytes': count(512 * 2 ** 20),
  'write.data.path': setting.string('', { default: null }),
  'write.metadata.path': setting.string('', { default: null }),
  'write.metadata.metrics.default': setting.string('', {
    default: 'truncate(16)',
    check: (mode) => (METRICS_MODE.test(mode) ? undefined : 'must be none, counts, truncate(N) or full'),
  }),
  'write.metadata.delete-after-commit.enabled': setting.boolean('', { default: false }),
  'write.metadata.previous-versions-max': setting.long('', { default: 100 }),
  'commit.manifest-merge.enabled': setting.boolean('', { default: true }),
  'commit.manifest.min-count-to-merge': setting.long('', { default: 100 }),
  'commit.manifest.target-size-bytes': count(8 * 2 ** 20),
  'history.expire.max-snapshot-age-ms': setting.long('', { default: 5 * 86_400_000, min: 0 }),
  'history.expire.min-snapshots-to-keep': count(1),
  'gc.enabled': setting.boolean('', { default: true }),
};

export type TableOptions = SettingsOf<typeof tableProperties>;

/** Returns why the sink cannot write to a table, or undefined if it can. */
export function reasonUnsupported(
  table: TableMetadata,
  overrides: Properties,
  upsertBranch?: string,
): string | undefined {
  const version = table['format-version'];
  if (version !== 2) return `it has format-version ${version}, and the sink writes only version 2`;
  if ('encryption.key-id' in table.properties) return 'it is encrypted (encryption.key-id)';
  if (upsertBranch !== undefined && Number(headOf(table, upsertBranch)?.summary?.['total-equality-deletes']) > 0)
    return HAS_EQUALITY_DELETES;

  try {
    readSettings(tableProperties, { ...table.properties, ...overrides });
    createPartitioner(specOf(table), currentSchema(table));
    return undefined;
  } catch (error) {
    return error instanceof ConfigError ? `its property is invalid: ${error.message}` : messageOf(error);
  }
}

export const HAS_EQUALITY_DELETES =
  'it has equality deletes; remove them with rewrite_data_files and its option remove-dangling-deletes';
