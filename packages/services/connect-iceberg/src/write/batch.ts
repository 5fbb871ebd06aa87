/**
 * The records that a task will commit to a table as one snapshot. core/offsets.ts explains why that is exactly-once.
 */
import { partitionName } from '@skarab/base';
import { SUPERSEDED } from '@skarab/connect-plugins/debezium';
import type { Properties, RecordOrigin } from '@skarab/connector';
import type { Change } from '../core/changes.ts';
import {
  advance,
  beganEmpty,
  covers,
  encodeOffsets,
  isRolledBack,
  logKey,
  type Position,
  positionsByLog,
} from '../core/offsets.ts';
import type { TableLayout } from '../core/table-layout.ts';
import type { Row } from '../core/types.ts';
import { REJECTED, ROLLED_BACK } from '../core/warnings.ts';
import { ObsoleteError, type Table } from '../table/table.ts';
import type { TableView } from '../table/table-view.ts';
import { DataFiles } from './data-files.ts';
import type { TaskContext } from './task-context.ts';
import { Upserts } from './upserts.ts';

/** A snapshot's summary lists the offsets of this many partitions, for people. */
const MAX_LISTED = 20;

export class Batch {
  readonly layout: TableLayout;
  readonly files: DataFiles;
  /** The table's positions when the batch began, by `logKey`. */
  readonly base: ReadonlyMap<string, Position>;
  /** The positions after the batch's records, and the offset of the first of them. */
  readonly moved = new Map<string, { readonly position: Position; readonly startOffset: number }>();
  /** Whether the branch had no rows before the connector's first commit. */
  readonly beganEmpty: boolean;
  recordCount = 0;
  readonly #context: TaskContext;
  readonly #table: Table;
  readonly #clusterId: string;
  readonly #upserts: Upserts | undefined;
  #last: { readonly origin: RecordOrigin; readonly key: string } | undefined;

  constructor(context: TaskContext, table: Table, view: TableView, layout: TableLayout, clusterId: string) {
    this.layout = layout;
    this.files = new DataFiles(view, layout);
    this.base = positionsByLog(view.offsets);
    this.beganEmpty = beganEmpty(view.offsets, view.head);
    this.#context = context;
    this.#table = table;
    this.#clusterId = clusterId;
    this.#upserts = table.config.upserts ? new Upserts(context, layout, this.files) : undefined;
  }

  get memorySize(): number {
    return this.files.memorySize + (this.#upserts?.memorySize ?? 0);
  }

  /** Whether the table or the batch already has a record. */
  has(origin: RecordOrigin): boolean {
    const key = this.#keyOf(origin);
    const position = this.moved.get(key)?.position ?? this.base.get(key);
    return position !== undefined && covers(position, origin);
  }

  /** @throws DataError before it has changed anything. */
  add(change: Change, row: Row | undefined): void {
    const { origin, headers } = change.record;
    const key = this.#keyOf(origin);
    const moved = this.moved.get(key);
    const position = moved?.position ?? this.#startAt(origin, key);

    if (this.#upserts === undefined) this.files.append(row!);
    else {
      // A source that is not exactly-once may repeat an update after the delete of its row, and then the delete too.
      const lsn = change.lsn;
      const highest = BigInt(position.sourceLsn ?? -1);
      const isRepeated = lsn !== undefined && lsn < highest;
      this.#upserts.add(change, row, isRepeated || headers?.some(({ name }) => name === SUPERSEDED) === true);
      if (lsn !== undefined && lsn > highest) position.sourceLsn = String(lsn);
    }

    advance(position, origin);
    if (moved === undefined) this.moved.set(key, { position, startOffset: origin.offset });
    this.recordCount++;
  }

  /** @throws ObsoleteError if another task has committed records of the same partitions. */
  async commit(warnings: Properties): Promise<TableView> {
    const table = this.#table;
    const uuid = this.layout.table['table-uuid'];
    const current = await table.update(uuid, () => []);
    this.#checkOffsets(current);
    await this.#upserts?.writeRows(current);
    await this.files.store();
    await this.#context.flushDeadLetters();

    const moved = [...this.moved.values()];
    const ranges = moved.map(
      ({ position, startOffset }) => `${partitionName(position)}:${startOffset}-${position.nextOffset - 1}`,
    );
    return table.commit(uuid, this.files.written, async (view) => {
      this.#checkOffsets(view);
      const { added = [], removed = [] } = (await this.#upserts?.deleteOldRows(view)) ?? {};
      const updates = {
        ...warnings,
        ...(this.#upserts?.hasRejected && REJECTED),
        ...(isRolledBack(view.metadata, table.config.branch, view.offsets) && ROLLED_BACK),
        [table.offsetsProperty]: encodeOffsets(
          view.offsets,
          moved.map(({ position }) => position),
          view.nextSequenceNumber,
          view.head,
        ),
      };
      return {
        added: [...this.files.stored, ...added],
        removed,
        summary: {
          'skarab.connect.records': ranges.length > MAX_LISTED ? `${ranges.length} partitions` : ranges.join(),
        },
        updates: [{ action: 'set-properties', updates }],
      };
    });
  }

  #checkOffsets({ offsets }: TableView): void {
    const current = positionsByLog(offsets);
    for (const [key, { position }] of this.moved)
      if (JSON.stringify(current.get(key)) !== JSON.stringify(this.base.get(key)))
        throw new ObsoleteError(
          `Another task has committed records of ${partitionName(position)} to ${this.#table.name}`,
        );
  }

  #startAt({ topic, partition, offset, topicId }: RecordOrigin, key: string): Position {
    const empty = { firstOffset: offset, nextOffset: offset, leaderEpoch: undefined, maxTimestamp: -1 };
    return { topic, partition, logId: topicId ?? this.#clusterId, ...empty, ...this.base.get(key) };
  }

  #keyOf(origin: RecordOrigin): string {
    const { topic, partition, topicId } = origin;
    const last = this.#last?.origin;
    if (last?.partition !== partition || last.topic !== topic || last.topicId !== topicId)
      this.#last = { origin, key: logKey({ topic, partition, logId: topicId ?? this.#clusterId }) };
    return this.#last!.key;
  }
}
