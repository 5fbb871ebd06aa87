/**
 * Bootstrap metadata: the initial records that are chosen when the storage is formatted. The first active controller
 * writes them to the metadata log.
 *
 * Source: org.apache.kafka.metadata.bootstrap.BootstrapMetadata.
 */
import { StateError } from '@skarab/base';
import { KRAFT_VERSION_FEATURE } from '../feature/feature.ts';
import { METADATA_VERSION_FEATURE } from '../feature/metadata-version.ts';
import { featureLevelRecord } from '../image/features-image.ts';
import type { MetadataRecord } from '../record/metadata-record.ts';

export interface BootstrapMetadata {
  readonly records: readonly MetadataRecord[];
  readonly metadataVersion: number;
  /** Describes where the records came from, for use in log and error messages. */
  readonly source: string;
}

/** The end of the error message of a controller that would have to invent the first records of a cluster. */
export const NO_BOOTSTRAP_RECORDS =
  'this controller has no bootstrap records. If the cluster has run before, restore its metadata log. To start a new ' +
  'cluster, empty the directory and format it with a configuration that has the controller role.';

/**
 * Creates the feature level records: `metadata.version` first, then the other features sorted by name. `kraft.version`
 * is excluded, because the raft layer finalizes it.
 */
export function bootstrapFromLevels(
  metadataVersion: number,
  levels: ReadonlyMap<string, number>,
  source: string,
): BootstrapMetadata {
  const others = [...levels]
    .filter(([name, level]) => name !== METADATA_VERSION_FEATURE && name !== KRAFT_VERSION_FEATURE && level > 0)
    .sort(([a], [b]) => (a < b ? -1 : 1));
  const levelsInOrder: [string, number][] = [[METADATA_VERSION_FEATURE, metadataVersion], ...others];
  return { records: levelsInOrder.map(([name, level]) => featureLevelRecord(name, level)), metadataVersion, source };
}

/** @throws StateError when the records contain no metadata version. */
export function bootstrapFromRecords(records: readonly MetadataRecord[], source: string): BootstrapMetadata {
  const metadataVersion = bootstrapLevel(records, METADATA_VERSION_FEATURE);
  if (metadataVersion === 0) {
    throw new StateError(
      `No FeatureLevelRecord for ${METADATA_VERSION_FEATURE} was found in the bootstrap metadata from ${source}`,
    );
  }
  return { records, metadataVersion, source };
}

/** Returns the level of a feature, or 0 if the records don't contain it. */
export function bootstrapLevel(records: readonly MetadataRecord[], name: string): number {
  let level = 0;
  for (const record of records) {
    if (record.type === 'FeatureLevelRecord' && record.data.name === name) level = record.data.featureLevel;
  }
  return level;
}

/** Formats the metadata like Kafka's storage tool. */
export function describeBootstrap({ records, metadataVersion, source }: BootstrapMetadata): string {
  const texts = records.map((record) => `ApiMessageAndVersion(${describeRecord(record)} at version ${record.version})`);
  return `BootstrapMetadata(records=[${texts.join(', ')}], metadataVersionLevel=${metadataVersion}, source=${source})`;
}

function describeRecord(record: MetadataRecord): string {
  const fields = Object.entries(record.data)
    .filter(([name]) => name !== 'unknownTaggedFields')
    .map(([name, value]) => `${name}=${describeValue(value)}`);
  return `${record.type}(${fields.join(', ')})`;
}

function describeValue(value: unknown): string {
  if (typeof value === 'string') return `'${value}'`;
  if (value instanceof Uint8Array) return `[${[...value].map((byte) => (byte << 24) >> 24).join(', ')}]`;
  return String(value);
}
