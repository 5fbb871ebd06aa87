/**
 * What the tables have received from one partition, as the metadata of the consumer group's offset.
 *
 * A table may rightly be behind the group, because records can be filtered or routed elsewhere. But if it is behind its
 * receipt, it was dropped or restored from a backup, perhaps while no task was running.
 */
import { FORMATS, parseVersioned } from '@skarab/base';
import type { LogPosition } from '@skarab/connector';
import type { Position } from './offsets.ts';

export interface Receipt extends Pick<Position, 'logId' | 'firstOffset' | 'nextOffset'> {
  /** If false, another sink may have written the records before the first offset. */
  readonly beganEmpty: boolean;
}

type Entry = readonly [branch: string, logId: string, firstOffset: number, nextOffset: number, beganEmpty: boolean];

/** Brokers accept 4,096 characters by default. The oldest receipts are left out. */
const MAX_LENGTH = 4000;

export class Receipts {
  /** Whether a tool or another sink has committed the offset, so that it is unknown what the tables have received. */
  readonly isErased: boolean;
  /** The number of the topic's partitions when a sink with upserts first read it. */
  partitionCount: number | undefined;
  readonly #byTable: Map<string, Entry>;

  /** @throws NewerFormatError */
  constructor({ offset = 0, metadata = '' }: Partial<LogPosition> = {}) {
    const isOurs = metadata.startsWith('{"icebergTables":');
    const stored = isOurs
      ? parseVersioned<{ icebergTables: object; partitionCount?: number }>(
          'iceberg-receipts',
          metadata,
          "the group's offset",
        )
      : undefined;
    this.isErased = !isOurs && offset > 0;
    this.partitionCount = stored?.partitionCount;
    this.#byTable = new Map(Object.entries(stored?.icebergTables ?? {}));
  }

  get tables(): string[] {
    return [...this.#byTable.keys()];
  }

  get(table: string, branch: string): Receipt | undefined {
    const entry = this.#byTable.get(table);
    if (entry?.[0] !== branch) return undefined;
    const [, logId, firstOffset, nextOffset, beganEmpty] = entry;
    return { logId, firstOffset, nextOffset, beganEmpty };
  }

  /** Without a receipt, it forgets the table. */
  set(table: string, branch: string, receipt: Receipt | undefined): void {
    this.#byTable.delete(table);
    if (receipt === undefined) return;
    this.#byTable.set(table, [branch, receipt.logId, receipt.firstOffset, receipt.nextOffset, receipt.beganEmpty]);
    while (this.encode().length > MAX_LENGTH) this.#byTable.delete(this.tables[0]!);
  }

  encode(): string {
    return JSON.stringify({
      icebergTables: Object.fromEntries(this.#byTable),
      partitionCount: this.partitionCount,
      version: FORMATS['iceberg-receipts'].version,
    });
  }
}
