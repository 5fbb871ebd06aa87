/**
 * The file `committed-offset`, which stores an offset up to which the metadata log was committed and durable. JVM Kafka
 * ignores the file.
 *
 * A replica does not know the high watermark after a start. Without this file, it could not distinguish corruption from
 * an append that a crash interrupted. Nor could it distinguish a reformatted quorum from a normal divergence. A node
 * that lost committed records without noticing would apply outdated configurations, such as an old, shorter retention
 * time.
 *
 * The file is overwritten in place after each commit. It is never synced, because committed records stay committed, so
 * an old value is still true.
 *
 * The file contains the offset twice, so that a torn write can be recognized. If the whole log was lost, the file
 * contains the word `unknown` instead.
 */
import { Buffer } from 'node:buffer';
import { checkVersionPrefix, StateError } from '@skarab/base';
import type { Storage, StorageFile } from '@skarab/storage';

const UNKNOWN = 'unknown\n';
const DIGITS = 15;

const pathIn = (directory: string): string => `${directory}/committed-offset`;

/**
 * Records that the metadata log in `directory` is a replacement for a lost log. The voter then catches up before it
 * takes part in elections.
 *
 * @throws StorageError if the file cannot be written.
 */
export async function markLogAsLost(storage: Storage, directory: string): Promise<void> {
  storage.makeDirectory(directory);
  await storage.replaceFileDurably(pathIn(directory), Buffer.from(UNKNOWN));
}

/**
 * Lets a stopped voter take part in elections with the records that it still has.
 *
 * @throws StorageError
 */
export function forgetCommittedOffset(storage: Storage, directory: string): void {
  storage.delete(pathIn(directory));
}

/** @throws NewerFormatError */
export function checkCommittedOffsetVersion(storage: Storage, directory: string): void {
  const path = pathIn(directory);
  checkVersionPrefix('committed-offset', Buffer.from(storage.readFile(path) ?? []).toString(), path);
}

export class CommittedOffsetFile {
  readonly #storage: Storage;
  readonly #directory: string;
  readonly #file: StorageFile;
  #offset = 0;
  /**
   * True while the stored offset is beyond the end of the log. The file must then stay unchanged, so that the next
   * start also detects the loss.
   */
  #isAhead = false;

  constructor(storage: Storage, directory: string) {
    this.#storage = storage;
    this.#directory = directory;
    this.#file = storage.file(pathIn(directory));
  }

  get path(): string {
    return this.#file.path;
  }

  /**
   * Reads the file, and returns true if the log has lost committed records.
   *
   * @throws StateError if records were lost and this node is the only voter, so that it cannot fetch them again.
   */
  load(logEndOffset: number, isOnlyVoter: boolean): boolean {
    const text = Buffer.from(this.#storage.readFile(this.path) ?? []).toString();
    const stored = text === UNKNOWN ? 'unknown' : Number(/^(\d{15}) \1\n$/.exec(text)?.[1] ?? 0);
    this.#offset = stored === 'unknown' ? 0 : Math.min(stored, logEndOffset);
    this.#isAhead = stored === 'unknown' || stored > logEndOffset;
    if (!this.#isAhead || !isOnlyVoter) return this.#isAhead;

    const loss = stored === 'unknown' ? 'it replaces one that was lost' : `it was committed up to ${stored}`;
    throw new StateError(
      `The metadata log ends at offset ${logEndOffset}, but ${loss}, and no other voter has it. ` +
        `Restore ${this.#directory} from a backup. To go on with the older topics, configurations and ACLs, run ` +
        'skarab repair --config SERVER_PROPERTIES --accept-loss.',
    );
  }

  /** The log has all committed records before this offset. */
  get offset(): number {
    return this.#offset;
  }

  /** Call it when the log has all committed records again. */
  onCaughtUp(): void {
    this.#isAhead = false;
  }

  /** @throws StorageError */
  advanceTo(offset: number): void {
    if (offset <= this.#offset || this.#isAhead) return;
    const digits = String(offset).padStart(DIGITS, '0');
    this.#file.write([Buffer.from(`${digits} ${digits}\n`)], 0);
    this.#offset = offset;
  }

  close(): void {
    this.#file.close();
  }
}
