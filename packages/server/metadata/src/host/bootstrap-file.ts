/**
 * `bootstrap.checkpoint`: the first records of a cluster, in the format of a snapshot.
 *
 * Source: org.apache.kafka.metadata.bootstrap.BootstrapDirectory, org.apache.kafka.metadata.util.BatchFileWriter.
 */
import { committedBatch, readBatches, SnapshotBatches, withFileContext } from '@skarab/raft';
import type { Storage, StorageFile } from '@skarab/storage';
import {
  type BootstrapMetadata,
  bootstrapFromRecords,
  defaultBootstrap,
} from '../core/bootstrap/bootstrap-metadata.ts';
import type { MetadataRecord } from '../core/record/metadata-record.ts';
import { decodeMetadataRecord, encodeMetadataRecord } from '../core/record/serde.ts';

/** File name in the metadata log directory. */
const BOOTSTRAP_FILE = 'bootstrap.checkpoint';

const REMEDY = 'delete it if the cluster has started before: only the first start needs it';

/**
 * Reads `bootstrap.checkpoint`. If the file is missing, returns bootstrap metadata with the newest stable metadata
 * version.
 *
 * @throws CorruptDataError
 * @throws StateError
 */
export function readBootstrap(storage: Storage, logDir: string): BootstrapMetadata {
  const path = `${logDir}/${BOOTSTRAP_FILE}`;
  if (storage.status(path) === null) return defaultBootstrap();
  const records = [...withFileContext(path, recordsOf(storage.file(path)), REMEDY)];
  return bootstrapFromRecords(records, `the binary bootstrap metadata file: ${path}`);
}

function* recordsOf(file: StorageFile): Generator<MetadataRecord> {
  for (const batch of readBatches(file)) {
    for (const value of committedBatch(batch).values) yield decodeMetadataRecord(value);
  }
}

/**
 * Writes the file atomically.
 *
 * @throws StorageError
 */
export async function writeBootstrap(
  storage: Storage,
  logDir: string,
  { records }: BootstrapMetadata,
  nowMs: number,
): Promise<void> {
  const batches = new SnapshotBatches(0);
  const header = { lastContainedLogTimestampMs: 0, kraftVersion: 0, voters: null };
  const chunks = [
    batches.header(header, nowMs),
    ...batches.data(records.map(encodeMetadataRecord), nowMs),
    batches.footer(nowMs),
  ];
  await storage.replaceFileDurably(`${logDir}/${BOOTSTRAP_FILE}`, Buffer.concat(chunks));
}
