/**
 * Stops the start if a directory contains something that this software does not understand, before any file changes.
 *
 * A start repairs what looks damaged: it rebuilds checkpoints, truncates logs and removes the clean shutdown marker.
 * Suppose a node ran on a newer release, its features were raised, and an operator now starts this release by mistake.
 * The newer files would look damaged, and the newer release could not continue after their repair. So this check runs
 * first and only reads. It ignores real damage, which the start handles as usual.
 */
import { CorruptDataError, KAFKA_VERSION, StateError, UnknownFormatError } from '@skarab/base';
import type { BrokerConfig } from '@skarab/config';
import { versionedFiles } from '@skarab/log';
import { checkStoredMetadata } from '@skarab/metadata';
import type { Storage } from '@skarab/storage';

/**
 * @throws StateError for an unknown file version, record or feature level.
 * @throws NewerFormatError for a newer version of a file that only Skarab has.
 * @throws StorageError if a file cannot be read.
 */
export function checkKnownFormats(storage: Storage, directory: string, config: BrokerConfig): void {
  if (storage.status(directory) === null) return;
  if (directory === config.metadataLogDir)
    check(() => checkStoredMetadata(storage, directory, config.get('unstable.feature.versions.enable')));
  for (const { path, decode } of versionedFiles(storage, directory)) {
    const bytes = storage.readFile(path);
    if (bytes !== null) check(() => decode(bytes, path));
  }
}

function check(read: () => unknown): void {
  try {
    read();
  } catch (error) {
    if (error instanceof UnknownFormatError) {
      const where = error.message.includes(error.file) ? '' : ` in ${error.file}`;
      throw new StateError(
        `${error.message}${where}. This version of Skarab implements Kafka ${KAFKA_VERSION}, and does not understand ` +
          'that. Nothing has been changed. Start the node with the software that wrote the file, or with a newer Skarab.',
        { cause: error },
      );
    }
    if (!(error instanceof CorruptDataError)) throw error;
  }
}
