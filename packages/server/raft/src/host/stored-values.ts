/** Reads the files of a replica without changing them, which opening the replica would do. */
import { Buffer } from 'node:buffer';
import { CorruptDataError, UnknownFormatError } from '@skarab/base';
import type { Storage } from '@skarab/storage';
import { committedBatch } from '../core/committed-batch.ts';
import { decodeElectionState, QUORUM_STATE_FILE } from '../core/election-state.ts';
import { parseSnapshotFileName } from '../core/offset-and-epoch.ts';
import { checkCommittedOffsetVersion } from './committed-offset-file.ts';
import { messagesOf, readBatches } from './snapshot-files.ts';

const SEGMENT = /^\d{20}\.log$/;

/**
 * Passes the record values that a start would load to `visit`: those of the newest snapshot, then those of the log
 * after it. The rest of a damaged file is skipped, because recovery decides about damage.
 *
 * @throws UnknownFormatError with the file, if the election state, a control record or `visit` finds an unknown format.
 * @throws NewerFormatError
 * @throws StorageError if a file cannot be read.
 */
export function visitStoredValues(
  storage: Storage,
  directory: string,
  visit: (value: Uint8Array, file: string) => void,
): void {
  if (storage.status(directory) === null) return;
  checkCommittedOffsetVersion(storage, directory);
  const names = storage
    .list(directory)
    .map(({ name }) => name)
    .sort();

  const withFile = (name: string, read: (file: string) => void): void => {
    const file = `${directory}/${name}`;
    try {
      read(file);
    } catch (error) {
      if (error instanceof UnknownFormatError) throw new UnknownFormatError(error.message, { file, cause: error });
      if (!(error instanceof CorruptDataError)) throw error;
    }
  };

  const visitFrom = (name: string, startOffset: number): void =>
    withFile(name, (path) => {
      const file = storage.file(path);
      try {
        for (const batch of readBatches(file)) {
          if (batch.lastOffset < startOffset) continue;
          Array.from(messagesOf(batch));
          for (const value of committedBatch(batch).values) visit(value, path);
        }
      } finally {
        file.close();
      }
    });

  withFile(QUORUM_STATE_FILE, (file) =>
    decodeElectionState(Buffer.from(storage.readFile(file) ?? []).toString(), file),
  );

  const snapshot = names.findLast((name) => parseSnapshotFileName(name)?.state === 'finished');
  if (snapshot !== undefined) visitFrom(snapshot, 0);

  const startOffset = snapshot === undefined ? 0 : parseSnapshotFileName(snapshot)!.id.offset;
  const segments = names.filter((name) => SEGMENT.test(name));
  const first = segments.findLastIndex((name) => Number.parseInt(name, 10) <= startOffset);
  for (const name of segments.slice(Math.max(0, first))) visitFrom(name, startOffset);
}
