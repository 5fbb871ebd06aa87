/**
 * The levels of `metadata.version` that this software supports, and the capabilities of each.
 *
 * Levels are plain numbers everywhere. Only this file maps them to capabilities.
 * Source: org.apache.kafka.server.common.MetadataVersion; KIP-778.
 */
import { KafkaError } from '@skarab/base';

/** Name of the feature that finalizes the metadata version. */
export const METADATA_VERSION_FEATURE = 'metadata.version';

/**
 * One level of `metadata.version`, with the two parts of its name: the release and the internal version (4.3 and IV0 in
 * `4.3-IV0`). `changedMetadata` is true if the level changed the schema of any record.
 */
interface Row {
  readonly level: number;
  readonly release: string;
  readonly iv: string;
  readonly changedMetadata: boolean;
}

const row = (level: number, release: string, iv: string, changedMetadata: boolean): Row => ({
  level,
  release,
  iv,
  changedMetadata,
});

const ROWS: readonly Row[] = [
  row(7, '3.3', 'IV3', true),
  row(8, '3.4', 'IV0', true),
  row(9, '3.5', 'IV0', false),
  row(10, '3.5', 'IV1', false),
  row(11, '3.5', 'IV2', true),
  row(12, '3.6', 'IV0', false),
  row(13, '3.6', 'IV1', true),
  row(14, '3.6', 'IV2', true),
  row(15, '3.7', 'IV0', true),
  row(16, '3.7', 'IV1', false),
  row(17, '3.7', 'IV2', true),
  row(18, '3.7', 'IV3', false),
  row(19, '3.7', 'IV4', false),
  row(20, '3.8', 'IV0', false),
  row(21, '3.9', 'IV0', false),
  row(22, '4.0', 'IV0', false),
  row(23, '4.0', 'IV1', true),
  row(24, '4.0', 'IV2', false),
  row(25, '4.0', 'IV3', false),
  row(26, '4.1', 'IV0', false),
  row(27, '4.1', 'IV1', false),
  row(28, '4.2', 'IV0', false),
  row(29, '4.2', 'IV1', false),
  row(30, '4.3', 'IV0', true),
  row(31, '4.4', 'IV0', false),
  row(32, '4.4', 'IV1', true),
  row(33, '4.4', 'IV2', true),
  row(34, '4.5', 'IV0', false),
];

/** The oldest supported level. */
export const MINIMUM_METADATA_VERSION = 7;
/** The newest stable level. */
export const LATEST_PRODUCTION_METADATA_VERSION = 33;
/** The newest level; those above the production level require `unstable.feature.versions.enable`. */
export const LATEST_TESTING_METADATA_VERSION = 34;

const rowOf = (level: number): Row | undefined => ROWS[level - MINIMUM_METADATA_VERSION];
const nameOf = (entry: Row): string => `${entry.release}-${entry.iv}`;

export function isKnownMetadataVersion(level: number): boolean {
  return rowOf(level) !== undefined;
}

/** Returns the name of a level as printed by Kafka, such as `4.3-IV0`. */
export function metadataVersionName(level: number): string {
  const entry = rowOf(level);
  if (entry === undefined) {
    throw new KafkaError('UNKNOWN_METADATA_VERSION', `No metadata version with feature level ${level}`);
  }
  return nameOf(entry);
}

/** Whether `level` is stable. */
export function isProductionMetadataVersion(level: number): boolean {
  return level <= LATEST_PRODUCTION_METADATA_VERSION;
}

/**
 * Parses a metadata version. Accepts a full name such as `3.7-IV2`, or a release such as `4.3` or `4.3.1`. A release
 * stands for its newest stable level.
 *
 * @throws KafkaError UNKNOWN_METADATA_VERSION.
 */
export function parseMetadataVersion(text: string, unstableAllowed = false): number {
  const segments = text.split('.');
  const key = segments.length <= 2 ? text : segments.slice(0, 2).join('.');
  const entry =
    ROWS.find((r) => nameOf(r) === key) ??
    ROWS.findLast((r) => r.release === key && isProductionMetadataVersion(r.level));
  if (entry === undefined || (!unstableAllowed && !isProductionMetadataVersion(entry.level))) {
    const last = unstableAllowed ? LATEST_TESTING_METADATA_VERSION : LATEST_PRODUCTION_METADATA_VERSION;
    const supported = ROWS.filter((r) => r.level <= last).map(nameOf);
    throw new KafkaError(
      'UNKNOWN_METADATA_VERSION',
      `Unknown metadata.version '${text}'. Supported metadata.version are: ${supported.join(', ')}`,
    );
  }
  return entry.level;
}

/** Whether any record schema changed between the two levels, so that a downgrade may lose metadata. */
export function metadataChangedBetween(a: number, b: number): boolean {
  const low = Math.min(a, b);
  const high = Math.max(a, b);
  return ROWS.some((r) => r.level > low && r.level <= high && r.changedMetadata);
}

const atLeast =
  (minimum: number) =>
  (level: number): boolean =>
    level >= minimum;

/** SCRAM credentials in the metadata log (KIP-900). */
export const isScramSupported = atLeast(11);
/** Whether removing a replica from the ISR leaves the leader epoch unchanged. */
export const isIsrShrinkWithoutEpochBump = atLeast(12);
/** Metadata transactions (KIP-868). */
export const isMetadataTransactionSupported = atLeast(13);
/** Delegation tokens in the metadata log. */
export const isDelegationTokenSupported = atLeast(14);
/** Registration of controllers (KIP-919). */
export const isControllerRegistrationSupported = atLeast(15);
/** Assignment of replicas to log directories (KIP-858). */
export const isDirectoryAssignmentSupported = atLeast(17);
/** Eligible leader replicas in partition records (KIP-966). */
const isElrSupported = atLeast(23);
/** Cordoned log directories, which receive no new replicas (KIP-1066). */
export const isCordonedLogDirsSupported = atLeast(30);
/** Whether formatting writes the bootstrap records to the first snapshot, where Kafka 4.3 ignores them (KIP-1170). */
export const isBootstrapInFirstSnapshot = atLeast(31);
/** Address ranges as the hosts of ACLs (KIP-1276). */
export const isCidrAclSupported = atLeast(32);
/** Unregistration of controllers (KIP-1312). */
export const isControllerUnregistrationSupported = atLeast(33);

/** Returns the version of RegisterBrokerRecord to write at `level`. */
export function registerBrokerRecordVersion(level: number): number {
  if (isCordonedLogDirsSupported(level)) return 4;
  if (isDirectoryAssignmentSupported(level)) return 3;
  return level >= 8 ? 2 : 1;
}

/** Returns the version of PartitionRecord and PartitionChangeRecord to write at `level`. */
export function partitionRecordVersion(level: number): number {
  if (isElrSupported(level)) return 2;
  return isDirectoryAssignmentSupported(level) ? 1 : 0;
}
