/**
 * `committed-offset`: an offset up to which the metadata log was committed and durable. JVM Kafka ignores the file.
 *
 * A replica does not know the high watermark after a start. Without this file, it could not tell damage from an append that
 * a crash has interrupted, nor another history from a divergence. It would then apply old configurations, such as a
 * retention that has long been extended. The file may be out of date, because committed records stay committed.
 */
import { Buffer } from 'node:buffer';
import { StateError, StorageError } from '@skarab/base';
import type { Storage } from '@skarab/storage';

export class CommittedOffsetFile {
  readonly #storage: Storage;
  readonly #directory: string;
  readonly #path: string;
  #offset = 0;

  constructor(storage: Storage, directory: string) {
    this.#storage = storage;
    this.#directory = directory;
    this.#path = `${directory}/committed-offset`;
  }

  /** Errors: `StateError` if the only voter has lost committed records. Other replicas fetch them again. */
  load(logEndOffset: number, isOnlyVoter: boolean): void {
    const text = Buffer.from(this.#storage.readFile(this.#path) ?? []).toString();
    const stored = /^\d{1,15}\n$/.test(text) ? Number(text) : 0;
    this.#offset = Math.min(stored, logEndOffset);
    if (stored <= logEndOffset || !isOnlyVoter) return;
    throw new StateError(
      `The metadata log ends at offset ${logEndOffset}, but it was committed up to ${stored}, and no other voter has it. ` +
        `Restore ${this.#directory} from a backup. To go on with the older topics, configurations and ACLs, delete ${this.#path}.`,
    );
  }

  /** Errors: `StateError` if the truncation would remove committed records. */
  checkTruncation(offset: number): void {
    if (offset >= this.#offset) return;
    throw new StateError(
      `The leader's metadata log differs from offset ${offset} on, but this node's was committed up to ${this.#offset}. ` +
        `If the controllers were formatted or restored on purpose, delete ${this.#directory} on this node.`,
    );
  }

  /** A failure is ignored: the next append to the log reports a broken disk. */
  advanceTo(offset: number): void {
    if (offset <= this.#offset) return;
    try {
      this.#storage.replaceFile(this.#path, Buffer.from(`${offset}\n`));
      this.#offset = offset;
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
    }
  }
}
