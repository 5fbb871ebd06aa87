/**
 * A task's partitions with their receipts, and the refill of a table that is behind them.
 *
 * A refill has no state of its own. The task seeks back and lowers the receipt, and the group stores both in one offset
 * commit. If the task dies before that, the next one finds the same loss. The other tables skip the records.
 */
import { partitionName } from '@skarab/base';
import type { LogPosition, PartitionOffset, Properties, TopicPartition } from '@skarab/connector';
import { beganEmpty, logKey, type Position, positionsByLog, type StoredOffsets } from '../core/offsets.ts';
import { type Receipt, Receipts } from '../core/receipts.ts';
import { gapWarning, REPARTITIONED, RESTORED } from '../core/warnings.ts';
import { upserts } from '../sink-config.ts';
import type { Table } from '../table/table.ts';
import type { TaskContext } from './task-context.ts';

interface Assigned extends TopicPartition {
  readonly receipts: Receipts;
  /** The group's offset at the time of the assignment. */
  readonly committedOffset: number | undefined;
  /** The offset of the first record since then. */
  readOffset?: number;
  /** Whether keys may have moved to other partitions. It is known only with upserts. */
  readonly isRepartitioned: boolean;
}

interface Loss {
  readonly assigned: Assigned;
  readonly receipt: Receipt;
  /** What the table still has. */
  readonly position: Position | undefined;
}

interface AssignmentDependencies {
  readonly context: TaskContext;
  readonly clusterId: string;
  /** Returns undefined if the configuration no longer has this table. */
  tableOf(name: string): Table | undefined;
  warn(table: Table, warning: Properties): void;
}

export class Assignment {
  readonly #dependencies: AssignmentDependencies;
  readonly #partitions = new Map<string, Assigned>();

  constructor(dependencies: AssignmentDependencies) {
    this.#dependencies = dependencies;
  }

  get isEmpty(): boolean {
    return this.#partitions.size === 0;
  }

  /** Returns undefined for a partition that is not assigned. */
  receiptsOf(partition: TopicPartition): Receipts | undefined {
    return this.#partitions.get(partitionName(partition))?.receipts;
  }

  /** Returns the offsets from which partitions must be read again. */
  async add(partitions: readonly TopicPartition[]): Promise<LogPosition[]> {
    const added = await this.#describe(partitions);
    const seeks = new Map<string, LogPosition>();

    for (const name of new Set(added.flatMap(({ receipts }) => receipts.tables))) {
      const table = this.#dependencies.tableOf(name);
      if (table === undefined || this.#findLosses(table, added).length === 0) continue;
      // The view may only be out of date. After an error, the table is checked again when it next loads.
      await table.refresh().catch(() => {});
      for (const loss of this.#findLosses(table, added)) {
        const key = partitionName(loss.assigned);
        const start = await this.#beginRefill(table, loss);
        if (start !== undefined && start.offset < (seeks.get(key)?.offset ?? loss.assigned.committedOffset!))
          seeks.set(key, start);
      }
    }

    for (const one of added) this.#partitions.set(partitionName(one), one);
    return [...seeks.values()];
  }

  remove(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) this.#partitions.delete(partitionName(partition));
  }

  /** Raises the receipts to a table's positions, which an earlier task may have committed only to the table. */
  adopt({ name, config }: Table, { positions, beganEmpty = false }: StoredOffsets): void {
    for (const position of positions.toReversed()) {
      const receipts = this.receiptsOf(position);
      const { logId = position.logId, nextOffset = 0 } = receipts?.get(name, config.branch) ?? {};
      if (logId === position.logId && nextOffset < position.nextOffset)
        receipts?.set(name, config.branch, { ...position, beganEmpty });
    }
  }

  hasReceipt({ name, config }: Table): boolean {
    return this.#partitions.values().some(({ receipts }) => receipts.get(name, config.branch) !== undefined);
  }

