/**
 * Sets a replica's metadata log aside, so that it fetches the quorum's log from the beginning.
 *
 * Suppose that a cluster is restored from volume snapshots, and a broker's snapshot is newer than the controller's. The
 * broker then has committed records that the quorum has lost. Truncating them is not enough: they may be part of a
 * snapshot, and the quorum may use their offsets and epochs again.
 *
 * The request is an empty directory beside the log, and the next start moves the files into it. So a crash at any point
 * only delays the replacement. JVM Kafka ignores these directories.
 */
import { StateError } from '@skarab/base';
import type { Storage } from '@skarab/storage';
import { QUORUM_STATE_FILE } from '../core/election-state.ts';
import { markLogAsLost } from './committed-offset-file.ts';

/** A foreign log was fetched from controllers that had been formatted again. */
const REASONS = ['rolled-back', 'damaged', 'foreign'] as const;
type Reason = (typeof REASONS)[number];

/** The replica cannot go on with its log, and its next start replaces it. */
export class ReplacedLogError extends StateError {}

/** Returns the directory with the log that was last set aside for this reason. */
export const replacedLogDirectory = (directory: string, reason: Reason): string => `${directory}/${reason}`;

const pendingDirectory = (directory: string, reason: Reason): string => `${directory}/${reason}.pending`;

/** @throws StorageError */
export function requestReplacement(storage: Storage, directory: string, reason: Reason): void {
  storage.makeDirectory(pendingDirectory(directory, reason));
}

/**
 * Call this before the log is opened. The election state stays, so that a voter cannot vote twice in an epoch,
 * unless its epochs are those of a foreign quorum.
 *
 * @throws StorageError
 */
export async function replaceIfRequested(storage: Storage, directory: string): Promise<void> {
  for (const reason of REASONS) {
    const pending = pendingDirectory(directory, reason);
    if (storage.status(pending) === null) continue;

    for (const { name, isDirectory } of storage.list(directory))
      if (!isDirectory && (name !== QUORUM_STATE_FILE || reason === 'foreign'))
        storage.rename(`${directory}/${name}`, `${pending}/${name}`);
    await markLogAsLost(storage, directory);
    await storage.remove(replacedLogDirectory(directory, reason));
    storage.rename(pending, replacedLogDirectory(directory, reason));
    await storage.syncDirectory(directory);
  }
}
