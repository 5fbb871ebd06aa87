/**
 * The file `quorum-state` in the directory of the metadata log. Source: org.apache.kafka.raft.FileQuorumStateStore.
 */
import { CorruptDataError, type Logger } from '@skarab/base';
import type { Storage } from '@skarab/storage';
import {
  decodeElectionState,
  type ElectionState,
  encodeElectionState,
  QUORUM_STATE_FILE,
} from '../core/election-state.ts';
import { corruptFile } from './snapshot-files.ts';

export class ElectionFile {
  readonly #storage: Storage;
  readonly #path: string;

  constructor(storage: Storage, directory: string) {
    this.#storage = storage;
    this.#path = `${directory}/${QUORUM_STATE_FILE}`;
  }

  /**
   * Reads the election state; returns null if the node has none. A corrupt file is an error, because the node could
   * otherwise vote twice in an epoch. If `canForget` is true, a corrupt file is ignored instead. That is safe for the
   * only voter and for nodes that never vote.
   *
   * @throws CorruptDataError if the file is corrupt and `canForget` is false.
   * @throws StorageError if the file cannot be read.
   */
  read(canForget: boolean, logger: Logger): ElectionState | null {
    const bytes = this.#storage.readFile(this.#path);
    if (bytes === null) return null;
    try {
      return decodeElectionState(Buffer.from(bytes).toString('utf8'), this.#path);
    } catch (error) {
      if (!(error instanceof CorruptDataError)) throw error;
      if (!canForget) throw corruptFile(this.#path, error);
      logger.warn(
        { file: this.#path, reason: error.message },
        'ignoring corrupt election state: this node does not need it',
      );
      return null;
    }
  }

  /**
   * Writes the election state, and resolves once it is durable.
   *
   * @throws StorageError if the file cannot be written.
   */
  store(state: ElectionState, kraftVersion: number, voterIds: readonly number[]): Promise<void> {
    const text = encodeElectionState(state, kraftVersion, voterIds);
    return this.#storage.replaceFileDurably(this.#path, Buffer.from(text));
  }
}
