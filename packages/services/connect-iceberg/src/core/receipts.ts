/**
 * What the tables have received from one partition, as the metadata of the consumer group's offset.
 *
 * A table may rightly be behind the group, because records can be filtered or routed elsewhere. But if it is behind its
 * receipt, it was dropped or restored from a backup, perhaps while no task was running.
 */
import { FORMATS, parseVersioned } from '@skarab/base';

/** Brokers accept 4,096 characters by default. The oldest receipts are left out. */
const MAX_LENGTH = 2000;

export class Receipts {
  /** The next offset, by table, branch and log. */
  readonly #offsets: Map<string, number>;

  /** @throws NewerFormatError */
  constructor(metadata = '') {
    const isOurs = metadata.startsWith('{"icebergTables":');
    const stored = isOurs
      ? parseVersioned<{ icebergTables: object }>('iceberg-receipts', metadata, "the group's offset")
      : undefined;
    this.#offsets = new Map(Object.entries(stored?.icebergTables ?? {}));
  }

  get(key: string): number {
    return this.#offsets.get(key) ?? 0;
  }

  set(key: string, nextOffset: number): void {
    this.#offsets.delete(key);
    this.#offsets.set(key, nextOffset);
    while (this.encode().length > MAX_LENGTH) this.#offsets.delete(this.#offsets.keys().next().value!);
  }

  encode(): string {
    return JSON.stringify({
      icebergTables: Object.fromEntries(this.#offsets),
      version: FORMATS['iceberg-receipts'].version,
    });
  }
}
