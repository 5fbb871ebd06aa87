/** Lists the files of a log directory that state the version of their format, each with its decoder. */
import { Buffer } from 'node:buffer';
import { checkVersionPrefix } from '@skarab/base';
import type { Storage } from '@skarab/storage';
import { decodeEpochs, decodeOffsets, decodePartitionMetadata } from '../core/checkpoint-text.ts';
import {
  CLEANER_OFFSET_CHECKPOINT,
  LEADER_EPOCH_CHECKPOINT,
  LOG_START_OFFSET_CHECKPOINT,
  META_PROPERTIES,
  MISSING_RECORDS_MARKER,
  OPENED_FILE,
  PARTITION_METADATA,
  parseLogDirectoryName,
  RECOVERY_POINT_CHECKPOINT,
  REPLICATION_OFFSET_CHECKPOINT,
  SNAPSHOT_SUFFIX,
  SUMMARIES_FILE,
} from '../core/file-names.ts';
import { decodeSummaries } from '../core/log-summary.ts';
import { decodeMetaProperties } from '../core/meta-properties.ts';
import { decodeExpected } from '../core/missing-records.ts';
import { decodeSnapshot } from '../core/producer-snapshot.ts';

/** @throws UnknownFormatError or NewerFormatError for an unknown version, and CorruptDataError for damage. */
type Decoder = (bytes: Uint8Array, path: string) => unknown;

const DECODERS: ReadonlyMap<string, Decoder> = new Map<string, Decoder>([
  [META_PROPERTIES, decodeMetaProperties],
  [RECOVERY_POINT_CHECKPOINT, decodeOffsets],
  [LOG_START_OFFSET_CHECKPOINT, decodeOffsets],
  [REPLICATION_OFFSET_CHECKPOINT, decodeOffsets],
  [CLEANER_OFFSET_CHECKPOINT, decodeOffsets],
  [LEADER_EPOCH_CHECKPOINT, decodeEpochs],
  [PARTITION_METADATA, decodePartitionMetadata],
  [MISSING_RECORDS_MARKER, decodeExpected],
  [SUMMARIES_FILE, (bytes, path) => decodeSummaries(bytes, -1, path)],
  [OPENED_FILE, (bytes, path) => checkVersionPrefix('opening-time', Buffer.from(bytes).toString(), path)],
]);

/**
 * Lists the files of `directory` and of its partitions. Of a partition's producer snapshots, only the newest is listed.
 *
 * @throws StorageError
 */
export function* versionedFiles(storage: Storage, directory: string): Generator<{ path: string; decode: Decoder }> {
  let newestSnapshot = '';
  for (const { name, isDirectory } of storage.list(directory)) {
    const path = `${directory}/${name}`;
    const decode = DECODERS.get(name);
    if (isDirectory) {
      const state = parseLogDirectoryName(name)?.state;
      if (state === 'current' || state === 'future') yield* versionedFiles(storage, path);
    } else if (decode !== undefined) yield { path, decode };
    else if (name.endsWith(SNAPSHOT_SUFFIX) && path > newestSnapshot) newestSnapshot = path;
  }
  if (newestSnapshot !== '') yield { path: newestSnapshot, decode: decodeSnapshot };
}
