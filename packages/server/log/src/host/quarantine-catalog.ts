/**
 * Knows the quarantine directories of a node, and which of them must be deleted next.
 *
 * An entry may be the last copy of its records. Suppose that a broker starts with the wrong metadata, and quarantines
 * all its logs. A plain size limit would delete most of them at once. So the size limit spares the entries of the last
 * day, and only live data that needs the space evicts them earlier.
 */
import { type Clock, type Logger, StorageError, type TopicPartition } from '@skarab/base';
import { baseName, isOutOfSpace, parentOf, type Storage } from '@skarab/storage';
import type { DiskSpace } from '../core/disk-space.ts';
import { PARTIAL_COPY, parseLogDirectoryName } from '../core/file-names.ts';

export interface QuarantineEntry extends TopicPartition {
  readonly logDir: string;
  /** The name of the directory: `<topic>-<partition>.<unique>-stray`. A very long topic name is shortened. */
  readonly name: string;
  readonly sizeInBytes: number;
  /** For a directory that does not record it, such as one of JVM Kafka, this is the start of this process. */
  readonly quarantinedAtMs: number;
  /** Completes the sentence "The records were quarantined because …". */
  readonly reason: string;
}

interface CatalogOwner {
  readonly storage: Storage;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly settings: { readonly quarantineRetentionMs: number };
}

/** Holds the reason as plain text. Its modification time is the time of the quarantine. */
const REASON_FILE = 'quarantine-reason';
const UNKNOWN_REASON = 'of a reason that was not recorded';
const MAX_REASON_BYTES = 1000;
const MAX_SHARE_OF_VOLUME = 0.1;
const SIZE_LIMIT_GRACE_MS = 24 * 60 * 60 * 1000;

export class QuarantineCatalog {
  readonly #owner: CatalogOwner;
  /** The entries by path. An operator may have deleted some of their directories. */
  readonly #entries = new Map<string, QuarantineEntry>();

  constructor(owner: CatalogOwner) {
    this.#owner = owner;
  }

  /**
   * Finds the entries of earlier processes, and deletes the copies that a crash has interrupted.
   *
   * @throws StorageError if the log directory cannot be listed.
   */
  async load(logDir: string): Promise<void> {
    const { storage, logger } = this.#owner;
    for (const { name, isDirectory } of storage.list(logDir)) {
      if (!isDirectory || parseLogDirectoryName(name)?.state !== 'stray') continue;
      const directory = `${logDir}/${name}`;
      try {
        if (storage.delete(`${directory}/${PARTIAL_COPY}`) && storage.list(directory).length === 0)
          await storage.remove(directory);
        else this.#read(directory);
      } catch (error) {
        if (!(error instanceof StorageError)) throw error;
        logger.warn({ directory, error: error.message }, 'ignoring an unreadable quarantine directory');
      }
    }

    const count = this.#oldestFirst(logDir).length;
    if (count > 0) logger.warn({ logDir, count }, 'a log directory has quarantined records; skarab repair lists them');
  }

  /**
   * Call this whenever records have arrived in a quarantine directory.
   *
   * @throws StorageError
   */
  add(directory: string, reason: string): void {
    const { storage, clock, logger } = this.#owner;
    const isNew = !this.#entries.has(directory);
    try {
      storage.replaceFile(`${directory}/${REASON_FILE}`, new TextEncoder().encode(`${reason}\n`));
      storage.setModifiedMs(`${directory}/${REASON_FILE}`, clock.nowMs());
    } catch (error) {
      if (!isOutOfSpace(error)) throw error;
    }

    const { topic, partition } = this.#read(directory);
    const fields = { log: `${topic}-${partition}`, directory };
    if (isNew) logger.warn(fields, `quarantined records because ${reason}; inspect the directory before it expires`);
  }

  /** Returns false once the directory has been deleted, or is being deleted. */
  has(directory: string): boolean {
    try {
      if (this.#owner.storage.status(directory) === null) this.#entries.delete(directory);
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
    }
    return this.#entries.has(directory);
  }

  /** Returns the entries of a log directory, oldest first. */
  list(logDir: string): QuarantineEntry[] {
    return this.#oldestFirst(logDir).filter((entry) => this.has(pathOf(entry)));
  }

  /** Returns the oldest entry of a log directory if it must be deleted now, with the cause. */
  findDue(logDir: string, space: DiskSpace): { entry: QuarantineEntry; cause: string } | undefined {
    // Look at the disk only if something seems to be due.
    if (this.#findCause(this.#oldestFirst(logDir), space) === undefined) return undefined;
    const entries = this.list(logDir);
    const cause = this.#findCause(entries, space);
    return cause === undefined ? undefined : { entry: entries[0]!, cause };
  }

  /**
   * Deletes an entry. `cause` completes the sentence "deleting quarantined records because …".
   *
   * @throws StorageError. The entry is then ignored until the next start.
   */
  async remove(entry: QuarantineEntry, cause: string): Promise<void> {
    const { storage, logger } = this.#owner;
    const directory = pathOf(entry);
    const { sizeInBytes, reason } = entry;
    this.#entries.delete(directory);
    logger.warn({ directory, sizeInBytes, reason }, `deleting quarantined records because ${cause}`);
    await storage.remove(directory);
  }

  #findCause(entries: readonly QuarantineEntry[], space: DiskSpace): string | undefined {
    const { clock, settings } = this.#owner;
    if (entries.length === 0) return undefined;
    if (space.surplusBytes < 0) return 'live data needs their space';
    if (settings.quarantineRetentionMs < 0) return undefined;

    const ageMs = clock.nowMs() - entries[0]!.quarantinedAtMs;
    if (ageMs > settings.quarantineRetentionMs) return 'they are older than log.quarantine.retention.ms';
    const size = entries.reduce((sum, { sizeInBytes }) => sum + sizeInBytes, 0);
    const isTooLarge = size > MAX_SHARE_OF_VOLUME * space.totalBytes && ageMs > SIZE_LIMIT_GRACE_MS;
    return isTooLarge ? 'the quarantine takes more than a tenth of the disk' : undefined;
  }

  #oldestFirst(logDir: string): QuarantineEntry[] {
    const entries = [...this.#entries.values()].filter((entry) => entry.logDir === logDir);
    return entries.sort((a, b) => a.quarantinedAtMs - b.quarantinedAtMs);
  }

  #read(directory: string): QuarantineEntry {
    const { storage, clock } = this.#owner;
    const { topic, partition } = parseLogDirectoryName(baseName(directory))!;
    const sizes = storage.list(directory).map(({ name }) => storage.status(`${directory}/${name}`)?.size ?? 0);
    const reason = storage.readFile(`${directory}/${REASON_FILE}`)?.subarray(0, MAX_REASON_BYTES);

    const entry = {
      logDir: parentOf(directory),
      name: baseName(directory),
      topic,
      partition,
      sizeInBytes: sizes.reduce((sum, size) => sum + size, 0),
      quarantinedAtMs: storage.status(`${directory}/${REASON_FILE}`)?.modifiedMs ?? clock.nowMs(),
      reason: new TextDecoder().decode(reason).trim() || UNKNOWN_REASON,
    };
    this.#entries.set(directory, entry);
    return entry;
  }
}

function pathOf({ logDir, name }: QuarantineEntry): string {
  return `${logDir}/${name}`;
}
