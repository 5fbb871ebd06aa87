/**
 * The files with the first records of a cluster. Since Kafka 4.4, the records are in the first snapshot of a controller
 * (KIP-1170). Before, they were in `bootstrap.checkpoint`, which has the format of a snapshot too.
 *
 * Kafka falls back to default records if both are missing. Skarab never does, because the cluster would silently get
 * other features and users than it was formatted with.
 * Source: org.apache.kafka.metadata.bootstrap.BootstrapMetadata, org.apache.kafka.metadata.storage.Formatter.
 */
import {
  BOOTSTRAP_SNAPSHOT_ID,
  committedBatch,
  raftLogDirectory,
  readBatches,
  SNAPSHOT_SUFFIX,
  SnapshotBatches,
  type SnapshotHeader,
  snapshotName,
  withFileContext,
} from '@skarab/raft';
import type { Storage, StorageFile } from '@skarab/storage';
import { type BootstrapMetadata, bootstrapFromRecords } from '../core/bootstrap/bootstrap-metadata.ts';
import type { MetadataRecord } from '../core/record/metadata-record.ts';
import { decodeMetadataRecord, encodeMetadataRecord } from '../core/record/serde.ts';

export const firstSnapshotPath = (logDir: string): string =>
  `${raftLogDirectory(logDir)}/${snapshotName(BOOTSTRAP_SNAPSHOT_ID)}${SNAPSHOT_SUFFIX}`;

export const bootstrapCheckpointPath = (logDir: string): string => `${logDir}/bootstrap.checkpoint`;

/**
 * Reads the bootstrap records. Returns null if the directory has none, which is normal for a broker, and for a
 * controller whose first snapshot has expired.
 *
 * @throws CorruptDataError
 * @throws StateError
 */
export function readBootstrap(storage: Storage, logDir: string): BootstrapMetadata | null {
  const remedies = [
    [firstSnapshotPath(logDir), 'delete it if a newer snapshot is in the same directory'],
    [bootstrapCheckpointPath(logDir), 'delete it if the cluster has started before: only the first start needs it'],
  ] as const;

  for (const [path, remedy] of remedies) {
    if (storage.status(path) === null) continue;
    const records = [...withFileContext(path, recordsOf(storage.file(path)), remedy)];
    if (records.length > 0) return bootstrapFromRecords(records, path);
  }
  return null;
}

function* recordsOf(file: StorageFile): Generator<MetadataRecord> {
  for (const batch of readBatches(file)) {
    for (const value of committedBatch(batch).values) yield decodeMetadataRecord(value);
  }
}

/**
 * Writes either file atomically.
 *
 * @throws StorageError
 */
export async function writeBootstrapFile(
  storage: Storage,
  path: string,
  header: SnapshotHeader,
  records: readonly MetadataRecord[],
  nowMs: number,
): Promise<void> {
  const batches = new SnapshotBatches(BOOTSTRAP_SNAPSHOT_ID.epoch);
  const chunks = [
    batches.header(header, nowMs),
    ...batches.data(records.map(encodeMetadataRecord), nowMs),
    batches.footer(nowMs),
  ];
  await storage.replaceFileDurably(path, Buffer.concat(chunks));
}
