/**
 * The offsets of one source connector. They are kept in the worker's offset store. A connector may also have its own
 * offsets topic, and the offsets in that topic then take precedence. Source: ConnectorOffsetBackingStore.
 */
import { type Logger, messageOf } from '@skarab/base';
import { OnDemand } from '@skarab/service';
import type { StringRecord } from '../core/config-records.ts';
import type { OffsetTable, StoredOffsets } from '../core/stored-offsets.ts';
import type { RecordLog } from './record-log.ts';

export interface OffsetStore {
  readonly table: OffsetTable;
  readonly log: RecordLog;
}

export interface OwnOffsetStore extends OffsetStore {
  readonly isUsable: boolean;
  close(): Promise<void>;
}

export class ConnectorOffsets {
  readonly #name: string;
  readonly #shared: OffsetStore;
  readonly #own: OnDemand<OwnOffsetStore> | undefined;
  readonly #logger: Logger;
  /** The offset records that still have to be copied to the worker's store, by key. */
  readonly #copies = new Map<string, string | null>();
  #copying: Promise<void> | undefined;

  constructor(name: string, shared: OffsetStore, openOwn: (() => Promise<OwnOffsetStore>) | undefined, logger: Logger) {
    this.#name = name;
    this.#shared = shared;
    this.#own = openOwn && new OnDemand(openOwn);
    this.#logger = logger;
  }

  /** Creates the connector's own offsets topic if it is missing, and starts reading it. */
  async open(): Promise<void> {
    await this.#own?.get();
  }

  async read(): Promise<StoredOffsets> {
    const own = await this.#own?.get();
    await Promise.all([this.#shared.log.readToEnd(), own?.log.readToEnd()]);
    return new Map([...this.#shared.table.of(this.#name), ...(own?.table.of(this.#name) ?? [])]);
  }

  /** Stores offsets. `append` overrides how they are written to the primary store, for example in a transaction. */
  async write(records: readonly StringRecord[], append?: RecordLog['append']): Promise<void> {
    const own = await this.#own?.get();
    // Write tombstones to the worker's store first. Reads fall back on the worker's store, so an offset would reappear
    // if it were deleted only from the connector's topic.
    if (own !== undefined) await this.#shared.log.append(records.filter(([, value]) => value === null));
    await (append === undefined ? (own ?? this.#shared).log.append(records) : append(records));
    this.copy(records);
  }

  /**
   * Copies offsets from the connector's own topic to the worker's store in the background, so that the connector can
   * later switch back to the worker's store. A failure is only logged.
   */
  copy(records: readonly StringRecord[]): void {
    if (this.#own === undefined) return;
    for (const [key, value] of records) this.#copies.set(key, value);
    this.#copying ??= Promise.resolve().then(() => this.#copyAll());
  }

  /** Waits until the pending offsets are copied, so that a late copy cannot overwrite an offset reset. */
  async close(): Promise<void> {
    await this.#copying;
    await this.#own?.close();
  }

  async #copyAll(): Promise<void> {
    while (this.#copies.size > 0) {
      const records = [...this.#copies];
      this.#copies.clear();
      await this.#shared.log.append(records).catch((error: unknown) => {
        this.#logger.warn(
          { connector: this.#name, error: messageOf(error) },
          "cannot copy offsets to the worker's topic",
        );
      });
    }
    this.#copying = undefined;
  }
}