  /** If this is true, the task must have its partitions assigned again. */
  needsRefill(table: Table): boolean {
    return this.#findLosses(table, [...this.#partitions.values()]).length > 0;
  }

  onRead(origin: PartitionOffset): void {
    const assigned = this.#partitions.get(partitionName(origin));
    if (assigned !== undefined) assigned.readOffset ??= origin.offset;
  }

  /** Whether the group's offset has expired, and the task has then started beyond a table's position. */
  hasSkipped(position: Position): boolean {
    const { committedOffset, readOffset = 0 } = this.#partitions.get(partitionName(position)) ?? {};
    return committedOffset === undefined && readOffset > position.nextOffset;
  }

  async #describe(partitions: readonly TopicPartition[]): Promise<Assigned[]> {
    const { context } = this.#dependencies;
    const offsets = new Map((await context.committedOffsets(partitions)).map((one) => [partitionName(one), one]));
    const counts = new Map<string, number | undefined>();
    // An assigned topic may just have been deleted.
    for (const { topic } of upserts(context) ? partitions : [])
      if (!counts.has(topic)) counts.set(topic, await context.partitionCount(topic).catch(() => undefined));

    return partitions.map(({ topic, partition }) => {
      const committed = offsets.get(partitionName({ topic, partition }));
      const count = counts.get(topic);
      const receipts = new Receipts(committed);
      receipts.partitionCount ??= count;
      const isRepartitioned = count !== undefined && count > receipts.partitionCount!;
      return { topic, partition, receipts, committedOffset: committed?.offset, isRepartitioned };
    });
  }

  /** Returns the losses that a refill repairs without duplicating a row. */
  #findLosses(table: Table, partitions: readonly Assigned[]): Loss[] {
    const { name, config, view } = table;
    const { settings } = this.#dependencies.context;
    // With dynamic routing, old records would bring back every table that was dropped on purpose.
    if (!table.isLoaded || settings['iceberg.tables.dynamic-enabled']) return [];
    if (view === undefined && !settings['iceberg.tables.auto-create-enabled']) return [];

    const positions = view && positionsByLog(view.offsets);
    return partitions.flatMap((assigned) => {
      const receipt = assigned.receipts.get(name, config.branch);
      if (receipt === undefined || receipt.firstOffset === receipt.nextOffset) return [];
      const position = positions?.get(logKey({ ...assigned, ...receipt }));
      const isLost =
        position === undefined
          ? view === undefined || beganEmpty(view.offsets, view.head)
          : position.nextOffset < receipt.nextOffset;
      return isLost ? { assigned, receipt, position } : [];
    });
  }

  /** Returns the first record to write again, or undefined if its topic has been deleted since. */
  async #beginRefill(table: Table, { assigned, receipt, position }: Loss): Promise<LogPosition | undefined> {
    const { context, clusterId, warn } = this.#dependencies;
    const earliest = await context.logStart(assigned);
    assigned.receipts.set(table.name, table.config.branch, position && { ...receipt, ...position });
    if (earliest === undefined || (earliest.topicId ?? clusterId) !== receipt.logId) return undefined;

    const wanted = position?.nextOffset ?? receipt.firstOffset;
    const start = { ...earliest, offset: Math.max(wanted, earliest.offset) };
    const neededOffset = position === undefined && !receipt.beganEmpty ? 0 : wanted;
    if (start.offset > neededOffset) {
      warn(table, gapWarning(start));
      // A table that does not exist yet cannot store the warning, so a receipt without records remembers the gap.
      assigned.receipts.set(table.name, table.config.branch, {
        ...receipt,
        firstOffset: start.offset,
        nextOffset: start.offset,
      });
    }
    if (position !== undefined && table.config.upserts) warn(table, RESTORED);
    if (assigned.isRepartitioned) warn(table, REPARTITIONED);
    context.logger.warn({ table: table.name, ...start }, 'the table was dropped or restored, and is being refilled');
    return start;
  }
}
